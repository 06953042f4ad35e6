"""Implements `pic version`."""

import argparse
from collections.abc import Mapping

from pic.cli import common
from pic.core import wording
from pic.core.version import installed_version


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    pic = wording.get_renderer().program
    verb = common.add_plain_verb(
        verbs,
        "version",
        "Print the release of pic. The part after the plus sign is a hash of pic's source code.",
        f"  {pic} version    prints the same as {pic} --version",
    )
    verb.set_defaults(run=run)


def run(_options: argparse.Namespace, _environment: Mapping[str, str]) -> int:
    """Print the version."""
    print(f"pic {installed_version()}")
    return 0
