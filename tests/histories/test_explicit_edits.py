"""With `pic:autoApprove: explicit`, pic deploys what an annotation says, and holds the rest."""

from unittest.mock import Mock

import pytest

from tests.histories import dashboard, objects
from tests.histories.luck import Luck
from tests.histories.pangolin import ANN
from tests.histories.steps import Fail, Kill
from tests.support.facts import mentions
from tests.support.rebuilding import WAYS, host, new_lab

HELD = {host("a"): {"weakened"}}
SSO = {"sso": "true"}
NO_SSO = {"sso": "false"}
PASSWORD = {"password_secret_ref": "door"}
BOB_ALONE = {"sso_users": "bob@example.com"}
WITH_ANN = {"sso_users": "ann@example.com, bob@example.com"}
WEBHOOK = {"rules": "allow path /webhook"}
PRIVATE = {"visibility": "private"}


def only_from(network):
    return {"rules": f"allow cidr {network}, deny cidr 0.0.0.0/0, deny cidr ::/0"}


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.settings |= {
            "hostPolicy": {name: ["*.example.com"] for name in ("red", "blue")},
            "readSecrets": True,
            "autoApprove": "explicit",
        }
        lab.site.put("Secret", "red", "door", objects.secret("red", "first"))
        lab.expose("c", namespace="blue")
        yield lab


def deploy(lab, annotations, way="own", **settings):
    lab.expose("a", way, **annotations)
    return lab.up(**settings)


def read_door(lab):
    return dashboard.lives(lab.server.store, "a")[0].door


def assert_stays_held(lab, run):
    assert (run.held, lab.up().held) == (HELD, HELD)
    assert "autoApprove" not in run.out + run.err


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (SSO, {"sso_roles": "Ops"}),
        ({"whitelist_emails": "a@example.org"}, {"whitelist_emails": "*@example.org"}),
        (PASSWORD, SSO),
        (PASSWORD, BOB_ALONE),
        (SSO, SSO | PASSWORD),
        (SSO, SSO | WEBHOOK),
        (only_from("203.0.113.0/24"), only_from("198.51.100.0/24")),
        ({"rules": "deny country AQ"}, {"rules": "deny country BV"}),
        (SSO, NO_SSO),
        (BOB_ALONE, NO_SSO),
        (SSO, NO_SSO | only_from("203.0.113.0/24")),
        ({"block_access": "true"}, {"block_access": "false"}),
        (PRIVATE, SSO | {"visibility": "public"}),
    ],
    ids=str,
)
def test_an_explicit_edit_is_deployed_and_reported(lab, old, new):
    deploy(lab, old)
    before = read_door(lab)

    run = deploy(lab, new)

    assert (run.code, read_door(lab) != before) == (0, True)
    assert mentions(run.out + run.err, "pic:autoApprove has approved")
    register = lab.register
    assert (lab.up().code, lab.register) == (0, register)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (SSO, {}),
        (SSO, {"Sso": "false"}),
        (PASSWORD, NO_SSO),
        (SSO | PASSWORD, NO_SSO),
        (NO_SSO | BOB_ALONE, {"sso": "no"}),
        (SSO, SSO | {"rules": "allow path /*"}),
        (SSO, SSO | {"rules": "allow cidr 0.0.0.0/1, allow cidr 128.0.0.0/1"}),
        (only_from("203.0.113.0/24"), {"rules": "allow cidr 203.0.113.0/24"}),
        (BOB_ALONE | {"rules": "deny country AQ"}, WITH_ANN),
        (BOB_ALONE | {"block_access": "true"}, WITH_ANN),
        (SSO, NO_SSO | {"rules": "allow cidr 203.0.113.0/24"}),
        (PRIVATE, SSO),
        (PRIVATE, NO_SSO | {"visibility": "public"}),
    ],
    ids=str,
)
def test_what_no_new_value_asks_for_is_held_with_all_other_widenings(lab, old, new):
    deploy(lab, old)
    before = read_door(lab)

    assert_stays_held(lab, deploy(lab, new))
    assert read_door(lab) == before


@pytest.mark.parametrize("way", WAYS)
def test_a_hold_names_the_setting_that_then_deploys_it(lab, way):
    deploy(lab, BOB_ALONE, way, autoApprove="none")

    run = deploy(lab, WITH_ANN, way, autoApprove="none")

    assert run.held == HELD
    assert "pic:autoApprove" in run.report["held"][0]["reason"]
    assert (lab.up().code, ANN in read_door(lab).users) == (0, True)


@pytest.mark.parametrize(
    ("old", "part", "value", "new"),
    [
        ({}, "sso", True, NO_SSO),
        ({}, "blocked", True, {"block_access": "false"}),
        ({}, "password", True, WEBHOOK),
        ({}, "password", True, PASSWORD),
        ({}, "password", True, SSO),
        (SSO, "roles", ("Devs",), {"sso_roles": "Ops"}),
        (SSO, "rules", ("deny path /admin/*",), SSO | WEBHOOK),
        (PRIVATE, "client", True, SSO | {"visibility": "public"}),
    ],
    ids=str,
)
def test_no_edit_overrides_the_dashboard(lab, old, part, value, new):
    deploy(lab, old)
    dashboard.edit(lab.server, "a", part, value)
    lab.up("--full")

    assert_stays_held(lab, deploy(lab, new))


