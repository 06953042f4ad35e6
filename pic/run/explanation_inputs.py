"""Gathers the inputs of `pic explain` and the page: a run context, and each live host's status."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from functools import cached_property

from pic.cluster import endpoint_slices
from pic.cluster.status import StatusRow
from pic.core.json_values import Raw
from pic.model.endpoints import NOT_LISTED, Endpoints
from pic.model.problems import HostProblem, ReadyState, list_cause_problems
from pic.model.published import DetailLevel
from pic.model.resource_id import NO_ID
from pic.planning.decision_log import FullDecisionLog
from pic.planning.detail_levels import may_concern_stack
from pic.planning.explain.chain import Chains
from pic.planning.explain.explanation import Explainer, Explanation
from pic.planning.explain.steps import LinkResult, downgrade_to_unchecked
from pic.planning.guard.refusals import list_refusals
from pic.run.context import RunContext
from pic.run.run_context import gather_context, read_in_detail
from pic.run.sources import Sources
from pic.run.stack_config import StackConfig
from pic.run.status_checks import records
from pic.settings.kinds import RESOURCE, SERVICE
lazy from pic.run import published_status
lazy from pic.run.status_checks.troubles import TroubleCollector


@dataclass(frozen=True)
class StackStatus:
    """The context of a run, with the status of each live host of the stack.

    Attributes:
        rows: The status of each live host, by the namespace and name of its object.
        objects: The live PangolinResources, with their status.
        by_plan: Whether a row also reports what its host lacks of the plan.
        is_recorded: Whether the context was read from a snapshot file.
    """

    context: RunContext
    rows: Mapping[tuple[str, str], StatusRow] = frozendict()
    objects: Sequence[Raw] = ()
    by_plan: bool = True
    endpoints: Endpoints = NOT_LISTED
    is_recorded: bool = False

    @cached_property
    def _chains(self) -> Chains:
        """Follows a request to a host through its resource, site, Service and endpoints."""
        return Chains(self.context.snapshot, self.context.settings, self.endpoints)

    def get_row(self, explained: Explanation) -> StatusRow | None:
        """Return the status row of an explained host; None if it has none."""
        own = self.rows.get(explained.live.key) if explained.live else None
        return own or self.risky_rows.get(explained.host)

    @cached_property
    def risky_rows(self) -> Mapping[str, StatusRow]:
        """The rows with a gap in their protection, by host. pic may not control their resource."""
        return {row.host: row for row in self.rows.values() if any(it.risk for it in row.problems)}

    @cached_property
    def _offline_problems(self) -> Mapping[str, Sequence[HostProblem]]:
        """The causes of the troubles of each host that has no row."""
        by_host: dict[str, list[HostProblem]] = {}
        if self.by_plan and self.context.snapshot.cluster_id:
            for trouble in TroubleCollector(self.context).list_without_row(self.rows.values()):
                by_host.setdefault(trouble.host, []).extend(list_cause_problems(trouble))
        return by_host

    def trace_request(self, explained: Explanation) -> list[LinkResult]:
        """Return the result of each link between a visitor and a host's backend.

        A snapshot file (`is_recorded`) may be out of date, so a link that worked then is shown as
        not checked.
        """
        row = self.get_row(explained)
        problems = row.problems if row else self._offline_problems.get(explained.host)
        steps = self._chains.trace_host(explained, problems)
        return [downgrade_to_unchecked(step) for step in steps] if self.is_recorded else steps

    def serialise_state(self, explained: Explanation) -> Mapping[str, object] | None:
        """Return the status of a host for the JSON of its explanation; None without a status."""
        row = self.get_row(explained)
        if row is None:
            return None
        shown = asdict(row)
        return {name: shown[name] for name in ("readiness", "phase", "message", "url", "binding")}


def read_status(config: StackConfig, sources: Sources) -> StackStatus:
    """Read the cluster, a snapshot file or manifest files, and return the plan with the status.

    Manifest files alone give no status. Endpoints are read only for a live cluster without a
    branch.

    Raises:
        SettingsError: Files cannot be read, or do not fit the flags.
        ClusterError: The cluster could not be read completely.
    """
    if sources.offline:
        return StackStatus(gather_context(config, sources, FullDecisionLog))
    with_branch, _, unchanged = sources.read_with_branch(config.settings)
    objects = unchanged.objects.get(RESOURCE, ())
    # A branch is not deployed yet, so live hosts are not compared with its plan.
    stack_status = build_status(
        gather_context(config, with_branch, FullDecisionLog), objects, by_plan=not sources.branch
    )
    if sources.snapshot or sources.branch:
        return replace(stack_status, is_recorded=bool(sources.snapshot))
    return read_endpoints(stack_status, unchanged.objects.get(SERVICE, ()))


def read_endpoints(stack_status: StackStatus, services: Sequence[Raw]) -> StackStatus:
    """Return the stack's status with the endpoints of all Services, read once for all hosts."""
    context = stack_status.context
    endpoints = endpoint_slices.read(context.transport, context.settings, services)
    return replace(stack_status, endpoints=endpoints)


