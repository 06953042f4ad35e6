"""Tests which backend `pic init` records, and what of a state in the folder git takes."""

import subprocess
from pathlib import Path

import pytest

from pic.backend import location
from pic.cli.setup import backend
from pic.core.errors import SettingsError
from pic.settings import project_file
from tests.support.wording import says


def choose(root, *answers, named=None, **variables):
    rest = iter(answers)
    return backend.choose(root, named, {"HOME": str(root), **variables}, lambda _: next(rest))


@pytest.mark.parametrize(
    ("answers", "url"),
    [([""], "file://state"), (["n", "s3://b"], "s3://b"), (["s3://b"], "s3://b"), (["n", ""], "")],
)
def test_a_new_project_is_offered_the_folder(tmp_path: Path, answers, url) -> None:
    assert choose(tmp_path, *answers) == url


def test_a_pipeline_is_neither_offered_nor_advised_a_folder(tmp_path: Path) -> None:
    home, asked = {"HOME": str(tmp_path)}, []

    url = backend.choose(tmp_path, None, home, lambda it: asked.append(it) or "", has_pipeline=True)

    assert (url, asked) == ("", [backend.URL_QUESTION])
    (advice,) = backend.list_advice(tmp_path, home, has_pipeline=True)
    assert "PULUMI_BACKEND_URL" in advice
    assert backend.IN_FOLDER not in advice


def test_the_folder_does_not_replace_a_login_that_pic_cannot_read(tmp_path: Path) -> None:
    (tmp_path / "credentials.json").write_text('{"$pulumiSecureStore": 1}')
    without_cli = {"PULUMI_HOME": str(tmp_path), "PATH": str(tmp_path)}

    assert choose(tmp_path, "", **without_cli) == ""
    assert says(
        list(backend.list_advice(tmp_path, without_cli, has_pipeline=False)), "pulumi whoami"
    )


def test_a_bad_answer_is_asked_again(tmp_path: Path) -> None:
    assert choose(tmp_path, "yse", "s4://b", "n", "bucket", "s3://b") == "s3://b"


def test_an_existing_project_gets_the_folder_only_by_a_yes(tmp_path: Path) -> None:
    (tmp_path / "Pulumi.yaml").write_text("name: pic\n")

    assert (choose(tmp_path, "", ""), choose(tmp_path, "y")) == ("", "file://state")


@pytest.mark.parametrize("variable", ["PULUMI_BACKEND_URL", "PULUMI_ACCESS_TOKEN"])
def test_a_backend_of_the_environment_is_not_recorded(tmp_path: Path, variable) -> None:
    assert choose(tmp_path, **{variable: "s3://b"}) == ""


@pytest.mark.parametrize(
    "url", ["state", "s3://", "postgres://me:hush@db/x", "postgres://db/x?password=hush", "s3://b"]
)
def test_a_bad_url_a_credential_and_a_second_backend_are_refused(tmp_path: Path, url) -> None:
    (tmp_path / "Pulumi.yaml").write_text("name: pic\nbackend: {url: 's3://first'}\n")

    with pytest.raises(SettingsError) as caught:
        choose(tmp_path, named=url)

    assert "hush" not in str(caught.value)


@pytest.mark.parametrize("text", ["name: pic # ours", "{name: pic}", "name: pic\nbackend:\n"])
def test_the_variable_wins_over_the_recorded_folder(tmp_path: Path, text) -> None:
    (tmp_path / "Pulumi.yaml").write_text(text)

    list(backend.record_url(tmp_path, backend.IN_FOLDER))

    project_file.refuse_foreign(tmp_path)
    assert location.find_backend_url(tmp_path, {}) == f"file://{tmp_path}/state"
    assert location.find_backend_url(tmp_path, {"PULUMI_BACKEND_URL": "s3://b"}) == "s3://b"
    (advice,) = backend.list_advice(tmp_path, {}, has_pipeline=True)
    assert says(advice)


def test_git_takes_only_the_checkpoint(tmp_path: Path) -> None:
    (tmp_path / "Pulumi.yaml").write_text("name: pic\n")
    (tmp_path / ".gitignore").write_text(".pulumi/\n")
    list(backend.record_url(tmp_path, backend.IN_FOLDER))
    kept = ["meta.yaml", "stacks/pic/prod.json"]
    others = ["stacks/pic/prod.json.bak", "stacks/pic/prod.json.attrs", "meta.yaml.attrs"]
    for name in (*kept, *others, "history/pic/a.json", "backups/pic/a.json", "locks/a.json"):
        path = tmp_path / "state" / ".pulumi" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()

    subprocess.run(["git", "init", "--quiet"], cwd=tmp_path, check=True)
    listing = ["git", "ls-files", "--others", "--exclude-standard", "state/.pulumi"]
    seen = subprocess.check_output(listing, cwd=tmp_path, text=True)

    assert seen.split() == [f"state/.pulumi/{name}" for name in kept]


@pytest.mark.parametrize(
    ("recorded", "variables", "facts"),
    [
        ("file://state", {}, ["the folder state", "pic help state"]),
        ("s3://named", {}, ["s3://named", "Pulumi.yaml"]),
        ("s3://named", {"PULUMI_BACKEND_URL": "gs://other"}, ["gs://other", "overrides"]),
        ("", {"PULUMI_BACKEND_URL": "gs://other"}, ["gs://other", "PULUMI_BACKEND_URL"]),
        ("", {}, ["azblob://login", "logged in"]),
        ("", {"PULUMI_HOME": "none", "PULUMI_ACCESS_TOKEN": "token"}, ["Pulumi Cloud"]),
    ],
    ids=["folder", "project", "overridden", "variable", "login", "token"],
)
def test_the_place_of_the_state_is_named_with_its_cause(tmp_path, recorded, variables, facts):
    (tmp_path / "credentials.json").write_text('{"current": "azblob://login"}')
    (tmp_path / "Pulumi.yaml").write_text(f"name: pic\nbackend: {{url: '{recorded}'}}\n")
    environment = {"PULUMI_HOME": str(tmp_path), **variables}

    assert says(list(backend.describe_place(tmp_path, environment, has_schedule=False)), *facts)


@pytest.mark.parametrize(
    "url", ["postgres://ann:hunter@2@db/states", "postgres://db/states?password=hunter2"]
)
def test_the_place_of_the_state_shows_no_credential(tmp_path, url):
    (line,) = backend.describe_place(tmp_path, {"PULUMI_BACKEND_URL": url}, has_schedule=False)

    assert "db/states" in line
    assert "hunter" not in line
    assert "2" not in line