def test_a_colleague_joins_beside_a_password_from_the_dashboard(lab):
    deploy(lab, BOB_ALONE)
    dashboard.edit(lab.server, "a", "password", value=True)

    assert (deploy(lab, WITH_ANN).code, ANN in read_door(lab).users) == (0, True)


@pytest.mark.parametrize("is_deleted", [True, False])
def test_the_login_of_another_ingress_does_not_just_vanish(lab, is_deleted):
    lab.site.put("Ingress", "red", "a2", objects.ingress("a2", SSO, 80))
    deploy(lab, {})
    lab.site.put("Ingress", "red", "a2", objects.ingress("a2", {}, 80))
    if is_deleted:
        lab.delete("a2")

    assert_stays_held(lab, deploy(lab, NO_SSO))


@pytest.mark.parametrize("way", ["gateway", "backends"])
@pytest.mark.parametrize("of_route", [{}, NO_SSO], ids=str)
def test_an_edit_of_a_gateway_is_held(lab, way, of_route):
    name = "public" if way == "gateway" else "direct"
    lab.site.put("Gateway", "edge", name, objects.gateway(SSO, admits=True))
    deploy(lab, {}, way)
    lab.site.put("Gateway", "edge", name, objects.gateway(NO_SSO, admits=True))

    assert_stays_held(lab, deploy(lab, of_route, way))


@pytest.mark.parametrize("is_closed", [True, False])
def test_a_return_is_held(lab, is_closed):
    deploy(lab, SSO)
    dashboard.edit(lab.server, "a", "link", is_closed)
    lab.delete("a")
    lab.up()

    assert_stays_held(lab, deploy(lab, NO_SSO))


def test_a_widening_in_a_move_is_held(lab):
    lab.settings["defaultLogin"] = True
    deploy(lab, {})
    lab.delete("a")
    lab.expose("a", namespace="blue", **BOB_ALONE)

    assert_stays_held(lab, lab.up())


def test_an_edit_is_held_without_a_record(lab):
    deploy(lab, SSO)
    lab.rebuild()
    lab.expose("c", namespace="blue")

    assert_stays_held(lab, deploy(lab, NO_SSO))


def test_an_edit_is_held_if_a_login_of_the_proxy_goes_with_it(lab):
    lab.site.put("Middleware", "red", "door", {"spec": {"basicAuth": {"secret": "users"}}})
    middleware = {"traefik.ingress.kubernetes.io/router.middlewares": "red-door@kubernetescrd"}
    deploy(lab, SSO | {"bare": middleware}, "controller")

    assert_stays_held(lab, deploy(lab, NO_SSO, "controller"))


def test_an_approved_edit_gets_one_event(lab, monkeypatch):
    cluster = lab.site.cluster
    answer = Mock(wraps=cluster.answer)
    monkeypatch.setattr(cluster, "answer", answer)
    lab.settings["events"] = True

    for annotations in (BOB_ALONE, WITH_ANN, WITH_ANN):
        deploy(lab, annotations)

    events = [call.args[2] for call in answer.call_args_list if call.args[1].endswith("/events")]
    [message] = (event["message"] for event in events if event["reason"] == "AutoApproved")
    assert mentions(message, "pic:autoApprove", "ann@example.com")


def test_the_default_login_ends_with_an_annotation(lab):
    lab.settings["defaultLogin"] = True
    deploy(lab, {})

    assert (deploy(lab, NO_SSO).code, read_door(lab).sso) == (0, False)


def test_an_edit_waits_for_its_secret(lab):
    deploy(lab, SSO)
    deploy(lab, SSO | {"password_secret_ref": "late"})
    lab.site.put("Secret", "red", "late", objects.secret("red", "first"))

    assert (lab.up().code, bool(read_door(lab).password)) == (0, True)


def test_edits_of_a_kept_host_count(lab):
    deploy(lab, {})
    lab.site.delete("Service", "red", "web")
    deploy(lab, {"block_access": "true"})
    deploy(lab, {"block_access": "false"})
    lab.site.put("Service", "red", "web", objects.backend())

    assert (lab.up().code, read_door(lab).blocked) == (0, False)


@pytest.mark.parametrize("trouble", [Kill(after=0, of="write"), Fail(0, of="write", status=403)])
def test_the_next_run_finishes_an_edit_that_has_failed(lab, trouble):
    deploy(lab, SSO)
    lab.expose("a", **NO_SSO)
    lab.server.luck = Luck(trouble)
    lab.site.up("prod", lab.settings, full=False)
    assert lab.server.luck.struck
    lab.server.luck = Luck()

    assert (lab.up().code, read_door(lab).sso) == (0, False)
    dashboard.edit(lab.server, "a", "sso", value=True)
    assert_stays_held(lab, lab.up())
