"""A slip in a list locks out nobody who is plainly named, and lets in nobody by a guess."""

import pytest

from tests.histories import dashboard
from tests.histories.pangolin import ANN, OPS
from tests.support.narrowing import HOST, UNRELATED_MISTAKE, new_host

SLOW = pytest.mark.slow
USERS = "ann@example.com, bob@example.com"


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit"}
        yield host


def assert_slip_fails(host, likely):
    job = host.lab.up("--check-protection")
    assert job.code == 6
    assert repr(likely) in job.err
    assert "not protected" not in job.err
    assert host.check_status() == (6, set())


def test_users_without_a_comma_all_get_in(host):
    host.deploy(sso_users="bob@example.com")
    host.deploy(sso_users="bob@example.com ann@example.com")

    assert host.admitted == {"ann", "bob"}


def test_a_slip_keeps_the_deployed_role_and_fails_until_it_is_corrected(host):
    host.deploy(sso_roles="Ops")
    host.deploy(sso_roles="Ops Devs")
    assert_slip_fails(host, "Ops, Devs")
    assert host.admitted == {"ops"}
    assert "administrators and role Ops can log in" in host.ask("diff").out

    host.apply(sso_roles="Ops, Devs")

    assert (host.lab.up("--check-protection").code, host.admitted) == (0, {"ops", "dev"})


@SLOW
@pytest.mark.parametrize(
    ("roles", "admitted"),
    [
        ("ops", {"ops"}),
        ("Ops;Devs", {"ops", "dev"}),
        ("Admin Ops", {"ops"}),
        ("ops, Auditors", {"ops"}),
        ("admin", set()),
        ("Ops Leads", set()),
        ("Auditors", set()),
    ],
)
def test_only_the_roles_of_a_whole_split_stay(host, roles, admitted):
    host.deploy(sso_roles="Ops, Devs")
    host.deploy(sso_roles=roles)

    assert (host.admitted, host.check_status()) == (admitted, (6, set()))


@SLOW
@pytest.mark.parametrize(
    ("way", "before", "meanwhile"),
    [
        ("own", {}, UNRELATED_MISTAKE),
        ("own", {}, {"tunnel_name": "nowhere"}),
        ("own", {"rules": "deny path /admin/*"}, {}),
        ("own", {"visibility": "private"}, {"visibility": "private"}),
        ("controller", {}, {}),
        ("gateway", {}, {}),
    ],
    ids=["invalid", "kept", "held", "private", "controller", "gateway"],
)
def test_a_slip_is_the_same_on_every_kind_of_host(host, way, before, meanwhile):
    host.way = way
    host.deploy(sso_roles="Ops, Devs", **before)
    host.deploy(sso_roles="ops", **meanwhile)
    assert_slip_fails(host, "Ops")
    assert host.admitted == {"ops"}

    run = host.deploy(sso_roles="Ops", **before)

    assert (run.code, host.admitted, host.check_status()) == (0, {"ops"}, (0, set()))


@SLOW
def test_a_slip_in_one_of_two_ingresses_keeps_what_both_name(host):
    host.apply_sibling(sso_roles="Ops, Devs")
    host.deploy(sso_roles="Ops, Devs")
    host.apply_sibling(sso_roles="Ops")
    host.deploy(sso_roles="Ops Devs")

    assert_slip_fails(host, "Ops, Devs")
    assert host.admitted == {"ops"}


@SLOW
@pytest.mark.parametrize("way", ["gateway", "backends"])
@pytest.mark.parametrize(("of_gateway", "of_route"), [("Ops", "Ops Devs"), ("Ops Devs", "Ops")])
def test_a_slip_in_a_route_or_its_gateway_keeps_what_both_name(host, way, of_gateway, of_route):
    host.way = way
    host.annotate_gateways(sso_roles="Ops, Devs")
    host.deploy()
    host.annotate_gateways(sso_roles=of_gateway)
    host.deploy(sso_roles=of_route)

    assert_slip_fails(host, "Ops, Devs")
    assert host.admitted == {"ops"}


@SLOW
@pytest.mark.parametrize(("deployed", "admitted"), [("Ops", {"ops"}), ("Admin", set())])
def test_a_slip_keeps_no_role_that_the_dashboard_has_added_to_the_list(host, deployed, admitted):
    host.deploy(sso_roles=deployed)
    host.edit_in_dashboard("roles", ("Devs", "Ops"))
    host.apply(sso_roles="Ops Devs")

    host.lab.up("--full")

    assert host.admitted == admitted


