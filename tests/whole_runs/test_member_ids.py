"""pic knows a deployed role or user by id, whatever becomes of its name."""

import json

import pytest

from tests.histories import dashboard
from tests.histories.pangolin import ANN, BOB, OPS
from tests.support.narrowing import HOST, NO_REMOVALS, UNRELATED_MISTAKE, new_host
from tests.support.rebuilding import digest

OLD, NEW, OTHER = "ann@example.com", "anna@example.com", "bob@example.com"
BOTH = f"{OLD}, {OTHER}"
PASSES = (0, set())
slow = pytest.mark.slow


@pytest.fixture
def host():
    with new_host() as host:
        yield host


def change_address(host, user=ANN, address=NEW):
    dashboard.change_address(host.server.store, user, address)


def remove_ann(host):
    host.server.remove_user(ANN)


def list_stored_ids(host):
    return {user for user, _ in host.server.store.user_resources}


def list_updates(host):
    return json.loads(host.ask("diff", "--output", "json").out)["updated"]


def edit_register(host, edit, *, is_numbered=True):
    """Edit the host's entry, and lose the copy in the state."""
    for (kind, *_), body in host.site.cluster.objects.items():
        if kind == "ConfigMap" and "userIds" in body.get("data", {}).get(HOST, ""):
            entry = json.loads(body["data"][HOST])
            edit(entry)
            body["data"][HOST] = json.dumps(entry)
            if not is_numbered:
                head = json.loads(body["data"]["_bucket"])
                del head["format"]
                body["data"]["_bucket"] = json.dumps(head)
            host.site.lose_state("prod")
            return
    pytest.fail("the register has no ids of users")


def forget_ids(entry):
    del entry["userIds"]
    entry.pop("formerNames", None)


def stay_exposed(_):
    pass


def keep(host):
    host.apply(sso_users=BOTH, **UNRELATED_MISTAKE)


def keep_without_annotations(host):
    host.apply(**UNRELATED_MISTAKE)


def hold_rule(host):
    host.apply(sso_users=BOTH, rules="allow path /api/*")


def hold_login(host):
    host.apply()


def hold_removal(host):
    host.lab.settings |= NO_REMOVALS
    host.lab.delete("a")


def lose_register(host):
    objects = host.site.cluster.objects
    for key in [key for key, body in objects.items() if "_bucket" in body.get("data", {})]:
        del objects[key]


STATES = [stay_exposed, keep, keep_without_annotations, hold_rule, hold_login, hold_removal]


def test_a_successor_from_the_dashboard_inherits_nothing(host):
    host.deploy(sso_users=OLD, sso_roles="Ops")
    remove_ann(host)
    host.edit_in_dashboard("users", (OTHER,))
    host.edit_in_dashboard("roles", ("Devs",))
    del host.server.store.roles[OPS]

    assert (host.lab.up().code, host.admitted) == (6, set())


def test_a_kept_host_does_not_adopt_a_role_from_the_dashboard(host):
    host.deploy(sso_roles="Ops")
    keep_without_annotations(host)
    host.edit_in_dashboard("roles", ("Devs", "Ops"))

    assert (host.lab.up().code, host.admitted) == (0, {"ops"})


def test_renamed_members_stay_while_their_lists_are_edited(host):
    host.deploy(sso_users=BOTH, sso_roles="Devs, Ops")
    change_address(host)
    dashboard.rename_role(host.server)

    assert (host.deploy(sso_users=OLD, sso_roles="Ops").code, host.admitted) == (0, {"ann", "ops"})


def test_a_user_who_has_left_fails_no_status_and_holds_no_edit(host):
    host.lab.settings["autoApprove"] = "explicit"
    host.deploy(sso_users=OLD)
    remove_ann(host)

    assert (list_stored_ids(host), host.check_status()) == ({ANN}, PASSES)
    assert (host.deploy(sso_users=OTHER).code, list_stored_ids(host)) == (0, {BOB})


