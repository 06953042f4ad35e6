"""A green run means that nobody gets in whom the annotations do not name, whoever has edited."""

import re

import pytest

from tests.histories import dashboard, doors, objects
from tests.histories.luck import Luck
from tests.histories.pangolin import ADMIN, ANN, BOB, DEVS, OPS
from tests.histories.steps import Kill
from tests.support.visits import FAILED, HELD, HOST, OK, SHUT, rule, visited_host

ROLE = {"sso_roles": "Ops"}
TEAM = {"sso_users": "ann@example.com, bob@example.com"}
HAND_WORD = doors.secret("password", doors.HAND)
ADMIN_SERVICE = "admin.red.svc.cluster.local"
DOMAIN = ("*@example.org",)
CHECK = {
    "hcEnabled": True,
    "hcPath": "/up",
    "hcInterval": 30,
    "hcPort": 80,
    "hcHostname": "web.red.svc.cluster.local",
    "hcMethod": "GET",
    "hcMode": "http",
    "hcScheme": "http",
    "hcHealth": "healthy",
}


@pytest.fixture
def app():
    with visited_host() as visited:
        yield visited


def start(app, paths=None, **annotations):
    app.write(paths, **annotations)
    app.deploy()


def put_gateway(app, annotations):
    app.site.put("Gateway", "edge", "direct", objects.gateway(annotations, admits=True))


def accept(app, run):
    return app.up("--acknowledge", ",".join(re.findall(r"--acknowledge (\w+)", run.err)))


@pytest.mark.parametrize(
    ("annotations", "part", "value", "named"),
    [
        (ROLE, "password", True, "password-secret-ref"),
        (TEAM, "whitelist", DOMAIN, "*@example.org"),
        ({"password_secret_ref": "door"}, "whitelist", DOMAIN, "whitelist-emails"),
        ({"whitelist_emails": "kim@example.org"}, "password", True, "password-secret-ref"),
        (ROLE | {"visibility": "private"}, "client", True, "machine clients"),
    ],
)
def test_a_further_way_in_fails_each_run_until_it_is_accepted(app, annotations, part, value, named):
    start(app, **annotations)
    app.edit(part, value)
    before = dashboard.lives(app.server.store, HOST)

    runs = [app.up(), app.up()]

    assert [(run.code, named in run.err) for run in runs] == [(FAILED, True)] * 2
    assert (app.say("status")[0], named in app.say("diff")[1]) == (FAILED, True)
    assert (accept(app, runs[1]).code, app.up().code) == (OK, OK)
    assert dashboard.lives(app.server.store, HOST) == before


def test_an_accepted_password_excuses_no_whitelist(app):
    start(app, **ROLE)
    app.edit("password", value=True)
    accept(app, app.up())

    app.edit("whitelist", DOMAIN)

    assert app.up().code == FAILED


@pytest.mark.parametrize("annotations", [{}, {"sso": "true"}, {"rules": "deny path /x/*"}])
def test_without_named_visitors_the_dashboard_chooses(app, annotations):
    start(app, **annotations)
    app.edit("password", value=True)

    assert (app.job().code, app.admits(password=HAND_WORD)) == (OK, True)


def test_a_share_link_fails_no_run(app):
    start(app, **ROLE)
    app.edit("link", value=True)

    assert (app.job().code, app.say("status")[0]) == (OK, OK)


def test_a_private_resource_with_the_same_host_fails(app):
    start(app, **ROLE)
    dashboard.create(app.server, "b", {"roles": ("Devs",)}, private=True)
    next(iter(app.server.store.private.values())).update(subdomain="a", fullDomain=HOST)

    run = app.up()

    assert (run.code, "a private resource has the same host" in run.err) == (FAILED, True)


