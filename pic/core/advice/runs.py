"""Explains the reasons about what a run could not do."""

from collections.abc import Mapping

from pic.core.advice.model import Advice
from pic.core.notices import Reason

ADVICE: Mapping[Reason, Advice] = {
    Reason.HOST_FAILED: Advice(
        "The API server, Pangolin or Pi-hole did not take the last change of the host.",
        "Correct what the message names, and run pic up.",
    ),
}
