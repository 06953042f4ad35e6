"""Tests what the release workflow does before it builds."""

import json
import os
import shutil
import subprocess
import tomllib
from pathlib import Path

import pytest
import yaml
from packaging.version import Version

from dev.harness.workspace import ROOT
from dev.releasing import release
from dev.setup import programs
from tests.support.helm import pod_of, render, try_install
from tests.support.installed import required

TAG = {
    "GITHUB_REF": "refs/tags/v1.2.3",
    "GITHUB_REPOSITORY": "acme/pic",
    "GITHUB_SERVER_URL": "https://git.example",
    "IMAGE": "images.example:5000/acme/pic",
}
VALUES, VERSION = "deploy/chart/values.yaml", "pic/core/version.py"
CONSTRAINTS = "dev/constraints.txt"
JOBS = yaml.safe_load((ROOT / ".github/workflows/release.yml").read_text())["jobs"]
RULES, UNUSED = "deploy/chart/files/rules.yaml", "deploy/chart/templates/_unused.tpl"
LINKING = ("pic/core/origin.py", "deploy/chart/Chart.yaml", "deploy/monitoring/rules.yaml")


@pytest.fixture
def root(tmp_path: Path) -> Path:
    for name in (*LINKING, VALUES, RULES, UNUSED, VERSION, CONSTRAINTS, "requirements.txt"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, tmp_path / name)
    (tmp_path / "pyproject.toml").write_text(
        '[project]\nname = "pic"\nversion = "1.2.3"\nrequires-python = ">=3.11"\n'
    )
    return tmp_path


def test_one_setting_names_the_repository_everywhere(root: Path) -> None:
    release.name_repository(root, "https://earlier.example/a/pic.git")
    release.prepare(root, TAG)

    url = "https://git.example/acme/pic"
    source, chart, rules, project = ((root / it).read_text() for it in (*LINKING, "pyproject.toml"))
    assert f'\nREPOSITORY = "{url}"\n' in source
    assert yaml.safe_load(chart)["home"] == url
    assert tomllib.loads(project)["project"]["urls"] == {"Documentation": url}
    alerts = yaml.safe_load(rules)["spec"]["groups"][0]["rules"]
    assert [it["annotations"]["runbook_url"] for it in alerts] == [
        f"{url}/blob/main/docs/monitoring.md#{it['alert'].lower()}" for it in alerts
    ]
    assert (root / RULES).read_text() == rules
    assert "earlier.example" not in source + chart + rules + project


@pytest.mark.parametrize("url", ["acme/pic", "https://s3cret@git.example/acme/pic"])
def test_a_repository_is_a_url_without_credentials(root: Path, url: str) -> None:
    with pytest.raises(SystemExit, match="without credentials"):
        release.name_repository(root, url)


def test_the_sbom_has_each_locked_package(root: Path) -> None:
    release.prepare(root, TAG)

    packages = json.loads((root / "dist/pic.cdx.json").read_text())["components"]
    lines = (root / "requirements.txt").read_text().splitlines()
    pins = [line.split()[0] for line in lines if line[:1].isalnum()]
    assert [f"{it['name']}=={it['version']}" for it in packages] == pins


def test_a_release_carries_the_constraints(root: Path) -> None:
    release.prepare(root, TAG)

    assert (root / "dist/constraints.txt").read_text() == (ROOT / CONSTRAINTS).read_text()


@pytest.mark.parametrize("ref", ["refs/heads/v1.2.3", "refs/tags/v1.2", "refs/tags/very-old"])
def test_only_a_tag_with_a_version_is_released(root: Path, ref: str) -> None:
    with pytest.raises(SystemExit, match=r"on a tag such as v1\.2\.3"):
        release.prepare(root, {**TAG, "GITHUB_REF": ref})


@pytest.mark.parametrize("version", ["2.0.0", "2.0.0-alpha.1", "2.0.0-beta.2", "2.0.0-rc.10"])
def test_the_tag_names_the_version_without_a_commit(root: Path, version: str) -> None:
    release.prepare(root, {**TAG, "GITHUB_REF": f"refs/tags/v{version}"})

    assert f'version = "{Version(version)}"' in (root / "pyproject.toml").read_text()
    assert f'RELEASE = "{version}"' in (root / VERSION).read_text()


@pytest.mark.parametrize(
    ("server", "given", "names"),
    [
        ("github.com", "", "image=ghcr.io/acme/my-pic charts=ghcr.io/acme/my-pic/charts"),
        ("git.example", "i.example/a/pic", "image=i.example/a/pic charts=i.example/a/charts"),
        ("git.example", "", ""),
    ],
    ids=["a pushed tag", "a manual start", "a tag on another server"],
)
def test_the_names_come_from_the_input_or_the_repository(tmp_path, server, given, names):
    (script,) = (it["run"] for it in JOBS["build"]["steps"] if it.get("id") == "names")
    (out := tmp_path / "out").touch()
    environment = {"PATH": os.environ["PATH"], "IMAGE": given, "GITHUB_OUTPUT": str(out)}
    environment |= {"GITHUB_REPOSITORY": "Acme/My-Pic", "GITHUB_SERVER_URL": f"https://{server}"}

    code = subprocess.call(["bash", "-ec", script], env=environment, timeout=60)

    assert (code == 0, out.read_text().split()) == (bool(names), names.split())


