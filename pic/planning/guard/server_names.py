"""Finds new hosts and DNS records that would take the name of a server that pic depends on.

Publishing such a name may be intended, as for the web interface of the Pi-hole. So it waits for an
acknowledgement, and what exists already stays. `hosts.api_host` has the one host that no
acknowledgement publishes.
"""

from collections.abc import Collection, Iterator

from pic.model import servers
from pic.model.notices import Verdict
from pic.model.register import HostEntry, RecordEntry
from pic.model.servers import Server
from pic.planning.guard.subjects import (
    GuardedChange,
    HostSubject,
    HostSubjects,
    RecordSubject,
    RecordSubjects,
)
from pic.planning.hosts import protections
from pic.planning.ownership.memory import PlanRequest

# Digests are made of it.
_STAYS = "unpublished"


def changes(
    request: PlanRequest, subjects: HostSubjects | RecordSubjects, moving: Collection[str]
) -> Iterator[GuardedChange]:
    """Yield what would be new under such a name, unless it waits to move anyway."""
    if not request.snapshot.shows_what_is_new:
        return
    settings = request.settings
    addresses = (
        (settings.pihole_url, Server.PIHOLE),
        (settings.pihole_server_name, Server.PIHOLE),
        (settings.pangolin_url, Server.PANGOLIN),
    )
    named = {servers.key_of(name): it for url, it in addresses if (name := servers.name_in(url))}
    named |= request.snapshot.servers
    if not named:
        return
    new = _hosts(subjects) if isinstance(subjects, HostSubjects) else _records(request, subjects)
    for subject, place, asking in new:
        server = named.get(servers.key_of(subject.id.partition("/")[0]))
        if server and subject.id not in moving:
            reason = (
                f"{asking} asks for the name of {server.words}, so it could receive pic's requests"
                " and credentials"
            )
            yield GuardedChange(Verdict.SHADOWING, subject, (_STAYS, place), reason)


def _hosts(hosts: HostSubjects) -> Iterator[tuple[HostSubject, str, str]]:
    for host, planned in hosts.planned.items():
        known = hosts.known.get(host)
        is_kept = known and (known.live or known.entry.namespace == planned.namespace)
        if not is_kept and not planned.adopts and planned.owners:
            subject = known or HostSubject(host, HostEntry(host, *planned.key), None, planned)
            place = f"{planned.namespace} ({protections.token(planned.spec.policy)})"
            yield subject, place, planned.owners[0].about.title


def _records(
    request: PlanRequest, records: RecordSubjects
) -> Iterator[tuple[RecordSubject, str, str]]:
    # `known` is empty without an answer of Pi-hole, and the provider may get one all the same.
    for name, planned in records.planned.items():
        if name in records.live_ids or not planned.owners:
            continue
        owner, entry = planned.owners[0], request.memory.last_record(name)
        if entry is None or entry.namespace not in ("", owner.namespace):
            subject = RecordSubject(
                name, entry or RecordEntry(name, "", owner.namespace), None, planned
            )
            yield subject, f"{owner.namespace} ({planned.ip})", owner.about.title
