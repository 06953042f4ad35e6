"""Edits and slips that a reader of the manual has tried."""

import re

import pytest

from tests.histories import dashboard
from tests.histories.pangolin import DEVS, OPS
from tests.support.visits import HELD, OK, visited_host


@pytest.fixture
def app():
    with visited_host() as visited:
        visited.settings["autoApprove"] = "explicit"
        yield visited


def rename_ingress(app, old, new):
    app.write(**old)
    app.deploy()
    app.delete("Ingress", "a")
    app.write(name="chart-a", **new)
    return app.up().code


@pytest.mark.parametrize(("roles", "has_ops"), [("Ops, Devs", True), ("Devs", False)])
def test_an_ingress_may_change_its_name_and_its_roles_at_once(app, roles, has_ops):
    assert rename_ingress(app, {"sso_roles": "Ops"}, {"sso_roles": roles}) == OK

    assert (app.admits(roles=(DEVS,)), app.admits(roles=(OPS,))) == (True, has_ops)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ({"sso": "true"}, {"sso": "false"}),
        ({"sso_roles": "Ops"}, {}),
        ({"rules": "deny path /x/*"}, {"sticky_session": "true"}),
        ({"block_access": "true"}, {"block_access": "false"}),
    ],
)
def test_a_renamed_ingress_that_drops_a_protection_is_held(app, old, new):
    assert (rename_ingress(app, old, new), app.admits("/x/a")) == (HELD, False)


def test_a_typo_in_a_prefix_length_gets_no_advice_to_admit_a_vast_range(app):
    app.write(sso="true", rules="allow cidr 198.51.100.0/2")

    _, printed = app.say("diff")

    assert ("Check its prefix length" in printed, "192.0.0.0/2" in printed) == (True, False)


@pytest.mark.parametrize(
    ("old", "new", "code"),
    [
        ("/admin", "/admn", HELD),
        ("/admin", "/amdin", HELD),
        ("/admin", "/manage", OK),
        ("/api/v1", "/api/v2", OK),
        ("/en", "/es", OK),
    ],
)
def test_a_denied_path_stays_shut_if_one_letter_of_its_rule_changes(app, old, new, code):
    app.write(rules=f"deny path {old}/*")
    app.deploy()

    app.write(rules=f"deny path {new}/*")

    assert (app.up().code, app.up().code) == (code, code)
    assert (app.admits(f"{old}/x"), app.admits(f"{new}/x")) == (code == OK, False)


@pytest.mark.parametrize(
    ("rules", "is_open"), [({}, False), ({"rules": "allow path /api/*"}, True)]
)
def test_a_host_that_returns_without_its_login_has_only_the_written_exceptions(app, rules, is_open):
    app.write(sso_roles="Ops", rules="deny country DE, allow path /api/*")
    app.deploy()
    app.delete("Ingress", "a")
    app.up()

    app.write(**rules)

    assert (app.up().code, app.admits("/api/x"), app.admits()) == (HELD, is_open, False)


@pytest.mark.parametrize(("rule", "code"), [("allow country NL", HELD), ("allow path /api/*", OK)])
def test_a_host_that_returns_is_a_second_name_if_strangers_skip_its_login(app, rule, code):
    app.write(sso_roles="Ops", rules=rule)
    app.deploy()
    app.delete("Ingress", "a")
    app.lab.expose("b")
    app.up()
    dashboard.edit(app.server, "b", "password", value=True)

    app.write(sso_roles="Ops", rules=rule)
    runs = [app.up(), app.up()]

    assert ([run.code for run in runs], app.admits(roles=(OPS,))) == ([code] * 2, code == OK)
    assert (app.approve(runs[1]).code if code else OK, app.admits(roles=(OPS,))) == (OK, True)


def test_a_host_that_moves_without_its_login_has_no_exception_of_its_former_owner(app):
    app.settings["tenants"] = "one"
    app.write(sso="true", rules="deny country DE, allow path /api/*")
    app.deploy()
    app.delete("Ingress", "a")

    app.write(namespace="blue")

    assert (app.up().code, app.admits("/api/x"), app.admits()) == (HELD, False, False)


@pytest.mark.parametrize(("rival", "answer"), [("missing", "admin.red"), ("web", "web.blue")])
def test_an_approved_move_that_cannot_happen_delays_no_edit_of_the_owner(app, rival, answer):
    app.write()
    app.deploy()
    app.write(namespace="blue")
    (digest,) = set(re.findall(r"--acknowledge (\w+)", app.say("diff")[1]))
    app.write({"/": rival}, namespace="blue")
    app.write({"/": "admin"})

    run = app.up("--acknowledge", digest)

    printed = " ".join((run.out + run.err).split())
    assert (run.code, app.answer()) == (OK, answer)
    assert ("does not move" in printed, "was approved" in printed) == (
        rival != "web",
        rival == "web",
    )
    assert "matches no held change" not in printed
