"""Tests which optional requests to Pangolin the annotations and the register cause."""

import pytest

from pic.core.json_values import Raw
from pic.model import bucket_data, names
from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.register import Bucket, HostEntry, choose_bucket
from pic.model.writes import Writes
from pic.planning.sources.annotations import LONGEST_LIST, PREFIX
from pic.settings.kinds import CONFIG_MAP, GATEWAY, HTTP_ROUTE, INGRESS
from pic.snapshot import failures
from pic.snapshot.assemble import RawSnapshot
from pic.targets.pangolin_api import needs
from pic.targets.pangolin_api.needs import NOTHING, Needs

HOST = "wiki.example.com"
STACK = "pic.prod"


def with_rules(value: object, kind: str = INGRESS) -> RawSnapshot:
    return RawSnapshot({kind: [{"metadata": {"annotations": {f"{PREFIX}rules": value}}}]})


def with_bucket(data: object) -> RawSnapshot:
    labels = {names.STACK_LABEL: STACK, names.BUCKET_LABEL: choose_bucket(HOST)}
    return RawSnapshot({CONFIG_MAP: [{"metadata": {"labels": labels}, "data": data}]})


def stored(access: Access) -> Raw:
    return bucket_data.serialise(Bucket(), [HostEntry(HOST, "wiki", "wiki", access=access)])


@pytest.mark.parametrize("kind", [INGRESS, HTTP_ROUTE, GATEWAY])
@pytest.mark.parametrize(
    "rules",
    [
        "deny method POST",
        "allow ip 192.0.2.1, DENY Country_Is_Not DE",
        "- [deny, country-is-not, DE]",
        r'- "deny \x6dethod POST"',
    ],
)
def test_every_spelling_of_a_newer_kind_of_rule_is_looked_up(rules: str, kind: str) -> None:
    assert needs.find_needs(with_rules(rules, kind)) == Needs(rule_kinds=True)


@pytest.mark.parametrize("rules", ["deny path /method/*", "- deny country DE # no method", "[]"])
def test_older_kinds_of_rule_are_not_looked_up(rules: str) -> None:
    assert needs.find_needs(with_rules(rules)) == NOTHING


@pytest.mark.parametrize(
    "rules",
    ["deny method POST, allow", "[", None, pytest.param("[]" + " " * LONGEST_LIST, id="too long")],
)
def test_rules_that_pic_cannot_parse_need_no_lookup(rules: object) -> None:
    assert needs.find_needs(with_rules(rules)) == NOTHING


@pytest.mark.parametrize(
    ("access", "expected"),
    [
        (NO_ACCESS, NOTHING),
        (Access(roles=("Devs",)), Needs(members=True)),
        (Access(users=()), Needs(members=True)),
        (Access(private=True), Needs(private=True)),
        (Access(pincode="wiki/pin"), Needs(credentials=frozenset({"pincode"}))),
    ],
)
def test_the_access_in_the_register_decides_what_is_read(access: Access, expected: Needs) -> None:
    assert needs.find_needs(with_bucket(stored(access))) == expected


def test_a_key_outside_the_access_of_an_entry_causes_no_request() -> None:
    assert (
        needs.find_needs(with_bucket({HOST: '{"namespace":"wiki","note":{"roles":[]}}'})) == NOTHING
    )


@pytest.mark.parametrize("data", [{HOST: '{"namespace":'}, {HOST: '{"access":[]}'}, "no map"])
def test_a_damaged_entry_may_have_members_or_be_private(data: object) -> None:
    assert needs.find_needs(with_bucket(data)) == Needs(members=True, names=True)


def test_a_damaged_entry_hides_no_other() -> None:
    raw = with_bucket({"shop.example.com": "{", **stored(Access(private=True))})

    assert needs.list_used_parts(raw) == {"private"}


def test_roles_that_an_unconfirmed_write_removes_need_the_members() -> None:
    record = failures.build_config_map("failed", STACK, {}, Writes({HOST: Access(roles=())}))

    assert needs.find_needs(RawSnapshot({CONFIG_MAP: [record]})) == Needs(members=True)


@pytest.mark.parametrize(
    ("value", "is_listed"),
    [("public", False), (" Public ", False), ("private", True), ("hidden", True), (None, True)],
)
def test_private_resources_are_listed_unless_the_visibility_is_public(value, is_listed) -> None:
    ingress = {"metadata": {"annotations": {f"{PREFIX}visibility": value}}}

    assert needs.find_needs(RawSnapshot({INGRESS: [ingress]})).private is is_listed
