"""Implements `pic comment`: posts the report of a pipeline on its pull request."""

import argparse
from collections.abc import Mapping
from pathlib import Path

from pic.cli import common
from pic.core import runner_commands, text_files, wording
from pic.core.errors import SettingsError
from pic.forge import gitea, reviews
from pic.forge.http import DeniedError
from pic.forge.interface import LONGEST_REPORT
from pic.run import stack_config
from pic.settings.stack_file import shorten_stack_name


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_verb(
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
    verb.add_argument(
        "--report",
        type=Path,
        metavar="FILE",
        help="post this file from the job of the pull request itself, except on GitLab. A missing"
        " file means that the review failed. If the token may not write, pic prints the report,"
        " and exits with code 0",
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Post the reports."""
    stack = shorten_stack_name(options.stack or stack_config.find_only_stack(Path.cwd()))
    if options.report:
        _post_file(options.report, stack, environment)
        return 0
    if gitea.is_gitea_job(environment):
        print(gitea.LIMITS)
    line = ""
    # Each line at once: a later pull request may fail.
    for line in reviews.post_reports(reviews.detect_forge(environment), stack):
        print(line)
    if not line:
        print("No open pull request has a report for its last commit.")
    return 0


def _post_file(path: Path, stack: str, environment: Mapping[str, str]) -> None:
    try:
        with path.open("rb") as file:
            content = file.read(LONGEST_REPORT)
    except FileNotFoundError:
        content = b""
    except OSError as error:
        raise SettingsError([f"{path} cannot be read: {error.strerror}"]) from error
    try:
        print(reviews.post_own_report(reviews.detect_forge(environment), stack, content))
    except DeniedError:
        # GitHub shows this line next to the check. Gitea has no summary, so the log has the report.
        runner_commands.print_annotation(
            "notice",
            "pic posted no comment, because the token of this job may not write one."
            " That is normal for a fork. Read the review in the summary or the log of the job.",
        )
        print(text_files.decode(content, "replace"))
