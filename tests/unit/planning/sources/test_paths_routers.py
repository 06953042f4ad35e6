"""Tests that each path of a host gets a router of its own, which matches the same requests."""

import pytest
import re2

from pic.model.backends import Backend
from pic.model.ingress import PathType
from pic.planning.sources import paths
from pic.planning.sources.paths import choose_served_path

LONG = "/" + "k" * 44


def target(path: str, kind: PathType = PathType.PREFIX, rewrite: str | None = None) -> Backend:
    match = paths.translate(path, kind, regex=True)
    return Backend("web", 80, "http", match.path, match.match, match.priority, rewrite)


def matches(it: Backend, *requests: str) -> list[bool]:
    assert it.match == "regex"
    return [re2.search(it.path, request) is not None for request in requests]


def test_ordinary_paths_stay_as_they_are() -> None:
    targets = [target("/"), target("/docs"), target("/up", PathType.EXACT), target(LONG)]

    assert paths.with_servable_paths(targets) == targets


@pytest.mark.parametrize("kind", [PathType.PREFIX, PathType.EXACT])
def test_long_paths_that_begin_alike_get_routers_of_their_own(kind: PathType) -> None:
    asked = [target(f"{LONG}1", kind), target(f"{LONG}2", kind)]

    one, two = paths.with_servable_paths(asked)

    assert paths.compute_router_key(asked[0]) == paths.compute_router_key(asked[1])
    assert paths.compute_router_key(one) != paths.compute_router_key(two)
    assert matches(one, f"{LONG}1", f"{LONG}2", f"{LONG}11") == [True, False, False]
    assert matches(two, f"{LONG}2/x") == [kind is PathType.PREFIX]
    assert (one.priority, two.priority) == (asked[0].priority, asked[1].priority)


def test_an_encoded_path_matches_as_a_router_and_as_a_rewrite_sees_it() -> None:
    space, accent, reserved = paths.with_servable_paths(
        [target("/my%20files"), target("/caf%c3%a9", PathType.EXACT), target("/a%3bb")]
    )

    assert matches(space, "/my files/x", "/my%20files/x", "/myfiles") == [True, True, False]
    assert matches(accent, "/café", "/caf%C3%A9", "/café/x") == [True, True, False]
    assert matches(reserved, "/a%3Bb", "/a;b") == [True, False]


def test_an_escape_that_is_no_text_stays() -> None:
    assert paths.with_servable_paths([target("/%ff")]) == [target("/%ff")]


def test_a_named_group_is_rewritten_in_the_spelling_that_javascript_knows() -> None:
    asked = target(r"/u/(?P<n>[a-z]+)\(?P<", PathType.IMPLEMENTATION_SPECIFIC, "/user/$1")

    assert [it.path for it in paths.with_servable_paths([asked])] == [r"^/u/(?<n>[a-z]+)\(?P<"]


@pytest.mark.parametrize(("path", "is_dropped"), [("/(?i)a", True), (r"/\(?i\)(?:a)", False)])
def test_an_expression_with_flags_cannot_be_rewritten(path: str, *, is_dropped: bool) -> None:
    match = paths.translate(path, PathType.IMPLEMENTATION_SPECIFIC, regex=True)

    assert bool(paths.describe_rewrite_obstacle(match)) is is_dropped


@pytest.mark.parametrize("kind", [PathType.PREFIX, PathType.EXACT])
@pytest.mark.parametrize("asked", [("/caf%C3%A9",), (f"{LONG}1", f"{LONG}2")])
def test_a_probe_finds_the_path_again(asked: tuple[str, ...], kind: PathType) -> None:
    assert (
        choose_served_path(paths.with_servable_paths([target(it, kind) for it in asked]))
        == asked[0]
    )


def test_a_free_expression_reaches_pangolin_without_an_anchor() -> None:
    assert target(r"/^|\.php$", PathType.IMPLEMENTATION_SPECIFIC).path == r"\.php$"


def test_a_free_expression_stays_unanchored_when_its_router_is_made_unique() -> None:
    asked = [target(f"/^|{LONG}{it}", PathType.IMPLEMENTATION_SPECIFIC) for it in "12"]

    first, second = paths.with_servable_paths(asked)

    assert paths.compute_router_key(first) != paths.compute_router_key(second)
    assert matches(first, f"/any{LONG}1", f"/any{LONG}2") == [True, False]
