"""A user in the wrong folder of a repository learns where the project is."""

import subprocess

import pytest

from pic.run import projects
from tests.support.fakes import run_pic
from tests.support.wording import says


@pytest.fixture
def top(tmp_path, monkeypatch):
    subprocess.run(["git", "init", "-q", tmp_path], check=True)
    for name in ("pic", "network"):
        project = tmp_path / "infra" / name
        (project / "stacks").mkdir(parents=True)
        (project / "Pulumi.yaml").write_text(f"name: {name}\nruntime: python\n")
        (project / "stacks/Pulumi.prod.yaml").write_text("config: {}\n")
    monkeypatch.chdir(tmp_path)
    return tmp_path


@pytest.mark.slow
@pytest.mark.usefixtures("top")
@pytest.mark.parametrize(
    "line", ["status", "status -s prod", "explain a.example.com", "diff", "up -s prod"]
)
def test_a_verb_at_the_root_names_the_folder_of_the_project_first(capsys, line):
    code, _, error = run_pic(capsys, *line.split())

    assert code == 2
    assert says(error.splitlines()[0], "infra/pic")


def test_the_folder_is_named_as_seen_from_here(top):
    assert says(projects.describe_wrong_folder(top / "deploy"), "../infra/pic")


def test_a_project_without_a_stack_is_not_sent_to_another(top):
    (top / "Pulumi.yaml").write_text("name: pic\n")

    assert not projects.describe_wrong_folder(top)
