"""Compares the cluster with and without the files of a branch, and builds the review of it."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from pic.model.decisions import Blocked, Unpublished
from pic.model.files import Change, FilesRead, Unrendered
from pic.model.notices import Notice
from pic.model.plan import OutsideExposure, Plan
from pic.model.register import RegisterStatus
from pic.model.troubles import Effect, Trouble
from pic.planning.decision_log import DecisionLog, FullDecisionLog
from pic.planning.guard import refusals as guard
from pic.planning.sources import unknown_class
from pic.planning.sources.files import make_unreviewed_warning
from pic.report.plans import review as reviews
from pic.report.plans.review import Review, StackRef
from pic.run import explanation_inputs, prediction, protection_findings, readers, stack_config
from pic.run.context import RunContext
from pic.run.guessed_namespaces import find_hidden_changes
from pic.run.run_context import gather_context
from pic.run.sources import Sources
from pic.run.stack_config import StackConfig
from pic.run.status_checks.troubles import TroubleCollector
from pic.settings.stack_file import PROJECT
lazy from pic.planning.guard.findings.withdrawal import is_withdrawn_by_one_source

_UNREAD_REGISTER = (RegisterStatus.ABSENT, RegisterStatus.FORBIDDEN)


@dataclass(frozen=True, slots=True)
class Comparison:
    """The plan for the cluster with a branch's files applied, and the other inputs of its review.

    Attributes:
        notices_before: The notices that the cluster has without the branch. The review hides them.
            None if there is no branch, and then the review shows all notices.
        outside: The PangolinResources that the branch itself adds, changes or removes.
        hidden: The changes whose effect a guessed namespace or an unread default class may hide.
        findings: As in `Review`, like `outages`.
    """

    stack: str
    context: RunContext
    notices_before: frozenset[Notice] | None = None
    outside: tuple[OutsideExposure, ...] = ()
    hidden: tuple[Unrendered, ...] = ()
    findings: Sequence[Trouble] = ()
    outages: Sequence[Trouble] = ()

    def with_context(self, context: RunContext) -> Comparison:
        """Return the comparison with a newly planned context; `self` if the changes are equal.

        As in the first plan, a branch that deletes the last sources counts as removing every host.
        """
        # `notices_before` is None if there is no branch.
        context = _prepare_for_review(context, has_branch=self.notices_before is not None)
        return self if context.changes == self.context.changes else replace(self, context=context)

    def with_outages(self, outages: Sequence[Trouble]) -> Comparison:
        """Return the comparison with further hosts that only the branch blocks by mistake."""
        known = {finding.host for finding in self.findings if finding.effect is Effect.BLOCKED}
        findings = (*self.findings, *(outage for outage in outages if outage.host not in known))
        return replace(self, findings=findings, outages=(*self.outages, *outages))

    def _offer_findings(self) -> Sequence[Trouble]:
        """Return the findings, with a digest only if it is for what is in the cluster now."""
        if self.notices_before is None and not _lacks_register(self.context):
            return self.findings
        return [replace(finding, digest="", joint_digest="") for finding in self.findings]

    @property
    def review(self) -> Review:
        """The review of the changes, with the guard's refusals and only the branch's notices."""
        changes = self.context.changes
        settings = self.context.settings
        plan = self.context.plan
        plan = replace(plan, notices=(*plan.notices, *map(make_unreviewed_warning, self.hidden)))
        review = reviews.build(
            StackRef(PROJECT, self.stack),
            plan,
            changes,
            refusals=guard.list_refusals(changes, settings),
            acknowledgement=settings.acknowledge,
        )
        # Make the review name hosts and tunnels as the stack's target does.
        review = reviews.with_host_kind(review, settings)
        review = replace(
            review,
            explainer=explanation_inputs.build_explainer(self.context),
            findings=self._offer_findings(),
            outages=self.outages,
            hold_doubt=_explain_hold_doubt(self.context),
        )
        # Without a branch, all notices are shown.
        if self.notices_before is None:
            return review
        files = self.context.snapshot.files or FilesRead()
        files = replace(files, unrendered=(*files.unrendered, *self.hidden))
        # `outside` has the PangolinResources that the branch itself adds, changes or removes.
        review = reviews.with_unreviewed_changes(replace(review, outside=self.outside), files)
        return reviews.hide_notices(review, self.notices_before)


def find_new_outages(context: RunContext, base_plans: Iterable[Plan]) -> list[Trouble]:
    """Return a trouble for each host that a branch blocks by mistake, unless its base does too."""
    down = set[str]()
    for base in base_plans:
        down.update(it.host for it in base.troubles if it.effect is Effect.BLOCKED)
        fates = base.decisions.items()
        down.update(host for host, it in fates if isinstance(it.fate, Blocked | Unpublished))
    outages = [
        trouble
        for trouble in context.plan.troubles
        if trouble.effect is Effect.BLOCKED and trouble.is_finding and trouble.host not in down
    ]
    if not outages:
        return []
    collector = TroubleCollector(prediction.assume_deployed(context))
    judged = collector.judge(list(map(collector.complete, outages)))
    return [trouble for trouble in judged if trouble.fails_run]


def _explain_hold_doubt(context: RunContext) -> str:
    """Return the unknown fact on which the plan's holds depend; empty if they are certain."""
    is_doubtful = context.plan.held and _lacks_register(context)
    return "the register, which this review could not read" if is_doubtful else ""


