"""Access as code through the provider of public hosts, over the protocol of the engine."""

from collections.abc import Awaitable, Callable, Iterator
from dataclasses import replace
from typing import Any

import grpc
import pytest

from dev.pangolin_api import Fault, Pangolin
from pic.core.json_values import Raw
from pic.model.backends import Backend, HealthCheck
from pic.model.resource_types import PUBLIC_TYPE
from pic.targets.pangolin_api.client.client import ApiServer, Client
from pic.targets.pangolin_api.client.model import PangolinRule, Wanted
from pic.targets.pangolin_api.provider import inputs
from pic.targets.pangolin_api.provider.provider import PangolinProvider as Provider
from tests.support.pangolin_api import HOST, Caller
from tests.support.pangolin_client import TARGET, client_of, wanted
from tests.support.pangolin_server import serve
from tests.support.pass_through import passing
from tests.support.provider import Calls, partial_failure, talk

URN = f"urn:pulumi:prod::pic::{PUBLIC_TYPE}::{HOST}"
DROP = PangolinRule(1, "DROP", "IP", "192.0.2.1")
CHECKED: Backend = replace(TARGET, health=HealthCheck(path="/up", interval=30))
FULL = wanted(
    targets=(CHECKED,),
    rules=(DROP, PangolinRule(2, "ACCEPT", "CIDR", "10.0.0.0/8")),
    roles=frozenset([2]),
    users=frozenset(["user-1"]),
    emails=frozenset(["a@example.com"]),
    pass_through=passing(
        host_header="inner.example.com", tls_server_name="inner.example.com", sticky_session=True
    ),
)


@pytest.fixture
def server() -> Iterator[Pangolin]:
    with serve() as server:
        server.store.user("home", "a@example.com")
        yield server


def properties(want: Wanted) -> dict[str, Any]:
    return {**inputs.encode(want), "object": "apps/web"}


def with_provider(server: Pangolin, act: Callable[[Calls], Awaitable[Any]]) -> Any:
    def connect(_: ApiServer) -> Client:
        client = client_of(server)
        client.sleep = lambda _: server.report_health("healthy")
        return client

    async def configured(calls: Calls) -> Any:
        await calls.configure({"url": server.url, "org": "home"})
        return await act(calls)

    return talk(Provider(connect), URN, configured)


def created(server: Pangolin, want: Wanted = FULL) -> dict[str, Any]:
    made = with_provider(server, lambda calls: calls.create(properties(want)))
    return dict(made["properties"])


def test_a_refresh_keeps_what_pangolin_withholds_and_only_our_own_is_imported(
    server: Pangolin,
) -> None:
    state, given = created(server), properties(FULL)
    body = {"success": False, "error": True, "message": "not today", "status": 400}
    server.inject(Fault("answer", method="GET", path="resource/1", status=400, body=body, times=9))

    found = with_provider(server, lambda calls: calls.read("1", state, given))

    assert (found["id"], found["properties"]) == ("1", state)
    # Without targets in the state, the update follows that can block the host.
    imported = with_provider(server, lambda calls: calls.read("1"))["properties"]
    assert (imported["host"], imported["targets"]) == (state["host"], [])
    Caller(server)("POST", "/resource/1", {"niceId": "by-hand"})
    with pytest.raises(grpc.RpcError, match="not today"):
        with_provider(server, lambda calls: calls.read("1"))


def test_what_is_as_asked_is_read_back_as_the_program_wrote_it(server: Pangolin) -> None:
    state, given = created(server), properties(FULL)

    async def act(calls: Calls) -> list[Any]:
        found = await calls.read("1", state, given)
        return [found["inputs"], (await calls.diff("1", found["properties"], given))["changes"]]

    assert with_provider(server, act) == [given, "DIFF_NONE"]


def test_a_refresh_takes_all_lists_from_the_policy(server: Pangolin) -> None:
    state = created(server)
    server.log.clear()

    with_provider(server, lambda calls: calls.read("1", state, properties(FULL)))

    paths = [str(entry).partition("?")[0] for entry in server.log]
    routes = [path.partition("resource/1")[2] for path in paths if "resource/1" in path]
    assert routes == ["", "/targets", "/policies"]


