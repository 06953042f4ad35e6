"""A `deny` or `pass` stops what it plainly means, or else fails the job."""

from functools import partial

import pytest

from dev.pangolin_api import V1_22
from tests.histories import site
from tests.histories.pangolin import OPS, Server
from tests.support.visits import FAILED, OK, SHUT, visited_host

OFFICE = "allow cidr 10.0.0.0/8"


@pytest.fixture
def app(monkeypatch):
    # Pangolin 1.22 does not decode the path of a rule.
    monkeypatch.setattr(site, "Server", partial(Server, version=V1_22))
    with visited_host() as visited:
        yield visited


@pytest.mark.parametrize(
    ("rules", "added", "refused", "admitted"),
    [
        ("deny path /admin*", "deny path /admin/*", {"path": "/admin/x"}, {}),
        ("deny path /admin*, allow path /*", "deny path /admin/*", {"path": "/admin/x"}, {}),
        (
            "deny path /api*, allow path /api/public/*",
            "deny path /api/*",
            {"path": "/api/x"},
            {"path": "/api/public/x"},
        ),
        (
            f"{OFFICE}, deny cidr 0.0.0.0/0",
            "deny cidr ::/0",
            {"ip": "2001:db8::1"},
            {"ip": "10.1.1.1"},
        ),
    ],
)
def test_a_live_host_gains_the_meant_rule_and_the_plan_says_why(
    app, rules, added, refused, admitted
):
    app.write()
    app.deploy()
    app.write(rules=rules)

    assert f"So pic adds {added}" in app.say("diff")[1]
    assert (app.job().code, app.admits(**refused), app.admits(**admitted)) == (OK, False, True)
    assert (app.say("diff", "--expect-no-changes")[0], app.say("status")[0]) == (OK, OK)


def test_an_added_pass_goes_below_a_deny_within_its_folder(app):
    app.write(sso_roles="Ops", rules="pass path /admin*, deny path /admin/secret/*, allow path /*")

    assert (app.job().code, app.admits("/admin/x"), app.admits()) == (OK, False, True)
    assert app.admits("/admin/x", roles=(OPS,))
    assert not app.admits("/admin/secret/x", roles=(OPS,))


def test_no_added_pass_opens_a_folder(app):
    app.write(rules=f"pass path /pub*, {SHUT}")

    assert (app.job().code, app.admits("/pub/x")) == (OK, False)


def test_pic_guesses_no_wildcard_and_trusts_a_pangolin_that_decodes_rules():
    with visited_host() as app:
        app.write(rules="deny path /caf%C3%A9/*, deny path /.*/*")

        assert app.job().code == OK
        assert (app.admits("/cafeteria/x"), app.admits("/.env")) == (True, False)


def test_a_standing_doubt_holds_no_other_explicit_edit(app):
    app.settings["autoApprove"] = "explicit"

    run = app.change({"rules": "deny path /admin*, deny path /x"}, {"rules": "deny path /admin*"})

    assert (run.code, app.admits("/x"), app.admits("/admin/x")) == (OK, True, False)


@pytest.mark.parametrize(
    ("rules", "named", "corrected"),
    [
        (
            "allow path /api/*, deny path /api/admin/*",
            "deny path /api/admin/*",
            "deny path /api/admin/*, allow path /api/*",
        ),
        (
            "deny path /tax%20returns/*",
            "deny path /tax%20returns/*",
            "deny path /tax%20returns/*, deny path /tax*returns/*",
        ),
        (
            "deny path /api*, allow path /api/*",
            "deny path /api*",
            "deny path /api*, deny path /api/*",
        ),
    ],
)
def test_a_deny_that_still_misses_its_meaning_fails(app, rules, named, corrected):
    app.write(sso="true", rules=rules)
    app.job()
    # Only the check after a deployment knows whether this Pangolin decodes paths.
    assert app.id is None or "%" in rules
    app.write(sso="true", rules="allow path /api/*" if "allow" in rules else "[]")
    app.deploy()
    app.write(sso="true", rules=rules)

    runs = [app.job(), app.job()]

    assert [(run.code, named.lower() in run.err.lower()) for run in runs] == [(FAILED, True)] * 2
    assert (app.say("status")[0], app.is_blocked) == (FAILED, False)
    app.write(sso="true", rules=corrected)
    assert app.job().code == OK
