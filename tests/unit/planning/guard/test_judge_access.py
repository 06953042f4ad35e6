"""Tests which changes of access as code wait, beside the other changes of a host."""

from dataclasses import replace

import pytest

from pic.model.access_control.access import Access, parse_rule
from pic.model.ingress import Ingress
from pic.model.notices import Verdict
from pic.model.operators import Schema
from pic.model.plan import Plan
from pic.model.resources import Resource
from pic.model.snapshot import Snapshot
from tests.support.memories import entry
from tests.support.tenants import cluster, ingress, live, plan, settled

HOST = "a.example.com"
RULED = Access(rules=(parse_rule("deny ip 10.0.0.1"),))
STAYS = entry(HOST, access=RULED)


def world(web: Ingress, *, sso: bool = False) -> Snapshot:
    """Return a cluster whose target knows access as code, with a live host that has a rule."""
    known = live(HOST, sso=sso)
    known = replace(known, spec=replace(known.spec, access=RULED))
    snapshot = cluster([web], [known], [replace(STAYS, sso=sso)])
    return replace(snapshot, schema=Schema(access=True))


def verdicts(planned: Plan) -> list[tuple[Verdict, str]]:
    return [(it.verdict, it.new) for it in planned.held]


def only(planned: Plan) -> Resource:
    [resource] = planned.resources
    return resource


def test_a_move_names_the_rule_that_goes_with_it() -> None:
    moving = world(ingress(HOST, namespace="team"))

    planned = plan(moving)

    assert verdicts(planned) == [
        (Verdict.MOVED, "team (public)"),
        (Verdict.WEAKENED, "deny ip 10.0.0.1 removed"),
    ]
    moved = [it.digest for it in planned.held if it.verdict is Verdict.MOVED]
    after = plan(moving, settled(acknowledge=moved[0]))
    assert [(it.namespace, it.spec.access) for it in after.resources] == [("team", RULED)]
    assert verdicts(after) == [(Verdict.WEAKENED, "deny ip 10.0.0.1 removed")]


def test_a_login_and_a_rule_are_let_through_one_by_one() -> None:
    losing = world(ingress(HOST), sso=True)

    planned = plan(losing)

    assert {it.old: it.new for it in planned.held} == {
        "login": "public",
        "rules": "deny ip 10.0.0.1 removed",
    }
    login = next(it.digest for it in planned.held if it.old == "login")
    spec = only(plan(losing, settled(acknowledge=login))).spec
    assert (spec.http.sso, spec.access.rules) == (False, RULED.rules)


@pytest.mark.parametrize(("most", "held"), [(0, 2), (1, 2), (2, 0)])
def test_a_limit_counts_both(most: int, held: int) -> None:
    planned = plan(world(ingress(HOST), sso=True), settled(max_weakened=most))

    assert len(planned.held) == held


def test_the_rule_that_stays_is_remembered_with_the_same_serial() -> None:
    planned = plan(world(ingress(HOST)))

    assert planned.register is not None
    assert planned.register.hosts[HOST] == STAYS


@pytest.mark.parametrize(
    ("sso", "access"),
    [
        (True, Access(roles=("Devs",), users=("ann@example.com",))),
        (True, Access(roles=("Devs",), emails=("*@example.com",))),
        (False, Access(emails=("*@example.com",))),
    ],
)
def test_a_login_that_waits_lets_the_same_visitors_pass(sso: bool, access: Access) -> None:  # noqa: FBT001
    known = live(HOST, sso=sso)
    known = replace(known, spec=replace(known.spec, access=access))
    stays = entry(HOST, sso=sso, access=access)
    snapshot = replace(cluster([ingress(HOST)], [known], [stays]), schema=Schema(access=True))

    planned = plan(snapshot)

    spec = only(planned).spec
    assert (bool(spec.http.sso), spec.access.in_force) == (sso, access)
    assert verdicts(planned) == [(Verdict.WEAKENED, "public")]
    assert planned.register is not None
    assert planned.register.hosts[HOST] == stays


def test_a_host_whose_password_cannot_be_kept_in_place_is_not_published() -> None:
    # pic has not read this resource from Pangolin, so it cannot rely on a block.
    protected = entry(HOST, access=Access(password="prod/door@1"))  # noqa: S106 - a Secret's name

    planned = plan(cluster([ingress(HOST)], [live(HOST)], [protected]))

    assert (verdicts(planned), planned.resources) == ([(Verdict.WEAKENED, "public")], ())
