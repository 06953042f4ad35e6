"""Tests what the release workflow does before it builds."""

import json
import shutil
import tomllib
from pathlib import Path

import pytest
import yaml

from dev import release
from dev.workspace import ROOT

TAG = {
    "GITHUB_REF": "refs/tags/v1.2.3",
    "GITHUB_REPOSITORY": "acme/pic",
    "GITHUB_SERVER_URL": "https://git.example",
}
LINKING = ("pic/core/origin.py", "deploy/chart/Chart.yaml", "deploy/monitoring/rules.yaml")


@pytest.fixture
def root(tmp_path: Path) -> Path:
    for name in (*LINKING, "requirements.txt"):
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
        f"{url}/blob/main/docs/troubleshooting.md#{it['alert'].lower()}" for it in alerts
    ]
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


@pytest.mark.parametrize("ref", ["refs/heads/v1.2.3", "refs/tags/v1.2.4"])
def test_only_the_tag_of_the_version_is_released(root: Path, ref: str) -> None:
    with pytest.raises(SystemExit, match=r"on the tag v1\.2\.3"):
        release.prepare(root, {**TAG, "GITHUB_REF": ref})
