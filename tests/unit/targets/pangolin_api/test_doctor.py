"""Tests what `pic doctor` says of Pangolin itself."""

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest

from dev.pangolin_api import V1_16, Fault, Pangolin
from pic.report.findings import CheckStatus, Finding
from pic.targets.pangolin_api.client.connection import KEY
from pic.targets.pangolin_api.target import PangolinApi
from tests.support.api import ingress
from tests.support.doctor_contexts import FakeCheckout
from tests.support.pangolin_server import serve
from tests.support.publishing import HOST, publishing, settings_for
from tests.support.wording import says

NAMES = [
    "pangolin plugin",
    "pangolin api",
    "pangolin TLS",
    "pangolin key",
    "pangolin members",
    "pangolin sites",
    "pangolin domains",
    "pangolin resources",
]


@pytest.fixture
def checkout(tmp_path: Path) -> FakeCheckout:
    return FakeCheckout(tmp_path)


@pytest.fixture
def server() -> Iterator[Pangolin]:
    with serve() as server:
        yield server


def findings(
    checkout: FakeCheckout, server: Pangolin, key: str = "", **settings: Any
) -> Mapping[str, Finding]:
    context = checkout.context(environment={KEY: key or server.key})
    found = list(PangolinApi().examine(context, settings_for(server.url, **settings)))
    assert [it.name for it in found if it.name != "pangolin key"] == [
        name for name in NAMES if name != "pangolin key"
    ]
    return {it.name: it for it in found}


def test_everything_is_checked_without_a_write(checkout: FakeCheckout, server: Pangolin) -> None:
    found = findings(checkout, server)

    lines = [f"{name}: {it.message}" for name, it in found.items() if name != "pangolin plugin"]
    assert says(lines, server.url, "Create Resource", 2, 0, 1, "example.com")
    assert says(found["pangolin key"].remedy, "Update Resource", "Delete Resource")
    assert server.store.resources == {}


def test_the_actions_are_tried_at_a_resource_of_the_stack(
    checkout: FakeCheckout, tmp_path: Path
) -> None:
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))
        publisher.deploy()
        before = [dict(row) for row in publisher.server.store.resources.values()]

        found = findings(checkout, publisher.server)
        publisher.server.forbid("updateResource", "createTarget")
        context = checkout.context(environment=publisher.environment)
        settings = settings_for(publisher.server.url)
        denied = [
            it.message
            for it in PangolinApi().examine(context, settings)
            if it.result is CheckStatus.FAIL and it.name == "pangolin key"
        ]

        assert [dict(row) for row in publisher.server.store.resources.values()] == before
    assert says(found["pangolin key"].remedy, "Delete Resource", "Update Target", "Delete Target")
    assert says(found["pangolin resources"].message, 1, 0)
    update, create = denied
    assert says(update, "Update Resource")
    assert says(create, "Create Target")


def test_a_missing_right_to_list_is_named(checkout: FakeCheckout, server: Pangolin) -> None:
    server.forbid("listSites")

    found = findings(checkout, server)

    assert says(found["pangolin key"].message, "listSites")
    assert found["pangolin sites"].result is CheckStatus.SKIPPED
    assert found["pangolin key"].exit_code == 2


@pytest.mark.parametrize("key", ["nodot", "id.secret"])
def test_a_wrong_key_is_named(checkout: FakeCheckout, server: Pangolin, key: str) -> None:
    found = findings(checkout, server, key)

    failed = [it for it in found.values() if it.result is CheckStatus.FAIL]
    assert [it.exit_code for it in failed if it.name != "pangolin plugin"] == [2]
    assert key not in repr([it for it in found.values() if it.name != "pangolin api"])


def about_private(checkout: FakeCheckout, server: Pangolin) -> list[Finding]:
    context = checkout.context(environment={KEY: server.key})
    found = PangolinApi().examine(context, settings_for(server.url))
    return [it for it in found if it.name == "pangolin private"]


def test_a_key_that_hides_private_resources_gets_advice(
    checkout: FakeCheckout, server: Pangolin
) -> None:
    server.forbid("listSiteResources")

    [found] = about_private(checkout, server)

    assert (found.result, found.exit_code) == (CheckStatus.PASS, 0)
    assert says(found.message)
    assert says(found.remedy, "List Site Resources")


@pytest.mark.parametrize(("status", "verdicts"), [(404, []), (500, [CheckStatus.SKIPPED])])
def test_private_resources_that_cannot_be_listed_fail_no_stack_without_them(
    checkout: FakeCheckout, server: Pangolin, status: int, verdicts: list[CheckStatus]
) -> None:
    server.inject(Fault("answer", path="/site-resources", status=status, body="<html>"))

    assert [it.result for it in about_private(checkout, server)] == verdicts


def test_an_old_pangolin_is_named(checkout: FakeCheckout) -> None:
    with Pangolin(version=V1_16) as server:
        found = findings(checkout, server)

    assert says(found["pangolin api"].message, "1.17")
    assert found["pangolin key"].result is CheckStatus.SKIPPED


def test_a_pangolin_that_does_not_answer_is_named(checkout: FakeCheckout, server: Pangolin) -> None:
    server.die("a test")

    found = findings(checkout, server)

    assert found["pangolin api"].exit_code == 5


def test_an_unknown_organisation_is_named(checkout: FakeCheckout, server: Pangolin) -> None:
    server.allow("root.key", None)

    found = findings(checkout, server, "root.key", pangolin_org="elsewhere")

    assert says(found["pangolin key"].message, "elsewhere", "pic:pangolinOrg")
    assert says(found["pangolin sites"].message)
    assert says(found["pangolin domains"].message)


def test_sites_and_domains_that_do_not_work_are_named(
    checkout: FakeCheckout, server: Pangolin
) -> None:
    server.store.site("home", "Cellar", online=False)
    server.store.domain("home", "example.org", verified=False)

    found = findings(checkout, server, default_tunnel="attic")

    assert says(found["pangolin sites"].message, "pic:defaultTunnel", "attic")
    assert says(found["pangolin sites"].remedy, "create the site")
    assert says(found["pangolin domains"].remedy, "example.org")
    assert says(findings(checkout, server)["pangolin sites"].remedy, "cellar")


def test_a_certificate_is_checked(checkout: FakeCheckout) -> None:
    with Pangolin(tls=True) as server:
        trusted = findings(checkout, server, pangolin_ca=str(server.ca))
        unknown = findings(checkout, server)

    assert says(trusted["pangolin TLS"].message)
    assert says(
        unknown["pangolin api"].message,
        "pic:pangolinCa",
        varying={"self.signed certificate": "<words of OpenSSL>"},
    )
