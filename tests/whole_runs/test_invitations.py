"""Under `explicit`, a name that the owner has added counts when it first exists."""

import json

import pytest

from pic.model.formats import NAMES_NOTES
from tests.histories.luck import Luck
from tests.histories.pangolin import ANN
from tests.histories.steps import Fail
from tests.support.narrowing import HOST, UNRELATED_MISTAKE, new_host

ANN_NAME, BOB_NAME, CY, DI = (f"{name}@example.com" for name in ("ann", "bob", "cy", "di"))
NO_ADMIN = {"rules": "deny path /admin/*"}
slow = pytest.mark.slow


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit"}
        yield host


def deploy_lists(host, *lists, **others):
    for names in lists:
        host.deploy(sso_users=", ".join(names), **others)


def accept(host, address=CY, name=HOST):
    """Create an account, and return the exit code of the next run and whether it gets in."""
    user = host.add_account(address)
    return host.lab.up().code, host.lets_in(name, user=user)


def let_ann_leave(host):
    host.server.store.users[ANN].update(orgId=None, email="gone@example.org", username="gone")


def erase_notes(host):
    """Leave the register as 0.8.0 wrote it."""
    for (kind, *_), body in host.site.cluster.objects.items():
        if kind == "ConfigMap" and '"annotations"' in body.get("data", {}).get(HOST, ""):
            entry = json.loads(body["data"][HOST])
            (record,) = entry["annotations"].values()
            del record[NAMES_NOTES["users"]]
            body["data"][HOST] = json.dumps(entry)
    host.site.lose_state("prod")


def test_an_invited_user_gets_in(host):
    deploy_lists(host, [BOB_NAME], [BOB_NAME, CY], [BOB_NAME, CY])

    assert accept(host) == (0, True)


@slow
@pytest.mark.parametrize(
    "lists",
    [
        [[BOB_NAME, CY]],
        [[BOB_NAME], [CY]],
        [[ANN_NAME, BOB_NAME], [BOB_NAME, CY]],
        [["kim", BOB_NAME], [BOB_NAME, CY]],
        [["Kim"], ["Kim", ANN_NAME, "Cy@Example.com"]],
        [[BOB_NAME], [BOB_NAME, CY], [ANN_NAME, CY, DI], [ANN_NAME, CY]],
        [[BOB_NAME, DI], [BOB_NAME, DI, CY]],
    ],
    ids=["new host", "alone", "replaces", "replaces a username", "case", "later edits", "second"],
)
def test_an_invitation_waits_through_any_edit(host, lists):
    host.add_account("kim", "kim@example.org")
    deploy_lists(host, *lists)

    assert accept(host) == (0, True)


@slow
@pytest.mark.parametrize("way", ["controller", "gateway", "backends"])
def test_an_invitation_counts_for_each_kind_of_source(host, way):
    host.way = way
    deploy_lists(host, [BOB_NAME], [BOB_NAME, CY])

    assert accept(host) == (0, True)


@slow
@pytest.mark.parametrize("before", [{}, {"sso": "true"}], ids=["public", "login"])
def test_an_invitation_may_be_the_first_list_of_a_host(host, before):
    host.deploy(**before)
    deploy_lists(host, [CY])

    assert accept(host) == (0, True)


@slow
def test_a_role_counts_when_it_is_created(host):
    host.deploy(sso_roles="Ops")
    host.deploy(sso_roles="Ops, Auditors")
    auditors = host.server.store.role("home", "Auditors")

    assert (host.lab.up().code, host.lets_in(roles=(auditors,))) == (0, True)


@slow
def test_an_invited_user_needs_an_approval_by_default(host):
    host.lab.settings |= {"autoApprove": "none"}
    deploy_lists(host, [BOB_NAME], [BOB_NAME, CY])

    assert accept(host) == (8, False)


@slow
@pytest.mark.parametrize("trouble", [{}, NO_ADMIN | UNRELATED_MISTAKE], ids=["held", "kept"])
def test_an_invitation_outlasts_a_hold_and_an_error(host, trouble):
    deploy_lists(host, [BOB_NAME], [BOB_NAME, CY], **NO_ADMIN)
    deploy_lists(host, [BOB_NAME, CY], **trouble)
    deploy_lists(host, [BOB_NAME, CY], **NO_ADMIN)

    assert accept(host) == (0, True)


