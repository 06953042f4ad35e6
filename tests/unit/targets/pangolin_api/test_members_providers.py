"""Follows the annotation sso-provider from an Ingress through the provider to Pangolin."""

import json
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from dev.pangolin_api.messages import Answer, Request
from pic.model.access_control.access import Access
from pic.model.notices import Reason
from pic.model.pass_through import SSO_PROVIDER
from pic.model.published import Published
from pic.planning.sources.keys import PREFIX
from pic.run import importing
from pic.snapshot import published_file
from pic.snapshot.assemble import RawSnapshot
from pic.targets.base.partial import PartialError
from pic.targets.pangolin_api import members
from pic.targets.pangolin_api.provider import operations
from tests.support.api import REGISTER_NAMESPACE, ingress
from tests.support.publishing import HOST, Publisher, publishing
from tests.support.wording import says
from tests.unit.targets.pangolin_api.test_pangolin_api_pass_through import Stack

pytestmark = pytest.mark.slow

KEYCLOAK, GOOGLE = 1, 2
PATH = "spec.access.ssoProvider"


class Host(Stack):
    def ask(self, **annotations: str) -> None:
        self.publisher.ingresses(ingress("web", HOST, **annotations))

    def up(self, **annotations: str) -> None:
        self.ask(**annotations)
        self.deploy()

    @property
    def login(self) -> tuple[bool, int | None]:
        """Whether the host has sso, and its provider."""
        flags = self.publisher.server.store.in_force(self.id).flags
        return bool(flags["sso"]), flags["skipToIdpId"]

    def edit(self, provider: int | None) -> None:
        self.publisher.server.ask("POST", f"/resource/{self.id}", {"skipToIdpId": provider})

    def notices(self) -> dict[Reason, str]:
        return {it.reason: it.message for it in self.publisher.read_context().plan.notices}


@pytest.fixture
def publisher(tmp_path: Path) -> Iterator[Publisher]:
    with publishing(tmp_path) as publisher:
        store = publisher.server.store
        assert (store.provider("Keycloak"), store.provider("Google")) == (KEYCLOAK, GOOGLE)
        yield publisher


@pytest.fixture
def host(publisher: Publisher) -> Host:
    return Host(publisher)


def without_providers(request: Request, answer: Answer) -> Answer:
    is_list = request.path == "/v1/idp"
    return Answer(403, {"message": "Key does not have root access"}) if is_list else answer


def lists_of_providers(publisher: Publisher) -> int:
    return sum("/idp" in str(it) for it in publisher.server.log)


def test_a_provider_is_set_repaired_changed_and_cleared(host: Host) -> None:
    host.up(sso_provider="Keycloak")
    assert (host.login, host.remembered()) == ((True, KEYCLOAK), {"ssoProvider": "Keycloak"})
    assert host.has_nothing_to_do()

    host.edit(GOOGLE)
    assert host.differences() == [(PATH, "Google", "Keycloak")]
    assert host.refreshed() == ["skipToIdpId"]
    host.deploy()
    assert host.login == (True, KEYCLOAK)

    host.up(sso_provider="Google")
    assert host.login == (True, GOOGLE)

    host.ask(sso="true")
    assert host.differences() == [(PATH, "Google", "")]
    host.deploy()
    assert (host.login, host.remembered()) == ((True, None), {})
    assert host.has_nothing_to_do()


def test_without_the_annotation_a_provider_stays_and_none_is_listed(host: Host) -> None:
    host.up(sso_roles="Member")
    host.edit(GOOGLE)

    host.up(sso_roles="Member", sticky_session="true")

    assert (host.login, lists_of_providers(host.publisher)) == ((True, GOOGLE), 0)


def test_sso_false_beside_a_provider_is_invalid_and_the_login_applies(host: Host) -> None:
    host.up(sso_provider="Keycloak", sso="false")

    assert host.login == (True, KEYCLOAK)
    assert says(host.notices()[Reason.INVALID_ANNOTATION], "sso-provider")


@pytest.mark.parametrize("name", ["Nobody", "Twice"])
def test_a_new_host_waits_for_a_name_that_says_no_provider(host: Host, name: str) -> None:
    for _ in range(2):
        host.publisher.server.store.provider("Twice")

    host.ask(sso_provider=name)

    assert host.publisher.read_context().plan.resources == ()
    assert says(host.notices()[Reason.INVALID_ANNOTATION], name, "Google", "Keycloak")


def test_a_host_keeps_its_provider_while_the_name_says_none(host: Host) -> None:
    host.up(sso_provider="Keycloak")

    host.up(sso_provider="Nobody")
    assert host.login == (True, KEYCLOAK)

    host.publisher.server.store.provider("Keycloak")
    host.up(sso_provider="Keycloak")
    assert host.login == (True, KEYCLOAK)


