"""Upgrades a stack in a new cluster, while the sources of two hosts have not arrived.

`tests/engine/rebuilt_deployments.py` has the history of the stack.
"""

import json

import pytest

from dev.harness.workspace import ROOT
from tests.support.fakes import run_pic, use_engine
from tests.support.released import Recording, effect, register_values, released

FOLDERS = sorted(path.parent for path in ROOT.glob("tests/releases/*/rebuilt-*/world.json"))
# Each of these hosts is named after its mark in the register.
ABSENT = ("awaited", "inferred")


@pytest.fixture(params=FOLDERS, ids=lambda it: it.parent.name)
def world(request, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with released(request.param, tmp_path) as world:
        yield world


@pytest.fixture
def diff(world, capsys):
    def diff(*flags):
        code, out, err = run_pic(capsys, "diff", *flags, "--output", "json", **world.variables)
        assert code == 0, err
        return json.loads(out)

    return diff


def waiting(report):
    return {it["host"]: (it["verdict"], it["digest"]) for it in report["held"]}


def test_the_recording_has_both_marks_on_a_host_and_on_a_record(world):
    stored = dict(register_values(world.recorded["objects"]["ConfigMap"]))

    for mark in ABSENT:
        host = f"{mark}.{world.stack}.example"
        assert mark in stored[host, "held"].split()
        assert mark in stored[host, "A", "held"].split()


@pytest.mark.parametrize("source", [(), ("--snapshot", "old.json")], ids=["live", "file"])
def test_each_removal_stays_held_under_its_digest(world, diff, source, tmp_path):
    (tmp_path / "old.json").write_text(world.text("snapshot.json"))

    new = diff(*source)

    assert (effect(new), waiting(new)) == ({}, waiting(world.json("diff.json")))
    assert [verdict for verdict, _ in waiting(new).values()] == ["removed"] * 2 * len(ABSENT)


def test_a_higher_limit_releases_no_removal(world, diff):
    # This ends the marks of the old limit, so that only those of the rebuild are left.
    new = diff("--config", "maxRemovals=100")

    assert (effect(new), waiting(new)) == ({}, waiting(world.json("diff.json")))


def test_each_waiting_digest_has_its_effect(world, diff):
    for digest, expected in world.json("acknowledged.json").items():
        assert effect(diff("--config", f"acknowledge={digest}")) == expected != {}, digest


def test_a_source_that_arrives_adopts_its_host_and_its_record(world, diff):
    (arrived,) = world.json("world.json")["objects"]["Ingress"]
    text, uid = json.dumps(arrived), arrived["metadata"]["uid"]
    others = [json.loads(text.replace("arrived", it).replace(uid, it)) for it in ABSENT]
    world.serve("Ingress", [arrived, *others])

    new = diff()

    assert (effect(new), new["held"]) == ({}, [])


@pytest.mark.slow
def test_a_run_keeps_the_marks(world, diff, monkeypatch, tmp_path, capsys):
    state = world.state
    engine = Recording(tmp_path, state.outputs, state)
    use_engine(monkeypatch, engine)

    code, _, err = run_pic(capsys, "up", "--full", **world.variables)

    assert code == 8, err
    register = [it["object"] for it in engine.declared.register]
    assert register_values(world.recorded["objects"]["ConfigMap"]) <= register_values(register)
    world.serve("ConfigMap", register)
    new = diff()
    assert (effect(new), waiting(new)) == ({}, waiting(world.json("diff.json")))
