"""Tests the move of a host that both namespaces ask for."""

import re
from dataclasses import replace

import pytest

from pic.model.ingress import Rule
from pic.model.notices import DIGEST_LENGTH, Reason
from pic.settings.parse import Tenants
from tests.support.memories import entry
from tests.support.tenants import cluster, ingress, live, places, plan, settled
from tests.support.unworded import sentences
from tests.support.wording import says

A = "a.example.com"
OLD, NEW = ingress(A, sso="true"), ingress(A, namespace="store", sso="true")


def world(*claims):
    return cluster([OLD, *claims], [live(A, sso=True)], [entry(A, sso=True)])


def offered(snapshot, namespace="store"):
    [notice] = [it for it in plan(snapshot).notices if it.about.namespace == namespace]
    return re.search(rf"\b[0-9a-f]{{{DIGEST_LENGTH}}}\b", notice.message)[0]


def test_a_claim_gets_a_digest_and_changes_nothing():
    planned = plan(world(NEW))

    assert replace(planned, notices=()) == plan(world())
    command = f"pic up --acknowledge {offered(world(NEW))}"
    assert says(sentences(planned.notices), A, "prod/web", "store", command)


@pytest.mark.parametrize("tenants", Tenants)
@pytest.mark.parametrize("new", [NEW, ingress(A, namespace="store")])
def test_the_digest_moves_the_host_in_one_run_and_only_to_its_namespace(new, tenants):
    snapshot = world(ingress(A, namespace="evil", created="2020-01-01T00:00:00Z"), new)

    # For one team the move needs no digest, which then does not cover the loss of the login.
    free = int(tenants is Tenants.ONE)
    planned = plan(
        snapshot, settled(acknowledge=offered(snapshot), tenants=tenants, max_weakened=free)
    )

    assert (places(planned), planned.held) == ({A: "store"}, ())
    assert planned.register.hosts[A].namespace == "store"
    assert {it.reason for it in planned.notices} == {Reason.HOST_CONFLICT}


def test_the_host_stays_where_it_went_and_the_digest_counts_once():
    settings = settled(acknowledge=offered(world(NEW)))
    moved = plan(world(NEW), settings).register
    lives = [live(A, "store", sso=True)]
    after = cluster([OLD, NEW], lives, plan(cluster([NEW], lives, moved)).register)
    back = plan(after, settled(acknowledge=offered(after, "prod"))).register

    assert (places(plan(after)), plan(after).held) == ({A: "store"}, ())
    assert places(plan(cluster([OLD, NEW], [live(A, sso=True)], back), settings)) == {A: "prod"}


@pytest.mark.parametrize(
    "changed",
    [ingress(A, namespace="store"), replace(NEW, rules=(Rule(A),))],
    ids=["public", "broken"],
)
def test_a_claim_that_has_changed_since_leaves_the_host_as_it_is(changed):
    planned = plan(world(changed), settled(acknowledge=offered(world(NEW))))

    [resource] = planned.resources
    assert (resource.namespace, resource.spec.policy.has_login, planned.held) == ("prod", True, ())
    assert Reason.ACKNOWLEDGEMENT_UNUSED in {it.reason for it in planned.notices}


def test_the_old_ingress_is_told_to_give_the_host_up_and_gets_no_digest():
    moved = plan(world(NEW), settled(acknowledge=offered(world(NEW)))).register

    after = plan(cluster([OLD, NEW], [live(A, "store", sso=True)], moved))

    assert (places(after), after.held, after.register) == ({A: "store"}, (), moved)
    [message] = sentences(after.notices)
    assert says(message, A, "store/web")
    assert "--acknowledge" not in message
