"""Tests the files of `pic init --ci FORGE --only PART`."""

import hashlib
import re
from argparse import Namespace
from pathlib import Path

import pytest
import yaml

from pic.cli import renderers
from pic.cli.main import main
from pic.cli.project_files import pipeline_files, requirements, scaffold, single_workflows, wheel
from pic.core import origin, wording
from pic.core.origin import Origin
from pic.settings.parse import parse
from tests.support.api import Answer
from tests.support.fakes import ENVIRONMENT
from tests.support.forge import KINDS
from tests.support.wording import says

COMMIT = "c" * 40
REVIEW = Path(".github/workflows/pic-review-prod.yml")


@pytest.fixture(autouse=True)
def installed(request, tmp_path, monkeypatch):
    found = getattr(request, "param", Origin("git", "https://git.example/pic", COMMIT))
    monkeypatch.setattr(origin, "find_origin", lambda: found)
    monkeypatch.chdir(tmp_path)


def review(forge="github", *flags):
    return main(["init", f"--ci={forge}", "--only=review", *flags], {})


def schedule(forge="github", stack="prod", given=(), **variables):
    settings, _ = parse({"targets": "pangolin-api", "registerNamespace": "pic", **dict(given)}, {})
    environment = {"HOME": str(Path.cwd()), **variables}
    arguments = Path.cwd(), stack, forge, settings, environment
    lines = [
        *single_workflows.write_schedule(*arguments),
        *single_workflows.describe_needed_secrets(*arguments),
    ]
    return "\n".join(lines)


def misfits(given=(), **variables):
    settings, _ = parse({"targets": "pangolin-api", "registerNamespace": "pic", **dict(given)}, {})
    environment = {"HOME": str(Path.cwd()), **variables}
    return "\n".join(single_workflows.check_schedules(Path.cwd(), "prod", settings, environment))


def files():
    return {str(it): it.read_text() for it in Path().rglob("*") if it.is_file()}


def test_the_review_is_one_file_whose_token_reaches_only_the_comment(capsys):
    assert (review(), list(files())) == (0, [str(REVIEW)])

    workflow = yaml.safe_load(REVIEW.read_text())
    python, checkout, install, diff, comment, outdated = workflow["jobs"]["review"]["steps"]
    assert list(python["with"]) == ["python-version"]  # and no file of the pull request
    assert workflow[True] == "pull_request"
    assert checkout["with"] == {"fetch-depth": 0, "persist-credentials": False}
    assert f"git+https://git.example/pic@{COMMIT}" in install["run"]
    assert re.findall(r"python\S* (\S+)", str([install, diff, comment, outdated])) == ["-I", "-I"]
    tokens = [it["env"]["PIC_COMMENT_TOKEN"] for it in (comment, outdated)]
    assert re.findall(r"\$\{\{.*?\}\}", str(workflow)) == tokens
    assert says(capsys.readouterr().out, str(REVIEW))


FLUX = "{{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, spec: {{path: {}}}}}"


@pytest.mark.parametrize("forge", ["github", "gitlab"])
@pytest.mark.parametrize(
    ("applied", "entry"),
    [
        ({"home/flux-system/sync.yaml": "./home", "home/apps.yaml": "./apps"}, "home"),
        ({"flux/all.yaml": "./apps", "apps/a/ks.yaml": "apps/a", "parts/ks.yaml": "parts"}, "flux"),
        ({"flux/apps.yaml": "./apps"}, "flux"),
    ],
    ids=["bootstrap", "component", "one"],
)
def test_a_flux_repository_is_rendered_from_its_top(forge, applied, entry):
    for name, folder in applied.items():
        Path(folder).mkdir(parents=True, exist_ok=True)
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(FLUX.format(folder))

    assert review(forge) == 0

    workflow = str(
        yaml.safe_load(
            Path(pipeline_files.find_single_workflow_path(forge, "review", "prod")).read_text()
        )
    )
    assert re.findall(r'--render-command "\S+/flate build all --path (\S+)', workflow) == [entry]
    assert workflow.count("flate_0.5.1_linux_amd64.tar.gz") == 1


