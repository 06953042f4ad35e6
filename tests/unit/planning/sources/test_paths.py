"""Tests that paths match as Kubernetes defines it, and that unsafe ones are refused."""

import re
from dataclasses import replace

import pytest

from pic.model.ingress import IngressPath, PathType
from pic.planning.sources.paths import (
    ROOT,
    PangolinMatch,
    PathSyntax,
    UnusablePathError,
    describe_path,
    quote,
    translate,
)
from tests.support.wording import says

PREFIX, EXACT, SPECIFIC = PathType.PREFIX, PathType.EXACT, PathType.IMPLEMENTATION_SPECIFIC


def matches(route: PangolinMatch, request: str) -> bool:
    if route.path is None:
        return True
    if route.match == "exact":
        return request == route.path
    return re.search(route.path, request) is not None


def chosen(routes: list[PangolinMatch], request: str) -> PangolinMatch | None:
    fitting = [route for route in routes if matches(route, request)]
    return max(fitting, key=lambda route: route.priority or 0, default=None)


@pytest.mark.parametrize(
    ("kind", "path", "request_path", "expected"),
    [
        (PREFIX, "/", "/any/path", True),
        (EXACT, "/foo", "/foo", True),
        (EXACT, "/foo", "/bar", False),
        (EXACT, "/foo", "/foo/", False),
        (EXACT, "/foo/", "/foo", False),
        (PREFIX, "/foo", "/foo", True),
        (PREFIX, "/foo", "/foo/", True),
        (PREFIX, "/foo/", "/foo", True),
        (PREFIX, "/foo/", "/foo/", True),
        (PREFIX, "/aaa/bb", "/aaa/bbb", False),
        (PREFIX, "/aaa/bbb", "/aaa/bbb", True),
        (PREFIX, "/aaa/bbb/", "/aaa/bbb", True),
        (PREFIX, "/aaa/bbb", "/aaa/bbb/", True),
        (PREFIX, "/aaa/bbb", "/aaa/bbb/ccc", True),
        (PREFIX, "/aaa/bbb", "/aaa/bbbxyz", False),
        (PREFIX, "/aaa", "/ccc", False),
    ],
)
def test_paths_match_as_in_the_table_of_the_kubernetes_documentation(
    kind: PathType, path: str, request_path: str, *, expected: bool
) -> None:
    assert matches(translate(path, kind, regex=False), request_path) is expected


@pytest.mark.parametrize(
    ("paths", "request_path", "winner"),
    [
        ([("/", PREFIX), ("/aaa", PREFIX)], "/aaa/ccc", 1),
        ([("/", PREFIX), ("/aaa", PREFIX), ("/aaa/bbb", PREFIX)], "/aaa/bbb", 2),
        ([("/", PREFIX), ("/aaa", PREFIX), ("/aaa/bbb", PREFIX)], "/ccc", 0),
        ([("/foo", PREFIX), ("/foo", EXACT)], "/foo", 1),
        ([("/foo", EXACT), ("/foo/bar", PREFIX)], "/foo/bar", 1),
        ([("/", EXACT), ("/", PREFIX)], "/", 0),
    ],
)
def test_the_longest_path_wins_and_exact_wins_over_prefix(
    paths: list[tuple[str, PathType]], request_path: str, winner: int
) -> None:
    routes = [translate(path, kind, regex=False) for path, kind in paths]

    assert chosen(routes, request_path) is routes[winner]


@pytest.mark.parametrize(
    ("path", "kind", "regex", "route"),
    [
        ("", PREFIX, False, ROOT),
        ("/", SPECIFIC, False, ROOT),
        ("/", SPECIFIC, True, ROOT),
        ("", EXACT, False, PangolinMatch("/", "exact", 105, 1)),
        ("/foo/", EXACT, False, PangolinMatch("/foo/", "exact", 113, 5)),
        ("/foo/", PREFIX, True, PangolinMatch("^/foo(/|$)", "regex", 110, 4)),
        ("/foo", SPECIFIC, False, PangolinMatch("^/foo(/|$)", "regex", 110, 4)),
        ("/f.o$", SPECIFIC, True, PangolinMatch("^/f.o$", "regex", 112, 5)),
        ("^/f", SPECIFIC, True, PangolinMatch("^/f", "regex", 106, 2)),
        ("/a.b", PREFIX, False, PangolinMatch("^/a\\.b(/|$)", "regex", 110, 4)),
        (
            "/.well-known/x",
            PREFIX,
            False,
            PangolinMatch("^/\\.well-known/x(/|$)", "regex", 130, 14),
        ),
        ("/" + "a" * 448, PREFIX, False, PangolinMatch(f"^/{'a' * 448}(/|$)", "regex", 1000, 449)),
        (
            "/" + "a" * 448,
            EXACT,
            False,
            PangolinMatch("/" + "a" * 448, "exact", 1000, 449, capped=True),
        ),
    ],
)
def test_a_path_becomes_a_route(
    path: str, kind: PathType, *, regex: bool, route: PangolinMatch
) -> None:
    assert translate(path, kind, regex=regex) == route


