"""Explains the reasons about manifest files."""

from collections.abc import Mapping

from pic.core.advice.model import Advice
from pic.core.notices import Reason

ADVICE: Mapping[Reason, Advice] = {
    Reason.MISSPELT_OBJECT: Advice(
        "An object in the files is nearly an Ingress or an HTTPRoute.",
        "Correct what the message names.",
    ),
}
