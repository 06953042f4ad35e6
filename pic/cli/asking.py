"""Asks before a deployment, but only at a terminal."""

import argparse
import sys
from collections.abc import Mapping, Sequence

from pic.cli import screen
from pic.core.errors import InterruptedRunError
from pic.planning.guard import refusals as guard
from pic.report import text
from pic.run.situation import Situation

_YES = frozenset({"y", "yes"})


def ask(situation: Situation, options: argparse.Namespace, environment: Mapping[str, str]) -> None:
    """Show what a deployment changes, and ask whether to do it.

    Raises:
        InterruptedRunError: The user does not say yes. Nothing was changed.
    """
    changes = situation.changes
    # What the guard refuses as a whole is refused without a question.
    refused = guard.refusals_of(changes, situation.settings)
    if not changes or refused or not _is_user(options, environment):
        return
    shown = [text.render_changes(changes), *_held(situation)]
    question = "\n\n".join([*shown, "Deploy this? [y/N] "])
    print(screen.painted(question, sys.stderr, environment), end="", file=sys.stderr, flush=True)
    if sys.stdin.readline().strip().lower() not in _YES:
        raise InterruptedRunError("not deployed: nothing was changed. pic up --yes does not ask")


def _held(situation: Situation) -> Sequence[str]:
    count = len(situation.changes.held)
    return [f"{count} held: pic diff shows what waits for an acknowledgement"] if count else []


def _is_user(options: argparse.Namespace, environment: Mapping[str, str]) -> bool:
    """Say whether a person can answer: at a terminal, in no pipeline, and not asked to be quiet."""
    unattended = options.yes or options.report or options.log_format or environment.get("CI")
    return not unattended and all(map(screen.is_terminal, (sys.stdin, sys.stderr)))
