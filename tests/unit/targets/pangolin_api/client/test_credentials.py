"""Sets, replaces and removes passwords, PINs and basic logins, with every request watched."""

import json
import traceback
from collections.abc import Iterator
from dataclasses import replace
from itertools import product

import pytest

from dev.pangolin_api import Fault, Pangolin
from pic.core.errors import FailureClass, PangolinError
from pic.model.access_control.access import CREDENTIALS
from pic.model.resource_id import ResourceId
from pic.targets.pangolin_api.client import lag, naming, steps
from pic.targets.pangolin_api.client.client import Client
from pic.targets.pangolin_api.client.model import (
    BLOCK,
    SSO,
    WHITELIST,
    CredentialValue,
    Live,
    Wanted,
)
from tests.support.pangolin_api import HOST, Caller
from tests.support.pangolin_client import OTHER, TARGET, fails, pangolin, raising, wanted
from tests.support.pangolin_server import on_each_profile
from tests.support.passages import A, bench

VALUE = "731942"  # serves each lock


def locked(*names: str, renewed: str = "", gone: str = "", **fields: object) -> Wanted:
    return wanted(
        credentials=dict.fromkeys(names, "team/login") | dict.fromkeys(gone.split(), ""),
        renewed=frozenset(renewed.split()),
        read_credential=lambda *_: CredentialValue(VALUE, "visitor"),
        **{"sso": False, **fields},
    )


def bring(server: Pangolin, client: Client, resource: int, want: Wanted) -> list[object]:
    """Update, and return each write and each pause in their order."""
    live = client.reader.fetch_live(resource, want)
    assert live
    server.log.clear()
    events: list[object] = []

    def note(*seconds: float) -> None:
        for it in server.log:
            if it.method != "GET":
                word = "target" if "target" in it.path else it.path.rpartition("/")[2]
                body = json.loads(it.body or "{}")
                is_removal = word != "target" and None in body.values()
                events.append(body if word.isdecimal() else f"{'no ' * is_removal}{word}")
        server.log.clear()
        events.extend(seconds)

    client.sleep = note
    client.update_resource(live, want)
    note()
    return events


BLOCKS = {BLOCK: True, "name": naming.format_temporary_block_name(HOST)}
REOPENS = {BLOCK: False, "name": HOST}


@on_each_profile
@pytest.mark.parametrize("name", CREDENTIALS)
def test_a_new_host_has_its_credential_before_its_target_and_is_written_once(version, name):
    with pangolin(version) as (server, client):
        resource = client.create_resource(locked(name))

        assert server.writes[-1].endswith("/target")
        assert client.reader.fetch_credential_ids(resource, HOST).keys() == {name}
        assert bring(server, client, resource, locked(name)) == []


@on_each_profile
@pytest.mark.parametrize(
    ("name", "word"), [*zip(CREDENTIALS, ("password", "pincode", "header-auth"), strict=True)]
)
def test_the_only_credential_is_replaced_behind_a_block_that_has_arrived(version, name, word):
    with pangolin(version) as (server, client):
        resource = client.create_resource(locked(name))
        old = client.reader.fetch_credential_ids(resource, HOST)

        events = bring(server, client, resource, locked(name, renewed=name))

        assert events == [BLOCKS, lag.ACCESS, word, REOPENS]
        assert client.reader.fetch_credential_ids(resource, HOST)[name] != old[name]


