"""Tests how the register becomes ConfigMaps, and what is read from them."""

import json
from collections.abc import Mapping
from dataclasses import replace

import pytest

from pic.core.json_values import Raw
from pic.model.names import BUCKET_LABEL, STACK_LABEL, make_object_name
from pic.model.published import Known
from pic.model.register import (
    FORMAT,
    ORGANISATION,
    Bucket,
    GoneBy,
    HostEntry,
    RecordEntry,
    Register,
    RegisterStatus,
    choose_bucket,
)
from pic.snapshot import register
from tests.support import memories
from tests.support.memories import CLUSTER, STACK_ID, entry

A, B = "a.example.com", "b.example.com"
DIGIT, OTHER = choose_bucket(A), choose_bucket(B)
HEAD = json.dumps({"stack": STACK_ID, "cluster": CLUSTER, "serial": 3})
READ = RegisterStatus.READ
KNOWN = Known(
    "https://api.example.com",
    "home",
    STACK_ID,
    "resource",
    "2026-01-01T00:00:00Z",
)


def config_map(data: object, digit: str = DIGIT, stack: str = "pic.prod") -> Raw:
    return {"metadata": {"labels": {STACK_LABEL: stack, BUCKET_LABEL: digit}}, "data": data}


def config_maps(content: Register, stack: str = "pic.prod") -> list[Raw]:
    return [
        config_map(data, digit, stack)
        for digit, data in register.serialise_buckets(content).items()
    ]


FULL = memories.register(
    [
        entry(A, sso=True, block_access=True, gone="2026-01-01T00:00:00Z", gone_by=GoneBy.PIC),
        replace(entry(B, serial=7), name="by-hand", tunnel="", since="", source="Ingress/x"),
    ],
    [
        RecordEntry(
            f"{A}/A",
            "192.0.2.1",
            "prod",
            source="Ingress/web",
            since="2025-01-01T00:00:00Z",
            serial=2,
        ),
        RecordEntry(f"{A}/AAAA", "2001:db8::1", "prod", gone="t", gone_by=GoneBy.KUBERNETES),
        RecordEntry("nas.lan/A", "192.0.2.2", "lab"),
    ],
)


def test_a_register_is_read_as_it_was_written() -> None:
    assert register.read(config_maps(FULL)) == {"pic.prod": FULL}


@pytest.mark.parametrize(
    "flag", ["sso", "block_access", "requires_login", "login_by_default", "withheld", "reopened"]
)
def test_each_flag_of_a_host_is_read_as_it_was_written(flag: str) -> None:
    flagged = memories.register([entry(A, **{flag: True}), entry(B)])

    assert register.read(config_maps(flagged)) == {"pic.prod": flagged}


def test_what_is_known_of_an_organisation_is_read_as_it_was_written() -> None:
    full = replace(FULL, known=KNOWN)

    assert register.read(config_maps(full)) == {"pic.prod": full}
    assert register.parse_organisations(config_maps(full)) == (KNOWN,)
    assert full.parts == (*FULL.parts, ORGANISATION)


@pytest.mark.parametrize("content", ["{", "[]", None])
def test_what_is_not_known_of_an_organisation_is_written_again(content: str | None) -> None:
    [found] = register.read([config_map({register.KNOWN: content}, ORGANISATION)]).values()

    is_empty = content is None
    assert (found.known is None, found.unreadable) == (
        not is_empty,
        () if is_empty else (ORGANISATION,),
    )


def test_an_empty_register_is_no_config_map() -> None:
    assert register.serialise_buckets(Register(READ)) == {}
    assert register.read([]) == {}


def test_each_host_is_one_readable_line_and_its_usual_name_is_left_out() -> None:
    named = replace(entry(A), name="by-hand")
    usual = memories.register([entry(A)], [RecordEntry(f"{A}/A", "192.0.2.1", "prod")])

    assert register.serialise_buckets(usual) == {
        DIGIT: {
            "_bucket": '{"format":14,"stack":"0a0a0a0a","cluster":"cluster-1","serial":1}',
            A: (
                '{"namespace":"prod","source":"Ingress/web","tunnel":"prod/default",'
                '"since":"2025-01-01T00:00:00Z","serial":1,'
                '"A":{"ip":"192.0.2.1","namespace":"prod"}}'
            ),
        }
    }
    [line] = [data[A] for data in register.serialise_buckets(memories.register([named])).values()]
    assert json.loads(line)["name"] == "by-hand"


def test_a_host_in_a_bucket_without_a_head_is_written_with_only_the_format() -> None:
    content = Register(READ, {A: entry(A)})

    assert register.serialise_buckets(content)[DIGIT]["_bucket"] == '{"format":14}'
    assert register.read(config_maps(content))["pic.prod"].buckets == {DIGIT: Bucket()}


