"""A refresh finds what a plain read finds, and sends no request twice."""

from dataclasses import replace

import pytest

from dev.pangolin_api import PROFILES, Fault
from pic.targets.pangolin_api.client import private, private_writing
from pic.targets.pangolin_api.client.model import CredentialValue, PangolinRule
from pic.targets.pangolin_api.client.refresh import Refresh
from tests.support.pangolin_api import Caller
from tests.support.pangolin_client import client_of, wanted
from tests.support.pangolin_server import serve

PASSWORD = wanted(
    credentials={"password": "apps/door uid 1"},
    renewed=frozenset(["password"]),
    read_credential=lambda *_: CredentialValue("a word"),
)
FULL = replace(
    PASSWORD,
    rules=(PangolinRule(1, "DROP", "IP", "192.0.2.1"),),
    roles=frozenset([2]),
    users=frozenset(["user-1"]),
    emails=frozenset(["a@example.com"]),
)
PRIVATE = wanted(private=True, roles=frozenset([2]))
for_listed_kinds = pytest.mark.parametrize("asked", [PASSWORD, PRIVATE], ids=["public", "private"])


@pytest.fixture
def server():
    with serve() as server:
        yield server


def create_host(server, name, asked):
    client = client_of(server)
    nice_id = asked.nice_id[:-4] + name * 4
    asked = replace(asked, host=f"{name}.example.com", subdomain=name, nice_id=nice_id)
    if asked.private:
        return private_writing.create_resource(client.reader, asked, client.sleep)
    return client.create_resource(asked)


@pytest.mark.parametrize(
    ("version", "asked"), [*((version, FULL) for version in PROFILES), (None, PRIVATE)]
)
def test_it_finds_what_a_plain_read_finds_and_repeats_no_request(version, asked):
    with serve(version=version) as server:
        server.store.user("home", "a@example.com")
        numbers = [create_host(server, name, asked) for name in "ab"]
        reader = client_of(server).reader
        expected = [private.fetch_public_or_private(reader, number, asked) for number in numbers]
        refresh = Refresh(reader)
        server.log.clear()

        assert [refresh.fetch_live(number, asked) for number in numbers] == expected
        paths = [str(entry).partition("?")[0] for entry in server.log]
        assert sorted(paths) == sorted(set(paths))


@for_listed_kinds
def test_a_resource_that_is_newer_than_the_list_is_read_whole(server, asked):
    reader = client_of(server).reader
    refresh = Refresh(reader)
    refresh.fetch_live(create_host(server, "a", asked), asked)
    newer = create_host(server, "b", asked)

    assert refresh.fetch_live(newer, asked) == private.fetch_public_or_private(reader, newer, asked)


@for_listed_kinds
def test_a_failure_of_the_shared_list_hides_no_resource(server, asked):
    numbers = [create_host(server, name, asked) for name in "ab"]
    reader = client_of(server).reader
    expected = [private.fetch_public_or_private(reader, number, asked) for number in numbers]
    refresh = Refresh(reader)
    body = {"success": False, "error": True, "message": "not today", "status": 400}
    server.inject(Fault("answer", method="GET", path="resources", status=400, body=body, times=1))

    assert [refresh.fetch_live(number, asked) for number in numbers] == expected
    assert 400 in [entry.status for entry in server.log]


def test_a_second_read_sees_a_removed_password(server):
    number = create_host(server, "a", PASSWORD)
    refresh = Refresh(client_of(server).reader)
    assert list(refresh.fetch_live(number, PASSWORD).credentials) == ["password"]

    Caller(server)("POST", f"/resource/{number}/password", {"password": None})

    assert refresh.fetch_live(number, PASSWORD).credentials == {}