@pytest.mark.parametrize(
    ("before", "after", "events"),
    [
        (locked(), locked("password"), ["password"]),
        (locked("password"), locked(gone="password"), ["no password"]),
        (locked("basic_auth"), locked(gone="basic_auth"), ["no header-auth"]),
        (
            locked("password", sso=True),
            locked("password", renewed="password", sso=True),
            ["password"],
        ),
        (locked("password", "pincode"), locked("password", renewed="password"), ["password"]),
        (locked("password", sso=True), locked("password"), [{SSO: False}]),
        (
            locked(sso=True),
            locked("pincode"),
            [BLOCKS, lag.ACCESS, "pincode", {SSO: False}, REOPENS],
        ),
        (
            locked("password"),
            locked("password", renewed="password", block=True),
            [{BLOCK: True}, lag.ACCESS, "password"],
        ),
        (
            locked(),
            locked("password", targets=(OTHER,)),
            [BLOCKS, lag.ACCESS, "target", "target", lag.ROUTES, "password", REOPENS],
        ),
        (
            locked("password"),
            locked(gone="password", targets=(OTHER,)),
            [BLOCKS, lag.ACCESS, "target", "target", lag.ROUTES, "no password", REOPENS],
        ),
        (
            locked("password", sso=True),
            locked("password", renewed="password", sso=True, targets=(OTHER,)),
            ["no password", lag.ACCESS, "target", "target", lag.ROUTES, "password"],
        ),
        (
            locked("password"),
            locked("password", renewed="password", targets=(OTHER,)),
            [BLOCKS, lag.ACCESS, "target", "target", lag.ROUTES, "password", REOPENS],
        ),
    ],
)
def test_a_change_of_credentials_takes_these_requests(before, after, events):
    with pangolin() as (server, client):
        assert bring(server, client, client.create_resource(before), after) == events


def test_a_basic_login_makes_browsers_ask():
    with pangolin() as (server, client):
        client.create_resource(locked("basic_auth"))

        (body,) = (json.loads(it.body) for it in server.log if it.path.endswith("/header-auth"))
        assert body == {"user": "visitor", "password": VALUE, "extendedCompatibility": True}


def test_a_credential_that_was_removed_by_hand_comes_back():
    with pangolin() as (server, client):
        resource = client.create_resource(locked("password"))
        Caller(server)("POST", f"/resource/{resource}/password", {"password": None})

        assert bring(server, client, resource, locked("password")) == ["password"]


def test_without_the_value_nothing_is_sent():
    def missing(*_):
        raise PangolinError("the Secret is gone", kind=FailureClass.INVALID)

    after = replace(
        locked("password", renewed="password", targets=(OTHER,)), read_credential=missing
    )
    with pangolin() as (server, client):
        resource = client.create_resource(locked("password"))
        with fails(FailureClass.INVALID, "the Secret is gone"):
            bring(server, client, resource, after)

        assert server.writes == []


@pytest.mark.parametrize("status", [400, 403, 404, 409, 422])
@pytest.mark.parametrize(
    "body", [{"message": f"{VALUE} is bad"}, f"<p>{VALUE} is bad"], ids=["json", "html"]
)
def test_an_answer_that_quotes_the_value_is_not_repeated(status, body):
    with pangolin() as (server, client):
        server.inject(Fault("answer", path="/password", status=status, body=body))
        with pytest.raises(PangolinError) as caught:
            client.create_resource(locked("password"))

        assert VALUE not in "".join(traceback.format_exception(caught.value))


@pytest.mark.parametrize(
    ("before", "reach"),
    [(locked(), "blocked"), (locked(sso=True), "blocked")],
)
def test_a_key_without_the_action_is_told_which_and_what_became_of_the_host(before, reach):
    with pangolin() as (server, client):
        resource = client.create_resource(before)
        server.forbid("setResourceHeaderAuth")
        with fails(FailureClass.AUTH, "Set Header Authentication"):
            bring(server, client, resource, locked("basic_auth"))

        assert server.reach(HOST) == reach


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (locked(), locked("password")),
        (locked("password"), locked("password", renewed="password")),
        (locked("password", sso=True), locked(gone="password", sso=True)),
    ],
)
def test_a_credential_that_is_accepted_but_not_in_force_closes_the_host(before, after):
    with pangolin() as (server, client):
        resource = client.create_resource(before)
        server.ignore("setResourcePassword")
        with fails(FailureClass.INVALID):
            bring(server, client, resource, after)

        assert server.reach(HOST) in ("nothing", "blocked")


def test_the_block_of_a_killed_run_is_lifted_even_if_no_credential_changes_any_more():
    with pangolin() as (server, client):
        resource = client.create_resource(locked("password"))
        Caller(server)("POST", f"/resource/{resource}", BLOCKS)

        assert bring(server, client, resource, locked("password")) == [lag.ACCESS, REOPENS]