@pytest.mark.parametrize(
    ("annotations", "edit", "old", "new"),
    [
        (ROLE, ("roles", ("Devs",)), {"roles": (OPS,)}, {"roles": (DEVS,)}),
        (
            {"whitelist_emails": "eve@example.org"},
            ("whitelist", ("joe@example.org",)),
            {"email": "eve@example.org"},
            {"email": "joe@example.org"},
        ),
        (
            {"sso": "true", "rules": "allow ip 192.0.2.1"},
            ("rules", ("allow ip 192.0.2.2",)),
            {"ip": "192.0.2.1"},
            {"ip": "192.0.2.2"},
        ),
    ],
    ids=["role", "only address", "rule"],
)
def test_a_replaced_entry_returns_only_with_an_approval(app, annotations, edit, old, new):
    app.settings["autoApprove"] = "explicit"
    start(app, **annotations)
    app.edit(*edit)

    app.up()
    run = app.up()

    assert (bool(run.report["held"]), app.admits(**old), app.admits(**new)) == (True, False, False)
    assert (app.approve(run).code, app.admits(**old), app.admits(**new)) == (OK, True, False)


@pytest.mark.parametrize(
    ("old", "edit", "new", "visitor"),
    [
        (ROLE, ("roles", ("Devs",)), {"sso_roles": "Devs"}, {"roles": (DEVS,)}),
        (
            {"sso": "true", "rules": "allow ip 192.0.2.1"},
            ("rules", ("allow ip 192.0.2.2",)),
            {"sso": "true", "rules": "allow ip 192.0.2.2"},
            {"ip": "192.0.2.2"},
        ),
    ],
)
def test_an_annotation_that_agrees_with_a_replacement_needs_no_approval(
    app, old, edit, new, visitor
):
    start(app, **old)
    app.edit(*edit)

    app.write(**new)

    assert (app.up().code, app.admits(**visitor), app.is_settled()) == (OK, True, True)


@pytest.mark.parametrize(("kept", "code"), [("", OK), (", eve@example.org", HELD)])
def test_a_new_address_ends_the_block_of_an_emptied_whitelist(app, kept, code):
    app.settings["autoApprove"] = "explicit"
    start(app, whitelist_emails="eve@example.org")
    app.edit("whitelist", ("lee@example.org",))
    app.up()

    app.write(whitelist_emails=f"lee@example.org{kept}")

    assert [app.up().code, app.up().code] == [code] * 2
    assert app.admits(email="lee@example.org")
    assert not any(
        app.admits(**it) for it in ({"email": "eve@example.org"}, {"roles": (ADMIN,)}, {})
    )


def test_an_allow_that_the_dashboard_has_widened_is_repaired(app):
    start(app, rules=f"allow cidr 10.1.0.0/16, {SHUT}")
    app.edit("rules", ("allow cidr 10.0.0.0/8", *SHUT.split(", ")))

    assert (app.up().code, app.admits(ip="10.1.0.1"), app.admits(ip="10.2.0.1")) == (
        OK,
        True,
        False,
    )


def test_a_removed_name_from_the_dashboard_is_told_with_its_annotation(app):
    start(app, **ROLE)
    app.edit("roles", ("Ops", "Devs"))

    run = app.up()

    assert (run.code, app.admits(roles=(DEVS,))) == (OK, False)
    assert re.search(r"role Devs .*dashboard.*/sso-roles", " ".join(run.err.split()))
    assert "Devs" not in app.up().err


def take_bob_off_and_add_ann(app):
    start(app, sso_users="bob@example.com")
    app.edit("users", ())
    app.up()
    app.write(**TEAM)
    return app.up()


def test_a_newcomer_does_not_wait_for_a_return(app):
    app.settings["autoApprove"] = "explicit"

    run = take_bob_off_and_add_ann(app)

    (held,) = run.report["held"]
    assert (run.code, app.admits(user=ANN), app.admits(user=BOB)) == (HELD, True, False)
    assert "no longer has user bob@example.com. " in held["reason"]
    assert "ann@" not in held["reason"]


@pytest.mark.parametrize(("name", "admitted"), [("ann", (True, False)), ("bob", (False, True))])
def test_a_return_and_a_newcomer_have_a_digest_each(app, name, admitted):
    run = take_bob_off_and_add_ann(app)
    (digest,) = (it["digest"] for it in run.report["held"] if f"user {name}@" in it["reason"])

    run = app.up("--acknowledge", digest)

    assert (run.code, (app.admits(user=ANN), app.admits(user=BOB))) == (HELD, admitted)
    assert (app.approve(run).code, app.admits(user=ANN), app.admits(user=BOB)) == (OK, True, True)


