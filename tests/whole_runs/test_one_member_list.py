"""`sso-roles` and `sso-users` are one list, which every run and every review reads."""

import json

import pytest

from dev.pangolin_api import V1_18, V1_22
from tests.histories import dashboard
from tests.support.narrowing import HOST, PASSWORD, UNRELATED_MISTAKE, new_host
from tests.support.rebuilding import WAYS

ROLE, ANN, ADMINS = {"sso_roles": "Ops"}, {"sso_users": "ann@example.com"}, {"sso_roles": "Admin"}
BOB = "bob@example.com"
slow = pytest.mark.slow


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit", "readSecrets": True}
        yield host


def assert_quiet(host, *flags):
    known = len(host.server.writes)
    assert (host.lab.up(*flags).code, host.server.writes[known:]) == (0, [])


@pytest.mark.parametrize(
    ("annotations", "part", "members", "admitted"),
    [
        (ANN, "roles", ("Devs",), {"ann"}),
        (ROLE, "users", (BOB,), {"ops"}),
        pytest.param(ROLE, "roles", ("Devs", "Ops"), {"ops"}, marks=slow),
        pytest.param(ADMINS, "roles", ("Devs",), set(), marks=slow),
        pytest.param(ADMINS, "users", (BOB,), set(), marks=slow),
        pytest.param(ROLE | {"visibility": "private"}, "users", (BOB,), {"ops"}, marks=slow),
    ],
)
def test_a_member_from_the_dashboard_is_named_and_goes(host, annotations, part, members, admitted):
    added = members[0]
    host.deploy(**annotations)
    host.edit_in_dashboard(part, members)

    reports = host.ask("diff", "--expect-no-changes"), host.ask("drift")
    assert [(report.code, added in report.out) for report in reports] == [(7, True)] * 2
    assert (host.lab.up().code, host.admitted) == (0, admitted)
    assert_quiet(host)


@slow
@pytest.mark.parametrize("version", [V1_18, V1_22])
@pytest.mark.parametrize("way", WAYS)
def test_that_holds_for_each_source_and_for_older_versions(host, way, version):
    host.way, host.server.version = way, version
    host.deploy(**ROLE)
    host.edit_in_dashboard("users", (BOB,))

    assert (host.lab.up().code, host.admitted) == (0, {"ops"})
    assert_quiet(host)


@slow
@pytest.mark.parametrize(
    ("old", "new", "code", "admitted"),
    [(ROLE, {}, 8, {"ops"}), (ADMINS, {}, 8, set()), (ROLE, ROLE | UNRELATED_MISTAKE, 0, {"ops"})],
    ids=["held", "held for administrators", "kept"],
)
def test_a_waiting_host_loses_a_user_from_the_dashboard(host, old, new, code, admitted):
    host.deploy(**old)
    host.deploy(**new)
    host.edit_in_dashboard("users", (BOB,))

    assert (host.lab.up().code, host.admitted) == (code, admitted)


@slow
def test_a_take_over_names_the_members_that_go(host):
    parts = {"sso": True, "roles": ("Ops",), "users": (BOB,)}
    dashboard.create(host.server, "a", parts, private=False)
    host.lab.settings["takeOver"] = [HOST]
    host.apply(**ROLE)

    assert BOB in host.ask("diff").out
    run = host.lab.up()
    # pic cannot tell whether the resource is older than Pangolin 1.19.
    assert (run.code, f"user {BOB} may still get in" in run.err, host.admitted) == (
        6,
        True,
        {"ops"},
    )


@slow
def test_naming_a_member_who_gets_in_already_needs_no_approval(host):
    del host.lab.settings["autoApprove"]
    host.deploy(**ANN)
    host.edit_in_dashboard("roles", ("Devs",))
    host.apply(**ANN, sso_roles="Devs")

    assert_quiet(host)
    assert host.admitted == {"ann", "dev"}


def test_sso_alone_keeps_the_members_of_the_dashboard(host):
    host.deploy(**ROLE)
    host.deploy(sso="true")
    host.edit_in_dashboard("roles", ("Ops",))
    host.edit_in_dashboard("users", (BOB,))

    assert_quiet(host)
    assert_quiet(host, "--check-protection")
    assert (host.admitted, host.ask("drift").code) == ({"bob", "ops"}, 0)


@slow
@pytest.mark.parametrize("slip", [{"sso_user": BOB}, {"sso_users": ""}])
def test_a_slip_in_one_list_leaves_the_dashboards_member_and_fails_the_run(host, slip):
    host.deploy(**ROLE)
    host.edit_in_dashboard("users", (BOB,))
    host.deploy(**ROLE, **slip)

    assert host.admits("ops")
    assert not host.admits("bob") or host.lab.up().code == 6
    assert host.admits("bob") == ("sso_user" in slip)


@slow
def test_each_correct_edit_of_the_lists_passes_and_then_stays_quiet(host):
    edits = (ROLE, ROLE | ANN, ANN, ROLE, ADMINS, ROLE | PASSWORD, ROLE, {"sso": "true"})
    for annotations in edits:
        host.apply(**annotations)
        assert "findings" not in json.loads(host.ask("diff", "--output", "json").out)
        assert host.lab.up().code == 0, annotations
        assert_quiet(host)
        assert (host.ask("drift").code, host.ask("diff", "--expect-no-changes").code) == (0, 0)
