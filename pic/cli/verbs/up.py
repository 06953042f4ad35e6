"""Implements `pic up`: deploys what the Ingresses want."""

import argparse
import sys
from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import partial

from pic.cli import asking, common, deploying
from pic.cluster import status, wait
from pic.core.errors import HELD, FailedError, PicError, SettingsError
from pic.engine.outcome import DeployResult
from pic.planning.guard import refusals as guard
from pic.run import probing, published_status, settling
from pic.run.situation import Situation
from pic.watch import standby


@dataclass
class _Record:
    """What `--report` says of a run, also of one that ends with an error."""

    situation: Situation | None = None
    result: DeployResult | None = None


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    verb = common.add(
        verbs,
        "up",
        "Read the cluster, plan, and let Pulumi create, change and delete what differs. If nothing"
        " differs, the engine does not start.\n\n"
        "A guard holds what would drop a login, move a host to another namespace, or remove too"
        " many hosts: such a host stays as it is, all others are deployed, and the exit code is 8."
        " Check what is held. If you want it, run pic up again with --acknowledge and the digest."
        " A run that would remove every host is refused as a whole: exit code 3.\n\n"
        "At a terminal, pic up shows the changes and asks; with --yes, with CI set and without a"
        " terminal it never does. Run pic diff first to see what would change.",
        "  pic up --stack prod\n"
        "  pic up --stack prod --acknowledge 3f1c9a5d0e77b2a4   allow what is held\n"
        "  pic up --stack prod --wait 300                   wait until all hosts are ready\n"
        "  pic up --stack prod --report run.json            tell a scheduler when to retry",
    )
    deploying.add_acknowledge(verb)
    asking.add(verb)
    common.add_wait(
        verb, "after the run, wait at most this long until all hosts are ready (default: 0)"
    )
    common.add_probe(verb)
    verb.add_argument(
        "--steal-locks",
        action="store_true",
        help="remove locks without a record on this machine that are older than pic:lockTimeout."
        " Use it only if no other run can take that long, as for a watcher that holds the Lease",
    )
    verb.add_argument(
        "--full",
        action="store_true",
        help="read and compare every resource, even if few or none seem to differ; this repairs"
        " all that pic drift shows",
    )
    verb.add_argument(
        "--allow-held",
        action="store_true",
        help="exit with 0 and not with 8 if changes wait for an acknowledgement",
    )
    verb.add_argument("--report", metavar="FILE", help="write what happened to a file, as JSON")
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Deploy, and write the file of `--report` however that ends."""
    if environment.get(standby.VARIABLE) and not _stand_by():
        return 0
    deploying.check_report(options.report)
    if options.probe and not options.wait:
        raise SettingsError(
            ["--probe needs --wait SECONDS: a proxy knows a new host after seconds"]
        )
    record, code = _Record(), 0
    error: PicError | None = None
    try:
        with deploying.stoppable():
            code = up(options, environment, record)
    except PicError as raised:
        error = raised
        raise
    finally:
        deploying.write_report(options.report, record.result, error, record.situation, code)
    return code


def _stand_by() -> bool:
    """Load what a deployment needs, and say whether the watcher wants this run."""
    # They need Unix. The driver comes first, so that one thread alone imports at a time.
    from pic.engine import driver, passes  # noqa: F401, PLC0415

    passes.import_ahead()
    return sys.stdin.readline() == standby.GO


def up(options: argparse.Namespace, environment: Mapping[str, str], record: _Record) -> int:
    """Read, plan, guard, deploy and report; return the exit code."""
    from pic.engine import driver  # noqa: PLC0415 - it needs Unix, and Windows loads this verb too

    tell = deploying.progress_reporter(options)

    # Read and plan. If a host needs an object to be gone, wait a moment and do both again.
    engine, situation = deploying.read_and_plan(options, environment, everything=options.full)
    engine.obstacles().refuse(engine.stack)
    situation = settling.settle(situation, environment, wait.Clock(partial(common.say, options)))

    # Guard. The plan has left out what waits for an acknowledgement; this refuses a whole run.
    asking.ask(situation, options, environment)
    deploying.log_start(situation)
    guard.check(situation.changes, situation.settings, driver.UP_AGAIN)

    # Deploy. The driver completes the plan from the state, and then asks the guard again.
    result = driver.up(engine, situation, tell, full=options.full)

    # Report. With a target partly unread the other hosts are done, but the run is no success.
    result = replace(result, unread_targets={**situation.partly_unread, **result.unread_targets})
    record.situation, record.result = situation, result
    deploying.say_if_none_exposed(situation)
    deploying.conclude(options, situation, result)
    if options.wait:
        _wait(situation, options)
    return HELD if result.changes.held and not options.allow_held else 0


def _wait(situation: Situation, options: argparse.Namespace) -> None:
    """Wait until the operator, or Pangolin itself, reports every planned host as ready.

    Raises:
        FailedError: Some hosts are not ready in time.
    """
    keys = [resource.key for resource in situation.plan.resources]
    read = partial(published_status.read_again, situation, in_force=options.probe)
    if options.probe:
        read = partial(probing.probed, read, probing.asking())
    clock = wait.Clock(lambda line: common.say(options, line))
    report = wait.wait_for(read, keys, options.wait, clock)
    if not report.is_ready:
        raise FailedError(
            f"not all hosts are ready after {options.wait:g} s:\n{status.as_text(report)}"
        )
