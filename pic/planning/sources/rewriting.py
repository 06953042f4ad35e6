"""Translates a rewrite of a path into what the proxy does with it. No I/O.

pic sends a Prefix as a regular expression, whose only group is the slash after it. For one,
Pangolin replaces what it matches, whatever the type of the rewrite is. So what a user means by the
type is written into the replacement.
"""

from dataclasses import replace

from pic.model.access import Rewrite
from pic.model.plan import Target
from pic.planning.sources.paths import PathMatch

_EXACT, _PREFIX, _REGEX = "exact", "prefix", "regex"
_BELOW, _ALL = "(/|$)", "(/.*)?$"


def applied(target: Target, match: PathMatch, rewrite: Rewrite | None) -> Target:
    """Return a target whose requests get another path.

    Args:
        target: The target with its path.
        match: How its path matches.
        rewrite: What the Ingress asks for; None leaves paths as they are.
    """
    if rewrite is None:
        return target
    if match.is_root:
        return _whole(target, rewrite)
    if match.below:
        return _below(target, rewrite)
    # Of one path, and of an expression, there is no rest that a prefix could keep.
    kind = _EXACT if target.match == _EXACT and rewrite.kind != _REGEX else _REGEX
    return replace(target, rewrite=rewrite.path, rewrite_type=kind)


def _whole(target: Target, rewrite: Rewrite) -> Target:
    """Rewrite every request of a host. The proxy does it only for a target with a path."""
    target = replace(target, path="/", match=_PREFIX)
    if rewrite.kind in (_EXACT, _REGEX):
        return replace(target, rewrite=rewrite.path, rewrite_type=_REGEX)
    stem = rewrite.path.rstrip("/")
    return replace(target, rewrite=f"{stem}/", rewrite_type=_PREFIX)


def _below(target: Target, rewrite: Rewrite) -> Target:
    """Rewrite a Prefix, whose expression ends with the slash or with the end of the path."""
    path, kind = target.path or "", rewrite.kind
    if kind == _REGEX:
        return replace(target, rewrite=rewrite.path, rewrite_type=_REGEX)
    if kind == _EXACT:
        # This expression matches the same paths, and all of each.
        path = f"{path.removesuffix(_BELOW)}{_ALL}"
        return replace(target, path=path, rewrite=rewrite.path, rewrite_type=_REGEX)
    stem = rewrite.path.rstrip("/")
    return replace(target, rewrite=f"{stem}$1" if stem else "/", rewrite_type=_REGEX)
