"""Tests the script that makes each virtual environment of the Makefile."""

import subprocess
import sys

import pytest

from dev.harness.workspace import ROOT
from tests.support.pulumi_machine import script


def make_environment(folder, prelude):
    """Run the script with a Python that runs a statement first."""
    (folder.parent / "sitecustomize.py").write_text(f"import sys; {prelude}")
    words = [
        ROOT / "dev/setup/venv.sh",
        folder,
        "env",
        f"PYTHONPATH={folder.parent}",
        sys.executable,
    ]
    return subprocess.run(words, capture_output=True, text=True, check=False)


@pytest.mark.parametrize(
    ("marker", "pip", "is_kept"),
    [
        (".ready", "exit 0", True),
        (".ready", "exit 1", False),
        (".ready", 'test "$1" = -m', False),
        ("other", "exit 0", False),
    ],
    ids=["whole", "without pip", "with an old Python", "interrupted"],
)
def test_only_a_whole_environment_is_kept(tmp_path, marker, pip, is_kept):
    folder = tmp_path / ".venv"
    script(folder / "bin" / "python", pip)
    (folder / "pyvenv.cfg").touch()
    (folder / marker).touch()
    script(tmp_path / "base", 'mkdir "$3"')

    result = make_environment(folder, f"sys._base_executable = '{tmp_path}/base'")

    assert (result.returncode, folder.is_dir(), (folder / marker).exists()) == (0, True, is_kept)


@pytest.mark.parametrize(
    ("prelude", "fact"),
    [
        ("sys.version_info = (3, 14, 0)", "3.14, so run uv"),
        ("sys.modules['ensurepip'] = None", "-venv"),
    ],
)
def test_an_unfit_python_is_named_before_anything_is_made(tmp_path, prelude, fact):
    result = make_environment(tmp_path / ".venv", prelude)

    assert (result.returncode, fact in result.stderr) == (1, True)
    assert not (tmp_path / ".venv").exists()
