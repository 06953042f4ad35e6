"""Finds the advice for an Ingress or a host that a notice, the guard or its class has stopped."""

from collections.abc import Mapping

from pic.core import wording
from pic.model.notices import Ignored, Reason, Verdict
from pic.model.reasons import Advice

# Why pic does not look after an Ingress; this is no notice.
IGNORED_ADVICE: Mapping[Ignored, Advice] = {
    Ignored.OTHER_CLASS: Advice(
        "The class of the Ingress is not one of pic:ingressClasses.",
        lambda: (
            "To expose it through its controller,"
            f" add that to {wording.name_setting('controllers')},"
            " and set the annotation pangolin.ingress.k8s.io/enabled to true."
            " To bypass the controller, give the Ingress a class of pic."
        ),
    ),
    Ignored.LOCAL: Advice(
        "The Ingress belongs to an ingress controller of pic:controllers, and has not opted in.",
        "To expose it through its controller, set the annotation pangolin.ingress.k8s.io/enabled"
        " to true.",
    ),
    Ignored.MISSPELT_CLASS: Advice(
        "The class of the Ingress looks like a misspelling of one in pic:ingressClasses.",
        "Correct spec.ingressClassName, or that setting.",
    ),
    Ignored.NO_CLASS: Advice(
        "The Ingress has no class, and the cluster's default class is not one of pic's.",
        lambda: f"Set spec.ingressClassName to one of {wording.name_setting('ingressClasses')}.",
    ),
    Ignored.OTHER_GATEWAY: Advice(
        "The route names no Gateway of pic:gateways.",
        "To expose it with pic, name such a Gateway in spec.parentRefs.",
    ),
    Ignored.REDIRECTS: Advice(
        "The route only redirects to HTTPS.",
        "Nothing. Pangolin redirects every host to HTTPS.",
    ),
    Ignored.DISABLED: Advice(
        "The annotation pangolin.ingress.k8s.io/enabled of the Ingress is false.",
        "Remove the annotation, or set it to true.",
    ),
    Ignored.NO_RECORDS: Advice(
        "The stack manages only DNS records, and the Ingress requests none.",
        "To get DNS records, set the annotation pihole.io/register to true.",
    ),
}


def find_advice(reason: str) -> Advice:
    """Return the advice on the reason that stopped an Ingress or a host.

    Args:
        reason: A `Reason`, an `Ignored`, or a `Verdict` of the guard.
    """
    if reason in {str(ignored) for ignored in Ignored}:
        return IGNORED_ADVICE[Ignored(reason)]
    if reason == Verdict.OUTSIDE:
        return Reason.LEFT_OUTSIDE.advice
    return (Reason.HELD if reason in {str(kind) for kind in Verdict} else Reason(reason)).advice
