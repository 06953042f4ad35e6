"""Tests `pic doctor --self-test`: it passes on each Pangolin, and names what a later one breaks."""

import json
import logging
from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from dev.pangolin_api import NEWEST, V1_19, V1_22, V1_24, Fault, Pangolin, Version, each_row
from pic.model import bucket_data, names
from pic.model.access_control.access import Access
from pic.model.pass_through import OPTIONS
from pic.model.register import Bucket, HostEntry, choose_bucket
from pic.report.findings import USAGE, CheckStatus, Finding
from pic.settings.kinds import CONFIG_MAP, HTTP_ROUTE, SERVICE
from pic.snapshot.assemble import RawSnapshot
from pic.targets.pangolin_api import doctor_features
from pic.targets.pangolin_api.client import private, private_writing, self_test
from pic.targets.pangolin_api.client.connection import KEY
from pic.targets.pangolin_api.target import PangolinApi
from tests.support.api import ingress
from tests.support.doctor_contexts import FakeCheckout
from tests.support.pangolin_client import STACK_ID, client_of, wanted
from tests.support.pangolin_server import on_each_profile, serve
from tests.support.publishing import HOST, publishing, settings_for
from tests.support.wording import says

pytestmark = pytest.mark.slow

PORTS = ["TCP port", "UDP port"]
FEATURES = [
    *("public host", "login", "block", "disabled host", "roles", "users", "whitelist", "rules"),
    *("password", "PIN", "basic login", "headers", "response headers"),
    *(option.self_test for option in OPTIONS if option.self_test),
    *(*PORTS, "private host", "private roles", "private users", "removal"),
]


@pytest.fixture
def server() -> Iterator[Pangolin]:
    with Pangolin(version=V1_22) as server:
        server.store.user("home", "ann@example.com")
        yield server


def failures(server: Pangolin) -> dict[str, str]:
    results = self_test.run(client_of(server), STACK_ID)
    return {it.feature: str(it.error) for it in results if it.error}


def lacking(server: Pangolin) -> dict[str, str]:
    """Return what was not tried of a test that has no failure, and leaves nothing."""
    results = self_test.run(client_of(server), STACK_ID)
    assert ([it for it in results if it.error], left(server)) == ([], [])
    untried = {it.feature: it.untried for it in results if it.is_lacking}
    return {name: why for name, why in untried.items() if name != "response headers"}


def left(server: Pangolin) -> list[str]:
    rows = (*server.store.resources.values(), *server.store.private.values())
    return sorted(it["name"] for it in rows)


def sent(server: Pangolin, field: str) -> list[Any]:
    """Return the values that the bodies of all requests had for a field."""
    values = (json.loads(it.body).get(field) for it in server.log if it.body)
    return [it for it in values if it]


def examined(tmp_path: Path, environment: Mapping[str, str], settings: Any) -> dict[str, Finding]:
    context = replace(FakeCheckout(tmp_path).context(environment=environment), self_test=True)
    found = [it for it in PangolinApi().examine(context, settings) if "self-test" in it.name]
    return {it.name.removeprefix("self-test: "): it for it in found}


@on_each_profile
def test_every_feature_passes_and_nothing_is_ever_public(tmp_path: Path, version: Version) -> None:
    with serve(version=version) as server:
        server.store.user("home", "ann@example.com")

        found = examined(tmp_path, {KEY: server.key}, settings_for(server.url))

        has_private = version >= V1_22
        assert [*found] == [
            it for it in FEATURES if has_private or it not in ("private roles", "private users")
        ]
        assert {name: it.result for name, it in found.items() if it.result != "pass"} == {
            **({} if version >= V1_24 else {"response headers": CheckStatus.SKIPPED}),
            **({} if has_private else {"private host": CheckStatus.SKIPPED}),
        }
        assert [it for it in server.writes if "target" in it] == []
        reader = client_of(server).reader
        assert (reader.fetch_resources(), private.fetch_resources(reader)) == ((), ())


def test_the_private_host_never_leads_anywhere(server: Pangolin) -> None:
    assert failures(server) == {}

    assert {*sent(server, "destination")} == {"closed.invalid"}


def test_each_secret_is_new_and_is_shown_nowhere(
    server: Pangolin, caplog: pytest.LogCaptureFixture, capsys: pytest.CaptureFixture[str]
) -> None:
    caplog.set_level(logging.DEBUG)
    results = self_test.run(client_of(server), STACK_ID)
    server.ignore("setResourcePassword", "setResourcePincode", "setResourceHeaderAuth")
    results += self_test.run(client_of(server), STACK_ID)

    words, pins = sent(server, "password"), sent(server, "pincode")
    shown = f"{results}{caplog.text}{capsys.readouterr()}"
    assert (len(words), len(set(words)), len(set(pins)) > 1) == (6, 6, True)
    assert [it for it in (*words, *pins) if it in shown] == []


