"""Checks the action, the component and the pipelines against their schemas and our own rules."""

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest

from dev.harness.workspace import ROOT
from dev.toolchain.versions import PULUMI
from tests.support.pipelines import (
    ACTION,
    COMPONENT,
    PIPELINE,
    WORKFLOWS,
    Json,
    component,
    gitlab_jobs,
    jobs,
    load,
)

PIC = "./.github/actions/pic"
RELEASE, INSTALL = ROOT / ".github/workflows/release.yml", ROOT / "deploy/ci/install.sh"
FILES = [*WORKFLOWS.values(), ACTION, COMPONENT, PIPELINE, RELEASE, INSTALL]

# The environment and permissions of each job. Review a new job, or a job with more permissions.
JOBS = {
    "pic-comment/comment": (
        None,
        {"contents": "read", "actions": "read", "pull-requests": "write"},
    ),
    "pic-drift/drift": ("pic-read", {"contents": "read", "id-token": "write"}),
    "pic-preview/diff": (None, {"contents": "read", "actions": "read"}),
    "pic-preview/preview": ("pic-preview", {"contents": "read", "id-token": "write"}),
    "pic-snapshot/snapshot": ("pic-read", {"contents": "read"}),
    "pic-up/up": ("pic-write", {"contents": "read", "pull-requests": "read", "id-token": "write"}),
}


def steps() -> list[Json]:
    owners = [*jobs().values(), load(ACTION)["runs"], *load(RELEASE)["jobs"].values()]
    return [step for owner in owners if "uses" not in owner for step in owner["steps"]]


def validate(schema: str, *words: str | Path) -> str:
    command = [sys.executable, "-m", "check_jsonschema", "--builtin-schema", f"vendor.{schema}"]
    return subprocess.run([*command, *words], check=False, capture_output=True, text=True).stdout


@pytest.mark.slow
def test_each_file_is_valid_against_the_public_schema(tmp_path: Path) -> None:
    header, body = tmp_path / "header.json", tmp_path / "body.json"
    header.write_text(json.dumps(load(COMPONENT)))
    body.write_text(json.dumps(component()))

    assert [
        validate("github-actions", ACTION),
        validate("github-workflows", RELEASE, *WORKFLOWS.values()),
        validate("gitlab-ci", "--regex-variant", "nonunicode", PIPELINE, header, body),
    ] == ["ok -- validation done\n"] * 3


def test_each_job_runs_its_verb_with_inputs_that_exist() -> None:
    for name, job in jobs().items():
        given = job["steps"][-1]["with"]
        assert given.keys() <= load(ACTION)["inputs"].keys()
        assert given["verb"] == name.partition("/")[2]
    for name, job in gitlab_jobs().items():
        assert name == f"pic-{job['variables']['PIC_INPUT_VERB']}-prod"


def test_each_input_is_used_and_explained() -> None:
    for path, header in ((ACTION, load(ACTION)), (COMPONENT, load(COMPONENT)["spec"])):
        assert set(re.findall(r"inputs\.([\w-]+)", path.read_text())) == set(header["inputs"])
        assert [name for name, it in header["inputs"].items() if not it["description"]] == []


def test_the_pipelines_of_earlier_releases_give_all_inputs_that_are_needed() -> None:
    both = {"verb", "stack", "manifests", "namespace", "render", "base", "comment", "cache"}
    action = {*both, "acknowledge", "kubeconfig", "backend-url", "passphrase"}
    included = {*both, "acknowledge", "repository", "commit", "image", "stage", "changes"}

    for header, earlier in ((load(ACTION), action), (load(COMPONENT)["spec"], included)):
        assert earlier <= header["inputs"].keys()
        assert [name for name, it in header["inputs"].items() if "default" not in it] == ["stack"]


def test_secrets_reach_only_the_step_that_runs_pic() -> None:
    calls = [job["steps"][-1]["with"] for job in jobs().values()]
    names = {name for given in calls for name, value in given.items() if "secrets." in value}
    secret = re.compile(rf"github\.token|inputs\.({'|'.join(names)})")

    assert names == {"kubeconfig", "backend-url", "passphrase", "secrets"}
    assert str(jobs()).count("secrets.") == str(calls).count("secrets.")
    (step,) = (step for step in load(ACTION)["runs"]["steps"] if secret.search(str(step)))
    assert (step["name"], step["run"].splitlines()[0]) == ("Run pic", "umask 077")


