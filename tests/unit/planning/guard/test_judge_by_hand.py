"""Tests that a host with a login from the dashboard does not come back public."""

import pytest

from pic.model.notices import Verdict
from tests.support.api import ingress
from tests.support.publishing import HOST, publishing

OTHER = ingress("other", "other.example.com")
LOCKS = {
    "password": {"password": "made by hand"},
    "pincode": {"pincode": "246810"},
    "header-auth": {"user": "visitor", "password": "made by hand", "extendedCompatibility": True},
}


@pytest.fixture
def publisher(tmp_path):
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST), OTHER)
        publisher.deploy()
        yield publisher


def lock(publisher, kind="password", body=None):
    path = f"/resource/{publisher.id_of()}/{kind}"
    assert publisher.server.ask("POST", path, body or LOCKS[kind]).status < 300


def go_and_return(publisher, returning):
    publisher.ingresses(OTHER)
    for held in publisher.deploy().plan.held:
        publisher.deploy(acknowledge=held.digest)
    publisher.ingresses(returning, OTHER)
    return publisher.deploy()


@pytest.mark.slow
@pytest.mark.parametrize("kind", LOCKS)
def test_it_stays_unpublished_until_that_is_acknowledged(publisher, kind):
    lock(publisher, kind)

    [held] = go_and_return(publisher, ingress("web", HOST)).plan.held

    assert (held.verdict, publisher.server.reach(HOST)) == (Verdict.WEAKENED, "nothing")
    assert publisher.deploy().plan.held == (held,)
    assert publisher.deploy(acknowledge=held.digest).plan.held == ()
    assert publisher.server.reach(HOST) == "open"
    assert publisher.deploy().plan.held == ()


def test_another_login_in_its_place_waits_too(publisher):
    lock(publisher)

    [held] = go_and_return(publisher, ingress("web", HOST, sso="true")).plan.held

    assert (held.new, publisher.server.reach(HOST)) == ("sso added", "nothing")


def test_a_resource_that_was_deleted_in_the_dashboard_is_not_made_again_without_it(publisher):
    lock(publisher)
    serial = publisher.read_context().memory.find_entry(HOST).serial
    noted = publisher.deploy()
    assert (noted.changes.updated, noted.plan.register.hosts[HOST].serial) == ((), serial)
    publisher.client.delete_resource(publisher.id_of())

    assert len(publisher.deploy().plan.held) == 1
    assert publisher.server.reach(HOST) == "nothing"


def test_a_credential_that_was_removed_in_the_dashboard_is_forgotten(publisher):
    lock(publisher)
    publisher.deploy()
    lock(publisher, body={"password": None})

    assert go_and_return(publisher, ingress("web", HOST)).plan.held == ()
    assert publisher.server.reach(HOST) == "open"
