"""Upgrades a stack whose register has notes on sources, barriers and writes.

`tests/engine/noted_deployments.py` has the history of the stack. A test that erases a note shows
that the note has decided the result.
"""

import json

import pytest

from dev.harness.workspace import ROOT
from pic.planning.sources.annotations import PREFIX
from pic.snapshot.register import read as read_registers
from tests.support.api import config_maps_of
from tests.support.fakes import run_pic, use_engine
from tests.support.json_keys import keys
from tests.support.released import Recording, effect, register_values, released


def for_each(*states):
    folders = [folder for state in states for folder in ROOT.glob(f"tests/releases/*/{state}-*")]
    assert folders, states
    return pytest.mark.parametrize(
        "world", sorted(folders), ids=lambda path: f"{path.parent.name}-{path.name}", indirect=True
    )


@pytest.fixture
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


def get_label(host):
    return host.partition(".")[0]


def index_digests(report):
    return {get_label(held["host"]): held["digest"] for held in report["held"]}


def list_updated(report):
    return [get_label(row["host"]) for row in report["updated"]]


def replace_annotations(world, name, options):
    ingresses = world.json("world.json")["objects"]["Ingress"]
    (metadata,) = (body["metadata"] for body in ingresses if body["metadata"]["name"] == name)
    metadata["annotations"] = {PREFIX + key: value for key, value in options.items()}
    world.serve("Ingress", ingresses)


def erase_note(world, word, *erased):
    host, buckets = (
        f"{word}.{world.stack}.example",
        world.json("world.json")["objects"]["ConfigMap"],
    )
    for data in (bucket["data"] for bucket in buckets if host in bucket["data"]):
        entry = json.loads(data[host])
        for key in erased:
            del entry[key]
        data[host] = json.dumps(entry)
    world.serve("ConfigMap", buckets)


@for_each("unfinished")
def test_the_register_opens_whole_with_each_field_that_came_with_0_7(world):
    buckets = world.recorded["objects"]["ConfigMap"]
    stored = register_values(buckets)

    def index_values(key):
        return {get_label(path[0]): value for path, value in stored if path[1] == key}

    (register,) = read_registers(buckets).values()
    assert stored <= register_values(config_maps_of(register))
    assert index_values("bypassed") == {
        "beside-list": "rules",
        "beside-block": "block",
        "beside-unread": "unread",
    }
    assert index_values("dropped") == {"fewer-rules": "deny path /old/*"}
    assert "logins" in index_values("held")["no-login"]
    assert len(register.hosts[f"left.{world.stack}.example"].former_sources) == 2
    assert register.hosts[f"first-list.{world.stack}.example"].rules_while_open == ()


@for_each("noted", "unfinished")
def test_the_same_changes_are_due_and_each_held_one_keeps_its_digest(world, diff):
    old, new = world.json("diff.json"), diff()

    assert (effect(new), index_digests(new)) == (effect(old), index_digests(old))
    assert set(keys(old)) <= set(keys(new))


@for_each("noted")
def test_a_digest_approves_its_change(world, diff):
    effects, digests = world.json("acknowledged.json"), index_digests(world.state.outputs)

    for word in ("beside-list", "beside-block", "left"):
        digest = digests[word]
        assert effect(diff("--config", f"acknowledge={digest}")) == effects[digest] != {}


@for_each("noted")
def test_one_of_many_lost_logins_stays_held_when_the_others_are_restored(world, diff):
    replace_annotations(world, "many", {"sso": "true"})

    assert "no-login" in index_digests(diff())
    erase_note(world, "no-login", "held")
    assert "no-login" not in index_digests(diff())


@for_each("noted")
def test_a_former_source_can_block_its_host(world, diff):
    replace_annotations(world, "sibling", {"block-access": "true"})

    assert list_updated(diff()) == ["left"]
    erase_note(world, "left", "formerSources")
    assert list_updated(diff()) == []


@for_each("unfinished")
@pytest.mark.parametrize(
    ("word", "key"),
    [("fewer-rules", "dropped"), ("beside-unread", "bypassed")],
)
def test_a_failed_request_costs_no_approval(world, diff, word, key):
    flags = ("--config", "autoApprove=none")

    assert word not in index_digests(diff(*flags))
    erase_note(world, word, key)
    assert word in index_digests(diff(*flags))


@for_each("unfinished")
def test_an_allow_list_that_pangolin_has_refused_can_be_withdrawn(world, diff):
    replace_annotations(world, "first-list", {})

    assert "first-list" not in index_digests(diff("--config", "autoApprove=none"))


@pytest.mark.slow
@for_each("noted")
def test_a_run_keeps_the_register_and_the_output_held(world, monkeypatch, tmp_path, capsys):
    state = world.state
    engine = Recording(tmp_path, state.outputs, state)
    use_engine(monkeypatch, engine)

    code, _, err = run_pic(capsys, "up", "--full", **world.variables)

    # The recording has hosts with mistakes, for which a run now fails after it has deployed.
    assert code == (6 if "the check of protections has failed" in err else 8), err
    register = [bucket["object"] for bucket in engine.declared.register]
    assert register_values(world.recorded["objects"]["ConfigMap"]) <= register_values(register)
    assert engine.declared.outputs["held"] == state.outputs["held"]
