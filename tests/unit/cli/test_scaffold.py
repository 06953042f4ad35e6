"""Tests the files that `pic init` writes."""

import os
from pathlib import Path

import pytest
import yaml

from pic.cli import scaffold
from pic.core.errors import SettingsError


def test_a_new_project_can_start_its_plugins_and_its_python(tmp_path: Path) -> None:
    assert "wrote Pulumi.yaml" in list(scaffold.write(tmp_path, "live", None))

    project = yaml.safe_load((tmp_path / "Pulumi.yaml").read_text())
    programs = [
        f"{it['path']}/pulumi-resource-{it['name']}" for it in project["plugins"]["providers"]
    ]
    programs += [f"{project['runtime']['options']['virtualenv']}/bin/python"]
    assert [os.access(tmp_path / name, os.X_OK) for name in programs] == [True] * 3
    assert list(scaffold.write(tmp_path, "other", None)) == []


def test_no_file_is_overwritten_and_no_link_is_followed(tmp_path: Path) -> None:
    (tmp_path / ".venv").mkdir()
    (tmp_path / ".gitignore").write_text("mine")
    (tmp_path / "__main__.py").symlink_to("elsewhere")

    lines = [line for line in scaffold.write(tmp_path, "live", None) if "wrote" not in line]

    assert lines == [f"kept {name}, which exists already" for name in (".gitignore", "__main__.py")]
    assert (tmp_path / ".gitignore").read_text() == "mine"
    assert not (tmp_path / "elsewhere").exists()


@pytest.mark.parametrize(
    ("forge", "name"), [("github", ".github/workflows/pic-up.yml"), ("gitlab", "pic.gitlab-ci.yml")]
)
def test_a_pipeline_names_the_stack(tmp_path: Path, forge: str, name: str) -> None:
    assert f"wrote {name}" in list(scaffold.write(tmp_path, "stack-7", forge))

    assert {"stack-7", "prod"} & {*(tmp_path / name).read_text().split()} == {"stack-7"}


def test_a_second_run_completes_a_project_that_could_not_be_written(tmp_path: Path) -> None:
    (tmp_path / "plugins").touch()
    with pytest.raises(SettingsError, match=r"plugins: File exists\. Correct that"):
        list(scaffold.write(tmp_path, "live", None))
    (tmp_path / "plugins").unlink()

    assert "wrote plugins/start.sh" in list(scaffold.write(tmp_path, "live", None))
