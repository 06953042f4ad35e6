"""With `pic:autoApprove: explicit`, pic deploys what an annotation says, and holds the rest."""

from unittest.mock import Mock

import pytest

from dev.pangolin_api import Visitor
from tests.histories import dashboard, objects
from tests.histories.luck import Luck
from tests.histories.pangolin import ANN
from tests.histories.steps import Fail, Kill
from tests.support.facts import mentions
from tests.support.rebuilding import WAYS, digest, host, new_lab

HELD = {host("a"): {"weakened"}}
SSO = {"sso": "true"}
NO_SSO = {"sso": "false"}
PASSWORD = {"password_secret_ref": "door"}
BOB_ALONE = {"sso_users": "bob@example.com"}
WITH_ANN = {"sso_users": "ann@example.com, bob@example.com"}
WEBHOOK = {"rules": "allow path /webhook"}
PRIVATE = {"visibility": "private"}
REQUIRED = {"require_login": "true"}
NGINX = "nginx.ingress.kubernetes.io/"
MIDDLEWARES = "traefik.ingress.kubernetes.io/router.middlewares"
OTHERS_DENIED = "deny cidr 0.0.0.0/0, deny cidr ::/0"
ADMIN_LOGIN = {"rules": "pass path /admin/*, allow path /*"}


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
    """Check that two runs hold the host, and return why the setting does not apply."""
    again = lab.up()
    assert (run.held, again.held) == (HELD, HELD)
    assert "autoApprove has approved" not in run.out + run.err
    objections = [
        held["reason"].partition("pic:autoApprove does not apply, because ")[2]
        for held in (*run.report["held"], *again.report["held"])
    ]
    assert all(objections)
    return objections[0]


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
        (SSO, SSO | {"rules": "allow cidr 10.0.0.0/8, allow ip 192.0.2.7"}),
        (SSO | {"rules": "allow country NL"}, SSO | {"rules": "allow country NL, allow path /x"}),
        (SSO | only_from("10.0.0.0/8"), SSO | {"rules": f"pass country NL, {OTHERS_DENIED}"}),
        (SSO | REQUIRED, NO_SSO | {"require_login": "false"}),
        (SSO, NO_SSO | {"rules": "deny country AQ"}),
        (SSO, NO_SSO | {"bare": {f"{NGINX}proxy-body-size": "8m", "visibility": "external"}}),
        (SSO, NO_SSO | {"bare": {f"{NGINX}denylist-source-range": "192.0.2.0/24"}}),
        (SSO, NO_SSO | {"bare": {"author": "ann", "description": "wiki", "rules": "team-a"}}),
        (SSO, NO_SSO | PASSWORD | {"colour": "blue"}),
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
        (SSO, SSO | ADMIN_LOGIN),
        (SSO | ADMIN_LOGIN, SSO | {"rules": "allow path /*"}),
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
        (PASSWORD, "roles", ("Devs",), {"sso_roles": "Ops"}),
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

    run = deploy(lab, WITH_ANN)

    assert (run.held, ANN in read_door(lab).users, "by its password" in run.err) == ({}, True, True)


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
    middleware = {MIDDLEWARES: "red-door@kubernetescrd"}
    deploy(lab, SSO | {"bare": middleware}, "controller")

    assert mentions(assert_stays_held(lab, deploy(lab, NO_SSO, "controller")), "filter")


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


def admits_stranger(lab, word="a"):
    return any(
        route.host == host(word) and route.reach("/", Visitor()) == "open"
        for route in lab.server.routes
    )


