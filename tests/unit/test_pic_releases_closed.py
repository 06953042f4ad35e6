"""Upgrades a stack with closed hosts, while a rename and a take-over wait for an approval.

`tests/engine/closed_deployments.py` has the history of the stack.
"""

import json

import pytest

from dev.harness.workspace import ROOT
from tests.support.fakes import run_pic, use_engine
from tests.support.json_keys import keys
from tests.support.released import Recording, effect, register_values, released

FOLDERS = sorted(path.parent for path in ROOT.glob("tests/releases/*/closed-*/world.json"))
CLOSED = {"closed", "closed-blocked", "closed-link", "now-private", "old-name"}
WEAKENED = {"fewer-methods", "fewer-paths", "new-name"}


@pytest.fixture(params=FOLDERS, ids=lambda folder: folder.parent.name)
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


def label(host):
    return host.partition(".")[0]


def waiting(report):
    return {(label(held["host"]), held["verdict"]): held["digest"] for held in report["held"]}


def restore_ingress(world, word, like):
    """Add an Ingress for the host `word`, as a copy of the Ingress `like`."""
    ingresses = world.json("world.json")["objects"]["Ingress"]
    (model,) = (body for body in ingresses if body["metadata"]["name"] == like)
    text = json.dumps(model).replace(like, word).replace(model["metadata"]["uid"], word)
    world.serve("Ingress", [*ingresses, json.loads(text)])


def test_the_recording_has_closed_hosts_a_reopened_one_and_one_that_has_left(world):
    stored = dict(register_values(world.recorded["objects"]["ConfigMap"]))
    held = waiting(world.json("diff.json"))

    assert {label(path[0]) for path in stored if path[1:] == ("closed",)} == CLOSED
    assert stored[f"reopened.{world.stack}.example", "reopened"] is True
    assert stored[f"left.{world.stack}.example", "goneBy"] == "kubernetes"
    assert {word for word, verdict in held if verdict == "removed"} == CLOSED
    assert {word for word, verdict in held if verdict == "weakened"} == WEAKENED


def test_there_is_nothing_to_do_and_each_change_keeps_its_digest(world, diff):
    old, new = world.json("diff.json"), diff()

    assert (effect(new), waiting(new), new["refusal"]) == ({}, waiting(old), None)
    assert set(keys(old)) <= set(keys(new))


def test_a_snapshot_of_the_release_holds_the_changes_that_it_can_show(world, diff, tmp_path):
    (tmp_path / "old.json").write_text(world.text("snapshot.json"))

    new = diff("--snapshot", "old.json")

    # A snapshot has no share links, and no paths of a resource from the dashboard.
    unseen = {"closed-link", "now-private", "fewer-paths"}
    assert {word for word, _ in waiting(new)} | unseen == CLOSED | WEAKENED
    for hosts in effect(new).values():
        assert set(map(label, hosts)) <= unseen


@pytest.mark.slow
def test_each_waiting_digest_has_its_effect(world, diff):
    for digest, expected in world.json("acknowledged.json").items():
        assert effect(diff("--config", f"acknowledge={digest}")) == expected, digest


def test_a_restored_ingress_opens_its_host_without_an_approval(world, diff):
    host = f"closed.{world.stack}.example"
    restore_ingress(world, "closed", like="reopened")

    new = diff()

    assert effect(new) == {"updated": [host], "weakened": [host], "records created": [host]}
    assert host not in {held["host"] for held in new["held"]}


def test_a_restored_ingress_lifts_no_block_from_the_dashboard(world, diff):
    restore_ingress(world, "closed-blocked", like="reopened")

    new = diff()

    assert "updated" not in effect(new)
    assert ("closed-blocked", "weakened") in waiting(new)


@pytest.mark.slow
def test_a_run_changes_no_host_and_its_register_keeps_the_digests(
    world, diff, monkeypatch, tmp_path, capsys
):
    state = world.state
    engine = Recording(tmp_path, state.outputs, state)
    use_engine(monkeypatch, engine)

    code, _, err = run_pic(capsys, "up", "--full", **world.variables)

    assert code == 8, err
    declared = {resource["name"]: resource.get("object") for resource in engine.declared.resources}
    for host, stored in state.resources.items():
        for key, value in stored.inputs.items():
            # To the provider, an empty list is the same as none. Only the run that lifts a block
            # declares `endsBlock`, and that input causes no update.
            if not key.startswith("__") and key != "endsBlock" and value != []:
                assert declared[host][key] == value, (host, key)
    register = [bucket["object"] for bucket in engine.declared.register]
    assert register_values(world.recorded["objects"]["ConfigMap"]) <= register_values(register)
    world.serve("ConfigMap", register)
    new = diff()
    assert (effect(new), waiting(new)) == ({}, waiting(world.json("diff.json")))