@pytest.mark.parametrize(
    "installed",
    [
        Origin("wheel"),
        *(Origin("git", it, COMMIT) for it in ("file:///p", "ssh://h/p", "https://h/$p")),
    ],
    indirect=True,
)
def test_a_pic_that_no_runner_could_fetch_comes_as_a_wheel_with_its_hash(monkeypatch):
    monkeypatch.setattr(wheel, "find_file_name", lambda: "pic.whl")
    monkeypatch.setattr(wheel, "pack", lambda: b"wheel")

    assert review() == 0

    (path,) = files().keys() - {str(REVIEW)}
    assert f"{path}#sha256={hashlib.sha256(b'wheel').hexdigest()}" in REVIEW.read_text()


@pytest.mark.parametrize(
    ("installed", "code"),
    [(Origin("unknown"), 2), (Origin("checkout", "ssh://h/p", COMMIT), 0)],
    indirect=["installed"],
)
def test_a_pic_that_cannot_be_packed_says_what_the_job_needs(code, monkeypatch, capsys):
    monkeypatch.setattr(wheel, "find_file_name", lambda: "")

    assert (review(), REVIEW.exists()) == (code, code == 0)
    assert says("".join(capsys.readouterr()), "git")


@pytest.mark.parametrize(
    "flags", ["", "--ci=github --stack=$(id)", "--ci=github --site=a", "--ci=github --plugins"]
)
def test_wrong_flags_write_nothing(flags, capsys):
    assert (main(["init", "--only=review", *flags.split()], {}), files()) == (2, {})
    assert says(capsys.readouterr().err)


@pytest.mark.parametrize("forge", KINDS)
def test_both_can_be_added_and_an_edited_file_is_kept(forge):
    review(forge)
    assert says(schedule(forge), "applies no manifests", "PANGOLIN_API_KEY")
    own = sorted(files().keys() - {".gitlab-ci.yml"})
    assert (len(own), "__" in str(files())) == (2, False)
    if forge == "gitlab":
        assert [it["local"] for it in yaml.safe_load(files()[".gitlab-ci.yml"])["include"]] == own
    for name in files():
        Path(name).write_text("mine")

    review(forge)
    schedule(forge)

    assert set(files().values()) == {"mine"}


@pytest.mark.parametrize(
    ("variables", "more", "is_in_cluster"),
    [
        ({}, set(), True),
        ({"PANGOLIN_PROXY": "http://me:hidden@127.0.0.1:1"}, {"PANGOLIN_PROXY"}, True),
        ({"PULUMI_BACKEND_URL": "file:///srv"}, set(), True),
        ({"PULUMI_CONFIG_PASSPHRASE": "hidden"}, {"PULUMI_CONFIG_PASSPHRASE"}, True),
        ({"PULUMI_BACKEND_URL": "postgres://hidden"}, {"PULUMI_BACKEND_URL", "PGPASSWORD"}, False),
        ({"PULUMI_ACCESS_TOKEN": "hidden"}, {"PULUMI_BACKEND_URL", "PULUMI_ACCESS_TOKEN"}, False),
    ],
)
def test_the_schedule_names_only_the_secrets_that_the_stack_needs(variables, more, is_in_cluster):
    said = schedule(**variables)

    (text,) = files().values()
    names = set(re.findall(r"secrets\.(\w+)", text))
    assert names == {"KUBECONFIG_WRITE", "PANGOLIN_API_KEY", *more}
    assert ("--state-namespace=pic" in text) == is_in_cluster
    assert "hidden" not in text + said


@pytest.mark.parametrize("forge", ["github", "gitlab", "gitea"])
def test_a_kept_schedule_is_described_as_it_is_and_named_once_the_register_has_moved(forge):
    schedule(forge, given={"registerNamespace": "kube-system"})

    assert "in the namespace kube-system" in schedule(forge)
    assert says(misfits(), "kube-system", f"--ci {forge} --only schedule")
    assert misfits({"registerNamespace": "kube-system"}) == ""


def test_a_schedule_does_not_fit_a_new_target_or_a_shared_backend():
    schedule()
    both = {"targets": "pangolin-api,pihole", "piholeUrl": "https://dns.example"}

    assert says(misfits(both, PULUMI_BACKEND_URL="s3://states"), "PIHOLE_PASSWORD", "shared")
    assert "PIHOLE_PASSWORD" not in schedule(given=both)


@pytest.mark.parametrize("forge", ["github", "gitea"])
def test_only_githubs_review_says_what_a_fork_may_do(forge):
    review(forge)

    (text,) = files().values()
    assert ("fork" in text) == (forge == "github")


