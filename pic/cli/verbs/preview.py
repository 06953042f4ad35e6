"""Implements `pic preview`: shows a deployment's changes, and asks the engine to confirm them."""

import argparse
from collections.abc import Mapping
from dataclasses import replace

from pic.backend.state import StackState
from pic.cli import common
from pic.cli.deploy import conclusion, counting, deploying
from pic.cli.deploy.progress import Progress, format_names
from pic.cli.review import reporting
from pic.cluster import listing
from pic.core import logs, wording
from pic.core.errors import FailedError, RefusedError, SettingsError
from pic.engine.declare.engine_pass import EnginePass
from pic.engine.outcome import agreement
from pic.engine.outcome.agreement import Preview
from pic.engine.outcome.events import describe_counts
from pic.engine.prepare import repair
from pic.engine.prepare.final_plan import FinalPlan, RunMode
from pic.model.resources import make_record_id
from pic.run.context import RunContext
lazy from pic.engine.drive import engine as engines
lazy from pic.engine.drive import migration
lazy from pic.engine.drive.preview import run_preview


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "preview",
        f"Print the report of {pic} diff, and run a preview of Pulumi to confirm that Pulumi would"
        " make those changes. This changes nothing. It needs Pulumi, the state and its passphrase.",
        f"  {pic} preview --stack prod\n"
        f"  {pic} preview --stack prod --namespace apps --manifests deploy/ --base base/deploy/"
        " --out comment.md",
    )
    reporting.add_review_flags(verb)
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Print the report, and whether the engine agrees with it."""
    if options.snapshot:
        raise SettingsError(
            [
                f"--snapshot does not work with {wording.format_command('preview')}, because the"
                f" engine reads the cluster itself: use {wording.format_command('diff')}"
            ]
        )
    stack, config = common.load_deployable_stack(options, environment)
    migration.refuse(config.settings)
    comparison = reporting.compare_branch(options, environment)
    if comparison.context.changes.unread:
        # The engine could confirm nothing about what pic has not read.
        return reporting.deliver_report(comparison.review, options, environment)
    access = listing.resolve_access(config.settings, environment)
    context = replace(
        comparison.context, config=config, transport=listing.connect_to_cluster(access)
    )
    progress = Progress(options, ended="previewed")
    progress.set_total(context.changes)
    engine = engines.make_engine(stack, environment, access.pinned)
    engine.on_progress = progress.print_update
    engine.hosts = context.size
    deploying.make_progress_reporter(options)("asking Pulumi for a preview")
    state = engine.find_state()
    if state is None:
        # The engine previews only a stack that exists, and a preview must not create one.
        code = reporting.deliver_report(comparison.review, options, environment)
        why = f"the backend has no stack {stack} yet. {wording.name_deployer()} creates it"
        if wording.get_renderer().is_scheduled:
            why = f"{wording.name_deployer()} keeps its own state in the cluster"
        common.print_message(options, f"the engine was not asked: {why}")
        return code
    state.obstacles.require_none(stack)
    # The engine is asked about the changes in the report, even if the guard refuses them.
    whole = EnginePass.for_preview(FinalPlan(context, state, RunMode.PIC))
    result = run_preview(engine, whole, repair.find_urns_to_refresh_first(whole.context, state))
    code = reporting.deliver_report(
        comparison.with_context(whole.context).review, options, environment
    )
    _report_engine_agreement(options, whole.context, state, result)
    failures = result.outcome.failures
    if failures and code != RefusedError.exit_code:
        lines = [
            "a deployment would fail for these resources:",
            *conclusion.describe_causes(failures),
        ]
        raise FailedError("\n".join(lines))
    return code


def _report_engine_agreement(
    options: argparse.Namespace, context: RunContext, state: StackState, result: Preview
) -> None:
    found = agreement.compare_with_plan(context, result, _find_second_pass_names(context, state))
    removals = repair.find_unplanned_removals(context.snapshot, context.plan, result.outcome)
    replaced = {live.host for live in removals}
    differences = {
        "the engine would replace these, so they are away for a moment": replaced,
        "the engine would not make the reported change of these": set(found.missed),
        "the engine would also create or delete these": set(found.unplanned) - replaced,
        "the preview could not check the changes of these": set(found.unchecked),
    }
    for text, names in differences.items():
        if names:
            logs.log(logs.WARN, f"{text}: {format_names(sorted(names))}")
    if not any(differences.values()) and not result.outcome.failures:
        changed, _ = counting.count_outcome_steps(result.outcome, context.changes.names)
        common.print_message(
            options, f"the engine agrees: {describe_counts(changed) or 'nothing to do'}"
        )


def _find_second_pass_names(context: RunContext, state: StackState) -> set[str]:
    """Return the hosts and records that change only after an import."""
    untracked = repair.Untracked.from_changes(context.changes, state, context.settings)
    names = {live.host for live in untracked.resources}
    names.update(map(make_record_id, untracked.records))
    return names
