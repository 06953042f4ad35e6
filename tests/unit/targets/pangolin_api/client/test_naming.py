"""Our niceIds, and which resources are ours."""

import re

import pytest

from pic.model.published import PublicBackend, PublicResource, format_nice_id_prefix
from pic.model.resource_id import ResourceId
from pic.targets.pangolin_api.client.naming import (
    format_nice_id,
    is_ours,
    is_unfinished,
)

HOST = "a.example.com"


def listed(nice: str, name: str = HOST, targets: tuple[PublicBackend, ...] = ()) -> PublicResource:
    return PublicResource(ResourceId(1), nice, name, host=HOST, targets=targets)


@pytest.mark.parametrize(
    ("stack", "stack_id", "start"),
    [
        ("prod", "0123456789", "pic-prod-01234567-"),
        ("team/prod_1", "0123-4567-89", "pic-team-prod-1-01234567-"),
        ("ä", "", "pic-stack-x-"),
        ("x" * 300, "1", f"pic-{'x' * 60}-1-"),
    ],
)
def test_the_prefix_is_legal_in_pangolin(stack: str, stack_id: str, start: str) -> None:
    assert format_nice_id_prefix(stack, stack_id) == start
    assert re.fullmatch(r"[a-zA-Z0-9-]{1,255}", format_nice_id(stack, stack_id, HOST))


def test_hosts_and_stacks_have_names_of_their_own() -> None:
    names = [
        format_nice_id("a", "1", HOST),
        format_nice_id("a", "2", HOST),
        format_nice_id("a", "1", "b.example.com"),
    ]
    assert len(set(names)) == 3
    assert format_nice_id("a", "1", HOST.upper()) == names[0]


def test_a_marked_resource_is_ours() -> None:
    nice = format_nice_id("a", "1", HOST)
    assert is_ours(listed(nice, name="renamed"), nice)
    assert not is_ours(listed(format_nice_id("a", "2", HOST)), nice)


def test_only_an_unmarked_resource_with_our_name_and_no_target_is_unfinished() -> None:
    target = PublicBackend("10.0.0.1", 80, 1)
    assert is_unfinished(listed("calm-otter-7"))
    assert not is_unfinished(listed("calm-otter-7", name="mine"))
    assert not is_unfinished(listed("calm-otter-7", targets=(target,)))
