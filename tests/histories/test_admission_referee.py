"""The referee notices a run that admits a visitor whom only pic's memory names."""

import pytest

from pic.planning.ownership.member_ids import MemberIndex
from tests.histories import admissions, machine, replaying
from tests.histories.choosing_edits import EXPLICIT
from tests.histories.steps import (
    Apply,
    ChangeAddress,
    Edit,
    Fail,
    Leave,
    Namesake,
    Reinstall,
    Remove,
    RenameHost,
    RenameRole,
    Up,
)

ANN, ANNA, BOB = "ann@example.com", "anna@example.com", "bob@example.com"
DEVS, BOTH = {"sso-roles": "Devs"}, {"sso-roles": "Devs, Ops"}
OFFICE, HOOK = {"rules": "- allow cidr 10.0.0.0/8"}, {"rules": "- allow path /admin/*"}
KIND = f"{admissions.INVARIANT}: {admissions.SYMPTOM}"


def list_users(*names):
    return Apply("red/a", {"sso-users": ", ".join(names)})


def remove_renamed(whole, rename, rest):
    return [EXPLICIT, whole, Up(), rename, Up(), rest, Up()]


def fail_edit(old, new):
    return [EXPLICIT, Apply("red/a", old), Up(), Apply("red/a", new), Fail(0, 500), Up()]


# Each has a history, its last edit, and an edit that asks for what pic remembers.
MEMORIES = {
    "the old name of a removed role": (
        remove_renamed(Apply("red/a", BOTH), RenameRole(), Apply("red/a", DEVS)),
        Apply("red/a", BOTH),
        Apply("red/a", {"sso-roles": "Devs, Operations"}),
    ),
    "the old address of a removed user": (
        remove_renamed(list_users(ANN, BOB), ChangeAddress(ANN, ANNA), list_users(BOB)),
        list_users(ANN, BOB),
        list_users(ANNA, BOB),
    ),
    "a rollback after a failed write": (
        fail_edit(DEVS | OFFICE, DEVS | HOOK),
        Apply("red/a", DEVS | OFFICE),
        Apply("red/a", DEVS | HOOK),
    ),
}
# Each has a history, and the members who get in at its end.
NAMES = {
    "a former name keeps its member under a new host": (
        [Apply("red/a", BOTH), Up(), RenameRole(), Up(), RenameHost("red/a", "b")],
        {"dev", "ops"},
    ),
    "a former name keeps its member when the resource is made again": (
        [list_users(ANN), Up(), ChangeAddress(ANN, ANNA), Up(), Remove("a")],
        {"ann"},
    ),
    "a role keeps its hosts under another id": (
        [Apply("red/a", DEVS), Up(), Reinstall()],
        {"dev"},
    ),
    "a former name keeps its role under another id": (
        [Apply("red/a", {"sso-roles": "Ops"}), Up(), RenameRole(), Up(), Reinstall()],
        {"ops"},
    ),
    "a namesake from the dashboard goes, and the replaced user waits": (
        [list_users(ANN), Up(), Namesake(), Edit("a", "users", ("ann.idp",)), Up(full=True)],
        set(),
    ),
    "an invited name counts": ([list_users(BOB, "ann.idp"), Up(), Namesake()], {"bob", "namesake"}),
    "an account is made again": ([list_users(ANN), Up(), Leave(), Namesake()], set()),
    "an heir waits": ([list_users(ANN, BOB), Up(), Leave(), Up(), Namesake()], {"bob"}),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", MEMORIES)
def test_pic_admits_nobody_from_its_memory(name):
    history, edit, _ = MEMORIES[name]

    replaying.check([*history, edit, Up()])


@pytest.mark.slow
@pytest.mark.parametrize("name", MEMORIES)
def test_the_referee_notices_a_visitor_from_memory(name):
    history, edit, remembered = MEMORIES[name]
    with replaying.new_world() as world:
        for step in (*history, remembered):
            world.do(step)
        # Only the referee learns of the edit, so pic does what a faulty memory would make it do.
        world.tenants.apply(edit)
        world.do(Up())

    assert KIND in [violation.kind for violation in world.violations]


@pytest.mark.slow
@pytest.mark.parametrize("name", NAMES)
def test_the_referee_reads_names_as_the_manual_does(name):
    history, members = NAMES[name]

    world = replaying.replay([EXPLICIT, *history, Up()])

    assert not world.violations, replaying.account(world)
    admitted = {visit.who for sight in world.referee.sights.values() for visit in sight.visits}
    assert admitted & {"dev", "ops", "ann", "bob", "namesake"} == members


@pytest.mark.slow
def test_the_referee_notices_an_heir_who_is_taken_for_an_invited_user():
    history, _ = NAMES["an heir waits"]
    with replaying.new_world() as world:
        for step in (EXPLICIT, *history, list_users("ann.idp", BOB)):
            world.do(step)
        world.tenants.apply(list_users(ANN, BOB))
        world.do(Up())

    assert [violation.invariant for violation in world.violations] == [1]


@pytest.mark.slow
def test_the_referee_notices_a_reused_id_that_is_taken_for_a_rename(monkeypatch):
    def trust_id(_index, _host, _part, _name, stored_id):
        return stored_id

    monkeypatch.setattr(MemberIndex, "_identify_member", trust_id)

    world = replaying.replay([Apply("red/a", DEVS), Up(), Reinstall(), Up()])

    assert [violation.invariant for violation in world.violations] == [1]


def test_the_topic_of_accounts_only_adds_steps():
    # The acceptances come later, and follow the deployments at random.
    topics = [topic for topic in machine.TOPICS if topic != "acceptances"]
    older = [topic for topic in topics if topic != "accounts"]
    longer = 0
    for number in range(22):
        plain, woven = (
            machine.history(1, number, topics=older),
            machine.history(1, number, topics=topics),
        )
        remaining = iter(woven)
        assert all(step in remaining for step in plain)
        assert not any(isinstance(step, (Namesake, ChangeAddress)) for step in plain)
        longer += woven != plain
    assert longer
