"""Checks the workflows of pic's own repository."""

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
