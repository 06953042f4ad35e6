"""Tests how pic finds the backend."""

import json
from pathlib import Path

import pytest

from pic.backend.location import find_backend_url


def test_the_backend_comes_from_the_environment_then_the_project_then_the_login(
    tmp_path: Path,
) -> None:
    login = {"PULUMI_HOME": str(tmp_path / "home")}
    (tmp_path / "home").mkdir()
    assert find_backend_url(tmp_path, login) == ""

    (tmp_path / "home" / "credentials.json").write_text(json.dumps({"current": "file:///login"}))
    assert find_backend_url(tmp_path, login) == "file:///login"

    (tmp_path / "Pulumi.yaml").write_text("name: pic\nbackend: {url: 'file://./state?a=b'}\n")
    assert find_backend_url(tmp_path, login) == f"file://{tmp_path}/state?a=b"

    variables = {**login, "PULUMI_BACKEND_URL": "s3://states"}
    assert find_backend_url(tmp_path, variables) == "s3://states"


@pytest.mark.parametrize(
    ("project", "login"),
    [
        ("name: pic\n", "{}"),
        ("- pic\n", "[]"),
        ("a: [\n", "{"),
        ("backend: {url: }", '{"current": null}'),
    ],
)
def test_files_that_name_no_backend_are_ignored(tmp_path: Path, project: str, login: str) -> None:
    (tmp_path / "Pulumi.yaml").write_text(project)
    (tmp_path / "credentials.json").write_text(login)

    assert find_backend_url(tmp_path, {"PULUMI_CREDENTIALS_PATH": str(tmp_path)}) == ""


def test_the_login_of_a_user_is_in_the_home_folder(tmp_path: Path) -> None:
    (tmp_path / ".pulumi").mkdir()
    (tmp_path / ".pulumi" / "credentials.json").write_text('{"current": "file:///login"}')

    assert find_backend_url(tmp_path, {"HOME": str(tmp_path)}) == "file:///login"


def encrypted_login(folder: Path, script: str) -> dict[str, str]:
    (folder / "credentials.json").write_text('{"$pulumiSecureStore": 1, "data": "AAAA"}')
    (folder / "pulumi").write_text(f'#!/bin/sh\necho "$@" >> calls\n{script}\n')
    (folder / "pulumi").chmod(0o755)
    return {"PULUMI_HOME": str(folder), "PATH": str(folder)}


def test_the_cli_is_asked_once_for_an_encrypted_login(tmp_path: Path) -> None:
    login = encrypted_login(tmp_path, """echo '{"user": "ann", "url": "file://shared"}'""")

    assert find_backend_url(tmp_path, {**login, "PULUMI_BACKEND_URL": "s3://b"}) == "s3://b"
    assert find_backend_url(tmp_path, login) == f"file://{tmp_path}/shared"
    assert find_backend_url(tmp_path, login) == f"file://{tmp_path}/shared"
    assert (tmp_path / "calls").read_text() == "whoami --json --non-interactive\n"


@pytest.mark.parametrize("script", ["exit 1", "echo ann", "echo []", "echo {}"])
def test_a_login_that_the_cli_cannot_open_names_no_backend(tmp_path: Path, script: str) -> None:
    assert find_backend_url(tmp_path, encrypted_login(tmp_path, script)) == ""
