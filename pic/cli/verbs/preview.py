"""Implements `pic preview`: shows what a deployment would do, and asks the engine to confirm it."""

import argparse
from collections.abc import Mapping
from dataclasses import replace

from pic.cli import common, counting, deploying, reporting
from pic.cli.progress import Progress
from pic.cluster import listing
from pic.core import logs
from pic.core.errors import SettingsError
from pic.engine.outcome.events import Outcome, counts_as_text
from pic.engine.prepare import repair
from pic.engine.prepare.final_plan import Way, finalize
from pic.run.situation import Situation


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    verb = common.add(
        verbs,
        "preview",
        "Print the report of pic diff, and run a preview of Pulumi to confirm that Pulumi would"
        " make those changes. This changes nothing. It needs Pulumi, the state and its passphrase.",
        "  pic preview --stack prod\n"
        "  pic preview --stack prod --namespace apps --manifests deploy/ --base base/deploy/"
        " --out comment.md",
    )
    reporting.add(verb)
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Print the report, and what the engine says."""
    if options.snapshot:
        raise SettingsError(
            [
                "--snapshot does not work with pic preview, because the engine reads the cluster"
                " itself: use pic diff"
            ]
        )
    # These need Unix, and Windows loads this verb too.
    from pic.engine.drive import driver, migration  # noqa: PLC0415
    from pic.engine.drive.engine import engine_for  # noqa: PLC0415

    stack, config = common.deployable(options, environment)
    migration.refuse(config.settings)
    comparison = reporting.compare(options, environment)
    if comparison.situation.changes.unread:
        # The engine could confirm nothing about what pic has not read.
        return reporting.deliver(comparison.review, options, environment)
    access = listing.resolve(config.settings, environment)
    situation = replace(comparison.situation, config=config, transport=listing.connect_to(access))
    progress = Progress(options, ended="previewed")
    progress.expect(situation.changes)
    engine = engine_for(stack, environment, access.pinned)
    engine.on_progress, engine.hosts = progress.step, situation.size
    deploying.progress_reporter(options)("asking Pulumi for a preview")
    state = engine.find_state()
    if state is None:
        # The engine previews only a stack that exists, and a preview must not create one.
        code = reporting.deliver(comparison.review, options, environment)
        common.say(
            options,
            f"the engine was not asked: the backend has no stack {stack} yet. pic up creates it",
        )
        return code
    state.obstacles.refuse(stack)
    situation = finalize(situation, state, Way.PIC)
    outcome = driver.preview(engine, situation)
    code = reporting.deliver(comparison.review, options, environment)
    _say_if_agreed(options, situation, outcome)
    return code


def _say_if_agreed(options: argparse.Namespace, situation: Situation, outcome: Outcome) -> None:
    if removals := repair.unplanned_removals(situation.snapshot, situation.plan, outcome):
        hosts = ", ".join(live.host for live in removals)
        logs.log(
            logs.WARN, f"the engine would replace these, so they are away for a moment: {hosts}"
        )
    else:
        changed, _ = counting.split(outcome, situation.changes.names)
        counts = counts_as_text(changed) or "nothing to do"
        common.say(options, f"the engine agrees: {counts}")
