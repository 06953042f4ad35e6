"""Tests that an older Python ends with one sentence, whichever way it reaches pic."""

import ast
import os
import subprocess
import sys

import pytest

from dev.harness.workspace import ROOT
from dev.setup import programs
from tests.support.installed import required
from tests.support.wording import says

BEFORE_THE_CHECK = (
    *("__main__.py", "package/__main__.py", "pic/__init__.py"),
    *("deploy/ci/job.py", "deploy/image/command.py"),
)


@pytest.mark.parametrize("name", BEFORE_THE_CHECK)
def test_what_runs_before_the_check_has_no_new_syntax(name):
    assert ast.parse((ROOT / name).read_bytes(), feature_version=(3, 8)).body


@pytest.mark.parametrize(
    ("words", "variables", "step"),
    [
        (["-m", "pic", "up"], {}, "uv tool install"),
        (["-m", "pic.pangolin_api.plugin"], {}, "uv tool install"),
        (["-m", "pic.cli.schedule"], {"CI": "true"}, "pic init --ci"),
        (["-I", str(ROOT / "pic/__init__.py")], {"CI": "true"}, "pic init --ci"),
        ([str(ROOT / "__main__.py")], {}, "pulumi install"),
        (["-c", "import pulumi, pic; pic.Exposure"], {}, "pulumi install"),
    ],
    ids=["command", "provider", "schedule", "install of a job", "program", "component"],
)
def test_an_older_python_is_told_what_to_do(tmp_path, words, variables, step):
    python = required(programs.old_python)
    (tmp_path / "pulumi.py").touch()
    path = os.pathsep.join(map(str, (tmp_path, ROOT)))

    done = subprocess.run(
        [python, "-B", *words],
        cwd=tmp_path,
        env={"PYTHONPATH": path, **variables},
        capture_output=True,
        text=True,
        check=False,
    )

    (sentence,) = done.stderr.splitlines()
    assert (done.returncode, done.stdout) == (2, "")
    assert says(sentence.replace(str(python), "<python>"), "3.15", "3.11", step)


def test_this_python_passes_the_check_of_a_job_without_a_word():
    done = subprocess.run(
        [sys.executable, "-I", "-S", ROOT / "pic/__init__.py"], capture_output=True, check=False
    )

    assert (done.returncode, done.stdout, done.stderr) == (0, b"", b"")
