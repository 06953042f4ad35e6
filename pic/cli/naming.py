"""Tells which of its two names the user has typed. `pic` is also a program of groff."""

import sys
from pathlib import Path

from pic.core.command_name import FIRST, SECOND


def get_program_name() -> str:
    """Return the name by which this process was started."""
    return SECOND if Path(sys.argv[0]).stem == SECOND else FIRST
