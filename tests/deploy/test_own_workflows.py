"""Checks the workflows of pic's own repository."""

import re
import subprocess

import yaml

from dev.programs import actionlint
from dev.workspace import ROOT
from tests.support.installed import required

WORKFLOWS = ROOT / ".github/workflows"


def test_actionlint_finds_nothing():
    command = [required(actionlint), *WORKFLOWS.iterdir()]

    result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)

    assert (result.returncode, result.stdout + result.stderr) == (0, "")


def test_the_code_of_a_pull_request_gets_no_secret_and_cannot_write():
    text = (WORKFLOWS / "test.yml").read_text()
    workflow = yaml.safe_load(text)
    (job,) = workflow["jobs"].values()

    assert workflow[True] == "pull_request"  # YAML reads the key `on` as a boolean
    assert job["permissions"] == {"contents": "read"}
    assert job["steps"][0]["with"] == {"persist-credentials": False}
    assert "secrets." not in text


def test_the_weekly_workflow_runs_each_search_of_the_table_with_a_seed():
    workflow = yaml.safe_load((WORKFLOWS / "weekly.yml").read_text())
    (job,) = workflow["jobs"].values()
    section = (ROOT / "tests/README.md").read_text().partition("## The weekly run")[2]
    documented = re.findall(r"^\| `make (.+?)` \|", section.partition("\n## ")[0], re.MULTILINE)

    assert job["strategy"]["matrix"]["arguments"] == documented
    assert "schedule" in workflow[True]
    assert 'make ${{ matrix.arguments }} SEED="$SEED"' in [it.get("run") for it in job["steps"]]
