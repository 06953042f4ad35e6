"""The answers of the provider of public hosts, over the protocol of the engine."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from itertools import chain
from typing import Any

import pytest

from dev.pangolin_api import V1_16, Fault, Pangolin
from dev.pangolin_api.messages import plain
from pic.core import wording
from pic.targets.base import NOT_CONFIGURED
from pic.targets.pangolin_api.client.model import Wanted
from pic.targets.pangolin_api.provider.provider import PangolinProvider as Provider
from tests.support.pangolin_api import HOST, Caller, Witness
from tests.support.pangolin_client import OTHER, TARGET, wanted
from tests.support.pangolin_provider import URN, properties, with_provider
from tests.support.pangolin_server import serve
from tests.support.provider import Calls, failure, partial_failure, talk
from tests.support.wording import says


@contextmanager
def published(want: Wanted | None = None) -> Iterator[tuple[Pangolin, dict[str, object]]]:
    """Provide a server with one resource, which an earlier run has created; its id is 1."""
    with serve() as server:
        made = with_provider(server, lambda calls: calls.create(properties(want)))
        server.log.clear()
        yield server, made["properties"]


def test_a_host_is_created_read_updated_and_deleted() -> None:
    before, after = properties(), properties(wanted(targets=(OTHER,), sso=False))

    async def act(calls: Calls) -> list[Any]:
        made = await calls.create(before)
        same = await calls.read("1", made["properties"], before)
        changed = await calls.update("1", made["properties"], after)
        found = await calls.read("1", made["properties"], before)
        await calls.delete("1", changed["properties"])
        await calls.delete("1", changed["properties"])
        gone = await calls.read("1", changed["properties"], after)
        return [made["id"], same["inputs"], found["inputs"], changed["properties"], gone.get("id")]

    with serve() as server:
        number, same, found, stored, gone = with_provider(server, act)
        assert (number, same, gone) == ("1", before, None)
        assert found == stored == after
        assert (server.routes, "home" in str(server.log[0])) == ((), False)


def test_a_preview_sends_nothing() -> None:
    async def act(calls: Calls) -> list[Any]:
        return [
            await calls.create(properties(), preview=True),
            await calls.update("1", properties(), properties(), preview=True),
            await calls.check(properties()),
            (await calls.diff("1", properties(), properties()))["changes"],
        ]

    with serve() as server:
        same = {"properties": properties()}
        answers = [same, same, {"inputs": properties()}, "DIFF_NONE"]
        assert with_provider(server, act) == answers
        assert server.log == []


def problems(*changes: dict[str, object]) -> list[list[str]]:
    """Return what a check says of inputs with some changes; None removes one."""

    async def act(calls: Calls) -> list[list[str]]:
        results = []
        for change in changes:
            merged = {**properties(), **change}
            given = {name: value for name, value in merged.items() if value is not None}
            failures = (await calls.check(given)).get("failures", ())
            results.append([f"{it['property']}: {it['reason']}" for it in failures])
        return results

    result: list[list[str]] = talk(Provider(lambda _: pytest.fail("connects")), URN, act)
    return result


def targets(**fields: object) -> dict[str, object]:
    return {"targets": [{"siteId": 1, "ip": "10.0.0.1", "port": 80, **fields}]}


def test_what_pangolin_would_serve_otherwise_is_refused_before_it_is_sent() -> None:
    path = "/x`) || Host(`victim.example.com"
    (backtick,) = problems(targets(path=path, pathMatchType="prefix"))[0]

    assert says(backtick, path)
    found = problems(
        targets(ip="2001:db8::1"),
        targets(method="ftp"),
        targets(port=0, siteId=1.5),
        {"targets": [{}], "sso": "yes"},
        {"targets": ["10.0.0.1"]},
        targets(hcEnabled=True),
    )
    assert [len(it) for it in found] == [1, 1, 2, 4, 1, 1]
    assert says(chain(*found), "2001:db8::1", "ftp", "siteId", "port", "sso", "ip", "hcEnabled")


def test_missing_and_malformed_inputs_are_named() -> None:
    nothing = dict.fromkeys(properties())

    found = problems(
        nothing,
        {"host": "App.example.com"},
        {"host": "*.example.com", "niceId": "a b", "domainId": "", "ttl": 5},
        {"object": 7},
    )
    assert [[line.partition(":")[0] for line in it] for it in found] == [
        ["host", "niceId", "domainId", "targets"],
        ["host"],
        ["ttl", "host", "niceId", "domainId"],
        ["object"],
    ]
    assert says(chain(*found), "App.example.com", "app.example.com", "*.example.com")


def test_another_visibility_is_a_replacement_and_everything_else_an_update() -> None:
    first, second = replace(TARGET, priority=100), replace(TARGET, port=81)
    one, two = (
        properties(wanted(targets=(first, second))),
        properties(wanted(targets=(second, TARGET, TARGET))),
    )
    moved = {**two, "host": "new.example.com", "object": "apps/other", "private": True}

    async def act(calls: Calls) -> list[Any]:
        return [await calls.diff("1", one, new) for new in (two, moved)]

    with serve() as server:
        same, other = with_provider(server, act)
    assert (same["changes"], same.get("diffs")) == ("DIFF_NONE", None)
    assert (other["replaces"], other["diffs"]) == (["private"], ["host", "private", "object"])
    assert other["deleteBeforeReplace"]
    assert other["detailedDiff"] == {
        "host": {"kind": "UPDATE", "inputDiff": True},
        "private": {"kind": "UPDATE_REPLACE", "inputDiff": True},
        "object": {"kind": "UPDATE", "inputDiff": True},
    }


def test_an_import_returns_what_is_live() -> None:
    async def act(calls: Calls) -> Any:
        return await calls.read("1")

    with published() as (server, stored):
        found = with_provider(server, act)
    live = {name: value for name, value in stored.items() if name != "object"}
    assert found == {"id": "1", "properties": live, "inputs": live}


def test_what_the_dashboard_changed_is_read_and_repaired() -> None:
    want = properties()

    async def act(calls: Calls) -> list[Any]:
        found = await calls.read("1", want, want)
        drift = await calls.diff("1", found["properties"], want)
        await calls.update("1", found["properties"], want)
        again = await calls.read("1", want, want)
        return [drift["diffs"], found["inputs"]["sso"], again["inputs"] == want]

    with published() as (server, _):
        edit = Caller(server)
        edit("POST", "/resource/1", {"sso": False, "niceId": "by-hand", "stickySession": True})
        edit("PUT", "/resource/1/target", {**targets()["targets"][0], "rewritePath": "/a"})  # type: ignore[index]
        assert with_provider(server, act) == [["niceId", "sso", "targets"], False, True]
        assert server.store.resources[1]["stickySession"]


def test_a_resource_that_moved_to_another_host_comes_back_in_place() -> None:
    want = properties()

    async def act(calls: Calls) -> list[Any]:
        found = await calls.read("1", want, want)
        drift = await calls.diff("1", found["properties"], want)
        await calls.update("1", found["properties"], want)
        return [drift["diffs"], drift.get("replaces")]

    with published() as (server, _):
        Caller(server)("POST", "/resource/1", {"subdomain": "else", "domainId": "domain1"})
        assert with_provider(server, act) == [["subdomain"], None]
        assert server.reach(HOST) == "login"


def test_another_resource_with_the_same_id_stays() -> None:
    """After a change of pic:pangolinUrl, the ids of the state mean other resources."""
    state = properties(wanted("other.example.com", nice_id="pic-shop-0b0b0b0b-0123456789ab"))

    async def act(calls: Calls) -> list[Any]:
        return [
            (await calls.read("1", state, state)).get("id"),
            await failure(calls.update("1", state, state)),
            await calls.delete("1", state),
        ]

    with published() as (server, _):
        found, update, _ = with_provider(server, act)
        assert (found, server.writes) == (None, [])
    assert says(update, 1, "other.example.com")


@pytest.mark.parametrize("host", ["old.example.com", HOST], ids=["open", "closed after the rename"])
def test_the_old_name_of_a_renamed_resource_neither_changes_nor_deletes_it(host) -> None:
    old = properties(wanted("old.example.com"))
    state = {**old, "host": host}

    async def act(calls: Calls) -> Any:
        await failure(calls.update("1", state, old))
        await calls.delete("1", state)
        return (await calls.read("1", state, state)).get("id")

    with published() as (server, _):
        assert (with_provider(server, act), server.writes) == (None, [])


def test_a_create_that_fails_half_way_leaves_its_id_to_the_engine() -> None:
    async def act(calls: Calls) -> Any:
        return await partial_failure(calls.create(properties()))

    async def finish(calls: Calls) -> Any:
        drift = await calls.diff("1", left["properties"], properties())
        await calls.update("1", left["properties"], properties())
        return drift["diffs"]

    with serve() as server:
        server.watch = witness = Witness(closed={HOST: "/"})
        server.inject(Fault("answer", path="/target", times=99, status=400, body={"message": "no"}))
        message, left = with_provider(server, act)
        assert says(plain(message), "PUT /resource/1/target", 400, "[invalid]")
        assert (left["id"], left["reasons"], server.reach(HOST)) == ("1", [message], "nothing")
        server.heal()
        assert with_provider(server, finish) == ["targets"]
        assert (server.reach(HOST), [*server.store.resources]) == ("login", [1])
    assert witness.violations == []


def test_an_update_that_fails_half_way_is_repaired_also_if_it_is_taken_back() -> None:
    before, after = properties(wanted(block=True)), properties()

    async def act(calls: Calls) -> list[Any]:
        _, left = await partial_failure(calls.update("1", before, after))
        server.heal()
        drift = await calls.diff("1", left["properties"], before)
        await calls.update("1", left["properties"], before)
        return [left["id"], drift["diffs"]]

    with published(wanted(block=True)) as (server, _):
        # The block goes, but the answer gets lost again and again.
        lost = Fault("answer", effect=True, method="POST", times=99, status=400)
        server.inject(lost)
        assert with_provider(server, act) == ["1", ["blockAccess", "targets"]]
        assert server.reach(HOST) == "blocked"


def test_a_create_that_nobody_heard_of_is_taken_over() -> None:
    with published() as (server, stored):
        made = with_provider(server, lambda calls: calls.create(properties()))
        assert (made, server.writes) == ({"id": "1", "properties": stored}, [])


def test_a_resource_that_the_dashboard_deleted_is_no_longer_updated() -> None:
    with published() as (server, stored):
        Caller(server)("DELETE", "/resource/1")
        message = with_provider(
            server, lambda calls: failure(calls.update("1", stored, properties()))
        )
    assert says(message, HOST, 1, "[temporary]")


def test_a_removal_has_looked_that_the_host_is_gone() -> None:
    with published() as (server, stored):
        with_provider(server, lambda calls: calls.delete("1", stored))
        requests = [f"{entry} {entry.status}" for entry in server.log[1:]]
    assert requests == [
        "GET /org/home/resources?page=1&pageSize=1000 200",
        "DELETE /resource/1 200",
        "GET /resource/1 404",
    ]


def test_a_resource_that_came_after_the_list_is_deleted_too() -> None:
    async def act(calls: Calls) -> None:
        made = await calls.create(properties())
        await calls.delete(made["id"], made["properties"])

    with serve() as server:
        with_provider(server, act)
        assert server.store.resources == {}


@pytest.mark.parametrize("key", ["without-a-dot", "wrong.key"])
def test_a_wrong_key_is_tried_once(key: str) -> None:
    async def act(calls: Calls) -> list[str]:
        return [await failure(calls.create(properties())) for _ in range(3)]

    with serve() as server:
        messages = with_provider(server, act, key)
        [message] = set(messages)
        assert says(message, "PANGOLIN_API_KEY")
        assert sum("/org/" in str(entry) for entry in server.log) <= 1


def test_a_server_that_is_too_old_or_another_one_is_named() -> None:
    def message(server: Pangolin) -> str:
        said: str = with_provider(server, lambda calls: failure(calls.create(properties())))
        return said

    with Pangolin(version=V1_16) as server:
        assert says(message(server), "1.17")
    with serve() as server:
        html = "<html>not here</html>"
        server.inject(Fault("answer", times=99, status=404, body=html))
        assert says(message(server), 404)


def test_an_html_page_is_no_proof_that_a_resource_is_gone() -> None:
    with published() as (server, stored):
        fault = Fault("answer", path="/resource/", times=99, status=404, body="<html></html>")
        server.inject(fault)
        answers = with_provider(server, lambda calls: failure(calls.read("1", stored)))
    assert says(answers, 404)


def test_a_provider_needs_its_configuration_and_valid_ids() -> None:
    async def act(calls: Calls) -> list[str]:
        early = await failure(calls.read("1"))
        missing = await failure(calls.configure({"url": "http://127.0.0.1:9"}))
        return [early, missing, await failure(calls.read("app.example.com"))]

    early, unset, no_id = talk(Provider(lambda _: pytest.fail("connects")), URN, act)
    assert says(early, NOT_CONFIGURED, "[temporary]")
    assert says(unset, "pic:pangolinUrl", "pic:pangolinOrg", "[invalid]")
    assert says(no_id, "app.example.com", "resourceId", "[invalid]")


def test_below_a_component_an_error_names_its_argument():
    async def act(calls):
        await calls.check(properties())
        return await failure(calls.configure({"url": "http://127.0.0.1:9"}))

    urn = URN.replace("::pangolin:", "::pic:index:Exposure$pangolin:")
    with wording.use_renderer(wording.Renderer()):
        message = talk(Provider(lambda _: pytest.fail("connects")), urn, act)

    assert "pangolinOrg" in message
    assert "pic:" not in message
