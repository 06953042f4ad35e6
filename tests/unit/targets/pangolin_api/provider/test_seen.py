"""Tests what the run hands to the provider, so that it need not read a resource twice."""

import json
from dataclasses import replace

import pytest

from pic.model.resource_id import ResourceId
from pic.targets.pangolin_api.client.model import Live, LiveTarget, Wanted
from pic.targets.pangolin_api.provider import seen
from pic.targets.pangolin_api.provider.seen import VARIABLE, Seen
from tests.support.pangolin_client import wanted

URL, NOW = "https://api.example.com", 1000
LIVE = Live(
    ResourceId(7), "app.example.com", {"niceId": "x", "sso": True}, (LiveTarget(3, {"port": 80}),)
)


def handed(
    live: Live = LIVE, *, now: float = NOW, environment: dict[str, str] | None = None
) -> Seen:
    given = seen.variables(URL, {live.id: seen.encode(live)}, NOW)
    return Seen(given if environment is None else environment, lambda: now)


def test_a_resource_arrives_as_it_was_read_and_only_once() -> None:
    given = handed()

    assert given.take(URL, 7, wanted()) == LIVE
    assert given.take(URL, 7, wanted()) is None
    assert given.take(URL, 8, wanted()) is None


@pytest.mark.parametrize(
    ("url", "now", "want"),
    [
        ("https://other.example.com", NOW, wanted()),
        (URL, NOW + 61, wanted()),
        (URL, NOW - 1, wanted()),
        (URL, NOW, wanted(roles=frozenset({1}))),
    ],
    ids=["other server", "old", "from the future", "members were not read"],
)
def test_what_may_be_wrong_is_read_again(url: str, now: float, want: Wanted) -> None:
    assert handed(now=now).take(url, 7, want) is None


def test_no_secret_is_handed_over() -> None:
    live = replace(LIVE, fields={**LIVE.fields, "headers": [{"name": "x", "value": "secret"}]})
    checked = replace(LIVE, targets=(LiveTarget(3, {"hcHeaders": [{"value": "secret"}]}),))

    assert handed(live).take(URL, 7, wanted()) == LIVE
    assert seen.variables(URL, {7: seen.encode(checked)}, NOW) == {}


def test_a_run_with_many_changes_hands_nothing_over() -> None:
    row = seen.encode(LIVE)

    assert seen.variables(URL, dict.fromkeys(range(21), row), NOW) == {}
    assert seen.variables(URL, {7: {**row, "more": "x" * 100_000}}, NOW) == {}


@pytest.mark.parametrize(
    "content",
    [
        "[]",
        "{",
        json.dumps({"url": URL, "time": NOW, "resources": {"7": {"fields": 3}}}),
        json.dumps({"url": URL, "time": NOW, "resources": {"7": 3}}),
    ],
)
def test_a_broken_variable_is_as_none(content: str) -> None:
    assert handed(environment={VARIABLE: content}).take(URL, 7, wanted()) is None
