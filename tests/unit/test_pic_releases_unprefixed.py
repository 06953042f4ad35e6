"""Upgrades a stack whose hosts 0.6.0 has blocked for the annotation `visibility` without a prefix.

`tests/engine/unprefixed_deployments.py` has the history of the stack.
"""

import json

import pytest

from dev.harness.workspace import ROOT
from tests.support.fakes import run_pic
from tests.support.released import effect, register_values, released

FOLDER = ROOT / "tests/releases/1d7b27cb/unprefixed-pangolin-api"
EXTERNAL, PRIVATE = (f"{word}.{FOLDER.name}.example" for word in ("external", "private"))


@pytest.fixture
def world(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with released(FOLDER, tmp_path) as world:
        yield world


def test_the_recording_has_two_temporary_blocks(world):
    stored = dict(register_values(world.recorded["objects"]["ConfigMap"]))
    rows = world.pangolin.store.resources.values()

    assert {row["fullDomain"] for row in rows if row["blockAccess"]} == {EXTERNAL, PRIVATE}
    assert stored[EXTERNAL, "withheld"] is stored[PRIVATE, "withheld"] is True


def test_only_the_host_with_another_tools_value_opens_again(world, capsys):
    code, out, err = run_pic(capsys, "diff", "--output", "json", **world.variables)

    assert code == 0, err
    new = json.loads(out)
    assert (EXTERNAL in str(effect(new)), PRIVATE in str(effect(new))) == (True, False)
    assert new["held"] == []
    assert "blocked → public" in run_pic(capsys, "diff", **world.variables)[1]
