"""Asks the questions of `pic init`, but only at a terminal."""

import argparse
import sys


def ask(options: argparse.Namespace, question: str) -> str:
    """Return the answer of a user at a terminal; empty without a terminal."""
    # A process may have no standard input at all.
    at_terminal = sys.stdin and sys.stdin.isatty() and sys.stderr.isatty()
    if options.quiet or options.log_format or not at_terminal:
        return ""
    sys.stderr.write(question)
    sys.stderr.flush()
    return sys.stdin.readline().strip()


def is_yes(answer: str) -> bool:
    """Say whether an answer agrees. An empty one does not."""
    return answer.lower() in ("y", "yes")
