"""The machine would notice a fault, and tries all that tenants can write."""

import re
from pathlib import Path
from random import Random

import pytest

from dev.pangolin_api.messages import Request
from tests.histories import choosing, dashboard, machine, replaying, steps, troubles
from tests.histories.choosing_accounts import with_accounts
from tests.histories.choosing_edits import EditChooser
from tests.histories.choosing_intrusions import choose_ending
from tests.histories.choosing_protection import ProtectionChooser
from tests.histories.choosing_reach import ReachChooser
from tests.histories.choosing_reinstalls import with_reinstall
from tests.histories.choosing_revocations import RevocationChooser
from tests.histories.choosing_widenings import WideningChooser
from tests.histories.exceptions import Excuse
from tests.histories.steps import Apply, Approve, Create, Pause, Settle, Status, Up

HERE = Path(__file__).parent
# The manual keeps these for old links.
OLD_ANCHORS = ("kept", "wider-held")
LOGIN = Apply("red/a", {"sso": "true"})
BLUE = {"siteId": 1, "ip": "web.blue.svc.cluster.local", "port": 80, "method": "http"}


@pytest.fixture(scope="module")
def histories():
    plain = [choosing.history(Random(seed), 30) for seed in range(1000)]  # noqa: S311
    for chooser in (
        ReachChooser,
        ProtectionChooser,
        EditChooser,
        WideningChooser,
        RevocationChooser,
    ):
        plain += [choosing.history(Random(it), 30, chooser=chooser) for it in range(100)]  # noqa: S311
    random = Random(1)  # noqa: S311
    woven = [troubles.woven(random, it) for it in plain]
    woven += [[*history, *choose_ending(random, history)] for history in plain[:50]]
    woven += [with_accounts(random, history) for history in plain[:50]]
    woven += [with_reinstall(random, history) for history in plain[:50]]
    return [*(choosing.watched(random, it) for it in woven[:10]), *woven]


@pytest.mark.random
def test_a_thousand_histories_have_each_step_and_each_annotation(histories):
    kinds = {kind for history in histories for step in history for kind in step.kinds}
    page = (HERE.parents[1] / "docs" / "annotations.md").read_text()
    annotations = set(re.findall(r"^\| `pangolin\.ingress\.k8s\.io/([a-z-]+)`", page, re.MULTILINE))
    kinds |= {kind for step in machine.history_of_paths(1, 0) for kind in step.kinds}
    assert {it.__name__ for it in steps.Step.__subclasses__()} <= kinds
    assert annotations
    assert [it for it in annotations if kinds.isdisjoint((f"Apply {it}", f"Ports {it}"))] == []


@pytest.mark.random
def test_a_printed_history_can_be_read_again(histories):
    for history in histories[::10]:
        assert replaying.from_text(replaying.as_text(history)) == history


def test_each_exception_is_used():
    source = "".join(path.read_text() for path in HERE.glob("*.py"))
    cases = [f"Excuse.{it.name}" for it in Excuse]
    assert [it for it in cases if it not in source] == []


def test_the_manual_lists_each_exception():
    page = (HERE.parents[1] / "docs" / "safety.md").read_text()
    section = page.partition("\n## Exceptions\n")[2].partition("\n## ")[0]
    listed = [name for name in re.findall(r'<a id="(.+?)">', section) if name not in OLD_ANCHORS]
    assert sorted(listed) == sorted(it.name.lower().replace("_", "-") for it in Excuse)


def test_an_ordinary_history_breaks_nothing_and_runs_the_same_way_twice():
    history = [LOGIN, Up(), Apply("red/a"), Up(), Status(), Up(acknowledge="a")]
    world = replaying.replay(history)
    assert world.violations == []
    assert (world.counts["held weakened"], world.server.reach("a.example.com")) == (1, "open")
    assert replaying.replay(history).trace == world.trace


@pytest.mark.parametrize(("pause", "reach"), [([], "open"), ([Pause(1)], "login")])
def test_an_approval_through_the_cluster_reaches_a_run_within_an_hour(pause, reach):
    world = replaying.replay([LOGIN, Up(), Apply("red/a"), Approve("a"), *pause])
    assert (world.violations, world.server.reach("a.example.com")) == ([], reach)


@pytest.mark.parametrize(
    ("invariant", "history", "request_"),
    [
        (1, [LOGIN, Up()], ("POST", "/resource/1", '{"sso": false}')),
        (3, [LOGIN, Up()], ("PUT", "/resource/1/target", str(BLUE).replace("'", '"'))),
        (6, [Create("a"), LOGIN, Up()], ("DELETE", "/resource/1", "")),
    ],
)
def test_a_wrong_write_is_noticed(invariant, history, request_):
    method, path, body = request_
    with replaying.new_world() as world:
        server = replaying.play(world, history).server
        server.handle(Request(method, f"/v1{path}", f"Bearer {server.key}", body.encode()))
    assert [it.invariant for it in world.violations] == [invariant]


def test_a_run_that_only_claims_success_is_noticed(monkeypatch):
    with replaying.new_world() as world:
        world.do(Apply("red/a"))
        world.do(Up())
        blocked = {"block-access": "true"}
        # The referee learns of the block, and pic does not.
        monkeypatch.setattr(world.site, "put", lambda *_: None)
        for step in (Apply("red/a", blocked), Status(), Settle()):
            world.do(step)
    assert [it.invariant for it in world.violations] == [11, 2]


@pytest.mark.random
def test_a_crash_of_the_referee_is_the_result_of_its_history(monkeypatch):
    monkeypatch.setattr(machine, "history", lambda *_, **__: [LOGIN, Create("a"), Up()])
    monkeypatch.delattr(dashboard, "create")

    tally = machine.run(1, 7)

    assert tally.found == {f"{machine.CRASH}: AttributeError": [[LOGIN, Create("a")]]}
    assert "dashboard.create" in tally.crashes[7]


def test_a_history_counts_once_for_each_invariant_that_it_breaks():
    tally = machine.Tally(numbers={"1: one": [3, 4], "1: another": [4], "11: a third": [5]})

    assert [tally.count_histories(invariant) for invariant in (1, 2, 11)] == [2, 0, 1]


def test_a_run_that_always_fails_is_noticed():
    with replaying.new_world() as world:
        world.server.ignore("sso")
        replaying.play(world, [Apply("red/a")])
    assert [it.invariant for it in world.violations] == [5]
