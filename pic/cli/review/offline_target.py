"""Chooses the target of a plan from files alone, if the user has chosen none."""

import argparse
from dataclasses import replace

from pic.cli import common
from pic.model.notices import Ending, Reason, Ref, Stop
from pic.model.plan import Plan
from pic.planning.decision_log import FullDecisionLog
from pic.run import stack_config
from pic.run.readers import Reading
from pic.run.run_context import RunContext, gather_context
from pic.settings.targets import TargetName
from pic.snapshot.files.branch import choose_offline_schema

# Whoever gives a setting that only the operator has, has chosen the operator.
_CHOOSING_SETTINGS = frozenset({"targets", "resourceSchema", "tunnelNamespace", "tunnelNamespaces"})
_MISSING_FEATURE_REASONS = (
    Reason.APEX_UNSUPPORTED,
    Reason.PROTECTION_MISSING,
    Reason.PROTECTION_UNSUPPORTED,
    Reason.ROUTE_UNSUPPORTED,
    Reason.TARGET_CANNOT,
    Reason.UNSUPPORTED_PROTOCOL,
)


def choose_target(options: argparse.Namespace, context: RunContext) -> RunContext:
    """Plan again for the Integration API, and say so, if the operator lacks a needed feature."""
    if not options.offline or context.config.ownership.stack or options.component:
        return context
    # Files with deployed PangolinResources are those of a cluster that uses the operator.
    if (
        context.snapshot.live
        or _CHOOSING_SETTINGS & stack_config.parse_overrides(options.config).keys()
    ):
        return context
    refusals = _find_missing_features(context.plan)
    if not refusals:
        return context
    settings = replace(context.settings, targets=(TargetName.PANGOLIN_API,))
    # Standard input cannot be read again, so the second plan takes the objects of the first.
    snapshot = replace(context.snapshot, schema=choose_offline_schema(settings))
    for_api = gather_context(
        replace(context.config, settings=settings), Reading(snapshot), FullDecisionLog
    )
    sources = [source for source, _ in refusals - _find_missing_features(for_api.plan)]
    if not sources:
        return context
    common.print_message(
        options,
        f"planning for the Integration API, because the Pangolin operator lacks a feature that"
        f" {min(sources).title} uses. To plan for the operator, add --config targets=pangolin",
    )
    return for_api


def _find_missing_features(plan: Plan) -> set[tuple[Ref, Stop]]:
    """Return each refusal for want of a feature, with its source."""
    return {
        (source.about, host.stop)
        for source in plan.sources
        for host in source.hosts
        if host.ending is Ending.REFUSED and host.stop.reason in _MISSING_FEATURE_REASONS
    }
