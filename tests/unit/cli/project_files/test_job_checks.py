"""Tests that `pic init` refuses a job that could not work, before it needs the cluster."""

import subprocess
from contextlib import chdir
from datetime import UTC, datetime
from pathlib import Path

import pytest

from pic.cli.doctor import project
from pic.cli.main import main
from pic.cli.project_files import forges, job_checks, pipeline_files, requirements, scaffold, wheel
from pic.core import origin
from pic.core.origin import DISTRIBUTION, Origin
from pic.settings.stack_file import StackFile
from pic.targets.base.doctor_context import DoctorContext
from tests.support.forge import commit
from tests.support.wording import says

SCHEDULE = ("--ci=github", "--only=schedule")
WORKFLOW = ".github/workflows/pic-schedule-prod.yml"
STACK = "stacks/Pulumi.prod.yaml"
HEAD = "# To name another pic: install it, delete this file, and run pic init again.\n"
OVER_SSH = f"{DISTRIBUTION} @ git+ssh://git.example/pic@{'c' * 40}\n"
VARYING = {r"vendor/pic-[^/]+": "vendor/pic-<version>"}


@pytest.fixture(autouse=True)
def top(tmp_path, monkeypatch):
    for module in (origin, requirements, scaffold):
        monkeypatch.setattr(module, "find_origin", lambda: Origin("wheel"))
    monkeypatch.setattr(wheel, "find_file_name", lambda: "pangolin_ingress_controller.whl")
    monkeypatch.setattr(wheel, "pack", lambda: b"wheel")
    monkeypatch.chdir(tmp_path)
    commit(tmp_path)
    return tmp_path


def write_files(files):
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)


@pytest.fixture
def read_refusal(top, capsys):
    def run(folder, *flags):
        (top / folder).mkdir(parents=True, exist_ok=True)
        before = set(top.rglob("*"))
        # There is no kubeconfig, so a run that goes on to the cluster exits with code 5.
        with chdir(folder):
            assert main(["init", *flags], {"HOME": str(top)}) == 2
        assert set(top.rglob("*")) == before
        return capsys.readouterr().err.replace(str(top), "<top>")

    return run


@pytest.mark.parametrize("only", [["--only=schedule"], []], ids=["schedule", "full"])
@pytest.mark.parametrize("files", [{}, {"Pulumi.yaml": "name: pic"}], ids=["new", "existing"])
def test_beside_other_requirements_a_subfolder_is_proposed(only, files, read_refusal):
    # A project in the folder pic does not make the repository a clone of pic.
    write_files({"pic/__main__.py": "", "pic/Pulumi.yaml": "name: pic"})
    write_files({"requirements.txt": "flask\n", **files})

    (message,) = {read_refusal(".", f"--ci={forge}", *only) for forge in forges.ALL}

    assert says(message, "requirements.txt", "subfolder")
    assert "delete" not in message.lower()


@pytest.mark.parametrize("head", [HEAD, ""], ids=["of pic", "of the user"])
@pytest.mark.parametrize("line", [OVER_SSH, f"./{DISTRIBUTION}.whl"], ids=["ssh", "lost wheel"])
def test_only_pics_own_requirements_may_be_deleted(head, line, read_refusal):
    write_files({"requirements.txt": head + line})

    message = read_refusal(".", *SCHEDULE)

    assert says(message, "requirements.txt")
    assert ("delete" in message) == bool(head)
    assert ("pic init --ci github --only schedule" in message) == bool(head)


@pytest.mark.parametrize("forge", forges.ALL)
def test_the_cure_for_a_written_schedule_names_its_forge(top, forge):
    workflow = pipeline_files.find_single_workflow_path(forge, "schedule", "prod")
    write_files({"requirements.txt": HEAD, STACK: "", workflow: ""})

    (problem,) = job_checks.list_schedule_problems(StackFile(top, "prod"))

    assert says(str(problem), f"pic init --ci {forge} --only schedule")


