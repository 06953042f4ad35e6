"""Says how the router that Pangolin builds for a planned backend differs from the old one. No I/O.

For each backend with its path, Pangolin gives Traefik a router: a rule that matches requests, and
perhaps a middleware that rewrites their path.

Two backends are equal if Pangolin gives its proxy the same rule and the same middleware for them,
however their fields spell that.
"""

import re
from collections.abc import Iterator
from typing import NamedTuple

from pic.model.backends import Backend, MatchType, RewriteType
from pic.model.proxies import MatchKind
from pic.planning.hosts import reached
from pic.planning.sources import paths
from pic.targets.pangolin_api.importing.proposals import CannotMoveError

_GROUP_REFERENCE = re.compile(r"\$\{?(\w+)\}?")


class _Rule(NamedTuple):
    """The requests that a router gets. The whole host is the prefix `/`."""

    match: str
    path: str


class _Middleware(NamedTuple):
    """How a router changes the path of a request.

    Attributes:
        pattern: The expression whose match is replaced, or the prefix that is stripped.
        replacement: What takes its place.
        strips: Whether the proxy strips a prefix. Only then does it set `X-Forwarded-Prefix`.
    """

    pattern: str
    replacement: str
    strips: bool = False


def describe_differences(old: Backend, new: Backend) -> Iterator[str]:
    """Yield how the router of a backend changes. `new` is the planned backend for the same path.

    Raises:
        CannotMoveError: The backend would get other requests, or get them at other paths.
    """
    rule = _build_rule(old)
    if rule != _build_rule(new):
        yield _describe_new_rule(rule, new)
    middleware = _build_middleware(old)
    new_middleware = _build_middleware(new)
    if middleware == new_middleware:
        return
    if middleware is None or new_middleware is None or rule.match == MatchType.REGEX:
        raise CannotMoveError(f"an Ingress cannot say how it rewrites the path {rule.path}")
    if middleware.strips:
        yield (
            f"requests for {rule.path} get the header X-Replaced-Path in place of"
            " X-Forwarded-Prefix"
        )
    for path in _list_sample_paths(rule):
        before = _rewrite_path(middleware, path)
        after = _rewrite_path(new_middleware, path)
        if before == after:
            continue
        change = f"{path} arrives as {after} in place of {before}"
        if _split_path(before) != _split_path(after):
            raise CannotMoveError(f"an Ingress cannot say its rewrite: {change}")
        yield change


def _describe_new_rule(rule: _Rule, new: Backend) -> str:
    """Return a sentence on how the rule of `new` differs from the old `rule`."""
    # Traefik matches the decoded path, so a rule with `%20` is dead. pic's spelling would match.
    if "%" in rule.path:
        raise CannotMoveError(f"its path {rule.path} matches nothing now, and would match then")
    if rule.match == MatchType.PREFIX and reached.make_path_match(new).kind is MatchKind.ELEMENTS:
        return f"the prefix {rule.path} no longer matches paths such as {rule.path}x"
    return f"the path {rule.path} becomes the expression {new.path}, which matches the same"


def _build_rule(backend: Backend) -> _Rule:
    """Return the rule that Pangolin builds for a backend."""
    if not (backend.path and backend.match):
        return _Rule(MatchType.PREFIX, "/")
    if backend.match == MatchType.REGEX:
        return _Rule(MatchType.REGEX, backend.path)
    return _Rule(backend.match, f"/{backend.path.removeprefix('/')}")


def _build_middleware(backend: Backend) -> _Middleware | None:
    """Return the middleware that Pangolin builds for a backend; None if it builds none."""
    kind = backend.rewrite_type
    new_path = backend.rewrite
    if not (kind and new_path and backend.path and backend.match):
        return None
    rule = _build_rule(backend)
    if kind != RewriteType.REGEX:
        new_path = f"/{new_path.removeprefix('/')}"
    # With the type `exact`, even a prefix or an expression is taken as one literal path.
    if kind == RewriteType.EXACT or rule.match == MatchType.EXACT:
        return _Middleware(f"^{paths.quote(rule.path)}$", new_path)
    if rule.match == MatchType.REGEX:
        return _Middleware(paths.strip_added_groups(rule.path), new_path)
    if kind == RewriteType.STRIP_PREFIX:
        return _Middleware(rule.path, "" if new_path == "/" else new_path, strips=True)
    rest = "$1" if kind == RewriteType.PREFIX else ""
    return _Middleware(f"^{paths.quote(rule.path)}(.*)", new_path + rest)


def _list_sample_paths(rule: _Rule) -> list[str]:
    """Return some requests that an exact path or a prefix matches."""
    if rule.match == MatchType.EXACT:
        return [rule.path]
    stem = rule.path.rstrip("/")
    return list(dict.fromkeys((rule.path, f"{stem}/", f"{stem}/x")))


def _rewrite_path(middleware: _Middleware, path: str) -> str:
    """Return the path at which the backend gets a request for `path`.

    The pattern is never a user's regular expression, so Python's `re` can stand in for Traefik's.
    """
    if middleware.strips:
        rest = path.removeprefix(middleware.pattern)
        if rest:
            rest = f"/{rest.removeprefix('/')}"
        return (middleware.replacement + rest) or "/"
    found = re.match(middleware.pattern, path)
    if found is None:
        return path
    groups = {str(number): group or "" for number, group in enumerate((found[0], *found.groups()))}
    start = _GROUP_REFERENCE.sub(
        lambda reference: groups.get(reference[1], ""), middleware.replacement
    )
    return (start + path[found.end() :]) or "/"


def _split_path(path: str) -> list[str]:
    return [segment for segment in path.split("/") if segment]
