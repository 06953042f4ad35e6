"""Implements `pic comment`: posts the report of a pipeline on its pull request."""

import argparse
from collections.abc import Mapping
from pathlib import Path

from pic.cli import common
from pic.core import wording
from pic.forge import gitea, reviews
from pic.run import stack_config
from pic.settings.stack_file import short_name


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.current().program
    verb = common.add(
        verbs,
        "comment",
        f"Post the report of {pic} diff on its pull request, or edit the earlier comment of this"
        " stack. Run it in a trusted job of GitHub Actions or GitLab CI, with a token in"
        " PIC_COMMENT_TOKEN. On Gitea and Forgejo it also runs in the job of the pull request, and"
        " then posts the file comment.md.\n\n"
        "pic reads the report as plain text from the artifacts of the pull request. It needs"
        " neither the cluster nor a checkout. If the review failed, the comment says so.",
        f"  {pic} comment --stack prod",
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Post the reports."""
    stack = short_name(options.stack or stack_config.only_stack(Path.cwd()))
    if gitea.runs(environment):
        print(gitea.LIMITS)
    line = ""
    # Each line at once: a later pull request may fail.
    for line in reviews.post(reviews.forge_of(environment), stack):
        print(line)
    if not line:
        print("No open pull request has a report for its last commit.")
    return 0
