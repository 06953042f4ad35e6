"""Explains the reasons about the lines of Pi-hole."""

from collections.abc import Mapping

from pic.model.notices import Reason
from pic.report.advice.model import Advice

ADVICE: Mapping[Reason, Advice] = {
    Reason.RECORD_LINE_EDITED: Advice(
        "Someone added a name to a line that pic wrote. The line is now theirs: its records keep "
        "their address, and stay when their Ingress goes.",
        "Delete the line, put your own names on a line without the comment, and run pic up. pic "
        "doctor shows the line.",
    ),
}