@SLOW
def test_a_slip_in_a_first_list_keeps_its_role_from_the_dashboard(host):
    host.deploy(sso="true")
    host.edit_in_dashboard("roles", ("Devs", "Ops"))
    host.deploy(sso_roles="ops")

    assert_slip_fails(host, "Ops")
    assert host.admitted == {"ops"}


@SLOW
def test_a_slip_outlasts_the_loss_of_the_register(host):
    host.deploy(sso_roles="Ops")
    host.lab.rebuild()
    host.lab.expose("c", namespace="blue")
    host.deploy(sso_roles="Ops Devs")

    assert_slip_fails(host, "Ops, Devs")
    assert host.admitted == {"ops"}


@SLOW
def test_the_old_name_of_a_role_is_no_slip(host):
    host.deploy(sso_roles="Ops")
    host.server.store.roles[OPS]["name"] = "OPS"
    host.lab.up()

    assert (host.lab.up("--check-protection").code, host.admitted) == (0, {"ops"})


@SLOW
def test_a_slip_keeps_a_renamed_role_by_its_old_name(host):
    host.deploy(sso_roles="Ops")
    host.server.store.roles[OPS]["name"] = "Operations"
    host.deploy(sso_roles="Ops Devs")

    assert_slip_fails(host, "Ops, Devs")
    assert host.admitted == {"ops"}


@SLOW
def test_a_new_host_with_only_a_slip_is_refused_and_fails_the_status(host):
    run = host.deploy(sso_roles="Ops Devs")

    assert (run.code, "'Ops, Devs'" in run.err, HOST in host.lab.ids) == (0, True, False)
    assert host.check_status() == (6, set())


def test_a_renamed_host_goes_online_without_a_user_who_has_left(host):
    host.deploy(sso_users=USERS, subdomain="b")
    dashboard.remove_user(host.server.store, ANN)
    host.lab.up("--full")

    run = host.deploy(sso_users=USERS)

    assert (run.code, host.admitted) == (0, {"bob"})
    assert "ann@example.com" in run.err


@SLOW
def test_a_host_returns_without_a_user_who_has_left(host):
    host.deploy(sso_users=USERS)
    host.lab.delete("a")
    host.lab.up()
    dashboard.remove_user(host.server.store, ANN)

    assert (host.deploy(sso_users=USERS).code, host.admitted) == (0, {"bob"})


@SLOW
@pytest.mark.parametrize("visibility", ["public", "private"])
@pytest.mark.parametrize(
    ("roles", "users", "admitted"),
    [
        ("Ops, Auditors", "zoe@example.com", {"ops"}),
        ("Auditors", "bob@example.com", {"bob"}),
        ("Ops Devs", "bob@example.com", {"bob"}),
        ("Admin, Auditors", None, set()),
    ],
)
def test_a_new_host_needs_one_known_name(host, visibility, roles, users, admitted):
    run = host.deploy(sso_roles=roles, sso_users=users, visibility=visibility)

    assert (run.code, host.admitted) == (6, admitted)
    assert host.door.sso or host.door.private


@SLOW
def test_a_list_that_is_deployed_empty_is_still_managed(host):
    host.deploy(sso_roles="Auditors", sso_users="bob@example.com")
    host.edit_in_dashboard("roles", ("Devs",))
    assert host.check_status() == (6, {"not-in-force"})

    host.lab.up("--full")

    assert host.admitted == {"bob"}


def test_a_new_host_without_a_known_name_is_refused(host):
    host.deploy(sso_roles="Auditors", sso_users="zoe@example.com")

    assert HOST not in host.lab.ids


@SLOW
@pytest.mark.parametrize("roles", ["Ops, Auditors", "ops", "Ops, devs"])
def test_a_take_over_waits_for_an_unknown_name(host, roles):
    host.deploy(sso_roles="Ops, Devs")
    host.edit_identifier("by-hand")
    host.lab.delete("a")
    host.lab.up()
    host.lab.settings |= {"takeOver": [HOST]}

    host.deploy(sso_roles=roles)

    assert host.server.store.resources[host.lab.ids[HOST]]["niceId"] == "by-hand"
    assert host.admitted == {"ops", "dev"}
