"""Checks that `pic help` has the pages of the site, in the same order."""

import tomllib
from pathlib import PurePath

import yaml

from dev.harness.workspace import ROOT
from pic.cli.manual.help_pages import NAVIGATION, find_pages, format_page_list


def test_the_groups_of_pages_are_those_of_the_site():
    # This loader ignores the tags with which the file names Python's functions.
    site = yaml.load((ROOT / "mkdocs.yml").read_text(), yaml.BaseLoader)  # noqa: S506
    groups = [
        (title, tuple(PurePath(file).stem for file in files))
        for group in site["nav"]
        for title, files in group.items()
        if isinstance(files, list)
    ]

    assert groups == list(NAVIGATION.items())


def test_the_list_names_every_page():
    listed = format_page_list().replace(",", "").split()

    assert set(find_pages()).union(*NAVIGATION.values()) - set(listed) == set()


def test_the_wheel_and_the_source_archive_have_every_page():
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())
    targets = project["tool"]["hatch"]["build"]["targets"]

    for name in {page.relative_to(ROOT).parts[0] for page in find_pages().values()}:
        assert targets["wheel"]["force-include"][name] == f"pic_files/{name}"
        assert name in targets["sdist"]["only-include"]
