"""Tests the words with which a printed command begins."""

import pytest

from pic.core.command_name import find_command, find_command_under_pulumi
from pic.report.layout.wrapping import wrap_line
from tests.support.pulumi_machine import script


@pytest.fixture(autouse=True)
def _machine(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name in ("groff/pic", "installed/pic", "installed/picctl"):
        script(tmp_path / name, "")
    (tmp_path / "linked").mkdir()
    (tmp_path / "linked/pic").symlink_to(tmp_path / "installed/pic")


@pytest.mark.parametrize(
    ("path", "python", "command"),
    [
        ("installed:groff", ".venv/bin/python", "pic"),
        ("linked:groff", ".venv/bin/python", "pic"),
        ("groff:installed", ".venv/bin/python", "picctl"),
        ("groff", ".venv/bin/python", ".venv/bin/python -m pic"),
        ("", "plugins/../.venv/bin/python", ".venv/bin/python -m pic"),
        ("groff", "/my tools/python", "'/my tools/python' -m pic"),
        ("groff", "linked/python", "installed/pic"),
    ],
)
def test_the_command_starts_pic_and_never_groff(tmp_path, path, python, command):
    assert find_command({"PATH": path}, python=str(tmp_path / python)) == command


@pytest.mark.parametrize("variable", ["GITHUB_ACTIONS", "GITLAB_CI", "PIC_SCHEDULE"])
def test_a_job_prints_no_path_of_its_runner(variable):
    assert find_command({"PATH": "groff", variable: "true"}) == "pic"


@pytest.mark.parametrize(("path", "command"), [("groff", "installed/pic"), ("installed", "pic")])
def test_the_folder_that_pulumi_adds_to_the_path_does_not_count(path, command):
    assert find_command_under_pulumi({"PATH": f"installed:{path}"}, "installed/python") == command


def test_a_narrow_screen_keeps_the_interpreter_with_its_command():
    command = ".venv/bin/python -m pic init --stack dev"

    assert wrap_line(f"run {command}", 22) == ["run", command]
