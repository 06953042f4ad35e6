"""Tests the pipelines that `pic init --ci` writes, for each source of pic and for two stacks."""

import os
import re
import subprocess
import sys
from fnmatch import fnmatch
from pathlib import Path

import pytest
import yaml

from dev.setup.programs import actionlint
from pic.cli.project_files import pipeline_files, single_workflows
from pic.core import origin
from pic.core.errors import SettingsError
from pic.core.origin import Origin
from pic.settings.parse import parse
from pic.settings.stack_file import StackFile
from tests.support.deployed import write_executable
from tests.support.forge import KINDS, commit
from tests.support.installed import required
from tests.support.pipelines import gitlab_jobs
from tests.support.wording import says

COMMIT = "c" * 40
PUBLIC, WHEEL = Origin("git", "https://github.com/acme/pic.git", COMMIT), Origin("wheel")
LINE = "pangolin-ingress-controller @ git+%s@" + COMMIT


@pytest.fixture(autouse=True)
def installed(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(origin, "find_origin", lambda: getattr(request, "param", PUBLIC))


def write(root: Path, forge: str, *stacks: str) -> str:
    return "\n".join(line for it in stacks for line in pipeline_files.write(root, it, forge))


def write_singles(root, forge):
    settings, _ = parse({"targets": "pangolin-api", "registerNamespace": "pic"}, {})
    for stack, url in (("2.10", "file://state"), ("acme/lab", "s3://states")):
        (root / "stacks").mkdir(parents=True, exist_ok=True)
        StackFile(root, stack).path.touch()
        list(single_workflows.write_review(root, stack, forge))
        list(
            single_workflows.write_schedule(
                root, stack, forge, settings, {"PULUMI_BACKEND_URL": url}
            )
        )


def lines_with(fact: str, text: str) -> list[str]:
    return [line for line in text.splitlines() if fact in line]


def texts(root: Path) -> dict[str, str]:
    return {str(it.relative_to(root)): it.read_text() for it in root.rglob("*") if it.is_file()}


@pytest.mark.parametrize("installed", [PUBLIC, WHEEL], indirect=True)
def test_actionlint_finds_nothing(tmp_path: Path) -> None:
    program = required(actionlint)
    write(tmp_path, "github", "prod", "acme/1.10")
    commit(tmp_path)
    if origin.find_origin() == PUBLIC:
        write_singles(tmp_path, "github")
        write_singles(tmp_path / "infra/my pic", "github")

    result = subprocess.run([program], cwd=tmp_path, capture_output=True, text=True, check=False)

    assert (result.returncode, result.stdout + result.stderr) == (0, "")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("forge", "schema", "pattern"),
    [
        ("github", ["vendor.github-workflows"], "*/.github/workflows/*"),
        ("gitlab", ["vendor.gitlab-ci", "--regex-variant=nonunicode"], "*/*.gitlab-ci.yml"),
    ],
)
def test_the_files_are_valid_against_the_public_schema(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, forge: str, schema: list[str], pattern: str
) -> None:
    write_singles(tmp_path / "single", forge)
    commit(tmp_path / "single")
    write_singles(tmp_path / "single/infra/my pic", forge)
    write(tmp_path / "pinned", forge, "prod", "acme/1.10")
    monkeypatch.setattr(origin, "find_origin", lambda: WHEEL)
    write(tmp_path / "copied", forge, "prod", "acme/1.10")

    command = [sys.executable, "-m", "check_jsonschema", "--builtin-schema", *schema]
    result = subprocess.run([*command, *tmp_path.glob(pattern)], capture_output=True, check=False)

    assert result.stdout == b"ok -- validation done\n"


@pytest.mark.parametrize("forge", KINDS)
@pytest.mark.parametrize(
    "installed",
    [PUBLIC, Origin("checkout", "ssh://git@github.com/acme/pic", COMMIT)],
    indirect=True,
)
def test_each_pipeline_pins_where_pic_came_from(tmp_path: Path, forge: str) -> None:
    write(tmp_path, forge, "prod")

    files = [text for name, text in texts(tmp_path).items() if name != ".gitlab-ci.yml"]
    assert {bool(re.search(f"acme/pic[@/]{COMMIT}", text)) for text in files} == {True}


@pytest.mark.parametrize("forge", KINDS)
@pytest.mark.parametrize(
    "installed", [WHEEL, Origin("git", "https://git.example/acme/pic", COMMIT)], indirect=True
)
@pytest.mark.parametrize(
    "line",
    [
        "./vendor/pangolin_ingress_controller-1-py3-none-any.whl",
        LINE % "https://git.example/acme/pic",
        LINE % "file:///srv/pic",
    ],
    ids=["vendored", "remote", "local"],
)
def test_another_source_comes_from_the_requirements(tmp_path: Path, forge: str, line: str) -> None:
    (tmp_path / "requirements.txt").write_text(line)

    assert says(lines_with("requirements.txt", write(tmp_path, forge, "prod")), "requirements.txt")
    assert [name for name, text in texts(tmp_path).items() if "github.com" in text] == []


@pytest.mark.parametrize("forge", KINDS)
def test_a_second_stack_changes_no_file_and_a_second_run_adds_none(
    tmp_path: Path, forge: str
) -> None:
    write(tmp_path, forge, "live")
    first = texts(tmp_path)
    write(tmp_path, forge, "prod")
    both = texts(tmp_path)

    assert first.items() < both.items()
    again = write(tmp_path, forge, "live", "prod")
    assert texts(tmp_path) == both
    assert says(line for line in again.splitlines() if any(name in line for name in both))
    assert [name for name, text in first.items() if "prod" in text] == []