@pytest.mark.parametrize(
    ("ignored", "features"),
    [
        ("sso", ["public host", "login"]),
        ("blockAccess", ["block"]),
        ("enabled", ["disabled host", *PORTS, "private host"]),
        ("setResourceRoles", ["roles"]),
        ("setResourceUsers", ["users"]),
        ("setResourceWhitelist", ["whitelist"]),
        ("deleteResourceRule", ["rules"]),
        ("setResourcePassword", ["password"]),
        ("setResourcePincode", ["PIN"]),
        ("setResourceHeaderAuth", ["basic login"]),
        ("headers", ["headers"]),
        ("stickySession", ["sticky session"]),
        ("updateSiteResource", ["private host", "private roles", "private users"]),
        ("deleteResource", ["removal"]),
        ("deleteSiteResource", ["removal"]),
    ],
)
def test_the_feature_that_pangolin_does_not_apply_is_named(
    server: Pangolin, ignored: str, features: list[str]
) -> None:
    server.ignore(ignored)

    assert [*failures(server)] == features
    assert len(left(server)) == ("removal" in features)


def test_response_headers_that_pangolin_does_not_apply_are_named() -> None:
    with Pangolin(version=NEWEST) as server:
        server.ignore("responseHeaders")

        assert [*failures(server)] == ["response headers"]


@pytest.mark.parametrize("skip", [1, 2], ids=["a new value", "the removal"])
def test_a_password_that_stays_in_force_is_named(server: Pangolin, skip: int) -> None:
    server.inject(Fault("answer", path="/password", skip=skip, status=201, body='{"data": {}}'))

    [(feature, why)] = failures(server).items()
    assert feature == "password"
    assert says(why)


def test_a_list_that_hides_the_login_is_named(server: Pangolin) -> None:
    server.alter = each_row("sso", lambda row: row.pop("sso"), r"resources\?")

    found = failures(server)
    assert [*found] == ["public host", "login"]
    assert says(found.values())


@pytest.mark.parametrize(
    ("action", "features", "label"),
    [
        ("listRoles", ["roles", "private roles"], "List Roles"),
        ("listResourceUsers", ["users", "private users"], "List Resource Users"),
        ("getResourcePolicy", ["users"], "Get Resource Policy"),
        ("setResourceWhitelist", ["whitelist"], "Set Resource Email Whitelist"),
        ("createResourceRule", ["rules"], "Create Resource Rule"),
        ("setResourcePincode", ["PIN"], "Set Resource Pincode"),
        ("listSiteResources", ["private host"], "List Site Resources"),
        ("createSiteResource", ["private host"], "Create Site Resource"),
        (
            "updateSiteResource",
            ["private host", "private roles", "private users"],
            "Update Site Resource",
        ),
    ],
)
def test_a_feature_whose_action_the_key_lacks_is_not_tried(
    server: Pangolin, action: str, features: list[str], label: str
) -> None:
    server.forbid(action)

    found = lacking(server)

    assert [name for name, why in found.items() if label in why] == [*found] == features
    assert says(found[features[0]], label)


def test_an_action_that_every_stack_needs_fails(server: Pangolin) -> None:
    server.forbid("createResource")

    [(failed, why)] = failures(server).items()

    assert (failed, left(server)) == ("public host", [])
    assert says(why, "Create Resource")


@pytest.mark.parametrize("action", ["deleteResource", "deleteSiteResource"])
def test_a_key_that_may_not_delete_leaves_one_resource_and_names_it(
    server: Pangolin, action: str
) -> None:
    server.forbid(action)
    failures(server)

    why = failures(server)["removal"]

    [name] = left(server)
    assert says(why, action, name)


def test_what_the_server_lacks_is_not_tried() -> None:
    with Pangolin(version=V1_19, raw=False) as server:
        found = lacking(server)

    assert [*found] == [*PORTS, "private host"]
    assert "flags.allow_raw_resources" in found["UDP port"]
    assert says(found["private host"])


@pytest.mark.parametrize(
    "fault",
    [
        Fault("answer", path="/site-resources", times=9, status=404, body="<html>"),
        Fault("answer", path="/site-resource$", status=400, body='{"message": "at \\"mode\\""}'),
    ],
    ids=["no route", "no mode"],
)
def test_a_pangolin_older_than_private_hosts_passes(server: Pangolin, fault: Fault) -> None:
    server.inject(fault)

    assert [*lacking(server)] == ["private host"]


def test_a_private_host_is_not_tried_without_a_newt(server: Pangolin) -> None:
    server.store.sites[1]["type"] = "local"

    assert says(lacking(server)["private host"], "newt")


