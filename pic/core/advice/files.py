"""Explains the reasons about manifest files."""

from collections.abc import Mapping

from pic.core.advice.model import Advice
from pic.core.notices import Reason

ADVICE: Mapping[Reason, Advice] = {
    Reason.MISSPELT_OBJECT: Advice(
        "An object in the files is nearly an Ingress or an HTTPRoute.",
        "Correct the kind, the apiVersion or the key that the message names. Until then, the plan "
        "lacks the object, or what stands below that key, such as a login. If that is a "
        "protecting annotation of pic, live hosts stay unchanged and new hosts are not exposed.",
    ),
}
