"""The scripts that run a step of CI without root, and print its time."""

import os
import re
import subprocess

import pytest

from dev.harness.workspace import ROOT

WITHOUT_ROOT = ROOT / "dev/checks/without_root.sh"
TIMED = ROOT / "dev/checks/timed.sh"


def run_with_programs(folder, programs, *command):
    """Run a command that finds these shell scripts in place of the programs of their names."""
    for name, script in programs.items():
        (folder / name).write_text(f"#!/bin/sh\n{script}\n")
        (folder / name).chmod(0o755)
    environment = {"PATH": f"{folder}{os.pathsep}{os.environ['PATH']}"}
    return subprocess.run(command, env=environment, capture_output=True, text=True, check=False)


@pytest.mark.parametrize("wrapper", [WITHOUT_ROOT, TIMED], ids=lambda path: path.stem)
def test_a_wrapper_passes_on_the_arguments_and_the_exit_code(wrapper, tmp_path):
    result = run_with_programs(tmp_path, {}, wrapper, "sh", "-c", 'echo "$0"; exit 3', "a  b")

    assert (result.returncode, result.stdout) == (3, "a  b\n")


def test_a_step_that_fails_still_prints_its_time(tmp_path):
    result = run_with_programs(tmp_path, {}, TIMED, "false")

    assert re.fullmatch(r"time: \d+ min \d\d s for false\n", result.stderr)


@pytest.mark.linux
def test_the_command_runs_as_root_only_if_the_wrapper_says_so(tmp_path):
    result = run_with_programs(tmp_path, {}, WITHOUT_ROOT, "id", "-u")

    assert (int(result.stdout) == 0) == ("runs as root" in result.stderr)


def test_without_user_namespaces_root_is_told_and_the_command_still_runs(tmp_path):
    programs = {"id": "echo 0", "unshare": "echo 'Operation not permitted' >&2; exit 1"}

    result = run_with_programs(tmp_path, programs, WITHOUT_ROOT, "echo", "ran")

    assert (result.returncode, result.stdout) == (0, "ran\n")
    assert "runs as root: Operation not permitted" in result.stderr
