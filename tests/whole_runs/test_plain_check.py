"""Every `pic up` checks the protections, `pic diff` predicts that, and both read little."""

import json
from unittest.mock import patch

import pytest

from dev.harness.faults import Fault
from dev.pangolin_api import V1_22, V1_27
from pic.run import watched_run
from tests.histories import dashboard
from tests.support.facts import mentions
from tests.support.narrowing import HOST, NOBODY_ELSE, OFFICE, PASSWORD, TEAM, new_host
from tests.support.rebuilding import WAYS

ROLE, DENIAL = {"sso_roles": "Ops"}, {"rules": "deny path /admin/*"}
BLOCK, UNBLOCK = {"block_access": "true"}, {"block_access": "false"}
slow = pytest.mark.slow


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit", "readSecrets": True}
        yield host


def predict(host):
    """Return the hosts for which `pic diff` says that a deployment would fail."""
    review = host.ask("diff", "--output", "json")
    assert review.code == 0
    return {finding["host"] for finding in json.loads(review.out).get("findings", ())}


def count_requests(host, command):
    known = len(host.server.log)
    assert command().code == 0
    return len(host.server.log) - known


def test_a_rule_from_the_dashboard_that_skips_the_login_fails_each_run(host):
    host.deploy(**ROLE)
    host.edit_in_dashboard("rule", "allow path /*")
    host.lab.expose("b")

    assert predict(host) == {HOST}
    assert mentions(host.ask("diff").out, "would fail", "allow path /*")
    runs = host.lab.up(), host.lab.up()

    assert [run.code for run in runs] == [6, 6]
    assert "b.example.com" in host.lab.ids
    assert "everything is as it was deployed" not in runs[1].out


@slow
@pytest.mark.parametrize(
    ("old", "new", "code"),
    [
        ({}, {"sso_role": "Ops"}, 6),
        ({}, {"internal": "true"}, 6),
        (ROLE, ROLE | {"rules": "deny path /admin/*, deny country UK"}, 6),
        (ROLE, {"sso_roles": "Ops, Support"}, 6),
        ({}, {"require_login": "true", "rules": "allow path /*"}, 6),
        ({}, ROLE | DENIAL, 0),
        (PASSWORD, PASSWORD | BLOCK, 0),
        (ROLE, ROLE | {"sso_users": "invited@example.com"}, 0),
        (ROLE, {}, 8),
    ],
    ids=str,
)
def test_a_plain_run_ends_as_the_flag_does_and_as_diff_predicts(host, old, new, code):
    host.deploy(**old)
    host.apply(**new)

    assert predict(host) == ({HOST} if code == 6 else set())
    assert [host.lab.up().code, host.lab.up().code, host.run_job().code] == [code] * 3


@slow
def test_an_unknown_role_of_a_refused_host_fails_only_the_status_until_it_exists(host):
    assert (host.deploy(sso_roles="Support").code, HOST in host.lab.ids) == (0, False)
    assert (host.lab.up().code, host.ask("status").code) == (0, 6)

    host.server.store.role("home", "Support")
    assert (host.lab.up().code, HOST in host.lab.ids) == (0, True)


@slow
def test_a_share_link_and_a_renamed_role_fail_no_run(host):
    host.deploy(**ROLE)
    host.edit_in_dashboard("link", value=True)
    dashboard.rename_role(host.server)
    host.lab.expose("b", sso_role="Ops")

    assert [host.lab.up().code for _ in range(2)] == [0, 0]
    assert host.admits("ops")


@pytest.mark.parametrize("value", ["flase", pytest.param("", marks=slow)])
@pytest.mark.parametrize("way", [WAYS[0], *(pytest.param(way, marks=slow) for way in WAYS[1:])])
def test_an_invalid_block_fails_each_run_and_ends_with_its_correction(host, way, value):
    host.way = way
    del host.lab.settings["autoApprove"]
    host.deploy(**ROLE)

    codes = host.deploy(**ROLE, block_access=value).code, host.lab.up().code
    assert (codes, host.ask("status").code, host.admitted) == ((6, 6), 6, set())
    assert (host.deploy(**ROLE, **UNBLOCK).code, host.admitted) == (0, {"ops"})


@slow
def test_an_invalid_block_does_not_end_an_ordered_one(host):
    del host.lab.settings["autoApprove"]
    host.deploy(**BLOCK)

    assert host.deploy(block_access="flase").code == 6
    assert (host.deploy(**UNBLOCK).code, host.admitted) == (8, set())


@slow
def test_no_login_ends_unseen_behind_an_invalid_block(host):
    host.deploy(**ROLE)

    assert host.deploy(block_access="flase").held == {HOST: {"weakened"}}
    assert (host.deploy(**UNBLOCK).code, host.admitted) == (8, {"ops"})


@slow
@pytest.mark.parametrize("is_own_first", [False, True])
def test_a_private_resource_from_the_dashboard_gets_past_a_block(host, is_own_first):
    if is_own_first:
        host.deploy(**BLOCK)
    with patch.object(dashboard, "lives", return_value=()):
        dashboard.create(host.server, "a", {}, private=True)
    run = host.deploy(**BLOCK)

    assert (run.code, host.ask("status").code) == (6, 6)
    assert mentions(run.err, "private resource", "get past its block")


@slow
@pytest.mark.parametrize("version", [V1_22, V1_27])
def test_an_idle_run_and_a_review_read_each_protected_host_once(host, version):
    host.server.version = version
    logins = ROLE, TEAM, PASSWORD, {"sso_roles": "Admin"}, {"whitelist_emails": "eve@example.org"}
    ruled = ROLE | DENIAL, {"rules": f"{OFFICE}, {NOBODY_ELSE}"}
    for number, annotations in enumerate((*logins, *ruled, BLOCK, {})):
        host.lab.expose(f"h{number}", **annotations)
    host.lab.up()
    lists, protected, restricted = 6, len(logins) + len(ruled), len(ruled) + 1

    assert count_requests(host, host.lab.up) == lists + protected + restricted
    assert count_requests(host, lambda: host.ask("diff")) == lists + protected + restricted
    with host.site.as_child(watched_run.VARIABLE, watched_run.format_start_line(()).encode()):
        assert count_requests(host, host.lab.up) == lists + len(ruled) + restricted


@slow
def test_a_key_that_may_not_read_policies_uses_the_other_routes(host):
    host.deploy(**ROLE)
    host.server.forbid("getResourcePolicy")
    host.edit_in_dashboard("roles", ("Devs", "Ops"))

    assert (host.lab.up().code, host.admitted) == (0, {"ops"})


@slow
def test_a_key_that_cannot_verify_a_protection_fails_the_run(host):
    host.deploy(**ROLE)
    host.server.forbid("getResourcePolicy", "listResourceRoles")
    run = host.lab.up()

    assert (run.code in (5, 6), "listResourceRoles" in run.err) == (True, True)


@slow
def test_a_missing_policy_is_no_missing_resource(host):
    host.deploy(**ROLE)
    ids, known, handle = host.lab.ids, len(host.server.writes), host.server.handle
    body = {"data": None, "success": False, "error": True, "message": "no default policy"}

    def answer_without_policy(request):
        if request.path.endswith("/policies"):
            return host.server._respond(request, Fault("answer", status=404, body=body))  # noqa: SLF001
        answer = handle(request)
        (answer.body.get("data") or {}).pop("defaultResourcePolicyId", None)
        return answer

    with patch.object(host.server, "handle", answer_without_policy):
        assert host.lab.up().code == 0
    assert (host.lab.ids, host.server.writes[known:]) == (ids, [])