def test_a_host_without_optional_values_is_read_with_their_defaults() -> None:
    body = config_map({"_bucket": HEAD, A: '{"namespace":"prod","source":"Ingress/web"}'})

    usual = HostEntry(A, "prod", make_object_name("prod", "web", A), source="Ingress/web")
    assert register.read([body]) == {
        "pic.prod": Register(READ, {A: usual}, {}, {DIGIT: Bucket(STACK_ID, CLUSTER, 3)})
    }


def test_only_true_is_a_login_and_only_a_host_with_a_time_is_gone() -> None:
    value = '{"namespace":"prod","login":"yes","block":1,"goneBy":"pic"}'

    [read] = register.read([config_map({A: value})])["pic.prod"].hosts.values()

    assert (read.sso, read.block_access, read.gone, read.gone_by) == (False, False, "", None)


@pytest.mark.parametrize(
    "data",
    [
        "text",
        {"_bucket": "["},
        {"_bucket": "[]"},
        {"_bucket": HEAD, A: "not json"},
        {"_bucket": HEAD, A: "3"},
        {"_bucket": HEAD, A: '{"A":"192.0.2.1"}'},
        {"_bucket": HEAD, A: '{"namespace":"prod","gone":"t","goneBy":"me"}'},
        {"_bucket": HEAD, A: '{"namespace":"prod","gone":"t"}'},
    ],
)
def test_a_bucket_that_was_edited_by_hand_is_unreadable_and_no_other(data: object) -> None:
    other = memories.register([entry(B)])

    read = register.read([config_map(data), *config_maps(other)])

    assert read == {"pic.prod": replace(other, unreadable=(DIGIT,))}


@pytest.mark.parametrize(
    "labels",
    [
        {},
        {STACK_LABEL: "pic.prod"},
        {BUCKET_LABEL: DIGIT},
        {STACK_LABEL: "pic.prod", BUCKET_LABEL: "g"},
        {STACK_LABEL: "pic.prod", BUCKET_LABEL: ""},
        {STACK_LABEL: "pic.prod", BUCKET_LABEL: "01"},
    ],
)
def test_a_config_map_without_a_stack_and_a_digit_is_no_bucket(labels: Mapping[str, str]) -> None:
    assert register.read([{"metadata": {"labels": labels}, "data": {"_bucket": HEAD}}]) == {}


def test_a_host_in_the_bucket_of_another_is_ignored() -> None:
    body = config_map({"_bucket": HEAD, B: '{"namespace":"team","login":false}'})
    ours = memories.register([entry(B, sso=True)])

    assert OTHER != DIGIT
    assert register.read([*config_maps(ours), body])["pic.prod"].hosts == ours.hosts


def test_each_stack_has_its_own_register() -> None:
    ours, theirs = memories.register([entry(A)]), memories.register([entry(A, "team")])

    read = register.read([*config_maps(ours), *config_maps(theirs, "pic.test")])

    assert read == {"pic.prod": ours, "pic.test": theirs}


def read_bucket(head, values):
    data = {"_bucket": json.dumps(head)} | {host: json.dumps(it) for host, it in values.items()}
    return register.read([config_map(data)])["pic.prod"]


FORMER = {"part": "roles", "old": ["Ops"], "new": "Admins", "id": "3"}


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ({"formerMembers": {"roles": ["Ops"]}}, {"formerNames": [FORMER | {"id": ""}]}),
        ({"formerNames": [FORMER | {"retired": False}]}, {"formerNames": [FORMER]}),
        ({"formerNames": [FORMER | {"retired": True}], "formerMembers": {"roles": ["Ops"]}}, {}),
        (
            {"proxy": {"address": "edge/proxy", "logins": ["door"]}},
            {"proxy": {"address": "edge/proxy", "logins": ["door"], "protected": "*"}},
        ),
    ],
    ids=["former lists", "former name", "retired name", "logins without hashes"],
)
def test_an_entry_of_a_bucket_without_a_number_is_migrated(old, new) -> None:
    usual = {"namespace": "prod", "access": {"roles": ["Admins"]}}

    migrated = read_bucket({}, {A: usual | old})

    assert json.loads(register.serialise_buckets(migrated)[DIGIT][A]) == usual | new
    assert migrated == read_bucket({"format": FORMAT}, {A: usual | new})


def test_an_unknown_value_in_a_later_format_frees_no_host() -> None:
    hosts = (f"h{number}.example.com" for number in range(200))
    known = next(host for host in hosts if choose_bucket(host) == DIGIT)
    values = {
        A: {"namespace": "prod", "gone": "t", "goneBy": "a new reason"},
        known: {"namespace": "shop", "aNewField": 1, "A": {"ip": "192.0.2.1", "namespace": "shop"}},
        B: {"namespace": "in the bucket of another"},
    }

    later = read_bucket({"format": FORMAT + 1}, values)

    assert {host: it.namespace for host, it in later.hosts.items()} == {A: "", known: "shop"}
    assert list(later.records) == [f"{known}/A"]
    assert (later.buckets[DIGIT].format, later.unreadable) == (FORMAT + 1, ())
