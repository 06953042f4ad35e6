"""The target pangolin-api on the real engine: what is asked for is what Pangolin's proxy serves.

The demo of Pangolin shows the usual life of a stack, and test_access.py its repairs and its end.
"""

from collections.abc import Iterator

import pytest

from bench.pangolin import MOST_REQUESTS
from dev.controlplane import ControlPlane
from dev.pangolin_api import Fault, Pangolin
from dev.toolchain import Toolchain
from tests.engine.killing import kill_run
from tests.engine.published import PublicStage, after_writes, public_stage
from tests.support.pangolin_proxy import PASSWORDS, behind_proxy

LIST, OPENAPI = "GET /org/home/resources", "GET /openapi.json"
SSO = {"pangolin.ingress.k8s.io/sso": "true"}
BLOCK = {"pangolin.ingress.k8s.io/block-access": "true"}


@pytest.fixture
def pangolin() -> Iterator[Pangolin]:
    with Pangolin() as pangolin:
        yield pangolin
        assert pangolin.deaths == []


@pytest.fixture
def public(plane: ControlPlane, tools: Toolchain, pangolin: Pangolin) -> Iterator[PublicStage]:
    with public_stage(plane, tools, pangolin) as public:
        yield public


def requests(public: PublicStage) -> list[str]:
    """Run pic and return what it has asked Pangolin."""
    public.pangolin.log.clear()
    assert public.stage.pic("up").code == 0
    return [str(entry).partition("?")[0] for entry in public.pangolin.log]


@pytest.mark.weekly
def test_a_run_sends_few_requests(public: PublicStage) -> None:
    stage = public.stage
    stage.ingress("web", "www")
    stage.pic("up")
    lists = [LIST, "GET /org/home/sites", "GET /org/home/domains"]
    assert requests(public) == lists

    stage.ingress("web", "www", paths=("/docs",), annotations=SSO)
    login = [
        *lists,
        *("GET /resource/1", "GET /resource/1/targets"),
        OPENAPI,
        # The provider reads the resource itself, so that it never writes on an earlier reading.
        *("GET /resource/1", "GET /resource/1/targets"),
        *("POST /resource/1", LIST),
    ]
    # The run ends with the check of protections, which reads again only what it has written.
    # A host without the path `/` is read with its backends.
    first_host = "GET /resource/1", "GET /resource/1/targets"
    check = [*lists, *first_host]
    assert requests(public) == [*login, "PUT /resource/1/target", "DELETE /target/1", *check]
    assert len(login + lists) < MOST_REQUESTS, "make bench-pangolin would miss its goal"
    assert (public.reach("www"), public.reach("www", "/docs")) == ("nothing", "login")

    stage.ingress("shop", "shop")
    assert requests(public) == [
        *(*lists, "GET /org/home/site-resources"),
        # The first host has the same backend, and may have an address list from the dashboard.
        *("GET /resource/1", "GET /resource/1/targets"),
        *(OPENAPI, LIST),
        *("PUT /org/home/resource", "POST /resource/2", LIST, "PUT /resource/2/target"),
        *lists,
    ]
    stage.delete_ingress("shop")
    readings = [
        *(*lists, "GET /org/home/roles", "GET /org/home/users", *first_host),
        # pic reads the whole resource, to see whether it could make it again.
        *("GET /resource/2", "GET /resource/2/targets", "GET /org/home/access-tokens"),
    ]
    removal = requests(public)
    # pic reads the two hosts at the same time, so their requests come in any order.
    assert sorted(removal[: len(readings)]) == sorted(readings)
    assert removal[len(readings) :] == [
        *(OPENAPI, LIST),
        *("DELETE /resource/2", "GET /resource/2", LIST),
        *lists,
    ]
    assert requests(public) == check


@pytest.mark.weekly
def test_the_next_run_finishes_a_repair_that_was_killed(public: PublicStage) -> None:
    stage = public.stage
    # The list of Pangolin does not show a block.
    stage.ingress("web", "www", annotations=BLOCK)
    stage.pic("up")
    (row,) = public.pangolin.store.resources.values()
    row["blockAccess"] = False
    stage.settings(deepReadHours=0)
    public.pangolin.inject(Fault("hang", method="POST"))
    kill_run(stage, after_writes(public, 1), "engine")
    assert public.reach("www") == "open"
    stage.settings(deepReadHours=24)

    run = stage.pic("up")

    assert (run.code, public.reach("www")) == (0, "blocked"), run


@pytest.mark.weekly
def test_a_deployment_goes_through_a_proxy_that_is_the_only_route(plane, tools) -> None:
    with behind_proxy() as route, public_stage(plane, tools, route.pangolin) as public:
        stage = public.stage
        stage.settings(pangolinUrl=route.url, pangolinCa=str(route.pangolin.ca))
        stage.ingress("web", "www")

        by_pulumi = stage.up(PANGOLIN_PROXY=route.proxy)
        assert public.reach("www") == "open", by_pulumi
        stage.ingress("web", "www", annotations=SSO)
        by_pic = stage.pic(
            "up", "--check-protection", PANGOLIN_PROXY=route.proxy, LOG_LEVEL="debug"
        )

        assert (by_pic.code, public.reach("www")) == (0, "login")
        written = f"{by_pulumi} {by_pic} {stage.state_file.read_text()} {stage.events()}"
        assert not any(password in written for password in PASSWORDS)