@slow
def test_a_kept_host_keeps_a_list_that_only_the_dashboard_has(host):
    host.deploy(sso="true")
    host.deploy(**UNRELATED_MISTAKE)
    host.edit_in_dashboard("roles", ("Devs",))

    host.lab.up("--full")

    assert (host.admitted, host.check_status()[1]) == ({"dev"}, set())


@slow
@pytest.mark.parametrize("enter_state", [keep_without_annotations, hold_login, hold_removal])
def test_a_user_who_is_swapped_in_the_dashboard_is_out(host, enter_state):
    host.deploy(sso_users=OLD)
    enter_state(host)
    host.lab.up()
    host.edit_in_dashboard("users", (OTHER,))

    host.lab.up("--full")

    assert not host.admits("bob")


@slow
@pytest.mark.parametrize("enter_state", STATES)
@pytest.mark.parametrize(("happen", "staying"), [(change_address, {ANN, BOB}), (remove_ann, {BOB})])
def test_a_lost_name_disturbs_no_state_of_a_host(host, enter_state, happen, staying):
    host.deploy(sso_users=BOTH)
    enter_state(host)
    code, status = host.lab.up().code, host.check_status()

    happen(host)

    assert host.check_status() == status
    assert (host.lab.up().code, list_stored_ids(host)) == (code, staying)
    assert (list_updates(host), host.check_status()) == ([], status)
    assert (host.deploy(sso_users=BOTH).code, list_stored_ids(host)) == (0, staying)


@slow
@pytest.mark.parametrize(
    ("way", "extra"), [("own", {"visibility": "private"}), ("gateway", {}), ("controller", {})]
)
def test_an_old_name_counts_until_a_list_with_the_new_one_is_deployed(host, way, extra):
    host.way, host.extra = way, extra
    host.deploy(sso_users=OLD)
    change_address(host)
    host.lab.up()
    change_address(host, address="annie@example.com")

    for name in (OLD, "annie@example.com"):
        assert (host.deploy(sso_users=name).code, host.admitted) == (0, {"ann"})
    assert (host.deploy(sso_users=OLD).code, host.admitted) == (6, set())


@slow
def test_a_removed_user_does_not_return_under_the_old_name(host):
    host.deploy(sso_users=BOTH)
    change_address(host)
    host.deploy(sso_users=OTHER)

    run = host.deploy(sso_users=BOTH)

    assert (run.report["held"], host.admitted) == ([], {"bob"})


@slow
def test_two_ingresses_may_get_the_new_name_in_turn(host):
    host.apply_sibling(sso_users=OLD)
    host.deploy(sso_users=OLD)
    change_address(host)

    for _ in range(2):
        assert (host.deploy(sso_users=NEW).code, host.admitted) == (0, {"ann"})
    assert host.check_status() == PASSES


@slow
def test_whoever_gets_a_listed_address_inherits_nothing(host):
    host.deploy(sso_users=OLD)
    change_address(host, ANN, OTHER)
    change_address(host, BOB, OLD)

    for name in (OLD, OLD, OTHER):
        assert (host.deploy(sso_users=name).code, host.admitted) == (0, {"ann"})
    held = host.deploy(sso_users=OLD)
    assert host.admitted == set()
    host.lab.up(acknowledge=digest(held, HOST))
    assert host.admitted == {"bob"}


@slow
def test_two_listed_users_may_swap_their_addresses(host):
    host.deploy(sso_users=BOTH)
    change_address(host, ANN, OTHER)
    change_address(host, BOB, OLD)

    assert (host.lab.up().code, host.admitted) == (0, {"ann", "bob"})
    assert (host.deploy(sso_users=OLD).code, host.admitted) == (0, {"bob"})


@slow
def test_a_namesake_neither_gets_in_nor_displaces_a_user(host):
    host.deploy(sso_users=OLD)
    change_address(host, BOB, OLD)

    for _ in range(2):
        assert (host.lab.up().code, host.admitted) == (0, {"ann"})


@slow
@pytest.mark.parametrize("was_noticed", [False, True])
def test_a_recreated_account_waits_for_an_approval(host, was_noticed):
    host.deploy(sso_users=BOTH)
    remove_ann(host)
    if was_noticed:
        host.lab.up()
    host.server.store.user("home", OLD)

    code = host.lab.up().code

    assert (code, list_stored_ids(host)) == (8, {BOB})