def test_a_domain_waits_if_it_admits_someone_who_was_taken_off(app):
    app.settings["autoApprove"] = "explicit"
    start(app, whitelist_emails="eve@example.org, kim@example.org")
    app.edit("whitelist", ("kim@example.org",))
    app.write(whitelist_emails="*@example.org, joe@example.net")

    run = app.up()

    visitors = ("eve@example.org", "kim@example.org", "joe@example.net")
    assert [app.admits(email=address) for address in visitors] == [False, True, True]
    assert "no longer has email eve@example.org" in run.report["held"][0]["reason"]


def test_every_run_repairs_a_path_that_the_dashboard_has_widened(app):
    start(app, {"/webhook": "web"})
    (target,) = app.server.store.targets_of(app.id)
    target.update(path=None, pathMatchType=None)

    assert (app.up().code, app.answer("/admin"), app.answer("/webhook")) == (OK, "", "web.red")


@pytest.mark.parametrize("login", [{}, ROLE])
def test_a_path_to_a_missing_service_fails_while_it_leads_to_another_one(app, login):
    start(app, {"/": "web", "/admin": "admin"}, **login)

    app.write({"/": "web", "/admin": "gone"}, **login)

    assert [app.up().code, app.up().code] == [FAILED] * 2
    app.delete("Service", "admin")
    assert app.up().code == FAILED
    app.write({"/": "web", "/admin": "admin"}, **login)
    assert app.up().code == OK


def test_a_denial_hides_a_path_whose_old_service_still_answers(app):
    start(app, {"/": "web", "/admin": "admin"})

    app.write({"/": "web", "/admin": "gone"}, rules="deny path /admin/*")

    assert (app.up().code, app.answer("/admin"), app.answer()) == (OK, "", "web.red")


@pytest.mark.parametrize(
    "addresses", [["172.16.0.9"], [ADMIN_SERVICE], [ADMIN_SERVICE, "docs.red.svc.cluster.local"]]
)
def test_a_removal_is_held_for_a_backend_from_the_dashboard(app, addresses):
    start(app)
    for address in addresses:
        body = {"siteId": app.server.site_id, "ip": address, "port": 80, "method": "http"}
        app.server.ask("PUT", f"/resource/{app.id}/target", body)

    app.delete("Ingress", "a")

    runs = [app.up(), app.up()]
    assert [(run.code, all(it in run.out for it in addresses)) for run in runs] == [
        (HELD, True)
    ] * 2
    assert (app.is_blocked, len(app.targets)) == (True, 1 + len(addresses))


def test_a_removal_is_not_held_for_an_old_backend_that_a_killed_run_has_left(app):
    start(app)
    app.write({"/": "admin"})
    app.server.luck = Luck(Kill(1))
    app.up()
    app.server.luck = Luck()
    assert len(app.targets) == 2

    app.delete("Ingress", "a")

    assert (app.up().code, app.id) == (OK, None)


@pytest.mark.parametrize(("is_old", "code"), [(True, FAILED), (False, OK)])
def test_a_role_that_leaves_fails_a_run_only_if_pangolin_may_have_kept_it(app, is_old, code):
    start(app, sso_roles="Devs, Ops")
    if is_old:
        app.server.store.migrate(app.id)

    app.write(**ROLE)

    assert (app.up().code, app.admits(roles=(DEVS,))) == (code, is_old)


def cut_rule_and_add(app, added):
    start(app, sso="true", rules="allow path /api/*, allow ip 192.0.2.1")
    app.edit("rules", ("allow ip 192.0.2.1",))
    app.up()
    app.write(sso="true", rules=f"allow path /api/*, {added}, allow ip 192.0.2.1")


def test_a_new_allow_rule_does_not_wait_for_a_returning_one(app):
    app.settings["autoApprove"] = "explicit"
    cut_rule_and_add(app, "allow path /hook/*")

    runs = [app.up(), app.up(), app.up("--full")]

    assert [(run.code, len(run.report["held"])) for run in runs] == [(HELD, 1)] * 3
    assert (app.admits("/hook/x"), app.admits("/api/x"), app.admits()) == (True, False, False)
    assert (app.approve(runs[0]).code, app.admits("/api/x"), app.is_settled()) == (OK, True, True)


