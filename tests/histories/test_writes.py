"""Tests the record of writes and the moves of the register, through whole runs of `pic up`."""

import json

import pytest

from pic.planning.ownership.unconfirmed_writes import BY_OTHERS
from pic.snapshot import failures, register
from tests.histories import dashboard
from tests.histories.replaying import new_world
from tests.histories.steps import (
    Apply,
    Delete,
    Edit,
    Fail,
    Forbid,
    Kill,
    Lose,
    MoveRegister,
    Ports,
    Rename,
    Secret,
    Set,
    Up,
)
from tests.support.wording import says

pytestmark = pytest.mark.slow

A, B = "a.example.com", "b.example.com"
SSO, BLOCK, LOCK = {"sso": "true"}, {"block-access": "true"}, {"password-secret-ref": "door"}
DENY = {"rules": "- deny path /admin/*"}
PRIVATE = {"visibility": "private", "sso-roles": "Devs"}


class Stack:
    def __init__(self, world):
        self.world, self.cluster, self.server = world, world.site.cluster, world.server

    def do(self, *steps):
        """Do the steps, and return what they have sent and printed."""
        start = len(self.world.trace)
        for step in steps:
            self.world.do(step)
        return "\n".join(self.world.trace[start:])

    def up(self, *steps, code=0, **options):
        said = self.do(*steps, Up(**options))
        assert ("  killed" if code is None else f"  exit code {code}") in said.splitlines(), said
        return said

    def is_idle(self):
        """Say whether `pic up` succeeds without the engine."""
        passes = self.world.site.passes
        self.up()
        return self.world.site.passes == passes

    @property
    def report(self):
        return self.world.site.report

    def diff(self):
        said = self.do(Up(review=True)).partition("  pic up")[0]
        return "\n".join(it for it in said.splitlines() if it.startswith("  | updated"))

    def door(self, host="a"):
        (live,) = dashboard.lives(self.server.store, host)
        return live.door

    def password_id(self):
        rows = self.server.ask("GET", "/org/home/resources").body["data"]["resources"]
        return rows[0]["passwordId"]

    @property
    def record(self):
        return failures.read_writes(self.cluster.all("ConfigMap")).get("pic.prod")

    def entries(self, namespace):
        found = register.read(self.cluster.all("ConfigMap", namespace)).get("pic.prod")
        return found and dict(found.hosts)

    def refuse_the_record(self):
        answer = self.cluster.answer

        def refusing(method, target, body=None):
            is_refused = method == "PATCH" and f"-{failures.BUCKET}" in target
            return (403, {"message": "quota"}) if is_refused else answer(method, target, body)

        self.cluster.answer = refusing


def printed(line):
    """Return what pic has printed in a line of the trace; empty for any other line."""
    return line.removeprefix("  | ") if line.startswith("  | ") else ""


@pytest.fixture
def stack():
    with new_world() as world:
        yield Stack(world)


@pytest.mark.parametrize("has_record", [True, False])
@pytest.mark.parametrize("asked", [BLOCK, DENY])
def test_what_a_killed_run_has_only_registered_is_still_a_change(stack, asked, has_record):
    stack.up(Apply("red/a"))
    if not has_record:
        stack.refuse_the_record()
    stack.up(Apply("red/a", asked), Kill(0), code=None)

    assert A in stack.diff()
    assert (stack.diff(), stack.record) == ("", None)


@pytest.mark.parametrize("has_record", [True, False])
@pytest.mark.parametrize("ended", [LOCK, {"sso-roles": "Devs"}, {"health-check-path": "/up"}])
def test_what_a_failed_write_was_to_end_is_ended_without_the_state(stack, ended, has_record):
    stack.up(Apply("red/a", SSO | ended))
    if not has_record:
        stack.refuse_the_record()
    stack.up(Apply("red/a", SSO), Fail(0, 500), code=6)

    stack.up(Lose("state"))

    targets = stack.server.store.targets.values()
    assert (stack.password_id(), stack.door().roles) == (None, frozenset())
    assert (any(it["hcEnabled"] for it in targets), stack.record) == (False, None)


@pytest.mark.parametrize("lost", [[], [Lose("register")], [MoveRegister()]])
@pytest.mark.parametrize("writes", [0, 2])
def test_a_host_that_was_never_served_is_not_public_already(stack, writes, lost):
    stack.up(Set({"defaultLogin": True}), Apply("red/b"))
    stack.up(Apply("red/a", {"sso": "false"}), Fail(writes, 400), code=6)

    stack.up(Apply("red/a"), *lost)

    assert stack.door().sso


def test_a_public_host_whose_update_has_failed_gets_no_default_login(stack):
    stack.up(Apply("red/a"))
    stack.up(Set({"defaultLogin": True}), Apply("red/a", port=81), Fail(0, 400), code=6)
    stack.up()
    assert not stack.door().sso


def test_a_password_from_the_dashboard_shows_in_the_diff_and_is_replaced(stack):
    stack.up(Apply("red/a", LOCK))
    stack.do(Edit("a", "password", value=True))
    by_hand = stack.password_id()

    assert BY_OTHERS in stack.diff()
    assert stack.password_id() != by_hand
    assert stack.diff() == ""


@pytest.mark.parametrize("step", [Secret("red", "second"), Lose("state")])
def test_a_password_that_pic_writes_again_is_told_and_is_not_of_others(stack, step):
    stack.up(Apply("red/a", LOCK))

    told = [it for it in stack.up(step, full=True).splitlines() if "red/door" in printed(it)]

    assert says(map(printed, told), "password", varying={r"\d+": "<version>"})
    assert BY_OTHERS not in str(told)
    assert stack.diff() == ""


