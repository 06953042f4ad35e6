"""Tests that each object which asks pic for something is used, or named in one notice."""

import json
from pathlib import Path

import pytest

from tests.support.fakes import run_pic
from tests.support.reviews import (
    SSO,
    Capture,
    Object,
    checkout,
    ingress,
    plan,
    review,
    thing,
    told,
)
from tests.support.wording import says

ENABLED, PORTS = "pangolin.ingress.k8s.io/enabled", "pangolin.ingress.k8s.io/tcp-ports"
REGISTER = {"pihole.io/register": "true"}
LOGIN = {SSO: "true"}
GATEWAY_API, TRAEFIK = "gateway.networking.k8s.io/v1", "traefik.io/v1alpha1"
ROUTES = ("--config", "sources=ingress,httproute", "--config", "gateways=edge/public")
ATTACHED = {"parentRefs": [{"namespace": "edge", "name": "public"}]}
ELSEWHERE = {"parentRefs": [{"name": "inner"}]}
SQL = {"ports": [{"port": 5432}]}


@pytest.fixture(autouse=True)
def root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize(
    ("asking", "way"),
    [
        (thing(TRAEFIK, "IngressRoute", "apps/a", annotations=LOGIN), "Ingress"),
        (thing(TRAEFIK, "IngressRouteTCP", "apps/a", annotations=LOGIN), "tcp-ports"),
        (thing("a.io/v1", "Proxy", "apps/a", {"ingressClassName": "pangolin"}), "pangolin"),
        (thing(GATEWAY_API, "TLSRoute", "apps/a", ATTACHED), "Gateway edge/public"),
        (thing(GATEWAY_API, "GRPCRoute", "apps/a", ATTACHED), "HTTPRoute"),
        (thing("v1", "Service", "apps/a", SQL, annotations=REGISTER), "pihole.io/hosts"),
        (thing("v1", "Service", "apps/a", SQL, annotations={PORTS: "5432", **REGISTER}), "DNS"),
        (thing("v1", "Service", "apps/a", SQL, annotations={ENABLED: "true"}), "Ingress"),
        (thing("v1", "Namespace", "a", annotations=LOGIN), "Ingress"),
        (
            thing(
                "apps/v1",
                "Deployment",
                "apps/a",
                {"template": {"metadata": {"annotations": LOGIN}}},
            ),
            SSO,
        ),
    ],
)
def test_an_object_of_another_kind_gets_one_warning_and_one_row(
    capsys: Capture, asking: Object, way: str
) -> None:
    report = plan(capsys, [asking], *ROUTES)

    ((level, about, message),) = told(report, "ObjectIgnored")
    assert (level, about) == ("Warning", f"{asking['kind']} a")
    assert says(message, way)
    assert [it["kind"] for it in report["sources"]["rows"]] == [asking["kind"]]


@pytest.mark.parametrize(
    ("asking", "words", "way"),
    [
        (ingress("apps/a", "nginx", annotations=LOGIN), (), "pic:controllers"),
        (ingress("apps/a", annotations=REGISTER), (), "pic:targets"),
        (ingress("apps/a"), ("--config", "targets=pihole"), "Pi-hole"),
        (ingress("apps/a"), ("--config", "sources=httproute", *ROUTES[2:]), "ingress"),
        (thing(GATEWAY_API, "HTTPRoute", "apps/a", {}, annotations=LOGIN), (), "httproute"),
        (
            thing(GATEWAY_API, "HTTPRoute", "apps/a", ELSEWHERE, annotations=LOGIN),
            ROUTES,
            "Gateway",
        ),
        (thing(GATEWAY_API, "Gateway", "apps/a", {}, annotations=LOGIN), ROUTES, "pic:gateways"),
    ],
)
def test_what_another_stack_may_use_gets_a_remark(
    capsys: Capture, asking: Object, words: tuple[str, ...], way: str
) -> None:
    ((level, about, message),) = told(plan(capsys, [asking], *words), "ObjectIgnored")

    assert (level, about) == ("Normal", f"{asking['kind']} a")
    assert says(message, way)


