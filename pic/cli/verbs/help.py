"""Implements `pic help`: shows the documentation that is installed with pic."""

import argparse
import pydoc
from collections.abc import Mapping

from pic.cli import common
from pic.cli.manual import help_index, help_pages
from pic.core import wording
lazy from pic.core.origin import REPOSITORY


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_plain_verb(
        verbs,
        "help",
        "Show a page of the manual in your pager, or explain an annotation, a setting or a notice."
        " The manual is installed with pic, so it describes this version. Without a topic, list"
        " the pages.",
        f"  {pic} help access\n  {pic} help state#locks\n  {pic} help sso-roles\n"
        f"  {pic} help autoApprove\n  {pic} help HostConflict",
    )
    verb.add_argument(
        "topic",
        nargs="?",
        metavar="TOPIC",
        help="a page, PAGE#SECTION, an annotation, a setting, or the reason of a notice",
    )
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, _environment: Mapping[str, str]) -> int:
    """Show the topic, or the list of pages."""
    if options.topic is None:
        _print_page_list()
    else:
        pydoc.pager(help_index.render_topic(options.topic))
    return 0


def list_topics() -> list[str]:
    """Return the topics that a shell offers."""
    return sorted({entry.name for entry in help_index.list_entries() if entry.is_offered})


def _print_page_list() -> None:
    print(help_pages.format_page_list())
    command = wording.format_command("help")
    print(f"\nIf you are new to pic, begin with {command} tutorial.")
    print(f"{command} NAME also explains an annotation, a setting or a notice, such as")
    print("sso-roles, autoApprove or HostConflict.")
    if REPOSITORY:
        print(f"The newest pages are at {REPOSITORY}/blob/main/docs")