def test_a_list_that_is_unread_is_not_empty(host: Host) -> None:
    host.up(sso_provider="Keycloak")
    host.publisher.server.alter = without_providers

    host.up(sso_provider="Keycloak", block_access="true")

    notices = host.notices()
    assert says(notices[Reason.ACCESS_NOT_MANAGED], "sso-provider", "cannot list")
    assert Reason.INVALID_ANNOTATION not in notices
    assert host.login == (True, KEYCLOAK)
    assert host.publisher.server.store.resources[host.id]["blockAccess"]


def test_a_provider_that_goes_before_the_write_leaves_the_host_protected(host: Host) -> None:
    host.up()
    host.ask(sso_provider="Keycloak", block_access="true")
    publisher, server = host.publisher, host.publisher.server
    [declared] = publisher.declarations(publisher.read_context())
    server.store.delete_provider(KEYCLOAK)

    link = operations.SharedClient(lambda: publisher.client)

    with pytest.raises(PartialError) as raised:
        operations.update_resource(link, host.id, host.state, declared.inputs)

    assert host.login == (True, None)
    assert server.store.resources[host.id]["blockAccess"]
    assert says(str(raised.value.__cause__), "protected", "sso-provider")


def test_the_oldest_ingress_of_a_host_chooses_the_provider(host: Host) -> None:
    host.publisher.ingresses(
        ingress("a", HOST),
        ingress("b", HOST, sso_provider="Google"),
        ingress("c", HOST, sso_provider="Keycloak"),
    )

    host.deploy()

    assert host.login == (True, GOOGLE)
    notices = host.publisher.read_context().plan.notices
    assert any("sso-provider" in it.message for it in notices)


def test_a_private_host_leaves_the_provider_out(host: Host) -> None:
    host.ask(sso_provider="Nobody", visibility="private")

    [planned] = host.publisher.read_context().plan.resources

    assert (planned.spec.access.private, planned.spec.access.pass_through.provider) == (True, "")
    assert says(host.notices()[Reason.TARGET_CANNOT], "private", "sso-provider")


@pytest.mark.parametrize(
    ("name", "own"), [("Nobody", ("Ours",)), ("Nobody", None), ("Twice", None)]
)
def test_an_error_names_no_provider_of_another_organisation(
    name: str, own: tuple[str, ...] | None
) -> None:
    providers = {"Ours": "1", "Theirs": "2", "Twice": ""}
    published = Published(org="home", providers=providers, own_providers=own)
    access = Access(pass_through=Access().pass_through.with_values({SSO_PROVIDER: name}))

    problem = members.find_provider_problem(access, published, HOST)

    assert problem
    assert says(problem.message, name, *(own or ()))
    assert "Theirs" not in problem.message


@pytest.mark.parametrize(
    ("providers", "own", "why"),
    [
        (None, None, ""),
        ({}, (), ""),
        ({"Keycloak": "1"}, None, ""),
        ({"Keycloak": "1", "Google": "2"}, ("Google",), ""),
        ({}, None, "refused"),
    ],
)
def test_a_snapshot_has_the_providers(
    providers: dict[str, str] | None, own: tuple[str, ...] | None, why: str
) -> None:
    published = Published("https://api.example.com", "home")
    published = replace(published, providers=providers, own_providers=own, providers_unread=why)

    written = published_file.serialise_published(RawSnapshot({}, published=published), frozenset())

    assert published_file.read(json.loads(json.dumps(written))) == (published, None)


@pytest.mark.parametrize(
    ("case", "proposed"),
    [("known", "Keycloak"), ("public", None), ("ambiguous", None), ("unread", None)],
)
def test_the_import_proposes_a_provider_only_by_its_name_and_with_sso(
    publisher: Publisher, case: str, proposed: str | None
) -> None:
    server = publisher.server
    publisher.ingresses()
    place = {"name": "by hand", "mode": "http", "domainId": "domain1", "subdomain": "wiki"}
    number = server.ask("PUT", "/org/home/resource", place).body["data"]["resourceId"]
    target = {"siteId": server.site_id, "ip": "web.prod.svc.cluster.local", "port": 80}
    server.ask("PUT", f"/resource/{number}/target", {**target, "method": "http"})
    server.ask("POST", f"/resource/{number}", {"sso": case != "public", "skipToIdpId": KEYCLOAK})
    if case == "ambiguous":
        server.store.provider("Keycloak")
    if case == "unread":
        server.alter = without_providers
    stored = {"targets": "pangolin-api", "pangolinUrl": server.url, "pangolinOrg": "home"}
    stored["registerNamespace"] = REGISTER_NAMESPACE
    request = importing.ImportRequest("", stored, {}, "", publisher.environment)

    [entry] = importing.propose_import(request, lambda *_: [], print).resources

    [annotations] = entry.annotations.values()
    assert (entry.differences, annotations.get(f"{PREFIX}sso-provider")) == ([], proposed)
    assert ("the redirect to an identity provider" in entry.in_dashboard) == (proposed is None)
    assert lists_of_providers(publisher) == 1
