"""Does the second half of `pic up`: asks, guards, deploys, reports and waits."""

import argparse
from collections.abc import Mapping
from dataclasses import replace
from functools import partial

from pic.cli import asking, common, conclusion, deploying
from pic.cli.deploying import Record
from pic.cli.progress import Progress
from pic.cluster import status, wait
from pic.core import logs
from pic.core.clock import Clock
from pic.core.errors import HELD, FailedError
from pic.engine.drive import driver
from pic.engine.drive.engine import Engine
from pic.engine.drive.passes import import_ahead
from pic.planning.guard import refusals as guard
from pic.run import probing, provenance, published_status, settling
from pic.run.situation import Situation

__all__ = ["deploy", "import_ahead", "prepare"]


def deploy(
    engine: Engine,
    situation: Situation,
    options: argparse.Namespace,
    environment: Mapping[str, str],
    record: Record,
) -> int:
    """Deploy what a run has planned, and return the exit code."""
    # If a host needs an object to be gone, wait a moment, and read and plan again.
    situation = settling.settle(situation, environment, Clock(partial(common.say, options)))

    # Guard. The plan has left out what waits for an acknowledgement; this refuses a whole run.
    dialogue = asking.Dialogue(options, environment, engine.stack)
    situation = dialogue.before_up(situation)
    prepare(engine, situation, options, environment)
    conclusion.log_start(situation)
    guard.check(situation.changes, situation.settings, guard.UP_AGAIN)

    # Deploy. The driver completes the plan from the state, and then asks the guard again.
    tell, warn = deploying.progress_reporter(options), partial(common.say, options)
    result = driver.up(engine, situation, tell, full=options.full, warn=warn)

    # Report. With a target partly unread the other hosts are done, but the run is no success.
    result = replace(result, unread_targets={**situation.partly_unread, **result.unread_targets})
    record.situation, record.result = situation, result
    conclusion.say_if_none_exposed(situation)
    conclusion.conclude(
        conclusion.Output(options, environment, dialogue.has_shown), situation, result
    )
    if options.wait:
        _wait(situation, options)
    return HELD if result.changes.held and not options.allow_held else 0


def prepare(
    engine: Engine,
    situation: Situation,
    options: argparse.Namespace,
    environment: Mapping[str, str],
) -> None:
    """Give the engine a progress display, and the message for the history of the stack."""
    progress = Progress(options)
    progress.expect(situation.changes)
    engine.on_progress = progress.step
    engine.message = provenance.message(
        provenance.of_environment(environment, situation.settings.acknowledge)
    )


def _show_counts(options: argparse.Namespace, counts: str) -> None:
    """Show how many hosts are ready: in the progress line, or else in a line of its own."""
    if options.quiet or not logs.progress(f"waiting for the hosts: {counts}"):
        common.say(options, counts)


def _wait(situation: Situation, options: argparse.Namespace) -> None:
    """Wait until the operator, or Pangolin itself, reports every planned host as ready.

    Raises:
        FailedError: Some hosts are not ready in time.
    """
    keys = [resource.key for resource in situation.plan.resources]
    read = partial(published_status.read_again, situation, in_force=options.probe)
    if options.probe:
        read = partial(probing.probed, read, probing.asking())
    report = wait.wait_for(
        read,
        keys,
        options.wait,
        Clock(partial(common.say, options), progress=partial(_show_counts, options)),
    )
    logs.end_progress()
    if not report.is_ready:
        raise FailedError(
            f"not all hosts are ready after {options.wait:g} s:\n{status.as_text(report)}"
        )
