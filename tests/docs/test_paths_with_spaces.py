"""Checks that the first commands of the manual pass on a path with a space as one argument."""

import re
import shlex
import subprocess
from pathlib import Path

import pytest

from dev.harness.workspace import ROOT


@pytest.mark.parametrize(
    ("page", "file"),
    [
        ("README.md", "dev/constraints.txt"),
        ("docs/install.md", "dev/constraints.txt"),
        ("docs/install.md", "constraints.txt"),
        ("docs/tutorial.md", "dev/constraints.txt"),
    ],
)
def test_pip_gets_the_path_of_the_constraints_as_one_argument(page, file, tmp_path):
    checkout = tmp_path / "my projects"
    checkout.mkdir()
    (typed,) = re.findall(rf"--pip-args[ =](.*PWD'/{file}.*)", (ROOT / page).read_text("utf-8"))

    expanded = subprocess.check_output(
        ["/bin/sh", "-c", f"printf %s {typed}"], cwd=checkout, text=True
    )

    # pipx splits the value once more. From 1.7.0 to 1.17.2, it first drops a quote at either end.
    for value in (expanded, expanded.strip("'")):
        assert shlex.split(value) == ["--constraint", f"{checkout}/{file}"]


@pytest.mark.parametrize("names", [["my manifests"], ["shop", "wiki"]])
def test_make_try_takes_one_folder_with_a_space_or_several_folders(
    names: list[str], tmp_path: Path
) -> None:
    for name in names:
        (tmp_path / name).mkdir()
    (tmp_path / "dev").symlink_to(ROOT / "dev")
    (tmp_path / "requirements.txt").touch()
    make = ["make", "--dry-run", "--no-print-directory", f"--file={ROOT / 'Makefile'}"]

    commands = subprocess.check_output(
        [*make, "try", f"MANIFESTS={' '.join(names)}", "ARGS="], cwd=tmp_path, text=True
    )

    assert shlex.split(commands.partition("--manifests")[2]) == names