@pytest.mark.parametrize(
    "quiet",
    [
        thing(GATEWAY_API, "TLSRoute", "apps/a", ELSEWHERE),
        thing(GATEWAY_API, "TLSRoute", "apps/a", ATTACHED, annotations={ENABLED: "false"}),
        thing(GATEWAY_API, "Gateway", "edge/public", {}, annotations=LOGIN),
        thing(TRAEFIK, "IngressRoute", "apps/a", {"ingressClassName": "traefik"}),
        thing(TRAEFIK, "IngressRoute", "other/a", annotations=LOGIN),
        thing("v1", "Service", "apps/a", SQL, annotations={"pihole.io/register": "false"}),
        thing("v1", "Service", "apps/a", SQL, annotations={PORTS: "5432"}),
        ingress("apps/a", "nginx"),
        ingress("apps/a", "nginx", annotations={**LOGIN, ENABLED: "false"}),
    ],
)
def test_what_is_used_or_asks_for_nothing_gets_no_notice(capsys: Capture, quiet: Object) -> None:
    report = plan(capsys, [quiet], *ROUTES, "--config", "namespaces=apps,edge")

    assert told(report, "ObjectIgnored") == []


def test_a_namesake_of_a_kind_is_named_with_its_group(capsys: Capture) -> None:
    knative = thing("serving.knative.dev/v1", "Service", "apps/a", annotations=LOGIN)

    ((_, about, _),) = told(plan(capsys, [knative]), "ObjectIgnored")

    assert about == "Service.serving.knative.dev a"


def test_protection_at_a_backend_is_told_only_at_its_ingress(capsys: Capture) -> None:
    backend = thing("v1", "Service", "apps/web", {"ports": [{"port": 80}]}, annotations=LOGIN)

    report = plan(capsys, [ingress("apps/a"), backend])

    assert [it["reason"] for it in report["notices"]] == ["UnknownAnnotation"]


def test_a_repository_of_ingress_routes_is_told_what_to_write(capsys: Capture) -> None:
    plan(capsys, [thing(TRAEFIK, "IngressRoute", f"apps/{name}") for name in "ab"])

    _, out, _ = run_pic(capsys, "plan", "--offline", "--manifests", "branch", "--all")

    assert says(out, 2, "IngressRoute", "apps/a", "apps/b")


@pytest.mark.parametrize(
    ("written", "count"),
    [
        ({**REGISTER, "pihole.io/hosts": "private.example.com"}, 1),
        ({SSO: "false"}, 1),
        ({"pihole.io/register": "No", "pihole.io/hosts": "private.example.com"}, 0),
    ],
)
def test_a_live_service_is_answered_and_its_values_stay_out_of_a_snapshot(
    capsys: Capture, written: Object, count: int
) -> None:
    checkout(Service=[thing("v1", "Service", "apps/a", SQL, annotations=written)])

    _, out, _ = run_pic(capsys, "plan", "--snapshot", "prod.json", "--output", "json")

    assert [it[1] for it in told(json.loads(out), "ObjectIgnored")] == ["Service a"] * count
    assert "private.example.com" not in Path("prod.json").read_text()


def test_a_review_names_only_the_objects_that_are_new(capsys: Capture) -> None:
    checkout()
    old, new = (thing(TRAEFIK, "IngressRoute", f"apps/{it}", annotations=LOGIN) for it in "ab")

    _, report = review(capsys, {"a.yaml": [old]}, {"b.yaml": [new, old]})

    assert [about for _, about, _ in told(report, "ObjectIgnored")] == ["IngressRoute b"]


SERVICE = thing("v1", "Service", "apps/a", SQL, annotations={PORTS: "5432"})


@pytest.mark.parametrize(
    ("slip", "fact"),
    [
        ({"kind": "service"}, "kind: Service"),
        ({"kind": "Serivce"}, "kind: Service"),
        ({"kind": "Services"}, "kind: Service"),
        ({"kind": None}, "kind: Service"),
        ({"kind": "gateway"}, "kind: Gateway"),
        ({"apiVersion": "apps/v1"}, "apiVersion: v1"),
        ({"apiVersion": None}, "apiVersion: v1"),
        ({"metadata": {"name": "a", "annotation": {PORTS: "5432"}}}, "annotations"),
    ],
)
def test_a_misspelt_kind_gets_one_notice(capsys: Capture, slip: Object, fact: str) -> None:
    (notice,) = plan(capsys, [{**SERVICE, **slip}], "--namespace", "apps")["notices"]

    assert notice["reason"] == "MisspeltObject"
    assert says(notice["message"], fact)
