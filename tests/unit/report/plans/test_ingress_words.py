"""Tests that hosts and their changes are shown as an Ingress writes them."""

from dataclasses import replace

import pytest

from pic.model.access_control.access import Access
from pic.model.backends import Backend, HealthCheck
from pic.model.ingress import Owner, PathType
from pic.model.knowledge import Basis, Knowledge
from pic.model.resources import FieldChange, Resource
from pic.model.spec import HttpConfig, Spec
from pic.planning.changes import Update
from pic.planning.sources.paths import translate
from pic.report.plans import ingress_words
from pic.snapshot.operator_object import OperatorObject
from tests.support.wording import says

OWNERS = (Owner("apps", "wiki", "uid-1"),)
STAMP = "apps/door 1 1"


def backend(path: str = "/", service: str = "wiki", kind: PathType = PathType.PREFIX) -> Backend:
    match = translate(path, kind, regex=False)
    address = f"{service}.apps.svc.cluster.local"
    return Backend(address, 80, "http", match.path, match.match, match.priority)


def host(*backends: Backend, sso: bool = False) -> Resource:
    spec = Spec(http=HttpConfig(sso=sso), targets=backends)
    return Resource("wiki.org", "apps", "pic-wiki", owners=OWNERS, labels={}, spec=spec)


def changed(old: Resource, new: Resource) -> list[str]:
    live = OperatorObject(
        "apps", "pic-wiki", "uid", host="wiki.org", owners=old.owners, spec=old.spec
    )
    return ingress_words.describe_differences(Update(new, live, tuple(live.find_differences(new))))


@pytest.mark.parametrize(
    ("target", "line"),
    [
        (backend(), "/ → wiki:80"),
        (backend("/v1.0/a-b"), "/v1.0/a-b → wiki:80"),
        (backend("/a", kind=PathType.EXACT), "/a (exact) → wiki:80"),
        (replace(backend(), path="^/a.*(/|$)", match="regex"), "^/a.*(/|$) (regex) → wiki:80"),
        (Backend("db.other.svc.cluster.local", 443, "https"), "/ → https://db.other:443"),
        (Backend("192.0.2.1", 80, "http"), "/ → 192.0.2.1:80"),
        (replace(backend("/a"), rewrite="/b$1"), "/a → wiki:80, rewritten to /b"),
        (replace(backend(), health=HealthCheck("/up")), "/ → wiki:80, health check /up"),
    ],
)
def test_a_route_has_the_path_and_the_service_of_its_ingress(target: Backend, line: str) -> None:
    assert ingress_words.format_routes(host(target)) == [line]


@pytest.mark.parametrize(
    ("old", "new", "lines"),
    [
        ([backend("/w")], [backend("/docs")], ["path: /w → /docs"]),
        ([backend()], [backend(service="new")], ["backend: wiki:80 → new:80"]),
        (
            [backend("/a"), backend()],
            [backend("/a", "new"), backend()],
            ["backend of /a: wiki:80 → new:80"],
        ),
        ([backend()], [backend("/a", "api"), backend()], ["added: /a → api:80"]),
        ([backend("/a")], [backend("/b", "api")], ["removed: /a → wiki:80", "added: /b → api:80"]),
        ([backend()], [replace(backend(), rewrite="/b")], ["rewrite: (absent) → /b"]),
        (
            [backend()],
            [replace(backend(), ip="wiki.apps.svc.lan")],
            ["backend: wiki.apps.svc.cluster.local → wiki.apps.svc.lan"],
        ),
    ],
)
def test_a_changed_route_shows_no_expression_and_no_priority(
    old: list[Backend], new: list[Backend], lines: list[str]
) -> None:
    assert changed(host(*old), host(*new)) == lines


def test_backends_that_change_places_keep_their_paths() -> None:
    by_hand = [
        replace(backend(it, "old"), path=it, match="prefix", priority=100)
        for it in ("/_matrix", "/_synapse/client")
    ]

    assert changed(host(*by_hand), host(backend("/_synapse/client"), backend("/_matrix"))) == [
        "path /_synapse/client no longer matches paths such as /_synapse/clientx",
        "path /_matrix no longer matches paths such as /_matrixx",
        "backend of /_synapse/client: old:80 → wiki:80",
        "backend of /_matrix: old:80 → wiki:80",
    ]


