"""Implements `pic drift`: shows how the cluster and Pi-hole differ from the last deployment."""

import argparse
from collections.abc import Mapping

from pic.cli import common
from pic.cli.deploy import deploying, job_state
from pic.core import wording
from pic.core.text import format_json
from pic.engine import drift
from pic.planning.detail_levels import ReadMode, ReadOptions

DIFFERENT = 7


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "drift",
        "Compare the live hosts and DNS records with the last deployment, and show what was"
        " changed, deleted or added by hand. This command changes nothing. To compare the live"
        f" hosts with your Ingresses instead, run {pic} diff.\n\n"
        "If a scheduled job keeps its own state, pic compares with the job's last deployment.\n\n"
        "The command exits with code 5 if a target such as Pi-hole does not answer. It exits with"
        " code 7 if a host may admit someone whom the last deployment refused, for example because"
        " a login was removed in Pangolin's dashboard, or a rule from there skips it.",
        f"  {pic} drift --stack prod\n"
        f"  {pic} drift --stack prod --expect-no-changes   exit with code 7 if anything differs",
    )
    common.add_output(verb)
    verb.add_argument(
        "--expect-no-changes", action="store_true", help="exit with code 7 if anything differs"
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Print the drift."""
    engine, context = deploying.read_and_plan(
        options, environment, read_options=ReadOptions(ReadMode.COMPARE), deploys=False
    )
    state = job_state.read_job_state(options, engine.stack, context) or engine.read_state()
    context = drift.read_unmarked_resources(state, context)
    drifted = drift.find(state, context)
    if options.output == "json":
        print(format_json(drift.as_json(drifted)))
    elif drifted or drifted.unread_targets or not context.partly_unread:
        print(drift.format_text(drifted, context.settings.capabilities.host_kind))
    for error in (*context.unread_targets.values(), *context.partly_unread.values()):
        # A job that raises an alarm must not report "nothing differs" without having looked.
        raise error
    return DIFFERENT if drifted.is_bypassed or (drifted and options.expect_no_changes) else 0
