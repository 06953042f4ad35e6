"""Explains the reason of a notice, for `pic help REASON` and `pic help notices`."""

from collections.abc import Mapping

from pic.cli.manual.help_tables import wrap_paragraph
from pic.core import wording
from pic.model.reasons import Level, Reason, ReasonOutcome

_KINDS: Mapping[Level, str] = {Level.WARNING: "warning", Level.NORMAL: "remark"}
_OUTCOMES: Mapping[ReasonOutcome, str] = {
    ReasonOutcome.DELETED: (
        "If this affects the whole of a host that is already exposed, pic removes it."
    ),
    ReasonOutcome.HELD: (
        "If this affects the whole of a host that is already exposed, it stays as it is."
    ),
}
_OUTCOME_BY_ADDRESS = (
    "If a machine has a new address, its host stays as it is while its old addresses are allowed."
    " Otherwise pic removes the path, or the whole host."
)


def format_reason_page(reason: Reason) -> str:
    """Return the text of `pic help REASON`."""
    paragraphs = [f"# {reason.value} ({_KINDS[reason.level]})", *_describe_reason(reason)]
    return "\n\n".join(map(wrap_paragraph, paragraphs)) + "\n"


def _describe_reason(reason: Reason) -> list[str]:
    """Return paragraphs with the cause of a notice, its effect on a host, and the remedy."""
    advice = reason.advice
    paragraphs = [advice.cause]
    if reason is Reason.EXTERNAL_NAME_REFUSED:
        paragraphs.append(_OUTCOME_BY_ADDRESS)
    elif advice.outcome in _OUTCOMES:
        paragraphs.append(_OUTCOMES[advice.outcome])
    paragraphs.append(f"What to do: {advice.remedy}")
    return paragraphs


def format_reason_list() -> str:
    """Return the names of all reasons."""
    paragraphs = [
        "# Notices",
        "A notice is a warning or a remark about one object. Notices appear in the plan and in the"
        " log of a run. A warning also appears as an Event of the Ingress."
        f" {wording.format_command('help')} REASON explains each of these reasons.",
    ]
    for level, kind in _KINDS.items():
        names = sorted(reason.value for reason in Reason if reason.level is level)
        paragraphs += [f"## {kind.capitalize()}s", ", ".join(names)]
    return "\n\n".join(map(wrap_paragraph, paragraphs)) + "\n"
