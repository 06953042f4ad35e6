"""Implements `pic destroy`: deletes everything that a stack owns."""

import argparse
from collections.abc import Mapping
from dataclasses import replace

from pic.cli import common, conclusion, deploying
from pic.core.errors import FailedError
from pic.model.plan import Plan
from pic.settings.parse import TargetName
from pic.watch.presence import Presence


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    verb = common.add(
        verbs,
        "destroy",
        "Delete every PangolinResource and every DNS record of the stack. Ingresses stay, and get"
        " an Event for each deleted host.\n\n"
        "The first call deletes nothing: it lists what it would delete, and ends with exit code 3"
        " and a digest. A second call with that digest deletes exactly this.\n\n"
        "If a target does not answer, nothing is deleted: exit code 5. If a deletion fails, the"
        " register stays, and a second destroy finishes the work.\n\n"
        "While a watcher of the stack runs, nothing is deleted: exit code 3. Stop it first.",
        "  pic destroy --stack old                              list everything, and the digest\n"
        "  pic destroy --stack old --acknowledge 3f1c9a5d0e77   delete it",
    )
    deploying.add_acknowledge(verb)
    verb.add_argument(
        "--give-up",
        action="append",
        default=[],
        choices=tuple(map(str, TargetName)),
        metavar="TARGET",
        help="forget what pic made in a target that is gone for good, such as pihole, and delete"
        " the rest; repeatable",
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Delete everything that the stack owns."""
    # These need Unix, and Windows loads this verb too.
    from pic.cli import deployment  # noqa: PLC0415
    from pic.engine import driver  # noqa: PLC0415

    with deploying.stoppable():
        engine, situation = deploying.read_and_plan(options, environment)
        deployment.prepare(engine, situation, options, environment)
        presence = Presence(situation.transport, situation.config)
        presence.refuse_destroy()
        removal = replace(situation, plan=Plan(), changes=driver.full_removal(situation))
        conclusion.log_start(removal)
        tell = deploying.progress_reporter(options)
        result = driver.destroy(engine, situation, tell, given_up=options.give_up)
        try:
            conclusion.conclude(options, removal, result)
        except FailedError as error:
            raise FailedError(f"{error}\nCorrect that, and run pic destroy again.") from error
        # A watcher that was killed has left its note.
        presence.withdraw()
    return 0
