"""Implements `pic diff`: shows the changes of the next deployment, without Pulumi and its state."""

import argparse
from collections.abc import Mapping

from pic.cli import common
from pic.cli.review import reporting
from pic.core import wording
from pic.core.errors import SettingsError
lazy from pic.cli.review import offline_diff


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
        verbs,
        "diff",
        f"Show what {pic} up would do: first the held changes and the warnings, then each host"
        " that changes. This changes nothing, and needs neither Pulumi nor its state.\n\n"
        "With --manifests, the report shows what a branch would change once it is applied to the"
        f" cluster. If {pic} up would refuse these changes, {pic} diff exits with code 3, so that"
        " a pipeline can block the merge. It exits with code 6 if a mistake of the branch would"
        " block a host. With --snapshot, pic needs no access to the cluster."
        " Without --base or --removed, pic cannot know what the branch deletes. The report also"
        " shows changes that were made by hand, or merged and not deployed yet.\n\n"
        "With --offline, pic compares the files of the branch with those of --base, which may also"
        " be a git revision. That needs no cluster, Pangolin or project. --expect-no-changes"
        " counts a held change only with --offline.\n\n"
        f"To see a held change field by field, run {pic} diff with PIC_ACKNOWLEDGE=DIGEST.",
        f"  {pic} diff --offline --base origin/main --manifests deploy/\n"
        f"  {pic} diff --stack prod\n"
        f"  {pic} diff --stack prod --expect-no-changes        exit with code 7 on changes\n"
        f"  {pic} diff --stack prod --namespace apps --manifests deploy/ --base ../main/deploy/\n"
        f"  {pic} diff --stack prod --snapshot prod.json --manifests deploy/ --out review.txt",
    )
    reporting.add_review_flags(verb)
    reporting.add_offline(verb)
    verb.add_argument(
        "--settings",
        default="",
        metavar="FILE",
        help="with --offline: the chart's values or a stack file (default: the file in stacks/ of"
        " each side, or else pic's release in the files, or else the defaults)",
    )
    verb.add_argument(
        "--base-settings",
        default="",
        metavar="FILE",
        help="that file on the target branch (default: the same path in the base)",
    )
    verb.add_argument(
        "--render-command",
        default="",
        metavar="CMD",
        help="with --offline: run this shell command in a copy of each side, and review the"
        " manifests that it prints",
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Report the difference."""
    if options.offline:
        return reporting.deliver_report(
            offline_diff.review_branch(options, environment), options, environment
        )
    if options.settings or options.base_settings or options.complete:
        raise SettingsError(["--settings, --base-settings and --complete need --offline"])
    if options.render_command:
        raise SettingsError(["--render-command needs --offline"])
    comparison = reporting.compare_branch(options, environment)
    return reporting.deliver_report(comparison.review, options, environment)
