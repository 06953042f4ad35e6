"""Tests what the platform team of a chaos run approves, and what its logs count."""

import json
import random

import pytest

from dev.chaos import logs
from dev.chaos.holds import GivenUp, Hold
from dev.chaos.judge import HOSTILE
from dev.chaos.world import INGRESSES, World
from pic.watch.loop import STARTING

GIVEN_UP = GivenUp(hosts={"gone.example"}, records={"unlisted.example"})


@pytest.mark.parametrize(
    ("name", "verdict", "namespace", "instead", "is_approved", "is_of_attacker"),
    [
        ("gone.example", "removed", "shop", "", True, False),
        ("unlisted.example/A", "removed", "shop", "", True, False),
        ("gone.example/A", "removed", "shop", "", False, False),
        ("unlisted.example", "removed", "shop", "", False, False),
        ("gone.example", "weakened", "shop", "public", False, False),
        ("gone.example", "moved", "shop", "blog (public)", False, False),
        ("gone.example", "moved", "shop", f"{HOSTILE} (public)", False, True),
        ("gone.example", "removed", HOSTILE, "", False, True),
    ],
)
def test_the_team_approves_only_the_removal_of_what_an_owner_has_given_up(  # noqa: PLR0913, PLR0917
    name, verdict, namespace, instead, is_approved, is_of_attacker
):
    hold = Hold(name, verdict, namespace, instead, "digest")

    assert (GIVEN_UP.explains(hold), hold.is_of_attacker) == (is_approved, is_of_attacker)


class Accepting:
    def request(self, *_):
        return {}


def new_world():
    return World(Accepting(), random.Random(1))  # noqa: S311 - nothing secret


def test_no_random_action_takes_back_the_forgotten_removal():
    world = new_world()
    world.populate()
    reclassed = world.reclass_many()
    world.forgotten = reclassed.pop()
    world.give_back(reclassed)
    spec = world.specs[world.forgotten]
    assert world.given_up.hosts == set(spec.hosts)

    for _ in range(5 * INGRESSES):
        world.act()

    assert world.specs[world.forgotten] == spec
    assert world.given_up.hosts > world.forgotten_hosts


def test_an_action_that_changes_nothing_is_not_counted():
    world = new_world()
    world.create_one()

    for _ in range(50):
        world.act()

    assert "deleted" not in world.counts, "a world with so few Ingresses deletes none"
    assert world.counts["created"] == len(world.specs) - 1


def test_the_counts_come_from_the_lines_that_watchers_write(tmp_path):
    held = {"msg": "a is held", "host": "a", "verdict": "removed"}
    entries = [{"msg": STARTING}, held, held, held | {"host": "b"}, held | {"verdict": "moved"}]
    entries += [{"exit_code": 3}, {"exit_code": 1}]
    lines = [*map(json.dumps, entries), '{"msg": "cut off']
    (tmp_path / "watch-0.log").write_text("\n".join(lines))

    assert logs.count_held(tmp_path) == {"removed": 2, "moved": 1}
    assert logs.count_runs(tmp_path) == {"started": 1, "refused": 1, "exit code 1": 1}
    assert logs.crashes(tmp_path) == ['{"exit_code": 1}']


def test_only_a_failed_run_keeps_its_logs_and_says_where(tmp_path, monkeypatch):
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    printed = []

    with logs.folder(printed.append):
        pass
    with pytest.raises(SystemExit), logs.folder(printed.append):
        raise SystemExit(1)

    [kept] = tmp_path.iterdir()
    assert printed == [f"the logs are in {kept}"]
