"""Explains the reasons about manifest files."""

from collections.abc import Mapping

from pic.model.notices import Reason
from pic.report.advice.model import Advice

ADVICE: Mapping[Reason, Advice] = {
    Reason.MISSPELT_OBJECT: Advice(
        "An object in the files is nearly an Ingress or an HTTPRoute.",
        "Correct the kind, the apiVersion or the key that the message names. Until then, the plan "
        "lacks the object, or what stands below that key, such as a login. If that is a "
        "protecting annotation of pic, live hosts stay unchanged and new hosts are not exposed.",
    ),
}
