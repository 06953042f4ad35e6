"""A stored id proves that a role was renamed only while the host's own resource has that role."""

import pytest

from dev.harness.faults import Fault
from tests.histories import dashboard
from tests.histories.luck import Luck
from tests.histories.pangolin import DEVS, OPS
from tests.histories.steps import Kill
from tests.support.narrowing import HOST, UNRELATED_MISTAKE, new_host
from tests.support.wording import says

ROLE, OTHER_HOST = {"sso_roles": "Ops"}, "b.example.com"
slow = pytest.mark.slow


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit"}
        yield host


def list_admitted_roles(host, name=HOST):
    roles = [role for role in host.server.store.roles.values() if not role["isAdmin"]]
    return {role["name"] for role in roles if host.lets_in(name, roles=(role["roleId"],), client=9)}


def rename_role(host, name, role=OPS):
    host.server.store.roles[role]["name"] = name


def learn_rename(host):
    host.deploy(**ROLE)
    rename_role(host, "SRE")
    host.run_job()


def restore_backup(host):
    """Restore a database that is older than the role Ops. The next new role gets its id."""
    host.edit_in_dashboard("roles", ("Devs",))
    rename_role(host, "Interns")


def refuse_reading(host, path, times):
    body = {"success": False, "error": True, "message": "Rejected on purpose", "status": 400}
    fault = Fault("answer", method="GET", path=path, times=times, status=400, body=body)
    original, left = host.server._respond, [times]  # noqa: SLF001 - the lab has no other faults

    def respond(request, other_fault):
        if request.method == "GET" and request.path.endswith(path) and left[0]:
            left[0] -= 1
            return original(request, fault)
        return original(request, other_fault)

    host.server._respond = respond  # noqa: SLF001
    return left


def test_a_reinstall_admits_only_the_named_role(host):
    host.deploy(**ROLE)
    dashboard.reinstall(host.server)

    run = host.run_job()

    assert (run.code, list_admitted_roles(host), "now calls" in run.err) == (0, {"Ops"}, False)


def test_a_renamed_role_keeps_its_host(host):
    learn_rename(host)

    assert list_admitted_roles(host) == {"SRE"}


@slow
@pytest.mark.parametrize("way", ["own", "controller", "gateway", "backends"])
def test_each_kind_of_source_keeps_its_role_through_a_rename_and_a_reinstall(host, way):
    host.way = way
    learn_rename(host)
    dashboard.reinstall(host.server)

    for _ in range(2):
        assert (host.run_job().code, list_admitted_roles(host)) == (0, {"SRE"})


@slow
def test_a_private_host_keeps_its_role_through_a_rename_and_a_reinstall(host):
    host.deploy(**ROLE, visibility="private")
    rename_role(host, "SRE")
    host.run_job()
    assert host.door.roles == {OPS}

    dashboard.reinstall(host.server)

    assert (host.run_job().code, host.door.roles) == (0, {OPS})


@slow
@pytest.mark.parametrize("has_other_host", [False, True], ids=["alone", "another host has it"])
def test_a_restored_backup_gives_the_host_to_no_new_role(host, has_other_host):
    host.lab.expose("b", sso_roles="Devs")
    host.deploy(sso_roles="Devs, Ops")
    restore_backup(host)
    if has_other_host:
        dashboard.edit(host.server, "b", "roles", ("Devs", "Ops"))

    host.run_job()

    assert list_admitted_roles(host) == {"Devs"}


def test_a_resource_with_exactly_the_stored_roles_shows_no_rename(host):
    host.deploy(sso_roles="Devs, Ops")
    # In another database, Devs has the id that Ops had.
    host.server.store.role("home", "Third")
    third = max(host.server.store.roles)
    for role, name in ((DEVS, "Interns"), (OPS, "Devs"), (third, "Ops")):
        rename_role(host, name, role)
    roles = host.server.store.deciding(host.lab.ids[HOST]).roles
    roles[roles.index(DEVS)] = third

    assert (host.run_job().code, list_admitted_roles(host)) == (0, {"Devs", "Ops"})
    assert (host.deploy(**ROLE).code, list_admitted_roles(host)) == (0, {"Ops"})


@slow
@pytest.mark.parametrize(
    ("written", "admitted"), [("Ops", {"Devs"}), ("Devs, Ops", {"Devs", "Ops"})]
)
def test_swapped_names_are_followed_unless_the_host_has_both_roles(host, written, admitted):
    host.deploy(sso_roles=written)
    rename_role(host, "Devs", OPS)
    rename_role(host, "Ops", DEVS)

    assert (host.run_job().code, list_admitted_roles(host)) == (0, admitted)
    host.deploy(**ROLE)
    assert host.door.roles == {OPS if written == "Ops" else DEVS}


@slow
def test_a_role_that_takes_the_old_name_of_another_on_the_host_is_followed(host):
    host.deploy(sso_roles="Devs, Ops")
    rename_role(host, "SRE", OPS)
    rename_role(host, "Ops", DEVS)

    assert (host.run_job().code, list_admitted_roles(host)) == (0, {"Ops", "SRE"})


