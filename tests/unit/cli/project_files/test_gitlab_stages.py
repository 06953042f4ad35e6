"""Tests that every job that `pic init` writes for GitLab is in a stage that the project has."""

import re

import pytest
import yaml

from pic.cli.project_files import gitlab_stages, pipeline_files, single_workflows
from pic.core import origin
from pic.settings.parse import parse

MAIN = gitlab_stages.MAIN


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ({}, "deploy"),
        ({MAIN: "test: {script: make}"}, "deploy"),
        ({MAIN: "stages: [deploy, verify]"}, "deploy"),
        ({MAIN: "stages: [lint, build]"}, "build"),
        ({MAIN: "stages: [.pre, 'no', .post]"}, "no"),
        ({MAIN: "stages: ['a: b']\nx: {script: !reference [y, script]}"}, "a: b"),
        ({MAIN: "spec: {inputs: {}}\n---\nstages: [lint]"}, "lint"),
        ({MAIN: ".first: &first [a, b]\nstages: [*first]"}, "b"),
        ({MAIN: "include: /ci/a.yml", "ci/a.yml": "stages: [lint]"}, "lint"),
        ({MAIN: "include: [{local: a}, b]", "a": "stages: [a]", "b": "stages: [b]"}, "b"),
        ({MAIN: "{include: a, stages: [own]}", "a": "stages: [a]"}, "own"),
        ({MAIN: f"include: [{MAIN}, {{template: Jobs/SAST.yml}}, gone.yml]"}, "deploy"),
        ({MAIN: "stages: [broken"}, "deploy"),
        ({MAIN: ""}, "deploy"),
    ],
)
def test_the_stage_is_one_that_gitlab_accepts(tmp_path, files, expected):
    (tmp_path / "ci").mkdir()
    for name, text in files.items():
        (tmp_path / name).write_text(text)

    assert yaml.safe_load(gitlab_stages.choose(tmp_path, "deploy")) == expected


def test_each_written_file_names_that_stage(tmp_path, monkeypatch):
    found = origin.Origin("git", "https://github.com/acme/pic", "c" * 40)
    monkeypatch.setattr(origin, "find_origin", lambda: found)
    (tmp_path / MAIN).write_text("stages: [lint, build]")
    settings, _ = parse({"targets": "pangolin-api", "registerNamespace": "pic"}, {})

    list(single_workflows.write_review(tmp_path, "prod", "gitlab"))
    list(
        single_workflows.write_schedule(
            tmp_path, "prod", "gitlab", settings, {"HOME": str(tmp_path)}
        )
    )
    list(pipeline_files.write(tmp_path, "lab", "gitlab"))

    written = [it.read_text() for it in tmp_path.glob("pic*.yml")]
    assert [re.findall(r"stage: (\S+)", it) for it in written] == [['"build"']] * 3
