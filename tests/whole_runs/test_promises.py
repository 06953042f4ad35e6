"""Checks each promise of docs/safety.md, in its order, by what visitors get from Pangolin."""

import pytest

from dev.pangolin_api import Visitor
from tests.histories import dashboard
from tests.histories.luck import Luck
from tests.histories.pangolin import ANN, BOB, OPS
from tests.histories.steps import Fail
from tests.support.rebuilding import digest, host, new_lab

DONE, NOT_READY, HELD = 0, 6, 8
A, B = host("a"), host("b")


@pytest.fixture
def lab():
    """Provide a stack that has deployed the host A for Ann and the role Devs, and B for all."""
    with new_lab() as lab:
        lab.settings["targets"] = ["pangolin-api"]
        lab.expose("a", sso_users="ann@example.com", sso_roles="Devs")
        lab.expose("b")
        assert lab.up().code == DONE
        yield lab


def list_admitted_users(lab):
    return [user for user in (ANN, BOB) if lab.server.reach(A, "/", Visitor(user=user)) == "open"]


def read_backend_namespaces(lab, word):
    (live,) = dashboard.lives(lab.server.store, word)
    return live.backends


def test_a_host_opens_to_more_visitors_only_with_an_approval(lab):
    lab.expose("a", sso_users="ann@example.com, bob@example.com", sso_roles="Devs")

    held = lab.up()
    assert (held.code, list_admitted_users(lab)) == (HELD, [ANN])

    approved = lab.up(acknowledge=digest(held, A))
    assert (approved.code, list_admitted_users(lab)) == (DONE, [ANN, BOB])


def test_neither_a_hold_nor_a_mistake_delays_a_change_that_keeps_visitors_out(lab):
    lab.expose("a", sso_users="bob@example.com", sso_roles="Devs")
    lab.expose("b", sso="true", backend_scheme="htps")

    assert (lab.up().code, list_admitted_users(lab), lab.server.reach(B)) == (HELD, [], "login")


def test_a_host_stays_with_its_namespace(lab):
    del lab.settings["hostPolicy"]  # it would approve the move
    lab.expose("b", namespace="blue")
    lab.up()
    assert read_backend_namespaces(lab, "b") == {"red"}

    lab.delete("b")
    lab.up()
    held = lab.up()
    assert (held.code, lab.server.reach(B)) == (HELD, "nothing")

    lab.up(acknowledge=digest(held, B))
    assert read_backend_namespaces(lab, "b") == {"blue"}


def test_the_status_fails_while_a_host_admits_someone_whom_its_annotations_refuse(lab):
    intruder = Visitor(user=BOB, roles=(OPS,))

    dashboard.edit(lab.server, "a", "roles", ("Devs", "Ops"))
    assert (lab.server.reach(A, "/", intruder), lab.pic("status").code) == ("open", NOT_READY)

    lab.up("--full")
    assert (lab.server.reach(A, "/", intruder), lab.pic("status").code) == ("login", DONE)


def test_pic_catches_up_after_an_outage(lab):
    lab.expose("b", sso="true")
    lab.server.luck = Luck(Fail(of="write", after=0, status=500, effect=False, once=False))
    assert lab.up().code != DONE
    assert lab.server.reach(B) == "open"

    lab.server.luck = Luck()

    assert (lab.up().code, lab.server.reach(B), list_admitted_users(lab)) == (DONE, "login", [ANN])


def test_a_password_from_the_dashboard_is_deleted_only_with_an_approval(lab):
    dashboard.edit(lab.server, "b", "password", value=True)
    ids = lab.ids
    lab.delete("b")

    held = lab.up()
    assert (held.code, lab.ids) == (HELD, ids)
    assert lab.server.reach(B) != "open"

    approved = lab.up(acknowledge=digest(held, B))
    assert (approved.code, list(lab.ids)) == (DONE, [A])