def test_what_the_dashboard_changed_is_read_and_repaired(server: Pangolin) -> None:
    state, given, edit = created(server), properties(FULL), Caller(server)
    edit("POST", "/resource/1", {"setHostHeader": "x.example.com", "emailWhitelistEnabled": False})
    edit("POST", "/resource/1/roles", {"roleIds": []})
    edit("DELETE", "/resource/1/rule/1")
    edit("POST", "/target/1", {"siteId": 1, "ip": "10.0.0.1"})

    async def act(calls: Calls) -> list[Any]:
        found = await calls.read("1", state, given)
        differing = await calls.diff("1", found["properties"], given)
        await calls.update("1", found["properties"], given)
        again = await calls.read("1", state, given)
        return [found["inputs"], sorted(differing["detailedDiff"]), again["inputs"]]

    found, differing, again = with_provider(server, act)
    assert differing == ["emails", "roleIds", "rules", "setHostHeader", "targets"]
    assert [found.get(name) for name in ("setHostHeader", "emails")] == ["x.example.com", None]
    assert found["targets"][0]["healthCheck"] == {"enabled": False}
    assert again == given


def test_other_checks_of_a_target_and_what_nobody_asked_for_are_no_difference(
    server: Pangolin,
) -> None:
    want = replace(FULL, targets=(replace(TARGET, health=HealthCheck(port=8080)),), roles=None)
    state, given = created(server, want), properties(want)
    edit = Caller(server)
    edit("POST", "/resource/1/roles", {"roleIds": [2]})
    body = {"siteId": 1, "ip": "10.0.0.1", "hcEnabled": True, "hcInterval": 99}
    edit("POST", "/target/1", {**body, "hcHostname": "10.0.0.1"})

    found = with_provider(server, lambda calls: calls.read("1", state, given))

    assert found["inputs"] == given


def test_what_is_not_declared_any_more_ends(server: Pangolin) -> None:
    state, plain = created(server), properties(wanted(targets=(CHECKED,), rules=()))

    async def act(calls: Calls) -> Raw:
        differing = await calls.diff("1", state, plain)
        await calls.update("1", state, plain)
        return dict(differing)

    assert sorted(with_provider(server, act)["detailedDiff"]) == [
        "emails",
        "roleIds",
        "rules",
        "setHostHeader",
        "stickySession",
        "tlsServerName",
        "userIds",
    ]
    row, store = server.store.resources[1], server.store
    assert (row["applyRules"], row["emailWhitelistEnabled"], row["stickySession"]) == (False,) * 3
    assert (row["setHostHeader"], row["tlsServerName"]) == (None, None)
    assert (store.rules, store.user_resources) == ({}, [])
    assert [role for role, _ in store.role_resources if not store.roles[role]["isAdmin"]] == []


def test_what_could_not_end_ends_with_the_next_run(server: Pangolin) -> None:
    state, plain = created(server), properties(wanted(targets=(CHECKED,), rules=()))
    server.inject(Fault("answer", times=9, path="/rule/", status=400, body={"message": "no"}))

    async def act(calls: Calls) -> Any:
        return await partial_failure(calls.update("1", state, plain))

    _, failed = with_provider(server, act)
    server.heal()
    with_provider(server, lambda calls: calls.update("1", failed["properties"], plain))

    assert (server.store.rules, server.store.resources[1]["applyRules"]) == ({}, False)


def test_protection_that_only_the_state_names_stays_if_its_end_would_open(server: Pangolin) -> None:
    state, plain = created(server), properties(wanted(targets=(CHECKED,), sso=False))

    with_provider(server, lambda calls: calls.update("1", state, plain))

    row = server.store.resources[1]
    assert (row["applyRules"], row["emailWhitelistEnabled"], row["sso"]) == (True, True, False)
