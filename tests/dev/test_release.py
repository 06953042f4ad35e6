"""Tests what the release workflow does before it builds."""

import json
import shutil
from pathlib import Path

import pytest

from dev import release
from dev.workspace import ROOT

TAG = {"GITHUB_REF": "refs/tags/v1.2.3", "GITHUB_SHA": "c" * 40, "GITHUB_REPOSITORY": "acme/pic"}


@pytest.fixture
def root(tmp_path: Path) -> Path:
    shutil.copytree(ROOT / "deploy/ci", tmp_path / "deploy/ci")
    shutil.copy(ROOT / "requirements.txt", tmp_path)
    (tmp_path / "pyproject.toml").write_text('[project]\nname = "pic"\nversion = "1.2.3"')
    return tmp_path


def test_each_pipeline_of_a_release_names_its_commit(root: Path) -> None:
    release.prepare(root, TAG)

    texts = [path.read_text().replace("@", "/") for path in root.glob("deploy/ci/*/*.yml")]
    assert [f"acme/pic/{'c' * 40}" in text and "0000" not in text for text in texts] == [True] * 6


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
