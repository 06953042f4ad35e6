"""A rule that does not do what it seems to do is held or doubted, whatever its source is."""

import pytest

from tests.support.narrowing import HOST, new_host
from tests.support.rebuilding import WAYS, digest
from tests.support.wording import says

SHARE, CLIMBING = "allow path /share/*", "allow path /share/../*"
ADMIN = "deny path /api/admin/*"


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit"}
        yield host


@pytest.mark.parametrize("way", WAYS)
def test_a_path_that_climbs_out_of_its_folder_waits_for_an_approval(host, way):
    host.way = way
    host.deploy(sso_roles="Devs, Ops", rules=SHARE)

    held = host.deploy(sso_roles="Ops", rules=CLIMBING)

    assert (held.code, host.admitted, host.admits("stranger/share/x")) == (8, {"ops"}, False)
    assert says(held.report["held"][0]["reason"], "versions", "any request")
    assert "RuleDoubtful" in host.ask("diff").out
    approved = host.lab.up("--acknowledge", digest(held, HOST))
    assert (approved.code, host.admits("stranger/admin")) == (0, True)
    assert "RuleDoubtful" in approved.err
    assert host.read_status()[1]["access"] == "public"


def test_such_a_path_from_the_dashboard_fails_the_status_and_is_undone(host):
    host.deploy(sso="true", rules=SHARE)

    host.edit_in_dashboard("rules", (SHARE, CLIMBING))

    assert host.check_status() == (6, {"not-in-force"})
    assert (host.lab.up().code, host.admitted) == (0, set())


def test_a_rule_that_only_the_dashboard_has_is_doubted_too(host):
    host.deploy(sso="true")

    host.edit_in_dashboard("rules", ("deny path /tax%20returns/*",))

    assert "/tax*returns/*" in host.ask("explain", HOST).out


@pytest.mark.parametrize(("rules", "code"), [(CLIMBING, 8), (SHARE, 0)])
def test_a_second_name_with_such_a_path_counts_as_public(host, rules, code):
    host.deploy()
    host.edit_in_dashboard("password", value=True)

    host.lab.expose("b", sso="true", rules=rules)

    assert (host.lab.up().code, "b.example.com" in host.lab.ids) == (code, code == 0)


def test_a_login_beside_such_a_path_is_still_a_wish_for_protection(host):
    host.deploy()

    host.deploy(password_secret_ref="missing", rules="allow path /a%2Fb")  # noqa: S106 - a name
    assert host.admitted == set()

    host.deploy(password_secret_ref="door", rules="allow path /a%2Fb")  # noqa: S106 - a name
    assert (host.admitted, host.check_status()) == ({"password"}, (0, set()))


@pytest.mark.parametrize("version", [(1, 22), (1, 27)])
def test_a_denial_with_an_escape_promises_nothing_and_its_cure_needs_no_approval(host, version):
    del host.lab.settings["autoApprove"]
    host.server.version = version

    assert "/tax*returns/*" in host.deploy(rules="deny path /tax%20returns/*").err
    assert host.admits("stranger/tax%20returns/2026") == (version == (1, 22))
    assert "refused" not in host.ask("explain", HOST).out
    assert "may have no effect" in host.ask("status").out

    cured = host.deploy(rules="deny path /tax*returns/*")
    assert (cured.code, "RuleDoubtful" in cured.err) == (0, False)
    assert (host.admits("stranger/tax%20returns/2026"), host.admits("stranger")) == (False, True)


def test_an_allow_above_a_deployed_denial_waits_until_it_is_moved_below(host):
    host.deploy(sso="true", rules=ADMIN)

    run = host.deploy(sso="true", rules=f"allow path /api/*, {ADMIN}")
    assert (run.deploy_code, run.code) == (8, 6)
    assert not host.admits("stranger/api/admin/x")

    assert host.deploy(sso="true", rules=f"{ADMIN}, allow path /api/*").code == 0
    assert (host.admits("stranger/api/admin/x"), host.admits("stranger/api/x")) == (False, True)


def test_no_report_promises_the_refusal_of_a_shadowed_denial(host):
    host.deploy(sso="true", rules="allow path /api/*")

    assert "RuleDoubtful" in host.deploy(sso="true", rules=f"allow path /api/*, {ADMIN}").err

    assert "refused" not in host.ask("explain", HOST).out
    assert f"{ADMIN} has no effect" in host.ask("status").out
