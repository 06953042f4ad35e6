"""Tests what the program registers for Pangolin itself."""

from collections.abc import Iterator
from typing import Any

import pytest

from dev.pangolin_api import Pangolin
from pic.engine.declare import stack_resources
from pic.engine.declare.hooks import Hooks
from pic.model.resource_types import PUBLIC_TYPE
from pic.targets.pangolin_api.client import naming
from tests.support import driving, engine, loopback_names
from tests.support.api import STACK_ID, Api, fill_cluster, ingress
from tests.support.engine import ProgramRun
from tests.support.programs import RunProgram
from tests.support.publishing import publishing
from tests.support.wording import says

HOST = "web.example.com"


@pytest.fixture
def server() -> Iterator[Pangolin]:
    with Pangolin() as server:
        yield server


@pytest.fixture
def up(run: RunProgram, server: Pangolin) -> RunProgram:
    values = {
        "pic:targets": "pangolin-api",
        "pic:pangolinUrl": server.url,
        "pic:pangolinOrg": "home",
        "pic:defaultTunnel": "home",
    }

    def up(
        config: dict[str, str] | None = None, *, preview: bool = False, **variables: str
    ) -> ProgramRun:
        environment = {"PANGOLIN_API_KEY": server.key, **variables}
        return run({**values, **(config or {})}, preview=preview, **environment)

    return up


def ours(result: ProgramRun) -> list[dict[str, Any]]:
    """Return what is registered for Pangolin, without what the register needs."""
    assert result.error is None
    return [it for it in result.resources if "kubernetes" not in it["type"]]


def publish(server: Pangolin, host: str) -> int:
    """Insert our resource of a host, as an earlier run has made it."""
    nice = naming.format_nice_id("prod", STACK_ID, host)
    row = server.store.resource(
        "home", name=host, niceId=nice, fullDomain=host, domainId=server.domain_id, sso=False
    )
    return int(row["resourceId"])


def test_a_host_is_registered_with_the_provider_of_pangolin(
    api: Api, up: RunProgram, server: Pangolin
) -> None:
    fill_cluster(api, [ingress("web", HOST)])

    result = up()

    [provider, resource] = ours(result)
    assert (provider["type"], resource["type"]) == ("pulumi:providers:pangolin", PUBLIC_TYPE)
    assert provider["object"] == {"url": server.url, "org": "home"}
    assert (resource["name"], resource["object"]["host"]) == (HOST, HOST)
    assert server.key not in repr(result)
    assert resource["hooks"]["beforeDelete"] == ["pic:public-before-delete"]


def test_a_live_host_is_imported_and_one_that_nothing_asks_for_keeps_its_publisher(
    api: Api, up: RunProgram, server: Pangolin
) -> None:
    number = publish(server, HOST)
    fill_cluster(api, [ingress("web", HOST)])

    [_, resource] = ours(up())

    assert resource["importId"] == str(number)


def test_nothing_is_registered_anew_while_pangolin_does_not_answer(
    api: Api, up: RunProgram, server: Pangolin
) -> None:
    fill_cluster(api, [ingress("web", HOST)])
    server.die("a test")

    result = up()

    own = [it["type"] for it in result.resources if "kubernetes" not in it["type"]]
    assert own == ["pulumi:providers:pangolin"]
    assert str(result.error).startswith("pangolin-api was not read")


def test_a_host_that_only_its_marker_shows_to_be_ours_stays_declared(
    api: Api, up: RunProgram, server: Pangolin
) -> None:
    publish(server, HOST)
    publish(server, "gone.example.com")
    fill_cluster(api, [ingress("web", HOST)])

    assert {it["name"] for it in ours(up())} == {"pangolin", HOST, "gone.example.com"}


def test_the_host_of_the_api_is_not_registered_and_that_of_the_pihole_waits(
    api: Api, up: RunProgram, server: Pangolin, monkeypatch: pytest.MonkeyPatch
) -> None:
    loopback_names.resolve_all(monkeypatch)
    fill_cluster(api, [ingress("web", HOST, "api.example.com", "dns.example.com")])
    url = loopback_names.named(server.url, "api.example.com")

    result = up({"pic:pangolinUrl": url, "pic:piholeUrl": "https://dns.example.com"})

    assert [it["name"] for it in ours(result)] == ["pangolin", HOST]


@pytest.mark.parametrize("is_removing", [False, True])
def test_a_role_that_cannot_be_revoked_fails_a_run_also_if_it_deletes(tmp_path, is_removing):
    with publishing(tmp_path) as publisher:
        server, old = publisher.server, ingress("old", "old.example.com")
        server.store.role("home", "Devs")
        publisher.ingresses(ingress("web", HOST, sso_roles="Devs, Member"), old)
        publisher.deploy()
        publisher.ingresses(ingress("web", HOST, sso_roles="Member"), *[old] * (not is_removing))
        server.forbid("listRoles")
        context = publisher.read_context()
        checks = stack_resources.Checks(notes_failures=True, warn=lambda _: None)

        run = engine.run(
            lambda: stack_resources.declare(driving.whole_pass(context), Hooks(), checks)
        )

    assert says(str(run.error), HOST, "Devs")
    assert HOST in run.names
