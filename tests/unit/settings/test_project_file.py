"""Tests how the project file of a folder is read."""

import pytest

from pic.settings import project_file


@pytest.mark.parametrize("name", ["Pulumi.yaml", "Pulumi.yml", "Pulumi.json"])
def test_the_backend_is_read_from_any_project_file(tmp_path, name) -> None:
    (tmp_path / name).write_text('{"name": "infra", "backend": {"url": "file://state"}}')

    assert project_file.read_backend(tmp_path) == "file://state"
