"""The version of pic."""

import re
import tomllib
from pathlib import Path

import pytest

from dev.harness.workspace import ROOT
from dev.releasing.release import spell_for_python
from pic.core.version import RELEASE, installed_version, spell_for_pulumi


def version_of(folder: Path, source: str) -> str:
    folder.mkdir()
    (folder / "a.py").write_text(source)
    return installed_version(folder)


def test_the_version_tells_sources_apart_and_not_places(tmp_path: Path) -> None:
    here, there = version_of(tmp_path / "here", "1"), version_of(tmp_path / "there", "1")

    assert here == there != version_of(tmp_path / "later", "2")


def test_the_release_is_that_of_the_distribution() -> None:
    assert tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]["version"] == RELEASE


@pytest.mark.parametrize("release", ["0.6.0", "0.10.0-rc.1"])
def test_another_copy_has_its_own_release(tmp_path: Path, release: str) -> None:
    (tmp_path / "core").mkdir()
    (tmp_path / "core/version.py").write_text(f'RELEASE = "{release}"\n')

    assert installed_version(tmp_path).startswith(f"{release}+")


def test_this_source_has_the_same_version_by_another_path(tmp_path: Path) -> None:
    (tmp_path / "pic").symlink_to(ROOT / "pic")

    assert installed_version(tmp_path / "pic") == installed_version()


@pytest.mark.parametrize("version", ["0.10.0", "0.10.0-rc.1", "1.2.3-beta.20", "4.35.0-alpha.1792"])
def test_pulumi_gets_the_version_of_a_package_as_its_tag_spells_it(version):
    assert spell_for_pulumi(spell_for_python(version)) == version


def test_the_top_section_of_the_changelog_has_the_version_of_the_code():
    """Otherwise two programs get one number, and users skip the steps of their upgrade."""
    headings = re.findall(r"^## (.*)", (ROOT / "CHANGELOG.md").read_text(), re.MULTILINE)

    # A release candidate shares the section of its release.
    assert headings[0] == RELEASE.partition("-")[0]
    assert "Unreleased" not in headings