def test_a_shared_policy_gets_no_credential():
    live = Live(ResourceId(1), HOST, {"resourcePolicyId": 7})
    with pangolin() as (server, client):
        with fails(FailureClass.INVALID, 7, "PIN"):
            client.update_resource(live, locked("pincode"))

        assert server.writes == []


class Table:
    """Sends steps to a server, and knows which version of its value each lock has."""

    def __init__(self):
        self.bench, self.versions = bench(), {}

    def plan(self, want: Wanted) -> tuple[steps.WriteStep, ...]:
        live = replace(self.bench.live(), credentials=dict.fromkeys(self.versions, 1))
        renewed = frozenset(
            it for it in want.credentials if want.credentials[it] != self.versions.get(it)
        )
        return steps.plan_update(live, replace(want, renewed=renewed), self.bench.dialect).all

    def moments(self, want: Wanted, most: int | None = None) -> Iterator[set[tuple[str, str]]]:
        for step in self.plan(want)[:most]:
            if not step.credential:
                self.bench.send(step)
            else:
                # Pangolin deletes a lock before it stores the new one.
                self.versions.pop(step.credential, None)
                yield self.passages()
                self.versions |= (
                    {} if step.body else {step.credential: want.credentials[step.credential]}
                )
            yield self.passages()

    def bring(self, want: Wanted) -> set[tuple[str, str]]:
        list(self.moments(want))
        return self.passages()

    def passages(self) -> set[tuple[str, str]]:
        live = self.bench.live()
        ways = {*self.versions.values(), *["member"] * live.get_flag(SSO)}
        ways |= live.emails if live.get_flag(WHITELIST) else set()
        if not ways and not live.get_flag(WHITELIST):
            ways = {"anyone", "member", A, "old", "new", "pin"}
        backends = [] if live.get_flag(BLOCK) else [it.fields["ip"] for it in live.targets]
        return set(product(ways, backends))


@pytest.mark.slow
@pytest.mark.parametrize("target", [TARGET, OTHER], ids=["stays", "moves"])
@pytest.mark.parametrize("sent", [0, 1, 2, 3])
def test_no_change_of_logins_lets_anyone_else_pass_even_if_pic_is_killed(target, sent):
    table = Table()
    states = [
        wanted(
            sso=sso, emails=frozenset(emails), credentials={"password": password, "pincode": pin}
        )
        for sso, emails, password, pin in product(
            (True, False), ((), (A,)), ("", "old", "new"), ("", "pin")
        )
    ]
    for before, after in product(states, [replace(it, targets=(target,)) for it in states]):
        start = table.bring(before)
        moments = [*table.moments(after, sent), *table.moments(after)]

        assert table.plan(after) == ()
        allowed = start | table.passages()
        assert [it - allowed for it in moments if it - allowed] == [], (before, after)


@pytest.mark.parametrize(
    ("want", "fate"),
    [
        (wanted(sso=True), "Its login may not be in force"),
        (wanted(sso=False, block=True), "Its block may not be in force"),
        (locked("password"), "The host may still be public"),
    ],
    ids=["login", "block", "password"],
)
def test_an_organisation_over_its_limit_is_told_that_the_host_has_no_protection(want, fate):
    body = {"message": "Organization has exceeded its usage limits."}
    with pangolin() as (server, client):
        resource = client.create_resource(wanted(sso=False))
        for method in ("PUT", "POST"):
            server.inject(Fault("answer", method=method, status=402, body=body, times=99))

        with fails(FailureClass.INVALID, 402, "plan", fate):
            bring(server, client, resource, want)

        assert server.reach(HOST) == "open"
        client.delete_resource(resource)
        assert server.reach(HOST) == "nothing"


@pytest.mark.parametrize("status", [403, 400])
def test_only_a_rotation_that_is_forbidden_lifts_its_block_again(status):
    with pangolin() as (server, client):
        resource = client.create_resource(locked("password"))
        before = server.reach(HOST), client.reader.fetch_credential_ids(resource, HOST)
        server.inject(Fault("answer", path="/password", status=status, body={"message": "no"}))

        with raising(PangolinError):
            bring(server, client, resource, locked("password", renewed="password"))

        assert server.reach(HOST) == (before[0] if status == 403 else "blocked")
        assert client.reader.fetch_credential_ids(resource, HOST) == before[1]
