"""A report words only the outcome that the guard has decided, and offers only digests that work."""

import json
import re

import pytest

from tests.histories import dashboard, objects, replaying
from tests.histories.pangolin import OPS
from tests.histories.steps import Apply, HideRegister, Up
from tests.support.visits import AUTH_URL, FAILED, HELD, HOST, OK, visited_host

pytestmark = pytest.mark.slow

ROLE = {"sso_roles": "Ops"}


@pytest.fixture
def app():
    with visited_host() as visited:
        yield visited


def read_text(run):
    return " ".join((run.out + run.err).split())


def review(app, base, branch):
    for side, annotations in (("base", base), ("branch", branch)):
        body = objects.ingress("a", annotations, 80, "pangolin")
        body["metadata"] |= {"name": "a", "namespace": "red"}
        (app.site.folder / f"{side}.json").write_text(json.dumps(body))
    return app.say("diff", "--offline", "--base", "base.json", "--manifests", "branch.json")[1]


@pytest.mark.parametrize("sign", [AUTH_URL, {}], ids=["with a sign", "without"])
def test_a_hold_says_public_only_if_its_approval_opens_the_host(app, sign):
    app.write(bare=sign, **ROLE)
    app.deploy()
    app.write(bare=sign)

    held = app.job()
    app.approve(held)

    assert ("would become PUBLIC" in read_text(held), app.admits()) == (not sign, not sign)


def test_explain_shows_no_sso_for_a_host_that_is_blocked_instead(app):
    app.change({}, {"sso_role": "Ops"})

    assert not re.search(r"\bsso true", app.say("explain", HOST)[1])


def test_the_plan_and_the_status_name_a_closed_root(app):
    app.write(bare=AUTH_URL)
    app.write({"/api": "other"}, "api")
    assert "/ → closed" in app.say("plan")[1]

    app.deploy()

    assert "it closes /" in app.say("status")[1]


def test_only_a_move_that_can_happen_has_a_digest(app):
    app.write()
    app.deploy()

    app.write({"/": "shop"}, namespace="blue")
    assert "--acknowledge" not in app.say("diff")[1]
    app.write(namespace="blue")
    assert "--acknowledge" in app.say("diff")[1]


def test_a_finding_under_a_shared_policy_has_no_digest(app):
    app.write(**ROLE)
    app.deploy()
    app.edit("policy", "login")
    app.edit("roles", ("Ops", "Devs"))

    code, said = app.say("up", "--yes")

    assert (code, "--acknowledge" in said) == (FAILED, False)


def test_a_headline_does_not_say_only_while_an_old_member_gets_in(app):
    app.server.version = (1, 18)
    app.write(sso_roles="Ops, Devs")
    app.deploy()
    app.server.version = (1, 24)
    app.server.store.migrate(app.id)

    app.write(**ROLE)

    assert "and perhaps others, can log in" in read_text(app.job())


def test_a_host_whose_held_rules_admit_nobody_is_neither_ready_nor_public(app):
    run = app.change({"rules": "deny country-is-not DE"}, {"rules": "deny country-is-not NL"})

    (row,) = (line for line in app.lab.pic("status").out.splitlines()[:6] if HOST in line)
    assert (run.code, app.admits(country="DE"), app.admits(country="NL")) == (HELD, False, False)
    assert not re.search(r"\b(ready|public)\b", row, re.IGNORECASE)


@pytest.mark.parametrize(
    ("part", "value", "code"),
    [
        ("sso", False, OK),
        ("rules", (), OK),
        ("enabled", False, HELD),
        ("blocked", True, HELD),
        ("rule", "deny path /private/*", HELD),
    ],
)
def test_a_repair_or_a_hold_names_the_dashboard_only_for_an_edit_there(app, part, value, code):
    app.write(**ROLE, rules="deny path /admin/*")
    app.deploy()
    app.write(**ROLE, rules="deny path /admin/*, deny path /debug/*")
    assert "dashboard" not in read_text(app.job())

    app.edit(part, value)

    run = app.job()
    assert (run.code, "dashboard" in read_text(run)) == (code, True)


