"""Tests which hosts pic refuses if `pic:foreignProtection` is not set."""

import pytest

from dev.gateway_api.objects import HOST, gateway, named, route
from pic.model.ingress import UNLISTED
from pic.model.notices import Reason, Verdict
from pic.planning.sources.annotations import PREFIX
from pic.settings.chart_values import settings_of
from pic.settings.parse import ForeignProtection, parse
from tests.support import api, controllers, hand_made
from tests.support.publishing import publishing
from tests.support.routes import EXPOSED, World, ingress, with_metadata
from tests.support.wording import says

NGINX = controllers.NGINX
LOGIN = {f"{NGINX}auth-url": "https://sso.example.com"}
LIST = {f"{NGINX}whitelist-source-range": "10.0.0.0/8"}


def having(annotations, **metadata):
    return with_metadata(ingress(), annotations=annotations, **metadata)


@pytest.mark.parametrize("written", [LOGIN, LIST, {controllers.MIDDLEWARES: "auth@file"}])
def test_a_new_host_is_refused_unless_the_setting_is_warn(written):
    assert World().see(having(written)) == {}
    assert World(foreignProtection="").see(having(written)) == {}
    assert World(foreignProtection="warn").see(having(written)) == EXPOSED


def test_the_warning_has_the_outcome_and_both_cures():
    world = World()
    world.see(having(LOGIN))

    assert says(world.notices, "auth-url", "not exposed", f"{PREFIX}sso", "pic:foreignProtection")


def test_each_cure_exposes_the_host():
    assert World().see(having(LOGIN | {f"{PREFIX}sso": "true"})) == {HOST: "login"}
    assert World(defaultLogin=True).see(having(LOGIN)) == {HOST: "login"}
    assert World().see(having(LOGIN | {f"{PREFIX}sso": "false"})) == EXPOSED


@pytest.mark.parametrize(
    "written",
    [
        {f"{NGINX}denylist-source-range": "192.0.2.0/24"},
        {f"{NGINX}enable-modsecurity": "true"},
        {f"{PREFIX}colour": "blue"},
    ],
)
def test_only_hold_refuses_a_host_that_was_public_before(written):
    assert World().see(having(written)) == EXPOSED
    assert World(foreignProtection="hold").see(having(written)) == {}


def test_a_policy_of_the_gateway_counts_but_an_unread_one_does_not():
    targets = [{"kind": "Gateway", "name": "public"}]
    policy = named("SecurityPolicy", "edge/guard", {"targetRefs": targets, "oidc": {"a": "b"}})
    unread = {"kind": "SecurityPolicy", "metadata": {"name": UNLISTED}}

    assert World().see(gateway(), route(), policy) == {}
    assert World().see(gateway(), route(), unread) == EXPOSED


def test_a_live_host_stays_as_it_is_with_a_warning():
    world = World(foreignProtection="warn").deploy(having(LOGIN))
    del world.values["foreignProtection"]

    assert world.see(having(LOGIN)) == EXPOSED
    assert not world.changes.updated
    assert [it.reason for it in world.plan.notices] == [Reason.FOREIGN_PROTECTION]


def test_a_host_that_moves_to_another_namespace_is_not_new():
    world = World(tenants="one").deploy(ingress())

    assert world.see(having(LOGIN, namespace="team", uid="other")) == EXPOSED
    assert [it.namespace for it in world.plan.resources] == ["team"]


def test_a_host_behind_an_ingress_controller_only_gets_a_warning():
    with controllers.stack_with_traefik() as stack:
        stack.site.put("IngressClass", "", "traefik", {"spec": {"controller": "traefik.io/x"}})
        stack.exposed(theirs={"konghq.com/plugins": "key-auth"})

        assert stack.diff()["created"] == stack.diff(foreignProtection="warn")["created"]
        assert stack.notices() == stack.notices(foreignProtection="warn")


@pytest.mark.parametrize(
    ("backend", "held"), [(hand_made.WEB, []), (hand_made.ELSEWHERE, [Verdict.WEAKENED])]
)
def test_a_take_over_is_not_new_and_is_held_if_it_bypasses_the_old_backend(tmp_path, backend, held):
    with publishing(tmp_path, take_over=(hand_made.HOST,)) as publisher:
        publisher.ingresses(with_metadata(api.ingress("web", hand_made.HOST), annotations=LOGIN))
        made = hand_made.HandMade.of(publisher.server, targets=[backend])

        plan = publisher.deploy().plan

        assert [it.verdict for it in plan.held] == held
        assert (made.row().nice_id == made.nice_id) is bool(held)


def test_the_chart_sets_a_value_only_if_its_user_does():
    values = {"pangolin": {"url": "https://pangolin.example.com"}}
    warning = values | {"settings": {"foreignProtection": "warn"}}

    found = [parse(settings_of(it), {})[0].foreign_protection for it in (values, warning)]

    assert found == [None, ForeignProtection.WARN]