@slow
def test_an_invitation_outlasts_a_failed_write(host):
    deploy_lists(host, [BOB_NAME], [BOB_NAME, CY])
    user = host.add_account(CY)
    host.server.luck = Luck(Fail(0, 500))
    assert host.lab.up().code == 6
    host.server.luck = Luck()

    assert (host.lab.up().code, host.lets_in(user=user)) == (0, True)


@slow
def test_an_invitation_approves_no_other_edit(host):
    deploy_lists(host, [BOB_NAME], [BOB_NAME, CY], **NO_ADMIN)
    host.edit_in_dashboard("rules", ("deny path /admin/*", "deny path /secret/*"))

    assert accept(host) == (8, False)
    assert not host.admits("bob/secret/x")


def test_the_heir_of_someone_who_has_left_is_held(host):
    deploy_lists(host, [ANN_NAME, BOB_NAME])
    let_ann_leave(host)
    host.lab.up()

    assert accept(host, ANN_NAME) == (8, False)


@slow
@pytest.mark.parametrize("is_noticed", [True, False], ids=["later edit", "same run"])
def test_an_edit_makes_only_its_own_name_new(host, is_noticed):
    deploy_lists(host, [ANN_NAME, BOB_NAME])
    let_ann_leave(host)
    if is_noticed:
        host.lab.up()
    deploy_lists(host, [ANN_NAME.upper(), BOB_NAME, CY])

    assert accept(host) == (0, True)
    assert accept(host, ANN_NAME) == (8, False)


@slow
def test_an_edit_in_the_run_of_the_heir_does_not_admit_the_heir(host):
    deploy_lists(host, [ANN_NAME])
    let_ann_leave(host)
    host.lab.up()
    host.apply(sso_users=f"{ANN_NAME}, {BOB_NAME}")

    assert accept(host, ANN_NAME) == (8, False)


@slow
def test_an_invitation_counts_once(host):
    deploy_lists(host, [BOB_NAME], [BOB_NAME, CY])
    user = host.add_account(CY)
    host.lab.up()
    host.server.store.users[user].update(orgId=None, email="gone@example.org", username="gone")
    host.lab.up()

    assert accept(host) == (8, False)


@slow
@pytest.mark.parametrize("what", ["host", "source", "removed host"])
def test_a_rename_keeps_the_standing_of_each_name(host, what):
    names = f"{ANN_NAME}, {BOB_NAME}, {CY}"
    host.deploy(sso_users=names)
    let_ann_leave(host)
    host.lab.up()
    name = HOST if what == "source" else "new.example.com"
    if what == "source":
        body = host.site.cluster.objects["Ingress", "red", "a"]
        host.lab.delete("a")
        metadata = {"annotations": body["metadata"]["annotations"]}
        host.site.put("Ingress", "red", "renamed", body | {"metadata": metadata})
        host.lab.up()
    else:
        for step in ["a.exmaple.com"] * (what == "removed host") + [name]:
            host.rename(step)
            host.deploy(sso_users=names)

    assert accept(host, CY, name) == (0, True)
    assert accept(host, ANN_NAME, name) == (8, False)


@slow
@pytest.mark.parametrize("added", [[], [DI], [ANN_NAME]], ids=["no edit", "invitee", "user"])
def test_a_name_that_was_unknown_before_the_upgrade_never_counts(host, added):
    deploy_lists(host, [BOB_NAME], [BOB_NAME, CY])
    erase_notes(host)
    deploy_lists(host, [BOB_NAME, CY, *added])

    assert accept(host) == (8, False)


@slow
def test_a_name_that_only_this_release_can_read_is_no_edit(host):
    # 0.8.0 found no user for `Carla`, and so stored what this stores while she has no account.
    deploy_lists(host, [BOB_NAME, "Carla"])
    erase_notes(host)
    carla = host.add_account("carla", "")

    for _ in range(2):
        assert (host.lab.up().code, host.lets_in(user=carla)) == (8, False)