@pytest.mark.parametrize(
    ("annotations", "features"),
    [
        ({}, []),
        ({"sso": "true", "sso_roles": "Member"}, ["roles", "users"]),
        ({"whitelist_emails": "ann@example.com"}, ["whitelist"]),
        ({"rules": "deny path /admin"}, ["rules"]),
        ({"pincode_secret_ref": "door"}, ["PIN"]),
        (
            {"visibility": "private", "sso_users": "ann@example.com"},
            ["roles", "users", "private host"],
        ),
    ],
)
def test_what_the_key_lacks_fails_only_if_the_stack_uses_it(
    tmp_path: Path, annotations: dict[str, str], features: list[str]
) -> None:
    with publishing(tmp_path, read_secrets=True) as publisher:
        publisher.server.forbid(
            *("listRoles", "listUsers", "getResourceWhitelist", "listResourceRules"),
            *("setResourcePassword", "setResourcePincode", "setResourceHeaderAuth"),
            "getResourcePolicy",
            *(private.LIST, private.CREATE, private.UPDATE, private.DELETE),
        )
        publisher.ingresses(ingress("web", HOST, **annotations))

        found = examined(tmp_path, publisher.environment, publisher.config().settings)

    failed = {name: it.exit_code for name, it in found.items() if it.is_failure}
    assert failed == dict.fromkeys(features, USAGE)
    assert found["password"].result is CheckStatus.SKIPPED
    assert says(found["password"].message, "setResourcePassword")


def test_ports_the_register_and_routes_count_as_use() -> None:
    header = {"responseHeaderModifier": {"set": [{"name": "X", "value": "1"}]}}
    metadata = {"name": "db", "namespace": "prod"}
    ports = {"annotations": {"pangolin.ingress.k8s.io/udp-ports": "5000"}}
    entry = HostEntry(HOST, "prod", "db", access=Access(roles=("Devs",), private=True))
    bucket = {"labels": {names.STACK_LABEL: "pic.prod", names.BUCKET_LABEL: choose_bucket(HOST)}}
    objects: dict[Any, Any] = {
        CONFIG_MAP: [{"metadata": bucket, "data": bucket_data.serialise(Bucket(), [entry])}],
        HTTP_ROUTE: [{"metadata": metadata, "spec": {"rules": [{"filters": [header]}]}}],
        SERVICE: [
            {"metadata": metadata | ports, "spec": {"ports": [{"port": 5000, "protocol": "UDP"}]}}
        ],
    }
    settings = settings_for("http://127.0.0.1", port_policy={"prod": ("udp:5000",)})

    assert doctor_features.list_used_features(RawSnapshot(objects), settings) == {
        *("roles", "users", "private host", "private roles", "private users"),
        *("response headers", "UDP port"),
    }


def test_no_port_is_used_that_the_stack_may_publish_or_a_resource_has(
    server: Pangolin, tmp_path: Path
) -> None:
    client_of(server).create_resource(wanted("tcp:240", sso=False))
    server.log.clear()
    settings = settings_for(server.url, port_policy={"a": ("tcp:1-239",), "b": ("udp:200-300",)})

    found = examined(tmp_path, {KEY: server.key}, settings)

    assert sent(server, "proxyPort") == [241]
    assert [found[it].result for it in PORTS] == [CheckStatus.PASS, CheckStatus.SKIPPED]
    assert left(server) == ["tcp:240"]


@pytest.mark.parametrize(("path", "skip"), [("/rule", 0), ("/resource$", 1)], ids=["host", "port"])
def test_an_interrupt_leaves_nothing(server: Pangolin, path: str, skip: int) -> None:
    def interrupt(_: float) -> None:
        raise KeyboardInterrupt

    client = client_of(server)
    client.sleep = interrupt
    server.inject(Fault("answer", effect=True, method="PUT", path=path, skip=skip))

    with pytest.raises(KeyboardInterrupt):
        self_test.run(client, STACK_ID)

    assert left(server) == []


@pytest.mark.parametrize(("path", "skip"), [("/resource$", 1), ("/site-resource$", 0)])
def test_a_create_that_fails_after_it_took_effect_leaves_nothing(
    server: Pangolin, path: str, skip: int
) -> None:
    server.inject(Fault("answer", effect=True, method="PUT", path=path, skip=skip, status=400))

    assert (len(failures(server)), left(server)) == (1, [])


@pytest.mark.parametrize(
    "fault",
    [
        Fault("die", effect=True, method="PUT"),
        Fault("die", effect=True, method="PUT", skip=1),
        Fault("die", effect=True, method="PUT", path="/resource$", skip=1),
        Fault("die", method="DELETE", path=r"/resource/\d+$", skip=2),
        Fault("die", effect=True, method="PUT", path="/site-resource$"),
    ],
    ids=["before its marker", "in the middle", "a port before its marker", "a port", "private"],
)
def test_what_a_killed_test_has_left_goes_and_nothing_else(server: Pangolin, fault: Fault) -> None:
    client = client_of(server)
    client.create_resource(wanted())
    client.create_resource(wanted("tcp:225", sso=False))
    private_writing.create_resource(client.reader, wanted("inner.example.com", private=True))
    ours = left(server)
    server.inject(fault)
    assert "removal" in failures(server)
    server.restart()
    assert len(left(server)) == len(ours) + 1
    # The next test has its hosts below this one.
    server.store.domain("home", "a.example")

    assert failures(server) == {}
    assert left(server) == ours
