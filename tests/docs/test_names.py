"""Checks that the pages name only settings and notices that exist, and explain each verdict."""

import re

import pytest

from dev.harness.workspace import ROOT
from pic.model.notices import Reason, Verdict
from pic.settings.fields import FIELDS

PAGES = {it.stem: it.read_text(encoding="utf-8") for it in sorted(ROOT.glob("docs/*.md"))}


@pytest.mark.parametrize("name", PAGES)
def test_a_page_names_only_settings_that_exist(name: str) -> None:
    named = set(re.findall(r"(?<![/\w])pic:([a-z][A-Za-z]+)\b(?!:\w)", PAGES[name]))

    assert named - {row.key for row in FIELDS} - {"before"} == set()


def test_the_pages_name_only_notices_that_exist() -> None:
    named = set(re.findall(r"\(`([A-Z][a-z]+[A-Z]\w+)`\)", "".join(PAGES.values())))

    assert named
    assert named - set(Reason) == set()


def test_the_page_on_held_changes_explains_each_verdict() -> None:
    section = PAGES["held-changes"].partition("\n## What pic holds\n")[2].partition("\n## ")[0]

    assert sorted(re.findall(r"^\| `([^`]+)` \|", section, re.MULTILINE)) == sorted(Verdict)
