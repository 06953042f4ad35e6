"""Tests `pic doctor --self-test`: it passes on each Pangolin, and names what a later one breaks."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from dev.pangolin_api import V1_22, Fault, Pangolin, each_row
from pic.report.findings import CheckStatus
from pic.targets.pangolin_api.client import self_test
from pic.targets.pangolin_api.client.connection import KEY
from pic.targets.pangolin_api.target import PangolinApi
from tests.support.doctor_contexts import FakeCheckout
from tests.support.pangolin_client import STACK_ID, client_of, wanted
from tests.support.pangolin_server import serve
from tests.support.publishing import settings_for

FEATURES = [
    *("public host", "login", "block", "roles", "users", "whitelist", "rules", "headers"),
    *("host header", "TLS name", "sticky session", "removal"),
]


@pytest.fixture
def server() -> Iterator[Pangolin]:
    with Pangolin(version=V1_22) as server:
        server.store.user("home", "ann@example.com")
        yield server


def failures(server: Pangolin) -> dict[str, str]:
    results = self_test.run(client_of(server), STACK_ID)
    return {it.feature: str(it.error) for it in results if it.error}


def test_every_feature_passes_and_nothing_is_ever_public(tmp_path: Path) -> None:
    with serve() as server:
        server.store.user("home", "ann@example.com")
        context = FakeCheckout(tmp_path).context(environment={KEY: server.key})

        found = PangolinApi().examine(replace(context, self_test=True), settings_for(server.url))

        assert [(it.name, it.verdict) for it in found if it.name.startswith("self-test")] == [
            (f"self-test: {feature}", CheckStatus.PASS) for feature in FEATURES
        ]
        assert [it for it in server.writes if "target" in it] == []
        assert server.store.resources == {}


@pytest.mark.parametrize(
    ("ignored", "features"),
    [
        ("sso", ["public host", "login"]),
        ("blockAccess", ["block"]),
        ("setResourceRoles", ["roles"]),
        ("setResourceUsers", ["users"]),
        ("setResourceWhitelist", ["whitelist"]),
        ("deleteResourceRule", ["rules"]),
        ("headers", ["headers"]),
        ("stickySession", ["sticky session"]),
        ("deleteResource", ["removal"]),
    ],
)
def test_the_feature_that_pangolin_does_not_apply_is_named(
    server: Pangolin, ignored: str, features: list[str]
) -> None:
    server.ignore(ignored)

    assert [*failures(server)] == features


def test_a_list_that_hides_the_login_is_named(server: Pangolin) -> None:
    server.alter = each_row("sso", lambda row: row.pop("sso"), r"resources\?")

    why = "Pangolin accepts it, but its list of resources does not show that login"
    assert failures(server) == {"public host": why, "login": why}


@pytest.mark.parametrize(
    ("action", "feature", "label"),
    [
        ("listRoles", "roles", "List Roles"),
        ("getResourcePolicy", "users", "Get Resource Policy"),
        ("setResourceWhitelist", "whitelist", "Set Resource Email Whitelist"),
        ("createResource", "public host", "Create Resource"),
    ],
)
def test_an_action_that_the_key_lacks_is_named(
    server: Pangolin, action: str, feature: str, label: str
) -> None:
    server.forbid(action)

    [(failed, why)] = failures(server).items()

    assert (failed, f'tick "{label}"' in why, server.store.resources) == (feature, True, {})


def test_an_interrupt_leaves_nothing(server: Pangolin) -> None:
    def interrupt(_: float) -> None:
        raise KeyboardInterrupt

    client = client_of(server)
    client.sleep = interrupt
    server.inject(Fault("answer", method="PUT", path="/rule"))

    with pytest.raises(KeyboardInterrupt):
        self_test.run(client, STACK_ID)

    assert server.store.resources == {}


@pytest.mark.parametrize("skip", [0, 1], ids=["before its marker", "in the middle"])
def test_what_a_killed_test_has_left_goes_and_nothing_else(server: Pangolin, skip: int) -> None:
    ours = client_of(server).create(wanted())
    server.inject(Fault("die", effect=True, method="PUT", skip=skip))
    assert "removal" in failures(server)
    server.restart()
    assert len(server.store.resources) == 2

    assert failures(server) == {}
    assert [*server.store.resources] == [ours]
