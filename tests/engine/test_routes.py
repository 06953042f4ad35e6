"""Tests HTTPRoutes on the real API server, with the real CRDs and the real engine."""

import json
from collections.abc import Iterable

import pytest

from dev.controlplane.api import APPLY
from dev.controlplane.crds import GATEWAY_API
from dev.gateway_api.objects import Object, gateway, listener, route, rule
from tests.engine.stage import MERGE, SECONDS, Stage
from tests.engine.watcher import watching
from tests.support.facts import mentions
from tests.support.waiting import until

pytestmark = pytest.mark.weekly

WORDS = ["h0", "h1", "h2"]


def path(stage: Stage, kind: str, name: str) -> str:
    return f"{GATEWAY_API}/namespaces/{stage.name}/{kind.lower()}s/{name}"


def apply(stage: Stage, body: Object) -> None:
    where = f"{path(stage, body['kind'], body['metadata']['name'])}?fieldManager=test"
    stage.cluster.api.request("PATCH", where, json.dumps(body), APPLY)


def with_gateway(stage: Stage, **entry: str) -> None:
    stage.plane.install_gateway_api()
    key = f"{stage.name}/public"
    stage.settings(sources=["ingress", "httproute"], gateways=[{"gateway": key, **entry}])
    apply(stage, gateway(key=key))


def create(stage: Stage, kind: str, words: Iterable[str]) -> None:
    rules = [rule(it, backendRefs=[{"name": "app", "port": 80}]) for it in ("/", "/api")]
    for word in words:
        if kind == "Ingress":
            stage.ingress(word, word, paths=("/", "/api"))
        else:
            key, hosts = f"{stage.name}/{word}", [stage.host(word)]
            apply(stage, route(*rules, key=key, hostnames=hosts, parentRefs=[{"name": "public"}]))


def delete(stage: Stage, kind: str, words: Iterable[str]) -> None:
    for word in words:
        if kind == "Ingress":
            stage.cluster.delete(kind, stage.name, word)
        else:
            stage.cluster.api.request("DELETE", path(stage, kind, word))


def up(stage: Stage) -> str:
    run = stage.pic("up")
    assert (run.code, run.err) == (0, ""), run.out
    return run.out


@pytest.mark.parametrize("first", ["apply", "delete"])
def test_hosts_move_to_routes_and_back_as_the_same_objects(stage: Stage, first: str) -> None:
    with_gateway(stage)
    # With a reference, Kubernetes itself would delete the object together with its only owner.
    stage.settings(ownerReferences=first == "apply", events=False)
    create(stage, "Ingress", WORDS)
    up(stage)
    before = stage.identities()

    for old, new in (("Ingress", "HTTPRoute"), ("HTTPRoute", "Ingress")):
        if first == "delete":
            delete(stage, old, WORDS)
        create(stage, new, WORDS)
        up(stage)
        if first == "apply":
            delete(stage, old, WORDS)
        up(stage)
        labels = [it["metadata"]["labels"] for it in stage.objects()]
        assert {it.get("pic.ingress.k8s.io/kind", "Ingress") for it in labels} == {new}
        assert stage.identities() == before


def test_a_watcher_exposes_a_route_once_it_is_accepted(stage: Stage) -> None:
    with_gateway(stage, status="require")
    create(stage, "HTTPRoute", ["web"])
    accepted = {
        "type": "Accepted",
        "status": "True",
        "reason": "Accepted",
        "message": "",
        "lastTransitionTime": "2026-01-01T00:00:00Z",
        "observedGeneration": 1,
    }
    entry = {
        "parentRef": {"name": "public"},
        "controllerName": "example.com/c",
        "conditions": [accepted],
    }

    with watching(stage):
        until(stage.events, "the route has its warning", SECONDS)
        assert stage.objects() == []
        status = f"{path(stage, 'HTTPRoute', 'web')}/status"
        stage.cluster.api.request("PATCH", status, {"status": {"parents": [entry]}}, MERGE)
        until(lambda: len(stage.events()) == 2, "the host is exposed", SECONDS)

    events = {(it["reason"], it["involvedObject"]["kind"]) for it in stage.event_objects()}
    assert events == {("RouteNotAttached", "HTTPRoute"), ("Created", "HTTPRoute")}
    delete(stage, "HTTPRoute", ["web"])
    until(lambda: not stage.objects(), "Kubernetes deletes the object with its route", SECONDS)


def test_a_gateway_does_not_take_its_hosts_with_it(stage: Stage) -> None:
    with_gateway(stage, target="gateway", service="app:other")
    apply(stage, gateway(listener(port=81), key=f"{stage.name}/public"))
    create(stage, "HTTPRoute", ["web"])
    # The Gateway may have more routes for the host outside of pic:namespaces.
    digest = stage.pic("up").out.partition("--acknowledge ")[2].split()[0]
    assert stage.pic("up", "--acknowledge", digest).code == 0
    before = stage.identities()

    delete(stage, "Gateway", ["public"])
    run = stage.pic("up")

    assert (run.code, stage.identities()) == (0, before)
    assert mentions(run.err, "RouteNotAttached", f"{stage.name}/public")
    assert [it["port"] for it in stage.object("web")["spec"]["targets"]] == [81]
