"""Tests which hosts pic refuses if `pic:foreignProtection` is not set."""

import pytest

from dev.gateway_api.objects import HOST, gateway, named, route
from pic.model.ingress import UNLISTED
from pic.model.notices import Reason, Verdict
from pic.planning.sources.annotations import PREFIX
from pic.settings.chart_values import derive_settings
from pic.settings.parse import ForeignProtection, parse
from tests.histories import dashboard
from tests.support import api, controllers, hand_made
from tests.support.homelab import Homelab
from tests.support.publishing import publishing
from tests.support.routes import EXPOSED, World, ingress, with_metadata
from tests.support.wording import says

NGINX = controllers.NGINX
LOGIN = {f"{NGINX}auth-url": "https://sso.example.com"}
LIST = {f"{NGINX}whitelist-source-range": "10.0.0.0/8"}


def having(annotations, **metadata):
    return with_metadata(ingress(), annotations=annotations, **metadata)


@pytest.mark.parametrize(
    "written",
    [
        LOGIN,
        LIST,
        {controllers.MIDDLEWARES: "auth@file"},
        {"ingress.pomerium.io/policy": "- allow: {}"},
        {"k8s.ngrok.com/bindings": "internal"},
        {"higress.io/whitelist-source-range": "10.0.0.0/8"},
    ],
)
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
    ],
)
def test_the_default_refuses_a_host_that_was_public_before(written):
    assert World(foreignProtection="warn").see(having(written)) == EXPOSED
    assert World().see(having(written)) == {}


def test_a_policy_of_the_gateway_counts_and_so_does_an_unread_one():
    targets = [{"kind": "Gateway", "name": "public"}]
    policy = named("SecurityPolicy", "edge/guard", {"targetRefs": targets, "oidc": {"a": "b"}})
    unread = {"kind": "SecurityPolicy", "metadata": {"name": UNLISTED}}

    assert World().see(gateway(), route(), policy) == {}
    assert World().see(gateway(), route(), unread) == {}


def test_a_live_host_is_blocked_once_the_setting_no_longer_excuses_its_login():
    world = World(foreignProtection="warn").deploy(having(LOGIN))
    del world.values["foreignProtection"]

    assert world.see(having(LOGIN)) == {"app.example.com": "blocked"}
    reasons = {it.reason for it in world.plan.notices}
    assert reasons >= {Reason.FOREIGN_PROTECTION, Reason.PROTECTION_MISSING}


def test_a_move_to_another_namespace_does_not_publish_a_protected_backend():
    world = World(tenants="one").deploy(ingress())
    moved = {"namespace": "team", "uid": "other"}

    assert world.see(having(LOGIN, **moved)) == {}
    assert world.see(having(LOGIN | {f"{PREFIX}sso": "false"}, **moved)) == EXPOSED
    assert [it.namespace for it in world.plan.resources] == ["team"]


@pytest.mark.parametrize("setting", ["", "hold"])
def test_a_protecting_word_under_an_unknown_prefix_refuses_a_new_host(setting):
    world = World(foreignProtection=setting)
    guess = {"example.org/auth-url": "https://sso.example.com"}

    assert world.see(having(guess)) == {}
    assert says(world.notices, "ForeignProtection", "example.org/auth-url")
    assert world.see(having(guess | LOGIN)) == {}
    assert world.see(having(guess | {f"{PREFIX}sso": "false"})) == EXPOSED
    assert not world.plan.notices


@pytest.mark.parametrize("setting", ["", "hold"])
def test_the_name_of_a_policy_is_not_taken_for_an_annotation_of_an_unknown_tool(setting):
    targets = [{"kind": "Gateway", "name": "public"}]
    policy = named("SecurityPolicy", "edge/oidc", {"targetRefs": targets, "oidc": {"a": "b"}})

    assert World(foreignProtection=setting).see(gateway(), route(), policy) == {}


@pytest.mark.parametrize(
    ("backend", "held"), [(hand_made.WEB, []), (hand_made.ELSEWHERE, [Verdict.WEAKENED])]
)
def test_with_warn_a_take_over_is_held_if_it_bypasses_the_old_backend(tmp_path, backend, held):
    with publishing(
        tmp_path, take_over=(hand_made.HOST,), foreign_protection=ForeignProtection.WARN
    ) as publisher:
        publisher.ingresses(with_metadata(api.ingress("web", hand_made.HOST), annotations=LOGIN))
        made = hand_made.HandMade.of(publisher.server, targets=[backend])

        plan = publisher.deploy().plan

        assert [it.verdict for it in plan.held] == held
        assert (made.row().nice_id == made.nice_id) is bool(held)


def deploy_wiki(folder, from_dashboard, **settings):
    lab = Homelab(folder)
    lab.project(**settings)
    lab.ingress("red/stays", "c", class_name="pangolin")
    lab.ingress("red/wiki", "a", class_name="pangolin")
    lab.deploy()
    dashboard.edit(lab.server, "a.example.com", from_dashboard, value=True)
    return lab


def put_with_login(lab, name, path="/"):
    body = lab.ingress(f"red/{name}", "a", class_name="pangolin", path=path)
    lab.put("Ingress", "red", name, with_metadata(body, annotations=LOGIN))


@pytest.mark.slow
@pytest.mark.parametrize("setting", ["", "hold"])
@pytest.mark.parametrize(("from_dashboard", "stays_closed"), [("link", True), ("password", False)])
def test_a_closed_host_does_not_return_as_a_public_one(
    tmp_path, setting, from_dashboard, stays_closed
):
    lab = deploy_wiki(tmp_path, from_dashboard, foreignProtection=setting)

    def is_blocked_after_a_run():
        lab.deploy()
        (live,) = dashboard.lives(lab.server.store, "a.example.com")
        return live.door.blocked

    lab.delete("Ingress", "red", "wiki")
    assert is_blocked_after_a_run()
    put_with_login(lab, "wiki")
    assert [is_blocked_after_a_run(), is_blocked_after_a_run()] == [stays_closed] * 2
    lab.ingress("red/wiki", "a", class_name="pangolin")
    assert not is_blocked_after_a_run()


@pytest.mark.parametrize("from_dashboard", ["link", "password"])
def test_a_protected_path_stays_closed_beside_what_the_dashboard_has_added(
    tmp_path, from_dashboard
):
    lab = deploy_wiki(tmp_path, from_dashboard)
    put_with_login(lab, "admin", "/admin")

    lab.deploy()

    (live,) = dashboard.lives(lab.server.store, "a.example.com")
    serving = [target for target in lab.server.store.targets.values() if target["port"] != 1]
    assert ("/admin" in str(serving), live.door.blocked) == (False, False)


def test_the_chart_sets_a_value_only_if_its_user_does():
    values = {"pangolin": {"url": "https://pangolin.example.com"}}
    warning = values | {"settings": {"foreignProtection": "warn"}}

    found = [parse(derive_settings(it), {})[0].foreign_protection for it in (values, warning)]

    assert found == [ForeignProtection.HOLD, ForeignProtection.WARN]
