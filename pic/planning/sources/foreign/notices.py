"""Says which annotations of other controllers are missed on an Ingress."""

from collections.abc import Mapping, Sequence

from pic.model.access import DENY
from pic.model.notices import Reason
from pic.planning.sources.annotations import PREFIX, IngressOptions
from pic.planning.sources.foreign.reading import Found
from pic.planning.sources.foreign.words import Effect, Topic
from pic.planning.trail import Problem

MOST_KEYS = 10
_SSO = f"{PREFIX}sso"


def is_decided(options: IngressOptions, annotations: Mapping[str, str | None]) -> bool:
    """Say whether annotations of ours say who may open the hosts; `sso: "false"` does too."""
    return options.restricts or _SSO in annotations


def protecting(
    others: Sequence[Found], options: IngressOptions, annotations: Mapping[str, str | None]
) -> tuple[str, ...]:
    """Return the annotations that limit who may open the hosts, and that none of ours replaces."""
    if options.restricts:
        return ()
    found = [it for it in others if it.effect is Effect.PROTECTS]
    if _SSO in annotations and not options.sso:
        # A controller with our prefix reads sso too: there, false stands beside a password.
        found = [it for it in found if it.key.startswith(PREFIX)]
    denies = any(rule.action == DENY for rule in options.access.rules or ())
    return tuple(it.key for it in found if not (denies and it.word.topic is Topic.DENIED))


def unprotected(host: str, options: IngressOptions, *, hold: bool) -> Problem:
    """Return the warning about a host that only another controller protects.

    Args:
        host: The public host.
        options: Has the annotations and policies that protect it there.
        hold: The host is not exposed for this reason.
    """
    keys = options.unguarded
    effect = "so the host is not exposed" if hold else "so the host is public"
    verb = "has" if len(keys) == 1 else "have"
    shared = [key for key in keys if key.startswith(PREFIX)]
    public = f"remove {_listed(shared)}" if shared else "to false"
    message = (
        f"{_listed(keys)} {verb} no effect here, {effect}: set {_SSO} to true to require a login,"
        f" or {public} if it should be public"
    )
    if options.access.rules:
        message += ". Its rules count if they open no path, and end with deny path /*"
    return Problem(Reason.FOREIGN_PROTECTION, message, host)


def without_effect(others: Sequence[Found], reported: Sequence[str]) -> Problem | None:
    """Return the remark about all annotations of an Ingress that are lost; None without any.

    Args:
        others: The annotations of other controllers.
        reported: Those that get a warning.
    """
    lost = [it for it in others if it.effect is not Effect.NONE and it.key not in reported]
    if not lost:
        return None
    parts = [f"{found.key} ({_here(found)})" for found in lost[:MOST_KEYS]]
    rest = f"; and {len(lost) - MOST_KEYS} more" if len(lost) > MOST_KEYS else ""
    return Problem(Reason.FOREIGN_ANNOTATION, f"no effect here: {'; '.join(parts)}{rest}")


def _here(found: Found) -> str:
    # What protects is reported here only where an annotation of ours decides, or the settings do.
    protects = found.effect is Effect.PROTECTS
    return "its protection does not apply" if protects else found.word.here_in_text


def _listed(keys: Sequence[str]) -> str:
    rest = f" and {len(keys) - MOST_KEYS} more" if len(keys) > MOST_KEYS else ""
    return f"{', '.join(keys[:MOST_KEYS])}{rest}"
