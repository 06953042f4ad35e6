"""Keeps the few facts about a plan and its hosts that alarms, metrics and the log need. No I/O."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace

from pic.model.access_control.policy import AccessPolicy, Part
from pic.model.ingress import Owner
from pic.model.knowledge import Basis
from pic.model.problems import ReadyState, Risk
from pic.model.register import parse_time
from pic.model.resources import LiveResource
from pic.planning.ownership.inventory import Inventory
from pic.run import plan_log, plan_steps, published_status
from pic.run.context import RunContext
from pic.run.status_checks.troubles import TroubleCollector


@dataclass(frozen=True, slots=True)
class ProtectionFault:
    """A protection that a host should have, and that is not in force or cannot be verified.

    Attributes:
        sources: The objects that ask for the host.
        remembered: The parts of access that pic had not asked for when it found this.
    """

    risk: Risk
    message: str
    sources: tuple[Owner, ...] = ()
    remembered: frozenset[Part] = frozenset()


@dataclass(frozen=True, slots=True)
class AuditProgress:
    """How far the watcher has come with reading each host on its own.

    Attributes:
        oldest: The Unix time of the oldest reading; None if no host was read.
        unread: The number of hosts without a reading.
    """

    oldest: float | None
    unread: int


@dataclass(frozen=True, slots=True)
class Findings:
    """The faults and errors of the live hosts, as one plan has shown them.

    Attributes:
        risks: By host.
        errors: The hosts that `pic status` shows in error.
        changing: The hosts in `risks` and `errors` that the next run changes.
        remembered: The parts of access that pic has not asked for, by host.
        audit: None with an operator, whose objects the watcher follows.
        answered: Whether the target has answered. If not, no host is known to be well.
        accepted: The hosts that have only accepted findings.
        invalid_values: The values of the annotations that the notices of the plan are about.
    """

    risks: Mapping[str, ProtectionFault] = frozendict()
    errors: frozenset[str] = frozenset()
    changing: frozenset[str] = frozenset()
    remembered: Mapping[str, frozenset[Part]] = frozendict()
    audit: AuditProgress | None = None
    answered: bool = True
    accepted: frozenset[str] = frozenset()
    invalid_values: plan_log.Values = field(default_factory=dict)

    def have_checked(self, host: str, earlier: ProtectionFault) -> bool:
        """Say whether pic has reread each part of access that an earlier finding may rest on."""
        return self.answered and self.remembered.get(host, frozenset()) <= earlier.remembered


UNKNOWN = Findings(answered=False)


def collect(context: RunContext) -> Findings:
    """Return the faults and errors that the rows of `pic status` would show."""
    values = plan_log.collect_invalid_values(context.plan.notices, context.snapshot.ingresses)
    if context.lacks_hosts:
        waiting = dict(_find_undeployed_protections(context))
        return Findings(waiting, changing=frozenset(waiting), answered=False, invalid_values=values)
    lives = list(Inventory(context.snapshot.live, context.memory).ours)
    rows = published_status.build_report(context).rows
    remembered = _collect_remembered_parts(lives)
    sources = _Sources(context, lives)
    risks = {}
    for row in rows:
        # Each write is pending until the operator answers, which is no cause for an alarm.
        if problems := [risk for risk in row.risks if risk.readiness is not ReadyState.PENDING]:
            is_certain = any(problem.risk is Risk.NOT_IN_FORCE for problem in problems)
            risks[row.host] = ProtectionFault(
                Risk.NOT_IN_FORCE if is_certain else Risk.UNVERIFIED,
                "; ".join(problem.text for problem in problems),
                sources.find_owners(row.host),
                remembered.get(row.host, frozenset()),
            )
    errors = frozenset(row.host for row in rows if row.readiness is ReadyState.ERROR)
    changing = context.changes.names & {*errors, *risks}
    audit = (
        _compute_audit_progress(context, lives) if context.snapshot.schema.partial_list else None
    )
    troubles = [trouble for row in rows for trouble in row.troubles]
    troubles += TroubleCollector(context).list_without_row(rows)
    failing = {trouble.host for trouble in troubles if not trouble.is_accepted}
    accepted = frozenset(trouble.host for trouble in troubles) - failing
    return Findings(
        risks, errors, changing, remembered, audit, accepted=accepted, invalid_values=values
    )


class _Sources:
    """Finds the objects of the cluster that ask for a host."""

    def __init__(self, context: RunContext, lives: list[LiveResource]) -> None:
        self._existing = context.snapshot.index_sources()
        self._claimants = context.log.desired.claimants
        self._behind_proxy = context.log.desired.behind_proxy
        self._owners = {live.host: live.sources for live in lives}
        self._owners |= {
            resource.host: resource.owners for resource in context.plan.resources if resource.owners
        }

    def find_owners(self, host: str) -> tuple[Owner, ...]:
        keys = {owner.about.key for owner in self._owners.get(host, ())}
        keys |= {source.key for source in self._behind_proxy.get(host, ())}
        # A resource that pic does not control names no source.
        if host not in self._owners and host in self._claimants:
            keys.update(self._claimants[host].keys)
        return tuple(self._existing[key].owner for key in sorted(keys) if key in self._existing)


def _collect_remembered_parts(lives: list[LiveResource]) -> dict[str, frozenset[Part]]:
    # Most hosts have equal sets, and share one to save memory.
    shared: dict[frozenset[Part], frozenset[Part]] = {}
    by_host = {}
    for live in lives:
        if parts := live.policy.remembered:
            by_host[live.host] = shared.setdefault(parts, parts)
    return by_host


def _compute_audit_progress(context: RunContext, lives: list[LiveResource]) -> AuditProgress:
    known = [live.routing for live in lives]
    times = [
        knowledge.at or context.snapshot.now for knowledge in known if knowledge.basis is Basis.READ
    ]
    oldest = min((parse_time(time).timestamp() for time in set(times)), default=None)
    return AuditProgress(oldest, len(known) - len(times))


def _find_undeployed_protections(context: RunContext) -> Iterator[tuple[str, ProtectionFault]]:
    """Yield the hosts whose new protection waits for a Pangolin that pic cannot read."""
    # The plan of such a context has no hosts. One as from files shows what the sources ask for.
    snapshot = replace(context.snapshot, unread={})
    entries = context.memory.register.hosts
    for resource in plan_steps.build_plan(context.config, snapshot).resources:
        entry = entries.get(resource.host)
        if entry is None or entry.gone or entry.namespace != resource.namespace:
            continue
        if added := _find_added_protection(resource.spec.policy, entry.policy):
            message = f"its {added} is not deployed, because pic cannot read Pangolin"
            yield (
                resource.host,
                ProtectionFault(Risk.UNVERIFIED, message, resource.owners, frozenset(Part)),
            )


def _find_added_protection(asked: AccessPolicy, deployed: AccessPolicy) -> str:
    if deployed.blocked:
        return ""
    is_added = {
        "block": asked.blocked,
        "private visibility": asked.private and not deployed.private,
        "login": asked.has_login and not deployed.has_login,
        "list of rules": asked.rules and asked.rules != deployed.rules,
    }
    return next((name for name in is_added if is_added[name]), "")
