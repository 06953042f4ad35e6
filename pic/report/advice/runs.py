"""Explains the reasons about what a run could not do."""

from collections.abc import Mapping

from pic.model.notices import Reason
from pic.report.advice.model import Advice

ADVICE: Mapping[Reason, Advice] = {
    Reason.HOST_FAILED: Advice(
        "The API server, Pangolin or Pi-hole did not take the last change of the host.",
        "Correct what the message names, and run pic up.",
    ),
}
