import random
import re

import pytest

from pic.model.proxies import MatchKind, PathMatch
from pic.model.reach import PathRoute, find_gained_routes

KINDS = {
    "=": MatchKind.EXACT,
    "": MatchKind.ELEMENTS,
    "^": MatchKind.PREFIX,
    "~": MatchKind.EXPRESSION,
}


def routes(text):
    """Return the routes of a text such as `=/a x, ^/b y 120`. A `?` in front is a condition."""
    found = []
    for route in filter(None, text.split(", ")):
        written, backend, *priority = route.split()
        condition, kind, path = re.fullmatch(r"(\??)([=^~]?)(.*)", written).groups()
        match = PathMatch(KINDS[kind], path, conditional=bool(condition))
        found.append(PathRoute(match, backend, *map(int, priority)))
    return found


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        ("", "/ a", "/ a"),
        ("/ a", "", ""),
        ("/hook a", "/ a", "/ a"),
        ("/ a", "/hook a, =/x a, ~/y.* a, ?/z a", ""),
        ("/ b, /admin a", "/ b", "/ b"),
        ("/ b", "/ b, /admin a", "/admin a"),
        ("^/api a", "/api a", ""),
        ("/api a", "^/api a", "^/api a"),
        ("=/api a, ^/api/ a", "/api/ a", ""),
        ("=/api a", "/api a", "/api a"),
        ("/ a, / b", "/ b", ""),
        ("/ a", "/ a, / b", "/ b"),
        ("~/x.* a, / b", "~/x.* a, / b", ""),
        ("~/x.* a, / b", "/ b", "/ b"),
        ("~/x.* a", "~/y.* a", "~/y.* a"),
        ("~/x.* a 112, / b 100", "~/x.* a 110, / b 100", ""),
        ("/admin a 50, / b 100", "/admin a, / b", "/admin a"),
        ("/admin a 50, / b 100", "/ b", ""),
        ("?/ a", "?/ a", "?/ a"),
        # Their order does not matter if no request matches both.
        ("/api a 113, ~^/(in|out) b 112", "/api a 110, ~^/(in|out) b 120", ""),
        ("/api a 113, ~^/(in|a) b 112", "/api a 110, ~^/(in|a) b 120", "~^/(in|a) b 120"),
        ("/api a 113, ~^/in|out b 112", "/api a 110, ~^/in|out b 120", "~^/in|out b 120"),
    ],
)
def test_a_route_is_gained_if_a_request_had_no_answer_or_another_backend(before, after, expected):
    assert find_gained_routes(routes(before), routes(after)) == routes(expected)


PATHS = ("/", "/a", "/a/", "/ab", "/a/b", "/b")
REQUESTS = {path + rest for path in PATHS for rest in ("", "/", "x", "/x")}
EXPRESSIONS = ("/a.*", ".*x", "^/a/.*", "^/(b|ab).*", "^/b|.*x")


def winners(table, request, rank_of_expressions, has_header):
    """Return the routes to which a plain router gives a request."""
    ranked = []
    for route in table:
        path, kind = route.match.path, route.match.kind
        stem = path.rstrip("/")
        matches, rank = {
            MatchKind.EXACT: (request == path, 99),
            MatchKind.PREFIX: (request.startswith(path), len(path)),
            MatchKind.ELEMENTS: (request == stem or request.startswith(f"{stem}/"), len(stem)),
            MatchKind.EXPRESSION: (re.fullmatch(path, request), rank_of_expressions),
        }[kind]
        if matches and (has_header or not route.match.conditional):
            ranked.append(((route.priority or rank, repr(route.match)), route))
    return [route for rank, route in ranked if rank == max(it for it, _ in ranked)]


def really_gained(before, after, rank_of_expressions=0):
    return {
        route
        for request in REQUESTS
        for world in ((request, rank_of_expressions, it) for it in (False, True))
        for route in winners(after, *world)
        if route.backend not in {it.backend for it in winners(before, *world)}
    }


def change(chance, matches, priorities=(0,)):
    """Return two tables of routes that have some in common."""
    pool = [
        PathRoute(chance.choice(matches), chance.choice("xy"), chance.choice(priorities))
        for _ in range(5)
    ]
    return (chance.sample(pool, chance.randrange(5)) for _ in range(2))


@pytest.mark.random
def test_plain_paths_are_compared_exactly():
    chance = random.Random(1)  # noqa: S311 - a seeded search
    for _ in range(200):
        kind = chance.choice((MatchKind.ELEMENTS, MatchKind.PREFIX))
        paths = [it for it in PATHS if kind is MatchKind.PREFIX or it != "/a/"]
        matches = [PathMatch(it, path) for it in (kind, MatchKind.EXACT) for path in paths]
        before, after = change(chance, matches)

        assert set(find_gained_routes(before, after)) == really_gained(before, after), (
            before,
            after,
        )


@pytest.mark.random
def test_no_gain_is_missed_among_expressions_conditions_and_priorities():
    chance = random.Random(2)  # noqa: S311 - a seeded search
    matches = [PathMatch(kind, path) for kind in list(MatchKind)[:3] for path in PATHS]
    matches += [PathMatch(MatchKind.EXPRESSION, it) for it in EXPRESSIONS] * 3
    matches += [PathMatch(MatchKind.ELEMENTS, it, conditional=True) for it in ("/", "/a")]
    for _ in range(300):
        before, after = change(chance, matches, chance.choice(((0,), (1, 2, 3), (0, 1, 3))))

        real = really_gained(before, after, chance.choice((-1, 2, 100)))

        assert real <= set(find_gained_routes(before, after)), (before, after)