def test_each_job_gets_the_secrets_of_what_it_reads_and_no_others() -> None:
    targets = {"PANGOLIN_API_KEY", "PANGOLIN_PROXY", "PIHOLE_PASSWORD", "PIHOLE_API_TOKEN"}
    state = {"PULUMI_BACKEND_URL", "PULUMI_CONFIG_PASSPHRASE", "PULUMI_ACCESS_TOKEN", "PGPASSWORD"}
    state |= {"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"}

    assert {name: set(re.findall(r"secrets\.(\w+)", str(it))) for name, it in jobs().items()} == {
        "pic-comment/comment": set(),
        "pic-drift/drift": {"KUBECONFIG_READ", *targets, *state},
        "pic-preview/diff": set(),
        "pic-preview/preview": {"KUBECONFIG_READ", *targets, *state},
        "pic-snapshot/snapshot": {"KUBECONFIG_READ", *targets},
        "pic-up/up": {"KUBECONFIG_WRITE", *targets, *state},
    }
    for page in (PIPELINE, ROOT / "docs/pipelines.md"):
        assert [name for name in targets | state if name not in page.read_text()] == []


def test_only_builtins_of_the_shell_get_a_secret_as_an_argument() -> None:
    scripts = "\n".join(step.get("run", "") for step in steps())
    secret = re.compile(r"\$\{?\w*(KUBECONFIG_DATA|TOKEN|PASSPHRASE|BACKEND_URL|PASSWORD)")
    commands = filter(secret.search, re.split(r"\n|\||;|&&|\bif ", scripts))

    assert {command.split()[0] for command in commands} == {"[", "export", "printf"}


def test_only_locked_packages_are_installed_and_only_the_release_names_a_registry() -> None:
    texts = "".join(path.read_text() for path in FILES)

    # Both come from the project's own file. It may name a commit, which has no hash.
    pin, unlocked = (
        it for it in re.findall(r"pip install.*", texts) if "--require-hashes" not in it
    )
    assert pin.endswith('--only-binary :all: --no-cache-dir "$pin"')
    assert unlocked.endswith("--no-cache-dir --requirement requirements.txt)")
    assert re.findall(r"pypi|\w+\.io\b|registry\.|--index-url", texts) == ["ghcr.io"]
    assert "ghcr.io" in RELEASE.read_text()


def test_no_job_with_secrets_unpacks_a_cache() -> None:
    (step,) = (step for step in steps() if "actions/cache" in step.get("uses", ""))

    assert step["if"].endswith("&& inputs.verb == 'diff' }}")
    assert [name for name, job in gitlab_jobs().items() if job["cache"]] == ["pic-diff-prod"]


def test_each_job_has_the_least_permissions() -> None:
    assert [name for name, path in WORKFLOWS.items() if load(path)["permissions"] != {}] == []
    assert {
        name: (job.get("environment"), job["permissions"]) for name, job in jobs().items()
    } == JOBS


def test_no_job_without_an_environment_has_a_secret() -> None:
    bare = {name: job for name, job in jobs().items() if "environment" not in job}

    assert set(bare) == {"pic-comment/comment", "pic-preview/diff"}
    assert "secrets." not in json.dumps(bare)
    assert "KUBECONFIG" not in json.dumps(bare)


def test_no_expression_becomes_part_of_a_script() -> None:
    assert [step["run"] for step in steps() if "${{" in step.get("run", "")] == []


def test_code_of_a_fork_never_runs_with_secrets() -> None:
    # YAML reads the key `on` as true.
    triggers = {name: set(load(path)[True]) for name, path in WORKFLOWS.items()}

    assert triggers == {
        "pic-comment": {"workflow_run"},
        "pic-drift": {"schedule"},
        "pic-preview": {"pull_request"},
        "pic-snapshot": {"schedule"},
        "pic-up": {"schedule", "push", "workflow_dispatch"},
    }
    own = "${{ github.event.pull_request.head.repo.full_name == github.repository }}"
    assert jobs()["pic-preview/preview"]["if"] == own
    checkout, comment = jobs()["pic-comment/comment"]["steps"]
    assert (checkout["with"], comment["uses"]) == ({"persist-credentials": False}, PIC)


def test_no_run_is_cancelled_and_every_job_has_a_timeout() -> None:
    groups = {name: load(path)["concurrency"] for name, path in WORKFLOWS.items()}

    assert {name: group["cancel-in-progress"] for name, group in groups.items()} == dict.fromkeys(
        WORKFLOWS, False
    )
    assert len({group["group"] for group in groups.values()}) == len(groups)
    assert [name for name, job in jobs().items() if not job["timeout-minutes"] <= 60] == []
    assert [name for name, job in gitlab_jobs().items() if job["interruptible"]] == []
    assert [name for name, job in gitlab_jobs().items() if "timeout" not in job] == []
    assert gitlab_jobs()["pic-up-prod"]["resource_group"] == "pic-up-prod"