@pytest.mark.parametrize(
    ("old", "new", "named"),
    [
        ({}, {"auth_secret": "door"}, "auth-secret"),
        ({}, {"password": "door"}, "password"),
        ({"colour": "blue"}, {"colour": "blue"}, "colour"),
        ({}, {"email_whitelist": "ann@example.com"}, "email-whitelist"),
        ({}, {"bare": {"pangolin.io/auth-secret": "door"}}, "pangolin.io/auth-secret"),
        ({}, {"bare": {"pangolim.ingress.k8s.io/guests": "ann"}}, "guests"),
        ({}, {"bare": {"sso-roles": "Ops"}}, "sso-roles"),
        ({}, {"bare": {"password-secret": "door"}}, "password-secret"),
        ({}, {"bare": {"allowed-emails": "ann@example.com"}}, "allowed-emails"),
        ({}, {"bare": {f"{NGINX}auth-url": "https://auth.example.org/"}}, "auth-url"),
        ({}, {"bare": {MIDDLEWARES: "red-door@kubernetescrd"}}, MIDDLEWARES),
        ({}, {"bare": {"example.org/oidc": "true"}}, "example.org/oidc"),
        ({}, {"rules": "pass cidr 10.0.0.0/8"}, "pass cidr 10.0.0.0/8"),
        ({}, {"rules": f"pass country NL, {OTHERS_DENIED}"}, "pass country NL"),
        ({"rules": "allow cidr 10.0.0.0/8"}, {"rules": "allow cidr 10.0.0.0/8"}, "allow cidr"),
        (REQUIRED, {}, "require-login"),
        (REQUIRED, REQUIRED, "require-login"),
    ],
    ids=str,
)
def test_the_login_stays_while_something_else_asks_for_protection(lab, old, new, named):
    # By default, an unknown key would refuse the new host.
    deploy(lab, WITH_ANN | old, foreignProtection="warn")

    objection = assert_stays_held(lab, deploy(lab, NO_SSO | new))

    door = read_door(lab)
    assert (admits_stranger(lab), door.blocked, ANN in door.users) == (False, False, True)
    assert mentions(objection, named)


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("end", ["approval", "correction"])
def test_a_wish_ends_with_the_digest_or_with_its_annotation(lab, way, end):
    # With `hold`, this Gateway's unknown software would need an approval of its own.
    lab.settings["foreignProtection"] = "warn" if way == "gateway" else "hold"
    deploy(lab, SSO, way)
    held = deploy(lab, NO_SSO | {"auth_secret": "door"}, way)
    assert not admits_stranger(lab)

    if end == "approval":
        run = lab.up("--acknowledge", digest(held, host("a")))
    else:
        run = deploy(lab, NO_SSO, way)

    # The approval ends the login, but the unknown key still keeps strangers out.
    expected = (0, 0, True) if end == "correction" else (6, 6, False)
    assert (run.code, lab.up().code, admits_stranger(lab)) == expected
    assert (deploy(lab, NO_SSO, way).code, admits_stranger(lab)) == (0, True)