@pytest.mark.parametrize("added", ["allow path /api/v2/*", "allow path /a*/*"])
def test_a_new_allow_rule_waits_if_it_has_visitors_of_a_returning_one(app, added):
    app.settings["autoApprove"] = "explicit"
    cut_rule_and_add(app, added)

    assert (app.up().code, app.up().code, app.admits("/api/v2/x")) == (HELD, HELD, False)


@pytest.mark.parametrize(("approved", "other"), [("/hook/", "/api/"), ("/api/", "/hook/")])
def test_a_new_and_a_returning_allow_rule_are_approved_separately(app, approved, other):
    cut_rule_and_add(app, "allow path /hook/*")
    held = app.up().report["held"]
    assert (len(held), app.admits(f"{approved}x")) == (2, False)

    app.up("--acknowledge", next(it["digest"] for it in held if approved in it["reason"]))
    run = app.up()

    assert (run.code, app.admits(f"{approved}x"), app.admits(f"{other}x")) == (HELD, True, False)
    assert (app.approve(run).code, app.admits(f"{other}x"), app.is_settled()) == (OK, True, True)


@pytest.mark.parametrize("kill", [Kill(0), Kill(1), Kill(2)])
def test_a_kill_beside_a_new_allow_rule_lets_no_other_one_return(app, kill):
    app.settings["autoApprove"] = "explicit"
    cut_rule_and_add(app, "allow path /hook/*")
    app.server.luck = Luck(kill)
    app.up()
    app.server.luck = Luck()

    assert (app.up().code, app.up().code) == (HELD, HELD)
    assert (app.admits("/hook/x"), app.admits("/api/x")) == (True, False)


def test_an_annotation_may_copy_a_replaced_rule_after_a_run(app):
    app.settings["autoApprove"] = "explicit"
    start(app, sso="true", rules="allow ip 192.0.2.1")
    app.edit("rules", ("allow ip 192.0.2.2",))
    app.up()

    app.write(sso="true", rules="allow ip 192.0.2.2")

    assert (app.up().code, app.admits(ip="192.0.2.2"), app.admits(ip="192.0.2.1")) == (
        OK,
        True,
        False,
    )


def test_a_check_from_the_dashboard_follows_its_service_to_a_new_site(app):
    start(app)
    (target,) = app.server.store.targets_of(app.id)
    target.update(CHECK)
    old_site = target["siteId"]

    app.write(tunnel_name="office")
    app.deploy()

    assert [(it["siteId"] != old_site, it["hcPath"]) for it in app.targets] == [(True, "/up")]


def test_a_held_move_says_that_it_loses_a_check_from_the_dashboard(app):
    start(app)
    (target,) = app.server.store.targets_of(app.id)
    target.update(CHECK)
    app.delete("Ingress", "a")
    app.write(namespace="blue")

    run = app.up("--full")
    app.up(
        "--acknowledge", next(it["digest"] for it in run.report["held"] if "move" in it["verdict"])
    )

    assert "The resource loses the health check of" in " ".join(run.out.split())
    assert [it["hcEnabled"] for it in app.targets] == [False]


@pytest.mark.parametrize(("named", "code"), [({"password_secret_ref": "door"}, FAILED), ({}, OK)])
def test_a_route_names_its_visitors_although_its_gateway_leaves_only_sso(app, named, code):
    put_gateway(app, {"sso": "true"})
    app.route(rule("/"), sso="true", **named)
    app.deploy()

    app.edit("pincode", value=True)

    assert app.up().code == code


@pytest.mark.parametrize("rules", [{}, {"rules": "allow path /api/*"}], ids=["dropped", "kept"])
def test_a_route_decides_on_its_exception_while_its_gateway_is_missing(app, rules):
    put_gateway(app, {"rules": "deny country DE"})
    app.route(rule("/"), sso="true", rules="allow path /api/*")
    app.deploy()
    app.delete("Gateway", "direct", "edge")

    app.route(rule("/"), sso="true", **rules)
    app.up()

    assert (app.admits("/api/x"), app.admits("/api/x", country="DE")) == (bool(rules), False)
    assert app.admits(roles=(ADMIN,))
