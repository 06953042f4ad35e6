"""Builds the history of hosts and DNS records, from deployments and from the register.

A deployment says what changed, who did it and with which commit, as far back as the backend keeps
it. The register knows since when each host has been exposed, and when it went. No I/O.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum

from pic.core import wording
from pic.model.register import AnyEntry, GoneBy, HostEntry, Register
from pic.model.resources import FieldChange, Resource


class What(StrEnum):
    """The kind of an event in the history of a host or of a DNS record."""

    EXPOSED = "exposed"
    CHANGED = "changed"
    MOVED = "moved"
    REMOVED = "removed"


@dataclass(frozen=True, slots=True)
class Deployment:
    """One run of the engine.

    Attributes:
        number: Orders the deployments of a stack, as the backend does.
        time: When it began, in RFC 3339 and UTC, by the clock of the machine that deployed; empty
            if it is unknown.
        result: As the engine reports it, such as `succeeded`.
        actor: Who deployed; empty, like the rest, if nothing says so.
        pipeline: The address of the job, else the name of its system.
        acknowledged: The digests that were acknowledged.
        inferred: Whether the actor is only the last committer of the checkout that was deployed.
    """

    number: int
    time: str = ""
    result: str = ""
    actor: str = ""
    commit: str = ""
    pipeline: str = ""
    acknowledged: str = ""
    inferred: bool = False

    @property
    def has_failed(self) -> bool:
        """Whether the deployment did not succeed. It may still have changed some hosts."""
        return self.result not in ("", "succeeded")


@dataclass(frozen=True, slots=True)
class Happening:
    """One event in the history of a host, or of one of its DNS records.

    Attributes:
        time: When, in RFC 3339 and UTC; empty for earlier than anything that pic can see.
        place: The namespace and the name of the object; the address of a record.
        access: Who could open the host afterwards; empty if it went, if nothing says so,
            and for a record.
        fields: What changed.
        deployment: What did it, or by the remark only found it; None if only the register knows.
        remark: Why it happened, or how pic knows.
        is_record: Whether it is about a DNS record.
        gone_by: Who or what removed the host, if `remark` says so.
        has_left: Whether pic only found that it no longer had the host, which may still be online.
        is_after_gap: Whether an unread deployment may have done it. `remark` then says so.
        shown: What changed, for a reader: also what was removed, and roles by their names. None
            if `fields` has to do.
        sides: The host before and after a change, from which a reader gets its changed paths.
        namespaces: The namespaces of `place`: two for a move, and none for a record.
    """

    time: str
    host: str
    what: What
    place: str = ""
    access: str = ""
    fields: tuple[FieldChange, ...] = ()
    deployment: Deployment | None = None
    remark: str = ""
    is_record: bool = False
    shown: tuple[FieldChange, ...] | None = field(default=None, compare=False)
    sides: tuple[Resource, Resource] | None = field(default=None, compare=False)
    namespaces: tuple[str, ...] = field(default=(), compare=False)
    gone_by: GoneBy | None = field(default=None, compare=False)
    has_left: bool = field(default=False, compare=False)
    is_after_gap: bool = field(default=False, compare=False)

    @property
    def subject(self) -> tuple[str, bool]:
        """The name of the host, and whether the event is about a DNS record of that host."""
        return self.host, self.is_record


@dataclass(frozen=True, slots=True)
class HostHistory:
    """The events of the hosts that pic knows of, the latest first.

    Attributes:
        deployments: How many runs of the engine it knows, with those that failed.
        since: When the first of them began; empty without one.
        remarks: What it cannot tell, and why.
        older: How many older deployments the backend has, which were not read.
        failed: How many of the runs that it knows have failed.
        never_created: The hosts that were requested, but that no deployment created.
    """

    happenings: tuple[Happening, ...] = ()
    deployments: int = 0
    since: str = ""
    remarks: tuple[str, ...] = ()
    older: int = 0
    failed: int = 0
    never_created: frozenset[str] = frozenset()

    @property
    def hosts(self) -> frozenset[str]:
        """Every host that has an event."""
        return frozenset(event.host for event in self.happenings)


# The remark on an event that no deployment shows.
REGISTER = "according to the register"
ADOPTED = "it was already live, and pic adopted it"
FOUND = "a refresh found this change, and did not make it"
AFTER_GAP = "this deployment or an unread one before it"
LEFT = "pic no longer found a resource of its own in Pangolin"
REASONS = {
    GoneBy.PIC: "no Ingress asked for it any more",
    GoneBy.KUBERNETES: "Kubernetes deleted it together with its Ingress",
    GoneBy.OWNER: "its Ingress was disabled, or belonged to a preview environment",
    GoneBy.ACKNOWLEDGED: "its removal was approved",
    GoneBy.RENAMED: "the host was renamed, and has kept its resource",
}


def build_history(
    deployments: Sequence[Deployment],
    happenings: Iterable[Happening],
    register: Register,
    remarks: Sequence[str] = (),
    never_created: Collection[str] = (),
) -> HostHistory:
    """Return the history of all hosts, from the deployments and, for older events, the register.

    Args:
        deployments: The deployments that the backend has, in their order.
        happenings: The events of the deployments, in the same order. An event without a time is
            about a host or record that existed before the first deployment.
        register: Supplies the events that are older than the deployments.
        remarks: Remarks on the data that could not be read.
        never_created: The hosts that got a register entry, but that no deployment created.
    """
    register_events = [
        event
        for event in _list_register_events(register)
        if event.is_record or event.host not in never_created
    ]
    creations = {event.subject: event for event in register_events if event.what is What.EXPOSED}
    # An event without a time is older than the deployments, so the register's creation replaces it.
    events = [
        creations.get(event.subject, event) if not event.time else event for event in happenings
    ]
    # The register adds each creation or removal for which no deployment has an event.
    in_deployments = {(event.subject, event.what is What.REMOVED) for event in events}
    events += [
        event
        for event in register_events
        if (event.subject, event.what is What.REMOVED) not in in_deployments
    ]
    return HostHistory(
        # The sort is stable, so the events of one deployment stay together, in their order.
        tuple(sorted(events, key=lambda event: event.time, reverse=True)),
        len(deployments),
        next((deployment.time for deployment in deployments if deployment.time), ""),
        (
            *remarks,
            *map(describe_uncreated_host, sorted(never_created)),
            *_check_clock_order(deployments),
        ),
        failed=sum(deployment.has_failed for deployment in deployments),
        never_created=frozenset(never_created),
    )


def with_removal_cause(removal: Happening, entry: AnyEntry) -> Happening:
    """Return a removal with the cause that its entry in the register gives."""
    if isinstance(entry, HostEntry) and entry.has_left:
        return replace(removal, remark=LEFT, has_left=True)
    if entry.gone_by:
        return replace(removal, remark=REASONS[entry.gone_by], gone_by=entry.gone_by)
    return removal


def describe_uncreated_host(host: str) -> str:
    """Return the remark on a host whose creation failed, or was skipped."""
    return (
        f"{host} was requested, but none of these deployments created it. To see why, run"
        f" {wording.format_command('explain')} {host}"
    )


def select_host_history(past: HostHistory, host: str) -> HostHistory:
    """Return a history with only the events of one host."""
    return replace(past, happenings=tuple(event for event in past.happenings if event.host == host))


def _list_register_events(register: Register) -> Iterator[Happening]:
    """Yield the creation and the removal of each host and DNS record in the register."""
    for _, entry in sorted(register.hosts.items()):
        # The register has only the latest access level. A `serial` above 1 means that the entry has
        # changed, so the first level may have been different.
        access = "" if entry.serial > 1 else entry.declared.widest_level.value
        creation = Happening(
            entry.since,
            entry.host,
            What.EXPOSED,
            "/".join(entry.key),
            access,
            remark=REGISTER,
            namespaces=entry.key[:1],
        )
        yield from _list_creation_and_removal(creation, entry)
    for _, record in sorted(register.records.items()):
        creation = Happening(
            record.since, record.host, What.EXPOSED, record.ip, remark=REGISTER, is_record=True
        )
        yield from _list_creation_and_removal(creation, record)


def _list_creation_and_removal(creation: Happening, entry: AnyEntry) -> Iterator[Happening]:
    """Yield the creation of a host or a record, and its removal if the register has one."""
    yield creation
    # `gone` is the time of the removal, and `gone_by` its cause.
    if entry.gone:
        yield with_removal_cause(
            replace(creation, time=entry.gone, what=What.REMOVED, access=""), entry
        )


def _check_clock_order(deployments: Sequence[Deployment]) -> Iterator[str]:
    """Yield a remark if the times of the deployments contradict their order."""
    times = [deployment.time for deployment in deployments if deployment.time]
    if times != sorted(times):
        yield (
            "the clocks of the machines that deployed differ, so the lines may be in the wrong"
            " order"
        )
