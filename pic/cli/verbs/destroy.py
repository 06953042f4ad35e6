"""Implements `pic destroy`: deletes everything that a stack owns."""

import argparse
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace
from functools import partial

from pic.cli import common
from pic.cli.deploy import conclusion, deploying
from pic.cluster.listing import StatusError
from pic.core import wording
from pic.core.errors import ClusterError, FailedError, RefusedError
from pic.model.plan import Plan
from pic.run.context import RunContext
from pic.settings.parse import TargetName
from pic.watch.inputs.approvals import make_mailbox
from pic.watch.presence import Presence
lazy from pic.cli.deploy import asking, deployment
lazy from pic.engine.drive import driver

_NOT_BY_YES = "--yes only skips the question. To approve the deletion, pass its digest."


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "destroy",
        "Delete every host and every DNS record of the stack. The Ingresses stay.\n\n"
        "At a terminal, pic shows what it would delete, and asks. Without a terminal, with --yes,"
        " or with the variable CI set, pic deletes nothing, prints a digest, and exits with code"
        " 3. Run it again with --acknowledge and that digest to delete exactly what it listed.\n\n"
        "If a target does not answer, pic deletes nothing and exits with code 5. If a deletion"
        f" fails, run {pic} destroy again to finish the work.\n\n"
        "While a watcher of the stack runs, pic deletes nothing and exits with code 3. Stop the"
        " watcher first. pic cannot detect a CronJob or a pipeline that deploys the stack, so"
        " suspend those yourself. Otherwise they expose every host again.",
        f"  {pic} destroy --stack old                              show everything, and ask\n"
        f"  {pic} destroy --stack old --acknowledge 3f1c9a5d0e77   delete without asking",
    )
    deploying.add_acknowledge(verb)
    verb.add_argument(
        "--yes",
        action="store_true",
        help="ask no question; this approves no deletion, so you still need --acknowledge",
    )
    verb.add_argument(
        "--give-up",
        action="append",
        default=[],
        choices=tuple(map(str, TargetName)),
        metavar="TARGET",
        help="forget what pic created in a target that no longer exists, such as pihole, and"
        " delete the rest; can be repeated",
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Delete everything that the stack owns."""
    with deploying.handle_stop_signals():
        engine, context = deploying.read_and_plan(options, environment)
        for warning in context.config.cluster_warnings:
            common.print_message(options, warning.message)
        presence = Presence(context.transport, context.config)
        presence.require_no_watcher()
        dialogue = asking.Dialogue(options, environment, engine.stack)
        context = dialogue.confirm_destroy(context, driver.plan_full_removal(context))
        if dialogue.has_shown:
            # A watcher may have started while the question was open.
            presence.require_no_watcher()
        removal = replace(context, plan=Plan(), changes=driver.plan_full_removal(context))
        deployment.prepare_engine(engine, removal, options, environment)
        conclusion.log_start(removal)
        tell = deploying.make_progress_reporter(options)
        warn = partial(common.print_message, options)
        try:
            result = driver.destroy(engine, context, tell, given_up=options.give_up, warn=warn)
        except RefusedError as error:
            if not (options.yes and error.digest):
                raise
            raise RefusedError(f"{error}\n{_NOT_BY_YES}", digest=error.digest) from error
        try:
            output = conclusion.Output(options, environment, dialogue.has_shown)
            conclusion.report_result(output, removal, result, is_destroy=True)
        except FailedError as error:
            raise FailedError(
                f"{error}\nCorrect that, and run {wording.format_command('destroy')} again."
            ) from error
        # A watcher that was killed has left its note.
        presence.withdraw()
        _withdraw_status(context)
    return 0


def _withdraw_status(context: RunContext) -> None:
    """Delete the status that a watcher has published. If that fails, its age gives it away."""
    mailbox = make_mailbox(context.transport, context.config)
    if mailbox.namespace:
        with suppress(StatusError, ClusterError):
            mailbox.delete_status()