def test_the_image_is_the_only_value_of_the_chart_that_changes(root: Path) -> None:
    release.prepare(root, TAG)

    before, after = ((it / VALUES).read_text().splitlines() for it in (ROOT, root))
    changed = [new for old, new in zip(before, after, strict=True) if old != new]
    assert changed == [f"  repository: {TAG['IMAGE']}"]


@pytest.mark.parametrize("image", ["pic", "images.example/Acme/pic", "images.example/pic:1.2.3"])
def test_an_image_has_a_registry_and_no_tag(root: Path, image: str) -> None:
    with pytest.raises(SystemExit, match="without a tag"):
        release.prepare(root, {**TAG, "IMAGE": image})


@pytest.mark.slow
def test_the_packaged_chart_runs_the_published_image(root: Path) -> None:
    path = f"{required(programs.helm).parent}{os.pathsep}{os.environ['PATH']}"
    shutil.copytree(ROOT / "deploy/chart", root / "deploy/chart", dirs_exist_ok=True)
    (script,) = (it["run"] for it in JOBS["build"]["steps"] if "helm package" in it.get("run", ""))
    release.prepare(root, TAG)

    environment = {**os.environ, "PATH": path, "GITHUB_REF_NAME": "v1.2.3"}
    subprocess.run(["bash", "-ec", script], cwd=root, env=environment, check=True, timeout=60)

    values = yaml.safe_load((ROOT / "deploy/chart/examples/watch.yaml").read_text())
    objects = render(values, root / "dist/pic-1.2.3.tgz").values()
    (pod,) = (pod_of(it) for it in objects if it["kind"] == "Deployment")
    assert [it["image"] for it in pod["containers"]] == [f"{TAG['IMAGE']}:1.2.3"]
    for given in (values, {"mode": "pipeline"}):
        assert "WARNING" not in try_install(given, root / "dist/pic-1.2.3.tgz")[1]


# Each program notes its arguments. The check fails in the architecture that BROKEN names.
NOTING_PROGRAM = """#!/bin/sh
echo "${0##*/} $*" >> calls
case "${0##*/} $*" in
  jq*) echo sha256:aa ;;
  *"--platform $BROKEN --network none"*) exit 1 ;;
  "gh release view"*) test -e released ;;
  "python3 -m dev.releasing.draft") echo the text ;;
esac
"""


def run_publishing_scripts(folder, tag, broken="nothing"):
    """Run the scripts of the job `publish` until one fails, and return the calls of programs."""
    for name in ("python3", "sudo", "docker", "jq", "gh", "helm"):
        (folder / name).write_text(NOTING_PROGRAM)
        (folder / name).chmod(0o755)
    (folder / "dist").mkdir()
    (folder / "dist/pic.whl").touch()
    environment = {
        "PATH": f"{folder}{os.pathsep}{os.environ['PATH']}",
        "IMAGE": "i.example/pic",
        "GITHUB_REF_NAME": tag,
        "GITHUB_OUTPUT": "output",
        "GITHUB_STEP_SUMMARY": "summary",
        "RUNNER_TEMP": str(folder),
        "BROKEN": broken,
    }
    for step in JOBS["publish"]["steps"]:
        if subprocess.call(["bash", "-ec", step.get("run", "")], cwd=folder, env=environment):
            break
    return (folder / "calls").read_text().splitlines()


def test_the_image_that_passed_both_checks_gets_the_version(tmp_path):
    calls = run_publishing_scripts(tmp_path, "v1.2.3")

    checks = [
        call for call in calls if call.endswith(" i.example/pic@sha256:aa /mnt/image/check.sh")
    ]
    assert len(checks) == 2
    assert [call for call in calls if "pic:1.2.3" in call] == [
        "docker buildx imagetools create --tag i.example/pic:1.2.3 i.example/pic@sha256:aa"
    ]
    assert calls[-1].startswith("helm push")


@pytest.mark.parametrize("platform", ["linux/amd64", "linux/arm64"])
def test_nothing_gets_the_version_if_a_check_of_the_image_fails(tmp_path, platform):
    calls = run_publishing_scripts(tmp_path, "v1.2.3", broken=platform)

    assert f"--platform {platform} --network none" in calls[-1]
    assert [call for call in calls if "1.2.3" in call] == []


@pytest.mark.parametrize(("tag", "expected"), [("v1.2.3", "false"), ("v1.2.3-rc.1", "true")])
def test_only_a_candidate_is_drafted_as_a_prerelease(tmp_path, tag, expected):
    calls = run_publishing_scripts(tmp_path, tag)

    (draft,) = (call for call in calls if call.startswith("gh release create"))
    assert f" --prerelease={expected} " in draft


def test_one_command_creates_the_draft_with_its_files_and_its_text(tmp_path):
    calls = run_publishing_scripts(tmp_path, "v1.2.3")

    _, create = (call for call in calls if call.startswith("gh "))
    assert create.startswith("gh release create v1.2.3 dist/image.txt dist/pic.whl --draft ")
    assert Path(create.partition(" --notes-file ")[2]).read_text() == "the text\n"


def test_a_release_that_exists_only_gets_the_files(tmp_path):
    (tmp_path / "released").touch()

    calls = run_publishing_scripts(tmp_path, "v1.2.3")

    assert [call for call in calls if call.startswith("gh ")] == [
        "gh release view v1.2.3",
        "gh release upload v1.2.3 dist/image.txt dist/pic.whl --clobber",
    ]