@slow
@pytest.mark.parametrize("annotations", [{"sso_users": OLD}, {"sso": "true"}])
def test_a_leftover_id_holds_no_deletion(host, annotations):
    host.deploy(**annotations)
    host.edit_in_dashboard("users", (OLD,))
    remove_ann(host)
    host.lab.delete("a")

    assert (host.lab.up().code, HOST in host.lab.ids) == (0, False)


@slow
def test_a_leftover_id_holds_no_rename(host):
    host.deploy(sso_users=BOTH)
    remove_ann(host)
    host.spec = make_rules_for(host, "b.example.com")

    assert (host.deploy(sso_users=BOTH).code, HOST in host.lab.ids) == (0, False)
    assert list_stored_ids(host) == {BOB}


@slow
def test_a_renamed_host_keeps_a_user_with_a_new_address(host):
    host.deploy(sso_users=OLD)
    change_address(host)
    host.spec = make_rules_for(host, "b.example.com")

    for _ in range(2):
        assert (host.deploy(sso_users=OLD).code, list_stored_ids(host)) == (0, {ANN})
    assert HOST not in host.lab.ids


@slow
@pytest.mark.parametrize("way", ["own", "gateway"])
def test_the_former_names_of_a_removed_host_admit_nobody(host, way):
    host.way = way
    host.deploy(sso_users=BOTH)
    host.lab.delete("a")
    host.lab.up()
    change_address(host)

    for _ in range(2):
        assert (host.deploy(sso_users=BOTH).code, "ann" in host.admitted) == (0, False)


def make_rules_for(host, name):
    [rule] = host.site.cluster.objects["Ingress", "red", "a"]["spec"]["rules"]
    return {"rules": [rule | {"host": name}]}


@slow
def test_the_copy_in_the_state_has_the_ids(host):
    host.deploy(sso_users=BOTH)
    lose_register(host)
    change_address(host)

    assert (host.lab.up().code, host.admitted) == (0, {"ann", "bob"})


@slow
@pytest.mark.parametrize(("happen", "staying"), [(change_address, {ANN, BOB}), (remove_ann, {BOB})])
def test_the_ids_outlast_a_key_that_cannot_list_users(host, happen, staying):
    host.deploy(sso_users=BOTH)
    host.server.forbid("listUsers")
    happen(host)

    host.deploy(sso_users=BOTH, rules="deny path /admin/*")

    assert (host.door.users, host.admits("bob/admin/x")) == (staying, False)
    for key in host.server.store.keys.values():
        key.actions |= {"listUsers"}
    assert (host.lab.up().code, list_stored_ids(host)) == (0, staying)


@slow
def test_an_older_register_gets_its_ids_and_keeps_its_digests(host):
    host.deploy(sso_users=OLD)
    shown = digest(host.deploy(sso_users=BOTH), HOST)
    edit_register(host, forget_ids)

    assert [digest(host.lab.up(), HOST) for _ in range(2)] == [shown, shown]
    change_address(host)
    host.lab.up()
    assert host.admitted == {"ann"}


@slow
def test_an_older_register_takes_no_id_from_the_live_list(host):
    host.deploy(sso_users=OLD)
    edit_register(host, forget_ids)
    change_address(host)
    host.edit_in_dashboard("users", (OTHER,))

    run = host.lab.up()

    assert (host.admitted, OLD in run.out + run.err) == (set(), True)


@slow
def test_the_users_whom_an_older_release_has_followed_stay(host):
    host.deploy(sso_users=BOTH)
    change_address(host)
    change_address(host, BOB, "able@example.com")
    host.lab.up()

    def store_only_former_lists(entry):
        forget_ids(entry)
        entry["formerMembers"] = {"users": BOTH.split(", ")}

    edit_register(host, store_only_former_lists, is_numbered=False)

    for _ in range(2):
        assert (host.lab.up().code, host.admitted) == (0, {"ann", "bob"})
    host.deploy(sso_users=OLD)
    assert not host.admits("bob")