def test_a_successor_that_the_dashboard_adds_beside_the_renamed_role_inherits_nothing(host):
    host.deploy(**ROLE)
    rename_role(host, "SRE")
    rename_role(host, "Ops", DEVS)
    host.server.store.deciding(host.lab.ids[HOST]).roles.append(DEVS)

    host.run_job()

    assert list_admitted_roles(host) == {"SRE"}


@slow
def test_a_kept_host_gets_no_other_role_after_a_restore(host):
    host.deploy(sso_roles="Devs, Ops")
    restore_backup(host)

    host.deploy(sso_roles="Devs, Ops", **UNRELATED_MISTAKE)
    assert list_admitted_roles(host) == {"Devs"}
    host.deploy(sso_roles="Devs, Ops")
    assert list_admitted_roles(host) == {"Devs"}


@slow
@pytest.mark.parametrize("is_learnt", [True, False], ids=["learnt", "in the same run"])
def test_a_renamed_host_keeps_a_renamed_role(host, is_learnt):
    host.deploy(**ROLE)
    rename_role(host, "SRE")
    if is_learnt:
        host.run_job()
    host.rename(OTHER_HOST)
    host.apply(**ROLE)

    assert (host.run_job().code, list_admitted_roles(host, OTHER_HOST)) == (0, {"SRE"})


@slow
def test_a_learnt_rename_survives_a_killed_run(host):
    learn_rename(host)
    host.rename(OTHER_HOST)
    host.server.luck = Luck(Kill(1))
    host.deploy(**ROLE)
    host.server.luck = Luck()

    host.run_job()

    assert list_admitted_roles(host, OTHER_HOST) == {"SRE"}


@slow
@pytest.mark.parametrize("edit", ["deleted", "other role"])
def test_a_learnt_rename_survives_the_dashboard_and_a_new_role_with_the_old_name(host, edit):
    learn_rename(host)
    host.server.store.role("home", "Ops")
    host.run_job()
    if edit == "deleted":
        dashboard.remove(host.server, "a")
    else:
        host.edit_in_dashboard("roles", ("Devs",))
        (held,) = host.run_job().report["held"]
        host.lab.up("--acknowledge", held["digest"])

    host.run_job()

    assert list_admitted_roles(host) == {"SRE"}


@slow
def test_a_learnt_rename_survives_idle_runs_and_a_second_rename(host):
    learn_rename(host)
    for _ in range(2):
        host.lab.up()
    rename_role(host, "Platform")

    host.deploy(sso_roles="Ops, Devs")

    assert list_admitted_roles(host) == {"Platform", "Devs"}


@slow
@pytest.mark.parametrize("times", [1, 100], ids=["once", "for the whole run"])
@pytest.mark.parametrize("path", ["/roles", "/targets"])
@pytest.mark.parametrize("event", ["rename", "rename and successor", "restore"])
def test_an_unread_resource_neither_loses_a_role_nor_gains_one(host, event, path, times):
    host.deploy(sso_roles="Devs, Ops")
    expected = {"Devs"} if event == "restore" else {"Devs", "SRE"}
    restore_backup(host) if event == "restore" else rename_role(host, "SRE")
    if event == "rename and successor":
        host.server.store.role("home", "Ops")
    left = refuse_reading(host, f"/{host.lab.ids[HOST]}{path}", times)

    failed = host.deploy(sso_roles="Devs, Ops", rules="deny path /admin/*")

    assert (left != [times], list_admitted_roles(host)) == (True, expected), failed.err
    left[0] = 0
    host.run_job()
    assert list_admitted_roles(host) == expected
    assert not host.lets_in(path="/admin", roles=(DEVS,))


@slow
def test_a_snapshot_does_not_show_whether_a_role_was_renamed(host, tmp_path):
    host.deploy(**ROLE)
    rename_role(host, "SRE")
    host.ask("snapshot", "--out", str(tmp_path / "snapshot.json"))

    diff = host.ask("diff", "--snapshot", str(tmp_path / "snapshot.json"))

    assert says(diff.out, "role Ops may have been renamed")


def test_a_new_route_of_the_same_gateway_inherits_no_former_name(host):
    host.way = "gateway"
    learn_rename(host)
    host.server.store.role("home", "Ops")
    host.lab.expose("b", "gateway", **ROLE)

    host.run_job()

    assert list_admitted_roles(host) == {"SRE"}
    assert list_admitted_roles(host, OTHER_HOST) == {"Ops"}


@slow
def test_a_renamed_route_keeps_its_former_name(host):
    host.way = "gateway"
    learn_rename(host)
    host.rename(OTHER_HOST)

    host.deploy(**ROLE)

    assert list_admitted_roles(host, OTHER_HOST) == {"SRE"}


@slow
def test_the_advice_of_the_changelog_frees_a_host_from_a_role_that_it_got_by_mistake(host):
    # An earlier release has stored the reused id as a rename, and Ops exists under another id.
    learn_rename(host)
    host.server.store.role("home", "Ops")
    warning = host.ask("diff").out
    assert "names Ops, which Pangolin now calls SRE" in warning
    assert "If somebody has renamed it, write that in the annotation" in warning

    assert (host.deploy(sso="true").code, list_admitted_roles(host)) == (0, set())
    assert (host.deploy(**ROLE).code, list_admitted_roles(host)) == (0, {"Ops"})
