"""Explains the reasons about the lines of Pi-hole."""

from collections.abc import Mapping

from pic.core.advice.model import Advice
from pic.core.notices import Reason

ADVICE: Mapping[Reason, Advice] = {
    Reason.RECORD_LINE_EDITED: Advice(
        "A line with the marker of this stack was edited by hand.",
        "Delete the line, and run pic up.",
    ),
}