def test_the_workflows_of_two_stacks_share_no_name_group_or_secret(tmp_path: Path) -> None:
    said = write(tmp_path, "github", "prod", "acme/eu-1.10")

    files = texts(tmp_path / ".github/workflows")
    flows = {name: yaml.safe_load(text) for name, text in files.items()}
    assert len({it["name"] for it in flows.values()}) == 10
    assert len({it["concurrency"]["group"] for it in flows.values()}) == 10
    trigger = flows["pic-comment-eu-1.10.yml"][True]["workflow_run"]
    assert trigger["workflows"] == [flows["pic-preview-eu-1.10.yml"]["name"]]
    given = flows["pic-up-eu-1.10.yml"]["jobs"]["up"]["steps"][-1]["with"]
    assert (given["organization"], given["stack"]) == ("acme", "eu-1.10")
    assert set(re.findall(r"secrets\.\w+?(_EU_1_10)? ", str(given))) == {"_EU_1_10"}
    assert "_EU_1_10" in said


def test_a_gitlab_project_with_jobs_is_told_that_they_need_rules(tmp_path: Path) -> None:
    assert "rules" not in write(tmp_path / "new", "gitlab", "prod", "lab")
    (tmp_path / ".gitlab-ci.yml").write_text("test: {script: make test}")

    assert says(lines_with("rules", write(tmp_path, "gitlab", "prod")), "rules")


def test_the_jobs_of_two_stacks_share_no_name_and_no_cluster(tmp_path: Path) -> None:
    assert "- local: pic-lab.gitlab-ci.yml" in write(tmp_path, "gitlab", "prod", "lab")

    (include,) = yaml.safe_load((tmp_path / "pic-lab.gitlab-ci.yml").read_text())["include"]
    jobs = gitlab_jobs(**include["inputs"])
    assert not jobs.keys() & gitlab_jobs().keys()
    assert jobs["pic-up-lab"]["environment"]["name"] == "pic-lab-write"


@pytest.mark.parametrize("forge", KINDS)
@pytest.mark.parametrize("installed", [WHEEL], indirect=True)
def test_each_file_of_the_pipelines_and_an_upgrade_start_a_review(
    tmp_path: Path, forge: str
) -> None:
    write(tmp_path, forge, "prod", "lab")
    if forge == "github":
        flow = yaml.safe_load((tmp_path / ".github/workflows/pic-preview-lab.yml").read_text())
        patterns = flow[True]["pull_request"]["paths"]
    else:
        patterns = gitlab_jobs()["pic-diff-prod"]["rules"][-1]["changes"]

    files = [*texts(tmp_path), "requirements.txt", "vendor/pic-1/pic.whl", "README.md"]
    globs = [it.replace("**/*", "**") for it in patterns]
    assert [it for it in files if not any(fnmatch(it, glob) for glob in globs)] == ["README.md"]


@pytest.mark.parametrize(
    ("forge", "name"), [("github", "KUBECONFIG_WRITE"), ("gitlab", "PIC_COMMENT_TOKEN")]
)
def test_the_secrets_are_named(tmp_path: Path, forge: str, name: str) -> None:
    assert name in write(tmp_path, forge, "prod")


def test_a_file_in_the_way_is_named(tmp_path: Path) -> None:
    (tmp_path / ".github").touch()

    with pytest.raises(SettingsError, match=r"\.github"):
        write(tmp_path, "github", "prod")


@pytest.mark.slow
@pytest.mark.parametrize("installed", [WHEEL], indirect=True)
@pytest.mark.parametrize(
    ("base", "verb", "fork", "expected"),
    [
        (LINE % "target", "diff", "true", "git+target"),
        (LINE % "target", "preview", "false", "git+target"),
        (LINE % "target", "up", "true", "git+branch"),
        (LINE % "target", "diff", "false", "git+target"),
        (LINE % "file://localhost/", "diff", "false", "git+file"),
        (LINE % "file://localhost/no/such/pic", "preview", "false", "git+branch"),
        (LINE % "file://localhost/no/such/pic", "diff", "true", ""),
        ("pulumi==3", "diff", "false", "git+branch"),
        ("pulumi==3", "diff", "true", ""),
    ],
    ids=["fork", "preview", "up", "upgrade", "local", "lost", "lost, fork", "first", "first, fork"],
)
def test_a_review_installs_the_pic_of_the_target_branch(
    tmp_path: Path, base: str, verb: str, fork: str, expected: str
) -> None:
    write(tmp_path, "github", "prod")
    for line in (base, LINE % "branch"):
        (tmp_path / "requirements.txt").write_text(line)
        commit(tmp_path, ".")
    # It stands in for `-m venv` and `-m pip`, and prints the requirements.
    python = 'if [ "$3" = venv ]; then mkdir -p "$4/bin"; cp "$0" "$4/bin"; exit; fi'
    write_executable(tmp_path / "python", f'#!/bin/sh\n{python}\nfor last; do :; done; cat "$last"')
    job = {"PIC_INPUT_VERB": verb, "PIC_INPUT_BASE": "HEAD^1", "PIC_FORK": fork}

    result = subprocess.run(
        ["sh", ".github/actions/pic/deploy/ci/install.sh", tmp_path / "venv"],
        cwd=tmp_path,
        env={**job, "PATH": f"{tmp_path}{os.pathsep}{os.environ['PATH']}"},
        capture_output=True,
        text=True,
        check=False,
    )

    assert expected in result.stdout
    assert says(
        line for line in (result.stdout + result.stderr).splitlines() if "requirements.txt" in line
    )
    assert ("psycopg" in result.stdout) == (result.returncode == 0) == bool(expected)