@pytest.mark.parametrize(
    ("path", "kind", "regex", "fact"),
    [
        ("/a`b", SPECIFIC, True, ""),
        ("/a b", EXACT, False, ""),
        ("/a\n", PREFIX, False, ""),
        ("/a\x7f", PREFIX, False, "U+007F"),
        ("/ü", PREFIX, False, "U+00FC"),
        ("foo", PREFIX, False, "/"),
        ("foo", SPECIFIC, True, "/"),
        ("/a//b", EXACT, False, "//"),
        ("//", PREFIX, False, "//"),
        ("//*", SPECIFIC, False, "//"),
        ("/a?b", PREFIX, False, "?"),
        ("/a#b", EXACT, False, "#"),
        ("/a%2fb", SPECIFIC, False, "%2f"),
        ("/a/..", PREFIX, False, "/.."),
        ("/a/./b", PREFIX, False, "/./"),
        pytest.param("/" + "a" * 1024, EXACT, False, 1024, id="long"),
        ("/[", SPECIFIC, True, "RE2"),
        ("/(?<!a)", SPECIFIC, True, "(?<!"),
    ],
)
def test_a_path_that_the_proxy_would_misread_is_refused(
    path: str, kind: PathType, *, regex: bool, fact: object
) -> None:
    with pytest.raises(UnusablePathError) as caught:
        translate(path, kind, regex=regex)

    assert says(caught.value, fact)


def test_only_characters_with_a_meaning_are_quoted() -> None:
    assert quote("\\.+*?()|[]{}^$") == "\\\\\\.\\+\\*\\?\\(\\)\\|\\[\\]\\{\\}\\^\\$"
    assert quote("/a-b_c~d%20&e=f@g:h,i;j!k'l\"") == "/a-b_c~d%20&e=f@g:h,i;j!k'l\""


@pytest.mark.parametrize(
    ("path", "kind", "dialect"),
    [
        ("/api/*", SPECIFIC, PathSyntax.BELOW),
        ("/*", SPECIFIC, PathSyntax.BELOW),
        ("/api/*", PREFIX, PathSyntax.PATTERN),
        ("/api/*", EXACT, PathSyntax.PATTERN),
        ("/api*", SPECIFIC, PathSyntax.PATTERN),
        ("/*/api/*", SPECIFIC, PathSyntax.PATTERN),
        ("/api/.*", SPECIFIC, PathSyntax.PATTERN),
        ("/a(/|$)(.*)", PREFIX, PathSyntax.PATTERN),
        ("/a{1}", EXACT, PathSyntax.PATTERN),
        ("/a.b-c_d~e", SPECIFIC, PathSyntax.PLAIN),
        ("/", SPECIFIC, PathSyntax.PLAIN),
    ],
)
def test_the_dialect_of_a_path(path: str, kind: PathType, dialect: PathSyntax) -> None:
    assert translate(path, kind, regex=False).dialect is dialect


@pytest.mark.parametrize(
    ("path", "same"), [("/api/*", "/api"), ("/*", "/"), ("/a.b/*", "/a.b/"), ("/a//*", None)]
)
def test_a_star_at_the_end_is_a_prefix_without_it(path: str, same: str | None) -> None:
    if same is None:
        with pytest.raises(UnusablePathError):
            translate(path, SPECIFIC, regex=False)
    else:
        match = translate(path, SPECIFIC, regex=False)
        assert replace(match, dialect=PathSyntax.PLAIN) == translate(same, PREFIX, regex=False)


def test_a_path_is_shown_as_written_with_its_place() -> None:
    place = "spec.rules[0].http.paths[1]"

    assert says(describe_path(IngressPath("/a(b)", EXACT, None, place)), "/a(b)", place)
    assert says(describe_path(IngressPath("", EXACT, None)), "/")
    assert says(describe_path(IngressPath("/" + "a" * 200, EXACT, None)), f"/{'a' * 99}…")