@pytest.mark.parametrize(
    ("folder", "step"),
    [(".", 'working-directory: "./vpn"'), ("infra", "working-directory: infra")],
)
def test_a_job_that_its_user_has_adapted_is_accepted(top, folder, step):
    write_files({f"{folder}/requirements.txt": OVER_SSH, f"{folder}/{STACK}": "", WORKFLOW: step})

    assert list(job_checks.list_schedule_problems(StackFile(top / folder, "prod"))) == []


@pytest.mark.parametrize(
    ("file", "flags"),
    [
        ("__main__.py", ()),
        ("__main__.py", SCHEDULE),
        ("go.mod", ()),
        ("go.mod", SCHEDULE),
        ("go.mod", ("--ci=github", "--only=review")),
    ],
)
def test_beside_another_program_a_subfolder_is_proposed(file, flags, read_refusal):
    write_files({file: "import pickle\n"})

    assert says(read_refusal(".", *flags), file, "subfolder")


def test_a_program_that_calls_pic_gets_as_far_as_the_cluster(top):
    write_files({"__main__.py": "from pic.engine.program import run\n"})

    assert main(["init", *SCHEDULE], {"HOME": str(top)}) == 5


def test_the_review_of_a_go_module_keeps_its_wheel_in_the_proposed_subfolder(top):
    write_files({"go.mod": "", "infra/pic/.keep": ""})

    with chdir("infra/pic"):
        assert main(["init", "--ci=github", "--only=review"], {"HOME": str(top)}) == 0

    (packed,) = top.glob("infra/pic/vendor/*/*.whl")
    assert str(packed.relative_to(top)) in Path(".github/workflows/pic-review-prod.yml").read_text()


def test_the_full_pipeline_is_refused_in_a_subfolder(read_refusal):
    assert says(read_refusal("infra", "--ci=gitlab"), "root", "--only schedule")


@pytest.mark.parametrize("only", ["review", "schedule"])
@pytest.mark.parametrize("character", "$\"'`*:#\\\n[")
def test_a_folder_that_a_job_could_misread_is_refused(only, character, read_refusal):
    assert repr(character) in read_refusal(f"a{character}b", "--ci=gitlab", f"--only={only}")


@pytest.mark.parametrize(
    ("folder", "rule", "only"),
    [
        (".", "vendor/", "schedule"),
        (".", "*.whl", "review"),
        ("infra/pic", "pic/", "schedule"),
        ("infra/pic", ".*", "schedule"),
    ],
)
def test_a_rule_that_would_drop_a_needed_file_is_named(folder, rule, only, read_refusal):
    write_files({".gitignore": f"{rule}\n"})

    assert says(read_refusal(folder, "--ci=github", f"--only={only}"), rule, varying=VARYING)


def test_a_new_subfolder_is_exempt_from_the_rules_of_the_root(top):
    write_files({".gitignore": "vendor/\n*.whl\n*.txt\nplugins\nPulumi.*\n*.sh\n"})
    file = StackFile(top / "infra", "prod")
    file.root.mkdir()

    job_checks.check_schedule(file, "github")
    list(scaffold.write(file.root, for_job=True))
    job_checks.check_schedule(file, "github")

    commit(top, ".")
    left_out = subprocess.check_output(["git", "ls-files", "--others", "--directory"], text=True)
    assert left_out.split() == ["infra/.venv/"]


@pytest.mark.parametrize(
    ("folder", "text"),
    [("new", "jobs: {}"), (".", 'defaults: {run: {working-directory: "./old"}}')],
    ids=["from the root", "to the root"],
)
def test_a_moved_project_gets_no_second_schedule(folder, text, read_refusal):
    write_files({WORKFLOW: text, f"{folder}/{STACK}": ""})

    assert says(read_refusal(folder, *SCHEDULE), WORKFLOW, "moved")


def test_the_doctor_names_a_workflow_that_no_forge_reads(top):
    write_files({f"infra/{WORKFLOW}": "jobs: {}", f"infra/{STACK}": "config: {}"})
    context = DoctorContext(top / "infra", None, (), {}, "here", datetime.now(UTC))

    _, (*_, finding) = project.read_stack(context)

    assert (finding.name, finding.level) == ("schedule", "warn")
    assert says([finding.message, finding.remedy], WORKFLOW, "--only schedule")
