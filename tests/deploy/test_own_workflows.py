"""Checks the workflows of pic's own repository."""

import os
import re
import shlex
import subprocess

import pytest
import yaml

from dev.harness.workspace import ROOT
from dev.setup.programs import actionlint
from tests.support.installed import required

WORKFLOWS = ROOT / ".github/workflows"
OF_A_PULL_REQUEST = ("test.yml", "newest.yml")


def test_actionlint_finds_nothing():
    command = [required(actionlint), *WORKFLOWS.iterdir()]

    result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)

    assert (result.returncode, result.stdout + result.stderr) == (0, "")


def read_jobs(name):
    return yaml.safe_load((WORKFLOWS / name).read_text())["jobs"]


@pytest.mark.parametrize(
    ("name", "for_a_release"), [("test.yml", {"workflow_call": None}), ("newest.yml", {})]
)
def test_the_code_of_a_pull_request_gets_no_secret_and_cannot_write(name, for_a_release):
    text = (WORKFLOWS / name).read_text()
    workflow = yaml.safe_load(text)

    # YAML reads `on` as a boolean. A tag starts jobs only through the workflow `release`.
    assert workflow[True] == {"pull_request": None, "push": {"branches": ["main"]}, **for_a_release}
    for job in workflow["jobs"].values():
        assert job["permissions"] == {"contents": "read"}
        assert job["steps"][0]["with"]["persist-credentials"] is False
    assert "secrets." not in text


def list_commands(arguments):
    """Return the commands that make would run, and the files that test-engine would test."""
    command = ["make", "--dry-run", "--no-print-directory", *shlex.split(arguments)]
    # The variables of an outer make would reach this one.
    environment = {"PATH": os.environ["PATH"]}
    printed = subprocess.check_output(command, cwd=ROOT, env=environment, text=True)
    commands, files = set(), []
    for line in printed.replace(" and not weekly", "").replace(' -m "not weekly"', "").splitlines():
        if "--dist loadgroup" in line:
            for place in line.rpartition('"')[2].split():
                files += ROOT.glob(place if place.endswith(".py") else f"{place}/**/test_*.py")
        elif "--no-print-directory" not in line:
            commands.add(line.strip())
    return commands, files


def list_commands_of_workflows(*names):
    commands, files = set(), []
    for name in names:
        job = read_jobs(name)["make"]
        assert job["steps"][-1] == {"run": "make ${{ matrix.arguments }}"}
        for arguments in job["strategy"]["matrix"]["arguments"]:
            job_commands, job_files = list_commands(arguments)
            commands |= job_commands
            files += job_files
    return commands, files


def test_the_jobs_of_a_pull_request_run_all_that_make_ci_runs():
    expected_commands, expected_files = list_commands("ci")

    commands, files = list_commands_of_workflows(*OF_A_PULL_REQUEST)

    # That command only begins the build early. `make toolchain` includes it.
    assert expected_commands - commands == {".venv/bin/python -m dev.toolchain --engine"}
    assert sorted(files) == sorted(expected_files)
    assert ROOT / "tests/engine/test_driver.py" in files


def test_a_release_waits_for_no_test_that_installs_the_newest_versions():
    unpinned = (
        list_commands("test-stranger test-newest tutorial")[0] - list_commands("toolchain")[0]
    )

    assert len(unpinned) == 3
    assert not unpinned & list_commands_of_workflows("test.yml")[0]
    assert unpinned <= list_commands_of_workflows("newest.yml")[0]


def test_a_stock_system_is_tested_for_each_commit_and_stops_no_release():
    assert read_jobs("newest.yml")["stock"]["steps"][-1] == {"run": "sudo make test-stock"}
    assert "test-stock" not in (WORKFLOWS / "test.yml").read_text()


def test_the_script_for_a_fresh_machine_has_the_steps_of_make_ci():
    targets = re.findall(r"^[^#\n]*\bmake (.*)", (ROOT / ".ci/run").read_text(), re.MULTILINE)

    assert "test" in targets
    assert list_commands(" ".join(targets)) == list_commands("ci")


def test_the_script_for_a_fresh_machine_runs_no_test_as_root():
    lines = re.findall(r"^[^#\n]*\bmake .*", (ROOT / ".ci/run").read_text(), re.MULTILINE)
    as_root = [line for line in lines if not line.startswith("dev/checks/without_root.sh ")]

    commands, files = list_commands(" ".join(line.split()[-1] for line in as_root))

    assert ([command for command in commands if "pytest" in command], files) == ([], [])
    assert commands


def test_make_ci_runs_both_parts_of_the_python_tests_and_not_the_whole_again():
    commands, _ = list_commands("ci")

    parts = [re.findall(r"--part=(\w+)", command) for command in commands if "worksteal" in command]

    assert sorted(parts) == [[], ["rest"]]  # without the flag, pytest runs the quick part


@pytest.mark.parametrize("name", [*OF_A_PULL_REQUEST, "weekly.yml"])
def test_a_job_fails_if_a_program_is_missing(name):
    assert read_jobs(name)["make"]["env"]["PIC_NEEDS_PROGRAMS"] == "1"


@pytest.mark.parametrize("name", OF_A_PULL_REQUEST)
def test_every_job_of_a_pull_request_may_create_namespaces(name):
    job = read_jobs(name)["make"]

    (step,) = (step for step in job["steps"] if "unprivileged_userns=0" in step.get("run", ""))

    assert "if" not in step


def test_each_commit_builds_and_checks_the_image_and_pushes_nothing():
    _, build, check = (step.get("run") for step in read_jobs("test.yml")["image"]["steps"])

    assert build == "docker build --file deploy/Containerfile --tag pic:test ."
    assert re.fullmatch(r"docker run .*--network none .* pic:test /mnt/image/check\.sh", check)


def test_a_release_is_published_only_after_the_workflow_test():
    jobs = read_jobs("release.yml")
    (publisher,) = (job for job in jobs.values() if "write" in job["permissions"].values())

    assert jobs["test"] == {
        "uses": "./.github/workflows/test.yml",
        "permissions": {"contents": "read"},
    }
    assert "test" in publisher["needs"]
    assert "if" not in publisher


def test_the_weekly_workflow_runs_each_search_of_the_table_with_a_seed():
    workflow = yaml.safe_load((WORKFLOWS / "weekly.yml").read_text())
    (job,) = workflow["jobs"].values()
    section = (ROOT / "tests/README.md").read_text().partition("## The weekly run")[2]
    documented = re.findall(r"^\| `make (.+?)` \|", section.partition("\n## ")[0], re.MULTILINE)

    assert job["strategy"]["matrix"]["arguments"] == documented
    assert "schedule" in workflow[True]
    assert 'make ${{ matrix.arguments }} SEED="$SEED"' in [it.get("run") for it in job["steps"]]
