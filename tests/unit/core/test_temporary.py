"""No temporary file, and so no secret, is written into the current folder."""

import ast
import tempfile
from pathlib import Path

import pytest

import pic
from pic.core import private_folder, temporary
from pic.core.errors import SettingsError
from pic.engine.drive import private_kubeconfig


@pytest.fixture
def project(tmp_path, monkeypatch):
    """Provide the current folder, on a machine on which no temporary folder takes a file."""
    (tmp_path / "project").mkdir()
    monkeypatch.chdir(tmp_path / "project")
    monkeypatch.setattr(temporary, "_SYSTEM_FOLDERS", (str(tmp_path / "system"),))
    monkeypatch.setattr(tempfile, "tempdir", None)
    for name in ("TEMP", "TMP", private_folder.VARIABLE):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("TMPDIR", str(tmp_path / "named"))
    return tmp_path / "project"


@pytest.mark.parametrize("is_chosen_by_a_library", [False, True])
def test_without_a_usable_folder_the_error_names_each_cause(project, is_chosen_by_a_library):
    tempfile.tempdir = str(project) if is_chosen_by_a_library else None

    with (
        pytest.raises(SettingsError, match=r"named: No such file.*system: No such file.*TMPDIR"),
        private_kubeconfig.write_temporary_file("token: made-up"),
    ):
        pass
    assert list(project.iterdir()) == []


def test_the_named_folder_comes_before_that_of_the_system(project):
    for name in ("system", "named"):
        (project.parent / name).mkdir()
        assert temporary.choose_folder() == project.parent / name


def test_the_folder_of_a_job_has_no_substitute(project):
    (project.parent / "system").mkdir()
    tempfile.tempdir = str(project.parent / "job")

    with pytest.raises(SettingsError, match="job: No such file"):
        temporary.choose_folder()


def test_the_folder_for_locks_needs_no_temporary_one_if_it_is_named(project):
    named = {private_folder.VARIABLE: str(project.parent)}

    assert private_folder.locate_parent(named) == project.parent


def test_each_use_of_tempfile_names_its_folder():
    unnamed = [
        f"{file.name}:{call.lineno}"
        for file in Path(pic.__file__).parent.rglob("*.py")
        if "tempfile" in (text := file.read_text(encoding="utf-8"))
        for call in ast.walk(ast.parse(text))
        if isinstance(call, ast.Call)
        and ast.unparse(call.func).startswith("tempfile.")
        and not any(keyword.arg == "dir" for keyword in call.keywords)
    ]

    assert unnamed == []
