"""Asks the questions of `pic init`, but only at a terminal."""

import argparse
import sys
from dataclasses import dataclass, field

from pic.cli import screen
from pic.targets.base.setup import Ask, ask_until_valid

_YES = ("y", "yes")
_NO = ("n", "no")


def can_ask(options: argparse.Namespace) -> bool:
    """Say whether a user at a terminal answers the questions."""
    # A process may have no standard input at all.
    at_terminal = sys.stdin and sys.stdin.isatty() and sys.stderr.isatty()
    return bool(at_terminal) and not (options.quiet or options.log_format)


def ask(options: argparse.Namespace, question: str) -> str:
    """Return the answer of a user at a terminal; empty without a terminal."""
    if not can_ask(options):
        return ""
    sys.stderr.write(screen.wrap_text(question.rstrip(" "), sys.stderr) + " ")
    sys.stderr.flush()
    return sys.stdin.readline().strip()


@dataclass
class Interview:
    """Asks like `ask`, and keeps the questions."""

    options: argparse.Namespace
    questions: list[str] = field(default_factory=list)

    def __call__(self, question: str) -> str:
        """Return the answer to a question."""
        self.questions.append(question)
        return ask(self.options, question)


def is_yes(answer: str) -> bool:
    """Say whether an answer agrees. An empty one does not."""
    return answer.lower() in _YES


def find_yes_no_problem(answer: str) -> str:
    """Return the message for an answer that is neither yes nor no; empty for a valid answer."""
    return "" if answer.lower() in (*_YES, *_NO) else "Answer y or n."


def confirm(ask: Ask, question: str, *, default: bool = False, needed: str = "") -> bool:
    """Ask for a yes or a no, with a default; `needed` is as in `ask_until_valid`."""
    answer = ask_until_valid(ask, question, find_yes_no_problem, needed=needed)
    return is_yes(answer) if answer else default
