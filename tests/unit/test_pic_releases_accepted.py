"""Upgrades a stack with an accepted finding, and with protections that pic has imposed.

`tests/engine/accepted_deployments.py` has the history of the stack. A test that erases a note shows
that the note has decided the result.
"""

import json

import pytest

from dev.harness.workspace import ROOT
from pic.snapshot.register import read as read_registers
from tests.support.api import config_maps_of
from tests.support.fakes import run_pic
from tests.support.json_keys import keys
from tests.support.released import effect, register_values, released
from tests.unit.test_pic_releases_noted import (
    erase_note,
    get_label,
    index_digests,
    list_updated,
    replace_annotations,
)

FOLDERS = sorted(ROOT.glob("tests/releases/*/accepted-pangolin-api"))


@pytest.fixture(params=FOLDERS, ids=lambda folder: folder.parent.name)
def world(request, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with released(request.param, tmp_path) as world:
        yield world


@pytest.fixture
def diff(world, capsys):
    def diff():
        code, out, err = run_pic(capsys, "diff", "--output", "json", **world.variables)
        assert code == 0, err
        return json.loads(out)

    return diff


def index_findings(report):
    """Return the digest of each finding that fails a run."""
    return {
        get_label(it["host"]): it["digest"] for it in report["findings"] if "accepted" not in it
    }


def test_the_register_opens_whole_with_each_field_that_came_with_0_12(world):
    buckets = world.recorded["objects"]["ConfigMap"]
    stored = register_values(buckets)

    def list_hosts_with(key):
        return {get_label(path[0]) for path, _ in stored if key in path}

    (register,) = read_registers(buckets).values()
    assert stored <= register_values(config_maps_of(register))
    assert list_hosts_with("excused") == {"excused"}
    assert list_hosts_with("oldMembers") == {"old-members"}
    assert list_hosts_with("loginPaths") == {"login-path"}
    assert list(map(get_label, register.acceptances)) == ["accepted"]


def test_nothing_is_due_and_only_a_finding_that_has_gained_its_paths_has_a_new_digest(world, diff):
    old, new = world.json("diff.json"), diff()

    assert (effect(new), new["held"]) == ({}, [])
    changed = dict(index_findings(new).items() ^ index_findings(old).items())
    # That release showed an `allow` or a sign without the paths that it concerns.
    assert changed.keys() == {"accepted", "unaccepted", "sign-block"}
    assert set(keys(old)) - {key for key in keys(old) if "accepted" in str(key)} <= set(keys(new))


def test_a_member_who_has_left_an_old_resource_is_remembered(world, diff):
    assert "old-members" in index_findings(diff())
    erase_note(world, "old-members", "oldMembers")
    assert "old-members" not in index_findings(diff())


@pytest.mark.parametrize("word", ["imposed-login", "imposed-block", "sign-block"])
def test_what_pic_has_imposed_ends_with_its_cause(world, diff, word):
    replace_annotations(world, word, {"sso": "false"})

    report = diff()

    assert (list_updated(report), index_digests(report)) == ([word], {})