def test_everything_is_pinned() -> None:
    texts = "\n".join(path.read_text() for path in FILES)
    actions = re.findall(r"uses: (.*)", texts)
    images = [job["image"] for job in gitlab_jobs().values()]
    names = {image if isinstance(image, str) else image["name"] for image in images}
    versions = {step["with"]["pulumi-version"] for step in steps() if "pulumi" in str(step)[:20]}

    assert actions
    pinned = re.compile(r"[a-z-]+/[a-z-]+@[0-9a-f]{40} # v\d+\.\d+\.\d+")
    local_files = {PIC, "./.github/workflows/test.yml"}
    assert {action for action in actions if not pinned.fullmatch(action)} == local_files
    assert {job["runs-on"] for job in jobs().values()} == {"ubuntu-24.04"}
    assert {*versions, *re.findall(r"get\.pulumi\.com .* --version (\S+)", texts)} == {PULUMI}
    assert names == {"python:3.15.3-trixie"}


def test_a_checkout_keeps_no_token() -> None:
    checkouts = [step for step in steps() if step.get("uses", "").startswith("actions/checkout@")]

    assert [step["with"]["persist-credentials"] for step in checkouts] == [False] * len(checkouts)
    assert checkouts


def test_merge_requests_have_no_environment_and_no_secret() -> None:
    environments = {
        name: job.get("environment", {}).get("name") for name, job in gitlab_jobs().items()
    }

    assert environments == {
        "pic-snapshot-prod": "pic-read",
        "pic-diff-prod": None,
        "pic-comment-prod": "pic-comment",
        "pic-up-prod": "pic-write",
        "pic-drift-prod": "pic-read",
    }
    conditions = {
        name: [rule["if"] for rule in job["rules"] if rule.get("when") != "never"]
        for name, job in gitlab_jobs().items()
    }
    on_default = "$CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH"
    trusted = [rule for name in environments if environments[name] for rule in conditions[name]]
    assert [rule for rule in trusted if not rule.endswith(on_default)] == []


def test_a_merge_request_from_a_fork_gets_no_token_of_this_project() -> None:
    merge_request = '$CI_PIPELINE_SOURCE == "merge_request_event"'
    rules = {
        name: [rule["if"] for rule in job["rules"] if "merge_request" in rule["if"]]
        for name, job in gitlab_jobs().items()
    }

    own = "$CI_PROJECT_ID == $CI_MERGE_REQUEST_SOURCE_PROJECT_ID"
    assert {name: found for name, found in rules.items() if found} == {
        "pic-diff-prod": [f"{merge_request} && {own}"]
    }
    assert "TOKEN" not in json.dumps(gitlab_jobs()["pic-diff-prod"])


def test_no_workflow_gives_the_code_of_a_fork_a_token_that_writes() -> None:
    assert set(jobs()["pic-preview/diff"]["permissions"].values()) == {"read"}
    texts = [path.read_text() for path in WORKFLOWS.values()]
    triggers = [line.strip() for text in texts for line in text.splitlines() if "_target" in line]
    assert [line for line in triggers if not line.startswith("#")] == []


def test_all_pipelines_pin_the_same_commit_of_an_action() -> None:
    used = {step["uses"] for step in steps() if "uses" in step}

    assert len({action.partition("@")[0] for action in used}) == len(used)


def test_the_single_workflows_pin_what_the_full_pipeline_pins():
    pin = re.compile(r"uses: \S+|pulumi-version: [\d.]+|python[\d.-]*:[\w.-]+")
    singles = [*ROOT.glob("deploy/ci/review/*"), *ROOT.glob("deploy/ci/schedule/*")]
    used = set(pin.findall("".join(it.read_text() for it in singles)))

    assert used
    assert used <= set(pin.findall("".join(it.read_text() for it in FILES)))


def test_the_rules_that_the_manual_gives_other_jobs_are_valid(tmp_path: Path) -> None:
    page = (ROOT / "docs/pipelines.md").read_text()
    (rules,) = re.findall(r"(?s)```yaml\n(\.not-for-pic:.*?)```", page)
    (file := tmp_path / "rules.yml").write_text(rules)

    assert validate("gitlab-ci", "--regex-variant", "nonunicode", file) == "ok -- validation done\n"
