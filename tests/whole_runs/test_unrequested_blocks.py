"""A run fails while a host is blocked that no source asks to block."""

import pytest

from tests.histories import objects
from tests.support.facts import mentions
from tests.support.narrowing import (
    HOST,
    NOBODY_ELSE,
    OFFICE,
    PASSWORD,
    UNRELATED_MISTAKE,
    new_host,
)
from tests.support.rebuilding import WAYS

ROLE, TYPO = {"sso_roles": "Ops"}, {"sso_role": "Ops"}
BLOCK, UNBLOCK = {"block_access": "true"}, {"block_access": "false"}
OFFICE_ONLY = {"rules": f"{OFFICE}, {NOBODY_ELSE}"}
slow = pytest.mark.slow


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit", "readSecrets": True}
        yield host


def edit_and_run_job(host, old, new):
    assert host.deploy(**old).code == 0
    host.apply(**new)
    return host.run_job()


def assert_outage(host, run, *facts):
    """Assert that the host is down, and that the failure itself names it and the facts."""
    assert host.door.blocked
    assert run.code == 6
    assert mentions(run.err.partition("the check of protections")[2], HOST, "blocked", *facts)
    assert "no protection missing" not in run.out


@pytest.mark.parametrize("way", [WAYS[0], *(pytest.param(way, marks=slow) for way in WAYS[1:])])
def test_a_mistyped_key_fails_each_job_until_it_is_corrected(host, way):
    host.way = way

    assert_outage(host, edit_and_run_job(host, {}, TYPO), "sso-role ")
    assert_outage(host, host.run_job(), "sso-role ")

    host.apply(**ROLE)
    assert (host.run_job().code, host.admitted) == (0, {"ops"})


@slow
def test_the_job_passes_once_the_edit_is_undone(host):
    assert_outage(host, edit_and_run_job(host, {}, {"rules": "deny country UK"}), "country")

    host.apply()
    assert (host.run_job().code, host.admits("stranger")) == (0, True)


@slow
def test_a_late_secret_fails_the_job_until_it_arrives(host):
    assert_outage(host, edit_and_run_job(host, {}, {"password_secret_ref": "late"}), "red/late")

    host.site.put("Secret", "red", "late", objects.secret("red", "first"))
    assert (host.run_job().code, host.admitted) == (0, {"password"})


@slow
def test_a_required_login_fails_the_job_until_the_dashboard_has_a_password(host):
    assert_outage(host, edit_and_run_job(host, {}, {"require_login": "true"}), "require-login")

    host.edit_in_dashboard("password", value=True)
    assert (host.run_job().code, host.admitted) == (0, {"dashboard-password"})


def test_conflicting_rules_fail_the_job(host):
    host.deploy(**OFFICE_ONLY)
    host.apply_sibling(rules="allow path /admin/*")

    assert_outage(host, host.run_job(), "refuse every visitor")


@slow
def test_an_unrelated_error_does_not_hide_the_conflict(host):
    host.deploy(**OFFICE_ONLY)
    host.apply_sibling(rules="allow path /admin/*", enabled="ture")

    assert_outage(host, host.run_job(), "refuse every visitor", "enabled")


@slow
def test_a_bypassed_allow_list_fails_the_job(host):
    host.lab.expose("a", "controller")
    host.lab.up()
    spec = {"ipAllowList": {"sourceRange": ["10.0.0.0/8"]}}
    middleware = {"apiVersion": "traefik.io/v1alpha1", "kind": "Middleware", "spec": spec}
    host.site.put("Middleware", "red", "office", middleware)
    attached = {"traefik.ingress.kubernetes.io/router.middlewares": "red-office@kubernetescrd"}
    host.lab.expose("a", "controller", bare=attached)

    assert_outage(host, host.run_job(), "red-office@kubernetescrd")


def test_an_error_that_keeps_an_earlier_block_fails_the_job(host):
    assert_outage(host, edit_and_run_job(host, BLOCK, UNBLOCK | TYPO), "sso-role ")

    host.apply(**UNBLOCK, **ROLE)
    assert (host.run_job().code, host.admitted) == (0, {"ops"})


@slow
def test_a_closed_host_fails_the_job_only_when_it_returns_with_a_mistake(host):
    host.deploy()
    host.edit_in_dashboard("password", value=True)
    host.lab.up("--full")
    host.lab.delete("a")
    assert (host.run_job().code, host.door.blocked) == (8, True)

    host.apply(**TYPO)
    assert_outage(host, host.run_job(), "sso-role ")


@slow
@pytest.mark.parametrize("flags", [[], ["--allow-held"]])
def test_the_hold_of_another_host_hides_no_block(host, flags):
    host.lab.expose("b", **ROLE)
    edit_and_run_job(host, {}, TYPO)
    host.lab.expose("b")

    run = host.run_job(*flags)

    assert_outage(host, run, "sso-role ")
    assert [held["host"] for held in run.report["held"]] == ["b.example.com"]


@pytest.mark.parametrize(
    ("old", "new"),
    [
        pytest.param({}, BLOCK, marks=slow),
        pytest.param(BLOCK, BLOCK | UNRELATED_MISTAKE, marks=slow),
        (BLOCK, BLOCK | TYPO),
    ],
)
def test_a_block_that_an_annotation_asks_for_passes(host, old, new):
    assert (edit_and_run_job(host, old, new).code, host.door.blocked) == (0, True)


@slow
@pytest.mark.parametrize("way", ["gateway", "backends"])
def test_the_block_of_a_gateway_passes_beside_a_mistyped_route(host, way):
    host.way = way
    host.annotate_gateways(**BLOCK)

    assert (edit_and_run_job(host, {}, TYPO).code, host.door.blocked) == (0, True)


def test_a_hold_that_blocks_its_host_keeps_its_code(host):
    old, new = ({"whitelist_emails": f"{name}@example.org"} for name in ("eve", "joe"))
    host.lab.settings.pop("autoApprove")

    assert (edit_and_run_job(host, old, new).code, host.door.blocked) == (8, True)
    assert host.run_job("--allow-held").code == 0


def test_a_held_change_explains_a_block_even_beside_a_mistake(host):
    host.deploy(**BLOCK, **OFFICE_ONLY)
    host.apply(**OFFICE_ONLY)
    host.apply_sibling(rules="allow path /admin/*")

    run = host.run_job()

    assert (run.code, host.door.blocked) == (8, True)
    assert "RuleConflict" in run.out + run.err


@slow
def test_a_refused_host_still_fails_if_pangolin_has_lost_it(host):
    edit_and_run_job(host, {}, TYPO)
    host.server.store.resources.pop(host.lab.ids[HOST])

    assert (host.run_job().code, HOST in host.lab.ids) == (6, False)


def test_a_mistake_that_blocks_nobody_passes(host):
    run = edit_and_run_job(host, PASSWORD, PASSWORD | UNRELATED_MISTAKE)

    assert (run.code, host.admitted) == (0, {"password"})


@slow
def test_a_run_without_the_flag_fails_too(host):
    host.deploy()

    assert (host.deploy(**TYPO).code, host.door.blocked) == (6, True)