def build_status(
    context: RunContext, objects: Sequence[Raw], *, by_plan: bool = True
) -> StackStatus:
    """Return a context with the status row of each of its live hosts. No I/O.

    `objects` are the live PangolinResources. With `by_plan`, a row also reports what its host lacks
    of the plan.
    """
    report = published_status.build_report(context, objects, by_plan=by_plan)
    return StackStatus(context, {row.key: row for row in report.rows}, objects, by_plan)


def read_all_access(stack_status: StackStatus, explained: Iterable[Explanation]) -> StackStatus:
    """Return the stack's status after reading all access settings of the explained hosts.

    This takes several requests to the Integration API for each host.
    """
    lives = {explanation.host: explanation.live for explanation in explained}
    ids = {live.pangolin_id for live in lives.values() if live} - {NO_ID}
    memory = stack_status.context.memory
    for live in stack_status.context.snapshot.live:
        if live.host in lives and may_concern_stack(live, memory):
            ids.add(live.pangolin_id)
    if not ids:
        return stack_status
    context = read_in_detail(stack_status.context, ids, DetailLevel.WHOLE)
    detailed = build_status(context, stack_status.objects, by_plan=stack_status.by_plan)
    return replace(stack_status, context=context, rows=detailed.rows)


def build_explainer(context: RunContext, next_run: RunContext | None = None) -> Explainer:
    """Return the explainer of a context that was gathered with a `FullDecisionLog`.

    Args:
        context: The snapshot and the plan to explain.
        next_run: The context of the next `pic up`, if that reads fewer details than `context`.
            Explanations offer only the digests that this run would accept.
    """
    log = context.log
    memory = context.memory
    if not isinstance(log, FullDecisionLog):
        raise TypeError("only a FullDecisionLog can explain a plan")
    snapshot = context.snapshot
    # A change that only a deeper read holds waits for nobody, so the next run's statuses count.
    plan = replace(context.plan, statuses=(next_run or context).plan.statuses)
    changes = context.changes
    failing = (row for row in records.build_rows(context) if row.state == ReadyState.ERROR)
    errors = {(row.host, row.family): row.message for row in failing}
    hosts = memory.register.hosts
    accepted_digests = {held.digest for held in (next_run or context).plan.held}
    hidden_digests = frozenset(held.digest for held in plan.held) - accepted_digests
    return Explainer(
        snapshot=snapshot,
        settings=context.settings,
        plan=plan,
        changes=changes,
        log=log,
        register=hosts,
        record_errors=errors,
        unoffered=hidden_digests,
        is_run_refused=_is_refused(next_run or context),
    )


def _is_refused(context: RunContext) -> bool:
    """Say whether the guard refuses a whole run. Only a cluster and its live hosts show that."""
    if not context.snapshot.cluster_id or context.lacks_hosts:
        return False
    return bool(list_refusals(context.changes, context.settings))