def test_the_repair_of_a_backend_names_the_dashboard(app):
    app.write()
    app.deploy()
    (target,) = app.server.store.targets_of(app.id)

    target["port"] = 81

    assert "changed the paths or backends" in read_text(app.job())


def test_an_edit_of_the_source_is_not_blamed_on_the_dashboard_while_the_register_is_unread():
    edits = [
        Apply("red/a", port=81),
        Up(),
        Apply("red/a"),
        Up(),
        HideRegister(is_hidden=False),
        Up(),
    ]

    world = replaying.replay([Apply("red/a"), Up(), HideRegister(), *edits])

    assert (world.violations, "EditedByHand" in " ".join(world.trace)) == ([], False)


def test_the_repair_of_a_renamed_domain_names_the_dashboard(app):
    app.write()
    app.deploy()

    dashboard.rename(app.server, "a")

    assert ("changed the domain" in read_text(app.job()), app.answer()) == (True, "web.red")


@pytest.mark.parametrize(
    ("root", "admin"), [({}, ROLE), (ROLE, {"sso": "false"})], ids=["on a path", "on the root"]
)
def test_the_printed_rules_keep_a_login_to_the_paths_of_its_ingress(app, root, admin):
    app.write(**root)
    app.write({"/admin": "admin"}, "admin", **admin)
    (rules,) = set(re.findall(r'rules: "([^"]+)"', read_text(app.job())))
    assert (app.admits("/"), app.admits("/admin/x")) == (False, False)

    app.write(**root, rules=rules)
    app.write({"/admin": "admin"}, "admin", **admin, rules=rules)
    app.deploy()

    assert (app.admits("/"), app.admits("/admin/x")) == (root != ROLE, admin != ROLE)
    assert app.admits("/admin/x", roles=(OPS,))


@pytest.mark.parametrize("key", ["sso", "block-access"])
def test_a_review_prints_the_annotation_that_avoids_the_hold_of_a_revert(app, key):
    app.settings["autoApprove"] = "explicit"

    assert f'write {key}: "false"' in review(app, {key: "true"}, {})
    assert "without an approval" not in review(app, {key: "true"}, {key: "false"})


def test_the_advice_names_all_annotations_that_the_revert_needs(app):
    app.settings["autoApprove"] = "explicit"
    run = app.change({"sso": "true", "block_access": "true"}, {})
    assert 'write block-access: "false" and sso: "false"' in read_text(run)

    app.write(sso="false", block_access="false")

    assert (app.job().code, app.admits()) == (OK, True)


@pytest.mark.parametrize(
    ("role", "is_doubted"), [("Familly", True), ("Famliy", True), ("Fmaliy", True), ("Ops", False)]
)
def test_a_review_doubts_a_new_role_that_resembles_a_removed_one(app, role, is_doubted):
    said = review(app, {"sso-roles": "Family"}, {"sso-roles": role})

    assert ("Is it a typo?" in said) == is_doubted


@pytest.mark.parametrize("has_secret", [True, False])
def test_a_run_claims_the_repair_of_a_password_only_if_it_has_the_secret(app, has_secret):
    app.settings |= {"maxRemovals": 0, "maxRemovalRatio": 0}
    app.write(**{"password-secret-ref": "door"})
    app.deploy()
    app.delete("Ingress", "a")
    if not has_secret:
        app.delete("Secret", "door")
    assert app.job().code == HELD

    app.edit("password", value=True)

    run = app.job()
    expected = (HELD, True) if has_secret else (FAILED, False)
    assert (run.code, "Secret red/door version" in run.out) == expected
    assert app.job().code == run.code
    app.site.pause(days=31)
    assert [app.up("--full").code, app.job().code] == [run.code] * 2
