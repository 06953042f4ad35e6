"""What a resource without backends lacks is never the baseline of the guard."""

import pytest

from tests.histories.luck import Luck
from tests.histories.steps import Fail, Kill
from tests.support.narrowing import HOST, NOBODY_ELSE, OFFICE, PASSWORD, new_host
from tests.support.rebuilding import digest

OFFICE_ONLY, NEW_NAME = {"rules": f"{OFFICE}, {NOBODY_ELSE}"}, "b.example.com"
ROLE = {"sso_roles": "Ops"}
slow = pytest.mark.slow


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit"}
        yield host


def spoil_run(host, fault, **annotations):
    luck = host.server.luck = Luck(fault)
    assert (host.deploy(**annotations).code != 0, luck.struck) == (True, True)
    host.server.luck = Luck()


def delete_backends(host):
    store = host.server.store
    for target in store.targets_of(host.lab.ids[HOST]):
        del store.targets[target["targetId"]]


def test_a_killed_rename_that_then_loses_its_rules_is_held(host):
    host.deploy(**OFFICE_ONLY)
    host.rename(NEW_NAME)
    spoil_run(host, Kill(1), **OFFICE_ONLY)
    host.apply()

    assert (host.run_job().code != 0, host.lets_in(NEW_NAME)) == (True, False)


@slow
def test_a_held_rename_stays_held_after_a_failed_write(host):
    host.lab.settings |= {"autoApprove": "none"}
    host.deploy(**OFFICE_ONLY)
    host.rename(NEW_NAME)
    spoil_run(host, Fail(1, 500))

    assert (host.run_job().code != 0, host.lets_in(NEW_NAME)) == (True, False)


@slow
def test_a_killed_rename_is_finished(host):
    host.deploy(**OFFICE_ONLY)
    host.rename(NEW_NAME)
    spoil_run(host, Kill(1), **OFFICE_ONLY)

    assert host.run_job().code == 0
    assert (host.lets_in(NEW_NAME, ip="10.1.2.3"), host.lets_in(NEW_NAME)) == (True, False)


def test_a_hold_gives_a_half_made_host_no_way_in_that_only_the_register_has(host):
    host.lab.settings |= {"autoApprove": "none"}
    host.lab.up()
    spoil_run(host, Fail(1, 500), **ROLE)

    run = host.deploy(**PASSWORD)

    assert (run.code, host.admitted) == (8, set())
    approved = host.lab.up(acknowledge=digest(run, HOST))
    assert (approved.code, host.admitted) == (0, {"password"})


@slow
def test_a_half_made_host_gets_no_withdrawn_allow(host):
    host.lab.up()
    spoil_run(host, Fail(1, 500), **ROLE, rules="allow path /api/*")

    assert host.deploy(**ROLE).code == 0
    assert (host.admitted, host.admits("stranger/api/x")) == ({"ops"}, False)


@slow
@pytest.mark.parametrize(
    ("part", "value", "none"),
    [("password", True, False), ("rules", ("allow cidr 10.0.0.0/8", "deny path /*"), ())],
    ids=["password", "rules"],
)
@pytest.mark.parametrize("is_lost", [True, False], ids=["lost", "still there"])
def test_new_backends_open_no_host_that_the_dashboard_had_protected(
    host, part, value, none, is_lost
):
    host.deploy()
    host.edit_in_dashboard(part, value)
    host.lab.up("--full")
    admitted = host.admitted
    delete_backends(host)
    if is_lost:
        host.edit_in_dashboard(part, none)

    for _ in range(2):
        run = host.lab.up("--full")
        assert (run.code, host.admitted) == ((8, set()) if is_lost else (0, admitted))
    if is_lost:
        assert (host.lab.up(acknowledge=digest(run, HOST)).code, host.admits("stranger")) == (
            0,
            True,
        )
