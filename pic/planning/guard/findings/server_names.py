"""Finds new hosts and DNS records that would take the name of a server that pic depends on.

Suppose that pic reaches Pi-hole at pihole.example.com, and an Ingress asks for that host. Its
backend could then receive pic's requests, with the password. But publishing such a name may be
intended, as for the web interface of the Pi-hole. So the new host or record is held, which means
that it is not deployed until a user approves it. Reports call this kind of change `shadowing`.
Hosts and records that exist already stay.

The host of Pangolin's API is never published, even with an approval. `hosts.api_host` sees to that.
"""

from collections.abc import Collection, Iterator

from pic.model import servers
from pic.model.register import HostEntry, RecordEntry
from pic.model.resources import Record, Resource
from pic.model.servers import Server
from pic.planning.guard import kinds
from pic.planning.guard.kinds import GuardedChange
from pic.planning.guard.subject_indexes import HostSubjects, RecordSubjects
from pic.planning.guard.subjects import HostSubject, RecordSubject
from pic.planning.ownership.plan_request import PlanRequest


def find_shadowing_changes(
    request: PlanRequest, subjects: HostSubjects | RecordSubjects, moving: Collection[str]
) -> Iterator[GuardedChange]:
    """Yield a change to hold for each new host or record that takes the name of a server.

    The servers are those that pic depends on, such as Pangolin and Pi-hole. Whoever has such a name
    could receive pic's credentials. `subjects` has either the hosts or the DNS records of the plan.
    Those in `moving` are skipped, since their move to another namespace needs an approval already.
    """
    # A review of manifest files alone does not know what is deployed, so every host would look new.
    if not request.snapshot.knows_deployed_hosts:
        return
    servers_by_name = index_servers_by_name(request)
    if not servers_by_name:
        return
    new_subjects: Iterator[tuple[HostSubject | RecordSubject, Resource | Record]]
    if isinstance(subjects, HostSubjects):
        new_subjects = _find_new_hosts(subjects)
    else:
        new_subjects = _find_new_records(request, subjects)
    for subject, planned in new_subjects:
        # The id of a record is its host with a suffix, such as `/A`.
        server = servers_by_name.get(servers.make_key(subject.id.partition("/")[0]))
        if server and subject.id not in moving:
            yield kinds.ServerNameUse(subject=subject, planned=planned, server=server)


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


def _find_new_hosts(hosts: HostSubjects) -> Iterator[tuple[HostSubject, Resource]]:
    """Yield each host that is new for its namespace, with its planned form.

    A host is not new if it is deployed (`live`), if pic remembers it for the same namespace from an
    earlier run (`entry`), or if it takes over an existing object (`adopts`).
    """
    for host, planned in hosts.planned.items():
        known = hosts.known.get(host)
        is_established = known and (known.live or known.entry.namespace == planned.namespace)
        if not is_established and not planned.adopts and planned.owners:
            subject = known or HostSubject(
                host, HostEntry(host, *planned.key), live=None, planned=planned
            )
            yield subject, planned


def _find_new_records(
    request: PlanRequest, records: RecordSubjects
) -> Iterator[tuple[RecordSubject, Record]]:
    """Yield each record that is new for its namespace, with its planned form."""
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
            yield subject, planned
