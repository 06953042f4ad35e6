"""Defines `HostCase`, which has all that a rule may know of one host."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field

from pic.model.notices import Notice
from pic.model.resources import Resource
from pic.model.troubles import Cause
from pic.planning.desired import Desired
from pic.planning.guard.kinds import GuardedChange, group_by_subject
from pic.planning.guard.rules.protectors import Protectors
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import HostSubject
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.plan_request import PlanRequest


@dataclass(frozen=True, slots=True, kw_only=True)
class GuardRun:
    """What all hosts of a run share.

    Attributes:
        exempt_removals: The hosts whose removal does not count towards the limit.
    """

    request: PlanRequest
    desired: Desired
    notices: NoticeLog
    hosts: HostSubjects
    protectors: Protectors
    exempt_removals: Collection[str]


@dataclass(frozen=True, slots=True, kw_only=True)
class HostCase:
    """One host, once the guard knows which of its changes are approved.

    Attributes:
        requested: The resource that its sources ask for; None if they ask for none.
        subject: Its entry and its live form; None for a host that has never existed.
        held: Its changes that wait for an approval.
        approved: Its changes whose digest this run uses.
        causes: Why the rules have taken it down so far.
    """

    run: GuardRun
    name: str
    requested: Resource | None
    subject: HostSubject | None
    held: Sequence[GuardedChange]
    approved: Sequence[GuardedChange]
    causes: list[Cause] = field(default_factory=list)

    def report_outage(self, warning: Notice) -> None:
        """Note why the host is down, and warn its source."""
        self.causes.append(warning.stop.cause)
        self.run.notices.put(warning)

    @property
    def live_subject(self) -> HostSubject | None:
        """The subject, if this stack has a live resource for the host."""
        return self.subject if self.subject and self.subject.live else None


def list_cases(
    run: GuardRun, held: Sequence[GuardedChange], approved: Sequence[GuardedChange]
) -> list[HostCase]:
    """Return the case of each host that is planned, live or registered."""
    hosts = run.hosts
    requested = {resource.host: resource for resource in run.desired.resources}
    held_by_host = group_by_subject(held)
    approved_by_host = group_by_subject(approved)
    live = sorted(hosts.live_ids - {""})
    cases = []
    for name in dict.fromkeys((*hosts.planned, *live, *run.request.memory.register.hosts)):
        planned = hosts.planned.get(name)
        cases.append(
            HostCase(
                run=run,
                name=name,
                requested=requested.get(name),
                subject=hosts.find_with_history(planned) if planned else hosts.find_live(name),
                held=held_by_host.get(name, ()),
                approved=approved_by_host.get(name, ()),
            )
        )
    return cases
