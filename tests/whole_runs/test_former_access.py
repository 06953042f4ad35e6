"""A run admits only visitors who got in before, or whom the present annotations admit."""

import pytest

from tests.histories import dashboard
from tests.histories.luck import Luck
from tests.histories.pangolin import OPS
from tests.histories.steps import Fail
from tests.support.narrowing import HOST, NOBODY_ELSE, OFFICE, VPN, new_host
from tests.support.rebuilding import digest

ROLE, BOTH, DEVS_ONLY = {"sso_roles": "Ops"}, {"sso_roles": "Ops, Devs"}, {"sso_roles": "Devs"}
HOOK, API = {"rules": "allow path /hook/*"}, {"rules": "allow path /api/*"}
NO_ADMIN = {"rules": "deny path /admin/*"}
slow = pytest.mark.slow


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit"}
        yield host


def rename_ops(host):
    host.server.store.roles[OPS]["name"] = "Alumni"
    host.lab.up()


@pytest.mark.parametrize("held", [{}, pytest.param(NO_ADMIN, marks=slow)], ids=["free", "held"])
def test_an_old_name_does_not_bring_back_a_removed_role(host, held):
    host.deploy(**BOTH, **held)
    rename_ops(host)
    host.deploy(**DEVS_ONLY)

    host.deploy(**BOTH, **held)
    assert host.admitted == {"dev"}
    successor = host.server.store.role("home", "Ops")
    host.lab.up()

    # After a hold, the restored list is no new one, so the new role needs an approval.
    assert (host.admitted, host.lets_in(roles=(successor,))) == ({"dev"}, not held)


@slow
def test_a_list_with_both_names_ends_the_old_one(host):
    host.deploy(**BOTH)
    rename_ops(host)
    host.deploy(sso_roles="Ops, Alumni, Devs")
    assert host.admitted == {"dev", "ops"}

    host.deploy(**BOTH)

    assert host.admitted == {"dev"}


@slow
def test_a_renamed_role_stays_through_an_edit_a_hold_and_a_new_host(host):
    host.deploy(**ROLE, **HOOK)
    rename_ops(host)
    successor = host.server.store.role("home", "Ops")

    for annotations in (BOTH | HOOK, {}, BOTH | HOOK):
        host.deploy(**annotations)
        assert (host.admits("ops"), host.lets_in(roles=(successor,))) == (True, False)
    host.rename("b.example.com")
    host.deploy(**BOTH, **HOOK)

    assert host.lets_in("b.example.com", roles=(OPS,))
    assert not host.lets_in("b.example.com", roles=(successor,))


def fail_write(host, old, new):
    host.deploy(**old)
    door, flags = host.door, ()
    if host.lab.settings["autoApprove"] == "none":
        flags = ("--acknowledge", digest(host.deploy(**new), HOST))
        door = host.door
    host.apply(**new)
    host.server.luck = Luck(Fail(0, 500))
    assert (host.lab.up(*flags).code, host.door) == (6, door)
    host.server.luck = Luck()
    return door


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (ROLE | HOOK, ROLE | API),
        pytest.param({}, {"rules": "deny country NL"}, marks=slow),
        pytest.param(ROLE, ROLE | API, marks=slow),
        pytest.param(ROLE | {"rules": OFFICE}, ROLE | {"rules": VPN}, marks=slow),
    ],
    ids=["path", "deny", "first list", "range"],
)
def test_a_rollback_after_a_failed_write_changes_nothing(host, old, new):
    door = fail_write(host, old, new)
    host.apply(**old)

    for _ in range(2):
        assert (host.run_job().code, host.door) == (0, door)


@slow
def test_a_rollback_withdraws_an_approved_edit_that_has_failed(host):
    host.lab.settings |= {"autoApprove": "none"}
    door = fail_write(host, ROLE | HOOK, ROLE | {"rules": f"{HOOK['rules']}, {API['rules']}"})

    assert (host.deploy(**ROLE, **HOOK).code, host.door) == (0, door)


@slow
def test_without_a_rollback_the_failed_edit_is_finished(host):
    fail_write(host, ROLE | HOOK, ROLE | API)

    host.run_job()

    assert (host.lets_in(path="/api/x"), host.lets_in(path="/hook/x")) == (True, False)


@slow
def test_a_deployed_deny_stays_after_a_failed_write_if_the_annotation_is_lost(host):
    fail_write(host, NO_ADMIN, {"rules": "deny path /admin/*, deny country AQ"})

    host.deploy()

    assert (host.lets_in(), host.lets_in(path="/admin/x")) == (True, False)


@pytest.mark.parametrize("login", [ROLE, pytest.param({}, marks=slow)], ids=["login", "public"])
def test_a_recreated_host_has_the_denials_of_the_dashboard_and_not_its_allow(host, login):
    host.deploy(**NO_ADMIN)
    host.edit_in_dashboard("rules", (NO_ADMIN["rules"], OFFICE, *NOBODY_ELSE.split(", ")))
    host.run_job()
    dashboard.remove(host.server, HOST)
    host.apply(**NO_ADMIN, **login)

    host.run_job()

    assert {"office", "stranger"}.isdisjoint(host.admitted)


@pytest.mark.parametrize(
    ("former", "admitted_meanwhile"),
    [({"whitelist_emails": "eve@example.org"}, set()), (DEVS_ONLY, {"dev"})],
    ids=["other login", "narrower login"],
)
def test_a_returning_host_gets_no_way_in_that_only_the_register_has(
    host, former, admitted_meanwhile
):
    del host.lab.settings["autoApprove"]
    host.deploy(**former)
    host.site.delete("Ingress", "red", "a")
    host.lab.up()

    held = host.deploy(**BOTH)
    assert (held.code, host.admitted) == (8, admitted_meanwhile)

    host.lab.up("--acknowledge", digest(held, HOST))
    assert host.admitted == {"dev", "ops"}


@slow
def test_a_host_that_is_deleted_during_a_hold_gets_no_way_in_that_only_the_register_has(host):
    del host.lab.settings["autoApprove"]
    host.deploy(whitelist_emails="eve@example.org")
    assert host.deploy(**BOTH).code == 6  # The swap of its login is held.
    dashboard.remove(host.server, HOST)

    held = host.deploy(**BOTH)
    assert (held.code, host.admitted) == (8, set())

    host.lab.up("--acknowledge", digest(held, HOST))
    assert host.admitted == {"dev", "ops"}