@pytest.mark.parametrize("place", ["Ingress", "Gateway", "Service", "SecurityPolicy"])
def test_a_wish_counts_on_each_object_of_the_host(lab, place):
    way = "backends" if place in ("Gateway", "SecurityPolicy") else "own"
    deploy(lab, SSO, way)
    route = {"group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "name": "a"}
    misplaced = {"metadata": {"annotations": {"pangolin.ingress.k8s.io/sso": "true"}}}
    wishes = {
        "Ingress": ("red", "a2", objects.ingress("a2", {"guests": "ann"}, 80)),
        "Gateway": ("edge", "direct", objects.gateway({"guests": "ann"}, admits=True)),
        "Service": ("red", "web", objects.backend() | misplaced),
        "SecurityPolicy": ("red", "door", {"spec": {"targetRefs": [route], "oidc": {"a": "b"}}}),
    }
    lab.site.put(place, *wishes[place])

    assert mentions(assert_stays_held(lab, deploy(lab, NO_SSO, way)), place)


def test_a_middleware_that_only_compresses_is_no_wish(lab):
    lab.site.put("Middleware", "red", "zip", {"spec": {"compress": {}}})
    compressed = {"bare": {MIDDLEWARES: "red-zip@kubernetescrd"}}
    deploy(lab, SSO | compressed, "controller")

    assert (deploy(lab, NO_SSO | compressed, "controller").code, admits_stranger(lab)) == (0, True)


def test_a_misspelt_password_does_not_replace_the_login(lab):
    deploy(lab, SSO)

    deploy(lab, NO_SSO | {"pasword_secret_ref": "door"})

    assert read_door(lab).sso


def test_an_edit_of_rules_does_not_take_a_deleted_requirement_along(lab):
    deploy(lab, {"rules": "deny country AQ"})
    deploy(lab, REQUIRED | {"rules": "deny country AQ"})

    assert_stays_held(lab, deploy(lab, {"rules": "deny country BV"}))
    assert not admits_stranger(lab)


@pytest.mark.parametrize("visitors", ["country NL", "region 150", "asn AS64500", "method POST"])
def test_only_an_address_or_a_path_may_skip_a_login(lab, visitors):
    deploy(lab, SSO)
    before = read_door(lab)

    objection = assert_stays_held(lab, deploy(lab, SSO | {"rules": f"allow {visitors}"}))

    assert mentions(objection, f"allow {visitors}", f"pass {visitors}")
    assert read_door(lab) == before


def edit_many(lab, words, annotations, *flags, **settings):
    for word in words:
        lab.expose(word, **annotations)
    return lab.up(*flags, **settings)


def list_public(lab):
    return "".join(word for word in "klmnopqrstuv" if admits_stranger(lab, word))


def test_more_than_five_logins_wait_and_do_not_count_later(lab):
    edit_many(lab, "klmnopqrstu", SSO)

    six = edit_many(lab, "klmnop", NO_SSO)
    assert (len(six.held), list_public(lab)) == (6, "")
    assert all(mentions(held["reason"], "more than 5") for held in six.report["held"])

    lab.up("--acknowledge", digest(six, host("k")))
    edit_many(lab, "l", SSO, autoApprove="none")
    lab.site.lose_state("prod")
    assert (len(edit_many(lab, "qrstu", NO_SSO).held), list_public(lab)) == (4, "kqrstu")
    lab.site.pause(hours=24)
    assert (len(edit_many(lab, "l", NO_SSO).held), list_public(lab)) == (4, "klqrstu")


def test_a_slow_rollout_opens_five_hosts_and_the_next_waits_however_long(lab):
    edit_many(lab, "klmnopq", SSO)

    codes = [edit_many(lab, word, NO_SSO).code for word in "klmno"]
    lab.site.pause(hours=23)
    sixth = edit_many(lab, "p", NO_SSO)
    assert (codes, set(sixth.held), list_public(lab)) == ([0] * 5, {host("p")}, "klmno")

    lab.site.pause(hours=1)
    assert (set(edit_many(lab, "q", NO_SSO).held), list_public(lab)) == ({host("p")}, "klmnoq")
    lab.up("--acknowledge", digest(sixth, host("p")))
    assert list_public(lab) == "klmnopq"


def test_a_host_that_has_its_login_again_or_was_approved_does_not_count(lab):
    edit_many(lab, "klmnopq", SSO)
    edit_many(lab, "klmno", NO_SSO)
    edit_many(lab, "k", SSO)
    lab.up("--acknowledge", digest(edit_many(lab, "p", {}), host("p")))

    assert (edit_many(lab, "q", NO_SSO).code, list_public(lab)) == (0, "lmnopq")


def test_only_logins_that_the_setting_would_remove_count(lab):
    edit_many(lab, "klmnopq", SSO)
    lab.expose("p")
    lab.expose("q", **BOB_ALONE)

    run = edit_many(lab, "klmno", NO_SSO)

    assert (set(run.held), list_public(lab)) == ({host("p")}, "klmno")


def test_max_weakened_still_approves_more_than_five(lab):
    edit_many(lab, "klmnop", SSO)

    assert (edit_many(lab, "klmnop", NO_SSO, maxWeakened=6).code, list_public(lab)) == (0, "klmnop")


def test_a_hold_does_not_advise_a_setting_that_would_not_help(lab):
    lab.settings["autoApprove"] = "none"
    edit_many(lab, "klmnop", SSO)

    run = edit_many(lab, "klmnop", NO_SSO)

    assert (len(run.held), "autoApprove" in run.out + run.err) == (6, False)


def test_a_held_removal_says_why_the_setting_does_not_apply(lab):
    deploy(lab, SSO)
    lab.delete("a")

    [held] = lab.up(maxRemovals=0, maxRemovalRatio=0).report["held"]

    assert mentions(held["reason"], "pic:autoApprove does not apply", "deletion")
