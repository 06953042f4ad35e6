"""Checks that `make try` passes on a path with a space as one argument."""

import shlex
import subprocess
from pathlib import Path

import pytest

from dev.harness.workspace import ROOT


@pytest.mark.parametrize("names", [["my manifests"], ["shop", "wiki"]])
def test_make_try_takes_one_folder_with_a_space_or_several_folders(
    names: list[str], tmp_path: Path
) -> None:
    for name in names:
        (tmp_path / name).mkdir()
    (tmp_path / "dev").symlink_to(ROOT / "dev")
    (tmp_path / "requirements.txt").touch()
    (tmp_path / ".python-version").touch()
    make = ["make", "--dry-run", "--no-print-directory", f"--file={ROOT / 'Makefile'}"]

    commands = subprocess.check_output(
        [*make, "try", f"MANIFESTS={' '.join(names)}", "ARGS="], cwd=tmp_path, text=True
    )

    assert shlex.split(commands.partition("--manifests")[2]) == names
