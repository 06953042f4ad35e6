"""Decides what should exist: combines the parts that each target plans into one plan.

Planning is a pure function of its request: it reads no clock and does no I/O. So the same request
gives the same plan, byte for byte, and one plan serves the preview, the guard and the run.
"""

from collections.abc import Sequence
from dataclasses import replace

from pic.core import wording
from pic.model.notices import Notice, Reason, Ref, SourceAccount
from pic.model.plan import Plan
from pic.planning import read_failures
from pic.planning.explain import accounting
from pic.planning.guard import judge, register_capacity
from pic.planning.hosts import abilities, api_host
from pic.planning.ownership import next_register, rebuild
from pic.planning.ownership.memory import Planner, PlanRequest
from pic.planning.sources import files, secret_names, unreadable, unused
from pic.planning.trail import FullTrail, NoticeLog, Trail


def build(request: PlanRequest, planners: Sequence[Planner], trail: Trail | None = None) -> Plan:
    """Return one plan with the parts of all planners and their notices, sorted.

    Without a stack, the plan is only a translation of files, so no guard judges it.

    Args:
        request: What the plan depends on.
        planners: What plans each part.
        trail: Gets the decisions. Only with a `FullTrail` does the plan account for every Ingress.
    """
    notices = NoticeLog(trail)
    for namespace in request.snapshot.namespaces or ():
        # The guard speaks of the namespace of the register.
        if not namespace.exists and namespace.name in request.settings.namespaces:
            about = Ref("Namespace", "", namespace.name)
            message = (
                f"{wording.setting('namespaces')} lists this namespace, but the cluster does not"
                " have it"
            )
            notices.put(Notice(Reason.NAMESPACE_NOT_FOUND, about, message))
    for notice in (*files.notices(request.snapshot.files), *api_host.notices(request)):
        notices.put(notice)
    parts = [planner.plan(request, notices) for planner in planners]
    plan = Plan(
        resources=tuple(resource for part in parts for resource in part.resources),
        records=tuple(record for part in parts for record in part.records),
    )
    snapshot, settings = request.snapshot, request.settings
    for notice in (
        *unreadable.notices(snapshot, settings, plan),
        *secret_names.notices(snapshot, plan),
        *unused.notices(snapshot, settings, notices.trail, notices.sorted()),
    ):
        notices.put(notice)
    if request.memory.ownership.stack:
        plan = judge.judge(request, register_capacity.fitted(request, plan, notices), notices)
        next_register.report(request, notices)
        rebuild.report(request, plan, notices)
    for planner in planners:
        plan = planner.finish(request, plan, notices)
    skipped = list(abilities.skipped_logins(plan.resources, notices.trail))
    for notice in (*abilities.evadable(plan.resources, notices.trail), *skipped):
        notices.put(notice)
    kept, told = notices.trail, notices.sorted()
    return replace(
        plan,
        notices=told,
        held=tuple(abilities.with_skipped_logins(plan.held, skipped)),
        unread=read_failures.of(request.snapshot, told),
        sources=_sources(request, plan, kept),
        departures={key: str(why) for key, why in kept.departures.items()},
        weakenings={host: str(why) for host, why in kept.weakenings.items()},
    )


def _sources(request: PlanRequest, plan: Plan, trail: Trail) -> tuple[SourceAccount, ...]:
    # Without an answer of Pangolin itself, no Ingress was looked at.
    if not isinstance(trail, FullTrail) or request.snapshot.silent:
        return ()
    rows = accounting.sources(request.snapshot, plan, trail)
    others = unused.rows(request.snapshot, request.settings)
    return tuple(sorted((*rows, *others), key=lambda row: row.about))