@pytest.mark.parametrize(
    ("new", "others"),
    [
        ([backend("/api")], []),
        ([backend("/api", "api")], ["backend: wiki:80 → api:80"]),
        ([backend("/api"), backend()], ["added: / → wiki:80"]),
    ],
)
def test_a_prefix_that_ends_at_a_slash_from_now_on_is_named(new, others) -> None:
    by_hand = replace(backend("/api"), path="/api", match="prefix", priority=100)

    lines = changed(host(by_hand), host(*new))

    assert lines == ["path /api no longer matches paths such as /apix", *others]


def test_a_path_that_moves_past_another_is_one_change() -> None:
    old, new = host(backend("/bb"), backend("/a")), host(backend("/ccc"), backend("/bb"))

    assert changed(old, new) == ["path: /a → /ccc"]


def test_another_order_alone_changes_no_path() -> None:
    [line] = changed(host(backend("/a"), backend("/b")), host(backend("/b"), backend("/a")))

    assert says(line, "order")


def test_a_difference_that_has_no_short_form_is_still_shown() -> None:
    old = host(replace(backend("/a"), priority=1))

    assert changed(old, host(backend("/a"))) == ["spec.targets[0].priority: 1 → 106"]


def having(access: Access, *, sso: bool = False) -> Resource:
    plain = host(backend(), sso=sso)
    return replace(plain, spec=replace(plain.spec, access=access))


def test_what_the_access_says_is_not_said_again() -> None:
    public = host(backend())
    http = HttpConfig(sso=False, block_access=True)
    blocked = replace(public, spec=replace(public.spec, http=http))

    assert changed(public, host(backend(), sso=True)) == []
    assert changed(public, blocked) == []


def test_sso_is_named_beside_another_method() -> None:
    both = having(Access(password=STAMP), sso=True)

    assert "sso: false → true" in changed(host(backend()), both)
    assert "sso: true → false" in changed(both, having(both.spec.access))


def test_a_new_host_names_its_methods_and_its_roles() -> None:
    access = Access(roles=("Devs", "Ops"), password=STAMP)

    assert list(ingress_words.describe_ways_in(having(access, sso=True))) == [
        "login with: sso or password",
        "roles: Devs, Ops",
    ]


@pytest.mark.parametrize(
    ("path", "name"),
    [
        ("spec.httpConfig.blockAccess", "block-access"),
        ("spec.httpConfig.sso", "sso"),
        ("spec.access.passwordSecret", "password"),
        ("spec.targets", "backends"),
        ("spec.targets[0].port", "backend port"),
        ("spec.targets[1].path", "path (backend 2)"),
    ],
)
def test_a_field_has_the_name_that_its_ingress_has_for_it(path: str, name: str) -> None:
    assert ingress_words.format_field_name(path) == name


def test_another_ingress_is_a_new_source_and_shows_no_uid() -> None:
    new = host(backend())

    renamed = changed(replace(new, owners=(Owner("apps", "old", "uid-0"),)), new)
    [recreated] = changed(replace(new, owners=(Owner("apps", "wiki", "uid-0"),)), new)

    assert renamed == ["source: Ingress apps/old → Ingress apps/wiki"]
    assert "uid-" not in recreated


def test_of_a_listed_resource_only_the_addresses_are_compared() -> None:
    spec = Spec(targets=(Backend("old.apps.svc.cluster.local", 80),))
    live = OperatorObject(
        "apps", "pic-wiki", "uid", host="wiki.org", spec=spec, routing=Knowledge(Basis.REMEMBERED)
    )
    update = Update(host(backend("/a")), live, (FieldChange("spec.targets[0].ip", "old", "new"),))

    assert ingress_words.describe_differences(update) == ["backend: old:80 → wiki:80"]


def test_a_service_that_replaces_another_address_has_its_full_name() -> None:
    old = host(replace(backend(), ip="10.43.0.12"))

    assert changed(old, host(backend())) == [
        "backend: 10.43.0.12:80 → wiki.apps.svc.cluster.local:80"
    ]
