"""Compares which paths of a host lead to which backends, before and after a change. No I/O.

`find_gained_routes` is the only function that says whether visitors reach something new. Like
`find_widenings`, it may report too much but never too little.
"""

from collections.abc import Collection, Iterable
from dataclasses import dataclass

from pic.model import expressions
from pic.model.proxies import MatchKind, PathMatch

# Continues a path in a way that no route spells out.
_ANY_OTHER = "\0"


@dataclass(frozen=True, slots=True)
class PathRoute:
    """Sends the requests for some paths to a backend.

    Attributes:
        backend: Equal texts are one backend. To compare only paths, give all routes the same.
        priority: The highest wins. Among routes with 0, an exact match wins, and then the longest.
    """

    match: PathMatch
    backend: str = ""
    priority: int = 0


def find_gained_routes(
    before: Collection[PathRoute], after: Collection[PathRoute]
) -> list[PathRoute]:
    """Return the routes of `after` by which a request may reach a backend that it did not reach.

    Such a request had no route `before`, or went to another backend. Routes with the same match
    and priority share its requests.
    """
    paths = _list_sample_paths((*before, *after))
    return [
        route
        for route in dict.fromkeys(after)
        if any(
            _may_get_request(route, path, after)
            and not _had_same_backend(route, path, before, after)
            for path in paths
        )
    ]


def _list_sample_paths(routes: Iterable[PathRoute]) -> set[str]:
    """Return a few paths that stand for all: the routes treat any other like one of these.

    For a route of `/api`, they are `/`, `/api` and `/api/`, each also with an arbitrary ending.
    """
    paths = {"/"}
    for route in routes:
        stem = route.match.path.rstrip("/")
        paths.update((route.match.path, stem, f"{stem}/"))
    absolute = [path for path in paths if path.startswith("/")]
    return {path + ending for path in absolute for ending in ("", _ANY_OTHER)}


def _may_get_request(route: PathRoute, path: str, routes: Iterable[PathRoute]) -> bool:
    """Say whether a route may get a request for a path, since no other one surely takes it."""
    if not _may_match(route.match, path):
        return False
    return not any(
        _surely_matches(other_route, path, route) and _beats(other_route, route)
        for other_route in routes
    )


def _had_same_backend(
    route: PathRoute, path: str, before: Collection[PathRoute], after: Collection[PathRoute]
) -> bool:
    """Say whether each request that a new route gets for a path surely had that backend before.

    That is so if an old route with the same backend surely matched the request, and lost it to no
    old route with another backend.
    """
    # An expression that would now take a request from the route does not match that request.
    ruled_out = [
        other_route.match
        for other_route in after
        if _beats(other_route, route) and not other_route.match.conditional
    ]
    # The old routes that may have sent such a request to another backend.
    rivals = [
        old
        for old in before
        if old.backend != route.backend
        and old.match not in ruled_out
        and _may_match(old.match, path)
        and _may_overlap(old.match, route.match)
        # pic may not know which of two routes wins, but it is the same one if both have stayed.
        and not (route in before and old in after and not old.match.conditional)
    ]
    return any(
        all(_beats(old, rival) or _shares_requests(old, rival) for rival in rivals)
        for old in before
        if old.backend == route.backend and _surely_matches(old, path, route)
    )


def _shares_requests(one: PathRoute, other: PathRoute) -> bool:
    """Say whether two routes have the same match and priority, so that each gets some requests."""
    return one.match == other.match and one.priority == other.priority


def _may_match(match: PathMatch, path: str) -> bool:
    """Say whether a match can apply to a request for a path. An expression can apply to any."""
    if match.kind is MatchKind.EXACT:
        return path == match.path
    if match.kind is MatchKind.ELEMENTS:
        return f"{path}/".startswith(f"{match.path.rstrip('/')}/")
    return match.kind is MatchKind.EXPRESSION or path.startswith(match.path)


def _may_overlap(one: PathMatch, other: PathMatch) -> bool:
    """Say whether a path may exist that both match. `^/(login|logout)` and `/api` have none."""
    if MatchKind.EXPRESSION not in (one.kind, other.kind):
        return True
    first, last = _compute_bounds(one)
    other_first, other_last = _compute_bounds(other)
    return first <= other_last and other_first <= last


def _compute_bounds(match: PathMatch) -> tuple[bytes, bytes]:
    """Return two texts between which every matching path lies, in the order of their bytes."""
    if match.kind is MatchKind.EXPRESSION:
        return expressions.compute_bounds(match.path)
    start = match.path.rstrip("/").encode()
    return start, start + expressions.LAST_BYTE


def _surely_matches(route: PathRoute, path: str, known: PathRoute) -> bool:
    """Say whether `route` matches every request for a path that the route `known` matches.

    pic does not evaluate regular expressions. So an expression is only sure to match if `known` has
    the very same one.
    """
    if route.match.conditional:
        return False
    if route.match.kind is MatchKind.EXPRESSION:
        return route.match == known.match
    return _may_match(route.match, path)


def _beats(one: PathRoute, other: PathRoute) -> bool:
    """Say whether a route surely wins a request that both match. A tie has no known winner."""
    if one.priority or other.priority:
        return one.priority > other.priority > 0
    if MatchKind.EXPRESSION in (one.match.kind, other.match.kind):
        return False
    return _compute_specificity(one.match) > _compute_specificity(other.match)


def _compute_specificity(match: PathMatch) -> tuple[bool, int]:
    """Return the rank of a match among routes without priority: exact first, then longest."""
    path = match.path.rstrip("/") if match.kind is MatchKind.ELEMENTS else match.path
    return match.kind is MatchKind.EXACT, len(path)