def _lacks_register(context: RunContext) -> bool:
    memory = context.memory
    # `strict` says that the stack has had a register. Pulumi's state then has a copy of it.
    is_missing = memory.strict and memory.stored.status in _UNREAD_REGISTER
    return is_missing and context.snapshot.state is None


def compare_branch(stack: str, config: StackConfig, sources: Sources) -> Comparison:
    """Return the plan for the cluster, or its snapshot file, with a branch's files applied.

    The cluster is also planned without the branch, so that the review can hide the notices that the
    branch has not caused.

    Raises:
        SettingsError: Files cannot be read, or do not fit the flags.
        ClusterError: The cluster could not be read completely.
    """
    with_branch, proposal, _ = sources.read_with_branch(config.settings)
    context = gather_context(config, with_branch, FullDecisionLog)
    # `before` has the objects without the branch, and is empty if there is no branch.
    context = _prepare_for_review(context, has_branch=bool(proposal.before))
    findings = _predict_findings(context, sources)
    if not proposal.before:
        return Comparison(stack, context, findings=findings)
    base_plans = []
    notices = set(config.remarks)
    files = context.snapshot.files or FilesRead()
    # Only a full log says what became of each source.
    log = FullDecisionLog if files.guessed else DecisionLog
    # The plans without the branch need no host to be read again.
    readings = context.snapshot.published.readings if context.snapshot.published else {}
    reused = replace(with_branch, detail_reader=replace(with_branch.detail_reader, recent=readings))
    for raw in proposal.before:
        before = readers.assemble_snapshot(raw)
        base_context = gather_context(config, replace(reused, snapshot=before), log)
        base = base_context.plan
        base_plans.append(base)
        if findings:
            known = {(it.host, it.causes) for it in _predict_findings(base_context, sources)}
            findings = [it for it in findings if (it.host, it.causes) not in known]
        notices.update(base.notices)
    # The last plan is that of the target branch, if its files are known.
    hidden = list(find_hidden_changes(files, context, base))
    listed = {change.about for change in (*files.unreviewed, *hidden)}
    for about, why in unknown_class.explain_changes(
        before, context.snapshot, config.settings
    ).items():
        if about not in listed:
            hidden.append(Unrendered(about, files.changed.get(about, Change.UNKNOWN), why=why))
    comparison = Comparison(
        stack, context, frozenset(notices), proposal.outside, tuple(hidden), findings
    )
    return comparison.with_outages(find_new_outages(context, base_plans))


def _predict_findings(context: RunContext, sources: Sources) -> list[Trouble]:
    """Return the findings after a deployment. A snapshot file does not show who gets in."""
    if sources.snapshot:
        return predict_from_sources(context)
    return protection_findings.predict_findings(context)


def predict_from_sources(context: RunContext) -> list[Trouble]:
    """Return the findings of the written hosts that require a login, and have rules in its place.

    Of a host without rules, only Pangolin shows whether the dashboard has given it a login.
    """
    written = context.changes.written
    hosts = {it.host for it in written if it.requires_login and it.spec.access.rules}
    findings = protection_findings.predict_findings(context, hosts) if hosts else ()
    return [finding for finding in findings if finding.effect in (Effect.OPEN, Effect.UNAPPLIED)]


def _prepare_for_review(context: RunContext, *, has_branch: bool) -> RunContext:
    """Return a context with the notices about its settings, and marked for the guard."""
    changes = context.changes
    # The guard refuses changes that are marked with `no_host_survives`.
    if has_branch and _deletes_all_sources(context):
        changes = replace(changes, no_host_survives=True)
    plan = stack_config.with_remarks(context.plan, context.config.remarks)
    return replace(context, plan=plan, changes=changes)


def _deletes_all_sources(context: RunContext) -> bool:
    """Say whether no host is planned, and the branch deletes the Ingresses of a removed host.

    Kubernetes would then delete the hosts by itself, and a deployment would accept that. A review
    refuses it, because the branch may have lost its files by mistake, unless it deletes only one.
    """
    snapshot = context.snapshot
    changes = context.changes
    if changes.planned_count:
        return False
    if is_withdrawn_by_one_source(changes.removed, snapshot, context.memory, ignored=()):
        return False
    existing_uids = {ingress.uid for ingress in snapshot.ingresses}
    return any(
        # None of the Ingresses that own this removed host exists any more.
        existing_uids.isdisjoint(owner.uid for owner in live.owners)
        for live in changes.removed
    )
