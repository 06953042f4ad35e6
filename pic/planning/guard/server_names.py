"""Finds new hosts and DNS records that would take the name of a server that pic depends on.

Their verdict is `shadowing`. To publish such a name may be intended, as for the web interface of
the Pi-hole. So it is held for an approval, and existing hosts and records stay. `hosts.api_host`
has the one host that no approval publishes.
"""

from collections.abc import Collection, Iterator

from pic.model import servers
from pic.model.notices import Verdict
from pic.model.register import HostEntry, RecordEntry
from pic.model.servers import Server
from pic.planning.guard.subject_indexes import HostSubjects, RecordSubjects
from pic.planning.guard.subjects import GuardedChange, HostSubject, RecordSubject
from pic.planning.hosts import protections
from pic.planning.ownership.plan_request import PlanRequest

# The old value of such a change. Digests contain this text: keep it.
_OLD_VALUE = "unpublished"


def find_shadowing_changes(
    request: PlanRequest, subjects: HostSubjects | RecordSubjects, moving: Collection[str]
) -> Iterator[GuardedChange]:
    """Yield a change to hold for each new host or record that takes the name of a server.

    The servers are those that pic depends on, such as Pangolin and Pi-hole. Whoever has such a name
    could receive pic's credentials. Subjects in `moving` are skipped, since their move is held
    already.
    """
    # A review of manifest files alone does not know what is deployed, so every host would look new.
    if not request.snapshot.knows_deployed_hosts:
        return
    servers_by_name = index_servers_by_name(request)
    if not servers_by_name:
        return
    new_subjects: Iterator[tuple[HostSubject | RecordSubject, str, str]]
    if isinstance(subjects, HostSubjects):
        new_subjects = _find_new_hosts(subjects)
    else:
        new_subjects = _find_new_records(request, subjects)
    for subject, new_state, source in new_subjects:
        # The id of a record is its host with a suffix, such as `/A`.
        server = servers_by_name.get(servers.make_key(subject.id.partition("/")[0]))
        if server and subject.id not in moving:
            reason = (
                f"{source} asks for the name of {server.label}, so it could receive pic's requests"
                " and credentials"
            )
            yield GuardedChange(Verdict.SHADOWING, subject, (_OLD_VALUE, new_state), reason)


def index_servers_by_name(request: PlanRequest) -> dict[str, Server]:
    """Return the servers that pic depends on, by `servers.make_key` of each name."""
    settings = request.settings
    addresses = (
        (settings.pihole_url, Server.PIHOLE),
        (settings.pihole_server_name, Server.PIHOLE),
        (settings.pangolin_url, Server.PANGOLIN),
    )
    servers_by_name = {}
    for url, server in addresses:
        if name := servers.parse_host(url):
            servers_by_name[servers.make_key(name)] = server
    return {**servers_by_name, **request.snapshot.servers}


def _find_new_hosts(hosts: HostSubjects) -> Iterator[tuple[HostSubject, str, str]]:
    """Yield each host that is new for its namespace, its new state, and its source.

    The state is a text such as `shop (login)`. A host is not new if it is live, is registered for
    the same namespace, or takes over an existing object.
    """
    for host, planned in hosts.planned.items():
        known = hosts.known.get(host)
        is_established = known and (known.live or known.entry.namespace == planned.namespace)
        if not is_established and not planned.adopts and planned.owners:
            subject = known or HostSubject(
                host, HostEntry(host, *planned.key), live=None, planned=planned
            )
            new_state = (
                f"{planned.namespace} ({protections.format_digest_token(planned.spec.policy)})"
            )
            yield subject, new_state, planned.owners[0].about.title


def _find_new_records(
    request: PlanRequest, records: RecordSubjects
) -> Iterator[tuple[RecordSubject, str, str]]:
    """Yield each record that is new for its namespace, its new state, and its source.

    The state is a text such as `shop (10.0.0.1)`.
    """
    # This goes by `planned`, because `records.known` is empty if Pi-hole did not answer. The
    # deployment may still reach Pi-hole, and create the record.
    for name, planned in records.planned.items():
        if name in records.live_ids or not planned.owners:
            continue
        owner = planned.owners[0]
        entry = request.memory.find_last_record_entry(name)
        if entry is None or entry.namespace not in ("", owner.namespace):
            if entry is None:
                entry = RecordEntry(name, ip="", namespace=owner.namespace)
            subject = RecordSubject(name, entry, live=None, planned=planned)
            yield subject, f"{owner.namespace} ({planned.ip})", owner.about.title