def test_a_second_stack_has_its_own_secrets_also_when_init_is_repeated():
    pihole = {"targets": "pihole", "piholeUrl": "https://dns.example"}
    for _ in range(2):
        assert "PANGOLIN_API_KEY in the environment pic-write" in schedule()
        assert "KUBECONFIG_WRITE_LAB, PIHOLE_PASSWORD_LAB " in schedule(stack="lab", given=pihole)


@pytest.mark.parametrize("forge", KINDS)
@pytest.mark.parametrize("only", ["review", "schedule"])
def test_no_job_is_added_beside_the_full_pipeline(forge, only, capsys):
    list(pipeline_files.write(Path.cwd(), "prod", forge))
    before = files()

    assert (main(["init", f"--ci={forge}", f"--only={only}"], {}), files()) == (2, before)
    assert says(capsys.readouterr().err, "prod")


def test_the_full_pipeline_is_not_added_beside_a_single_job(capsys):
    review()

    assert main(["init", "--ci=github"], {}) == 2
    assert says(capsys.readouterr().err, str(REVIEW))


@pytest.mark.usefixtures("root")
def test_init_writes_the_schedule_with_the_namespace_of_the_register(api, capsys):
    allowed = Answer({"status": {"allowed": True}})
    api.set_answers("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", allowed)

    main(["init", "--ci=github", "--only=schedule"], {**ENVIRONMENT, "HOME": str(Path.cwd())})

    (file,) = Path(".github").rglob("*.yml")
    assert "--stack=prod --state-namespace=pic --check-protection\n" in file.read_text()
    assert "--job-kubeconfig" in capsys.readouterr().out


@pytest.mark.usefixtures("root")
@pytest.mark.parametrize("url", ["file:///p", "ssh://h/p", "https://h/p"])
def test_a_new_project_gives_its_schedule_a_pic_and_one_advice(url, api, monkeypatch, capsys):
    allowed = Answer({"status": {"allowed": True}})
    api.set_answers("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", allowed)
    for module in (requirements, scaffold):
        monkeypatch.setattr(module, "find_origin", lambda: Origin("git", url, COMMIT))
    monkeypatch.setattr(wheel, "find_file_name", lambda: "pangolin_ingress_controller.whl")
    monkeypatch.setattr(wheel, "pack", lambda: b"wheel")
    Path("Pulumi.yaml").unlink(missing_ok=True)
    words = ["init", "--ci=github", "--only=schedule", "--backend=file://state"]

    main(words, {**ENVIRONMENT, "HOME": str(Path.cwd())})

    out = capsys.readouterr().out
    assert "The jobs install the pic" in out
    assert re.findall("A team needs|Only this machine", out) == []
    assert Path("vendor").exists() != url.startswith("https")
    assert "requirements.txt" not in str(list(scaffold.write(Path.cwd())))


@pytest.mark.parametrize(
    ("forge", "verb", "stack", "backend", "advice"),
    [
        ("github", "diff", "prod", "", "input acknowledge"),
        ("gitlab", "status", None, "", "variable PIC_ACKNOWLEDGE"),
        ("github", "diff", "lab", "", "pic up"),
        ("github", "diff", "prod", "s3://shared", "pic up"),
        ("github", "up", "prod", "", "input acknowledge"),
    ],
)
def test_a_job_with_its_own_state_is_the_way_to_approve(forge, verb, stack, backend, advice):
    Path("stacks").mkdir()
    Path("stacks/Pulumi.prod.yaml").touch()
    schedule(forge, PULUMI_BACKEND_URL=backend)

    renderers.choose(Namespace(verb=verb, stack=stack), {})

    assert advice in wording.advise_approval("12")


@pytest.mark.parametrize("forge", KINDS)
@pytest.mark.parametrize("is_clone", [False, True])
def test_the_schedule_installs_all_but_pic_itself_with_hashes(forge, is_clone):
    if is_clone:
        Path("pic").mkdir()
        Path("pic/__main__.py").touch()

    schedule(forge, PULUMI_BACKEND_URL="s3://states")

    text = files()[pipeline_files.find_single_workflow_path(forge, "schedule", "prod")]
    installs = re.findall("pip install.*", text)
    unchecked = [it for it in installs if "--require-hashes" not in it]
    assert unchecked == ([] if is_clone else ["pip install -q --no-deps -r /dev/stdin"])
    assert len(installs) == len(unchecked) + 2
    assert ("pic_files" in text, "__" in text) == (not is_clone, False)