@pytest.mark.parametrize("secret", ["gone", "unlabelled"])
@pytest.mark.parametrize("step", [Lose("state"), Edit("a", "password", value=True)])
def test_no_write_is_told_of_a_password_whose_secret_is_unusable(stack, step, secret):
    stack.up(Apply("red/a", LOCK))
    stack.do(step)
    before = stack.password_id()

    said = stack.up(Secret("red", secret), full=True, code=6)

    assert (stack.password_id(), "→ Secret" in said) == (before, False)
    stack.up(Secret("red", "first"))
    assert stack.password_id() != before
    assert stack.diff() == ""


def test_a_run_with_nothing_to_do_writes_nothing_and_a_confirmation_raises_no_serial(stack):
    stack.up(Apply("red/a", LOCK), Apply("red/b"))
    objects, entries = json.dumps([*stack.cluster.objects.values()]), stack.entries("pic-1")
    assert stack.is_idle()
    assert json.dumps([*stack.cluster.objects.values()]) == objects

    stack.up(Edit("a", "password", value=True), Kill(0), code=None)
    assert [*stack.record.unconfirmed] == [A]
    stack.up()
    assert (stack.record.unconfirmed, stack.entries("pic-1")) == ({}, entries)


def test_a_stack_without_a_record_gets_the_ids_of_its_credentials_from_the_state(stack):
    stack.up(Apply("red/a", LOCK))
    record = stack.record
    stack.cluster.delete("ConfigMap", "pic-1", "pic-prod-failed")
    assert (stack.is_idle(), stack.record) == (True, None)

    stack.up(Apply("red/b"))
    assert stack.record == record

    stack.cluster.delete("ConfigMap", "pic-1", "pic-prod-failed")
    assert BY_OTHERS in stack.up(Edit("a", "password", value=True), Apply("red/c"))


def test_a_record_that_cannot_be_decoded_makes_one_run_read_every_host(stack):
    stack.up(Apply("red/a", LOCK), Apply("red/b"))
    stack.cluster.objects["ConfigMap", "pic-1", "pic-prod-failed"]["data"]["writes"] = "{"
    password = stack.password_id()

    assert stack.up().count("/targets") == 2
    assert (stack.record.is_all, stack.password_id()) == (False, password)
    assert "/targets" not in stack.up()


@pytest.mark.parametrize(
    ("asked", "edit"), [(BLOCK, Edit("a", "blocked", value=False)), (DENY, Edit("a", "rules", ()))]
)
def test_an_update_is_written_each_time_although_the_declaration_is_the_same(stack, asked, edit):
    stack.up(Apply("red/a", asked))
    door = stack.door()
    for _ in range(2):
        stack.up(edit)
        assert stack.door() == door
        stack.up(Apply(f"red/{'bc'[_]}"))
        assert stack.report["changed"] == {"create": 1}


def test_a_block_is_restored_in_the_run_in_which_the_secret_of_its_host_is_gone(stack):
    stack.up(Apply("red/a", BLOCK | LOCK))
    stack.do(Secret("red", "gone"), Edit("a", "blocked", value=False), Up())
    assert stack.door().blocked


def test_a_resource_that_was_renamed_moves_back_to_its_host(stack):
    stack.up(Apply("red/a", SSO))
    key = dashboard.lives(stack.server.store, "a")[0].key

    stack.up(Rename("a"))

    assert [it.key for it in dashboard.lives(stack.server.store, "a")] == [key]


def reserve(stack):
    stack.up(Apply("red/a", LOCK), Apply("red/b", PRIVATE), Apply("red/c"))
    stack.up(Ports("red", {"tcp-ports": "15432:5432"}))
    stack.up(Delete("red/a"), Delete("red/b"), Ports("red", None))
    stack.up(Apply("blue/a"), Apply("red/b"), Ports("blue", {"tcp-ports": "15432:5432"}), code=8)
    return stack.entries("pic-1")


@pytest.mark.parametrize(
    ("step", "namespace"), [(MoveRegister(), "pic-2"), (Lose("register"), "pic-1")]
)
def test_a_register_that_moves_or_is_lost_keeps_every_entry(stack, step, namespace):
    entries = reserve(stack)

    stack.up(step, code=8)

    assert (stack.entries(namespace), len(stack.server.store.resources)) == (entries, 1)
    assert bool(stack.entries("pic-1")) is (namespace == "pic-1")


@pytest.mark.parametrize(
    ("trouble", "code"),
    [(Fail(2, 403, "register"), 6), (Kill(2, "register"), None), (Forbid("listResources"), 5)],
)
def test_a_move_that_is_disturbed_loses_no_entry(stack, trouble, code):
    entries = reserve(stack)

    stack.up(MoveRegister(), trouble, code=code)
    assert {**(stack.entries("pic-1") or {}), **(stack.entries("pic-2") or {})} == entries

    stack.up(Forbid(""), code=8)
    assert stack.entries("pic-2") == entries


def test_a_move_takes_along_what_a_killed_run_has_written_after_the_state(stack):
    stack.up(Apply("red/a", SSO | LOCK), Apply("red/c"))
    stack.up(Apply("red/a", SSO), Apply("red/b", SSO), Kill(0), code=None)

    stack.up(Delete("red/b"), MoveRegister())

    assert (stack.entries("pic-2")[B].sso, stack.password_id()) == (True, None)


def test_a_register_does_not_move_to_where_pic_may_not_read_it(stack):
    stack.up(Apply("red/a"))
    entries, answer = stack.entries("pic-1"), stack.cluster.answer
    stack.cluster.answer = lambda method, target, body=None: (
        (403, {"message": "no"}) if "/pic-2/configmaps" in target else answer(method, target, body)
    )

    stack.up(MoveRegister(), code=3)

    assert says(stack.report["error"], "pic-2", "pic:registerNamespace")
    assert stack.entries("pic-1") == entries
