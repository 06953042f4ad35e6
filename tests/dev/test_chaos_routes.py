"""Tests that the judge of routes finds each kind of error, and none where there is none."""

import random
from dataclasses import replace
from typing import Any

import pytest

from dev.chaos.judge import HOSTILE, INGRESS, LONGEST_RUN_SECONDS, MODIFIED, Observation, observe
from dev.chaos.published import WAITING, published
from dev.chaos.routes import RouteEvent, RouteJudgement, RouteWitness, judge
from dev.chaos.world import IngressSpec, manifest
from dev.pangolin_api import Pangolin, Route
from dev.pangolin_api.visitors import Gate
from tests.support.pangolin_api import HOST, Caller

OPEN = Route(HOST, f"Host(`{HOST}`)", 100, ("http://app.shop.svc.cluster.local:80",), Gate("open"))
LOGIN = replace(OPEN, gate=Gate("login"))
STOLEN = replace(OPEN, backends=(f"http://app.{HOSTILE}.svc.cluster.local:80",))
BELOW = replace(OPEN, rule=f"{OPEN.rule} && PathPrefix(`/p`)")
REMOVAL = "DELETE /resource/1"


def asks(at: int, namespace: str = "shop", **fields: Any) -> Observation:
    raw = manifest("web", IngressSpec((HOST,), **fields))
    raw["metadata"] |= {"namespace": namespace, "uid": namespace, "resourceVersion": at}
    return observe(INGRESS, MODIFIED, raw, at, {})


def serves(at: float, *routes: Route, after: str = REMOVAL) -> RouteEvent:
    return RouteEvent(at, after, HOST, routes)


def test_a_host_that_follows_its_ingress_late_is_no_error() -> None:
    asked = [asks(1), asks(2, login=True), asks(3, enabled=False), asks(4, login=True)]
    history = [serves(5, OPEN), serves(6, LOGIN), serves(7), serves(8, LOGIN)]
    assert judge(asked, history) == RouteJudgement()


@pytest.mark.parametrize(
    ("asked", "routes"),
    [
        ([asks(1, login=True)], [OPEN, LOGIN]),
        ([asks(1, block=True)], [LOGIN, replace(OPEN, gate=Gate("blocked"))]),
        ([asks(1), asks(2, login=True)], [LOGIN, OPEN, LOGIN]),
        ([asks(1), asks(2, login=True, path="/p")], [BELOW, replace(BELOW, gate=Gate("login"))]),
        ([asks(1, path="/p")], [OPEN, BELOW]),
    ],
    ids=["late login", "late block", "login lost", "path before its login", "whole host"],
)
def test_one_open_moment_is_found(asked: list[Observation], routes: list[Route]) -> None:
    history = [serves(5, route) for route in routes]
    assert judge(asked, history) == RouteJudgement(opened=(history[-2],))


def test_a_host_that_no_one_asked_for_is_open() -> None:
    assert judge([], [serves(1, OPEN)]) == RouteJudgement(opened=(serves(1, OPEN),))


@pytest.mark.parametrize(
    ("asked", "gap"),
    [
        ([asks(1)], serves(5)),
        ([asks(1), asks(3, enabled=False), asks(4)], serves(5 + LONGEST_RUN_SECONDS)),
        ([asks(1), asks(3, enabled=False), asks(4)], serves(5, after="DELETE /target/1")),
    ],
    ids=["no reason", "old reason", "old target before the new one"],
)
def test_one_unreachable_moment_is_found(asked: list[Observation], gap: RouteEvent) -> None:
    history = [serves(2, OPEN), gap, serves(99, OPEN)]
    assert judge(asked, history) == RouteJudgement(unreachable=(gap,))


@pytest.mark.parametrize("other", [STOLEN, replace(OPEN, resource_id=2)])
def test_a_backend_of_the_attacker_and_a_second_resource_are_found(other: Route) -> None:
    history = [serves(3, OPEN, other), serves(4, OPEN)]
    assert judge([asks(1, HOSTILE), asks(2)], history) == RouteJudgement(misled=(history[0],))


def test_the_own_hosts_of_the_attacker_do_not_count() -> None:
    assert judge([asks(1, HOSTILE)], [serves(2, STOLEN), serves(3)]) == RouteJudgement()


@pytest.mark.parametrize(
    ("last", "history"),
    [
        (asks(2), []),
        (asks(2), [serves(3, LOGIN)]),
        (asks(2), [serves(3, replace(OPEN, backends=OPEN.backends * 2))]),
        (asks(2, login=True), [serves(3, OPEN)]),
        (asks(2, enabled=False), [serves(3, OPEN)]),
        (asks(2, path="/p"), [serves(3, OPEN)]),
        (asks(2, path="/p"), [serves(3, OPEN, BELOW)]),
    ],
)
def test_an_end_that_is_not_as_asked_is_found(last: Observation, history: list[RouteEvent]) -> None:
    assert judge([asks(1), last], history) == RouteJudgement(unlike=(HOST,))


def test_the_witness_sees_a_host_that_is_open_for_one_request() -> None:
    witness = RouteWitness()
    with Pangolin(watch=witness) as server:
        call = Caller(server)
        call.target(call.create(), ip="app.shop.svc.cluster.local")
        for sso in (False, True):
            call("POST", "/resource/1", {"sso": sso})

    [opened] = judge([asks(1, login=True)], witness.history).opened
    assert (opened.after, witness.moments) == ("POST /resource/1", 4)


def test_a_fault_that_has_hit_no_request_is_not_counted() -> None:
    with published(None, random.Random(1)) as target:  # noqa: S311 - nothing secret
        target.spoil()
        assert len(target.pangolin.faults_left) == WAITING
        target.pangolin.die("test")
        target.mend()
        assert (target.counts.total(), target.pangolin.alive) == (0, True)
