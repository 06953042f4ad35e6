"""Checks that the pages name only settings and notices that exist, and explain each verdict."""

import re

import pytest

from dev.workspace import ROOT
from pic.model.notices import Reason, Verdict
from pic.settings.fields import FIELDS


def page(name: str) -> str:
    return (ROOT / "docs" / f"{name}.md").read_text(encoding="utf-8")


HELD = page("safety").partition("\n## Held changes\n")[2].partition("\n## ")[0]


@pytest.mark.parametrize(
    "name", ["commands", "concepts", "migrating", "operator", "pihole", "safety", "state"]
)
def test_a_page_names_only_settings_that_exist(name: str) -> None:
    named = set(re.findall(r"pic:([a-z][A-Za-z]+)", page(name)))

    assert named - {row.key for row in FIELDS} - {"before"} == set()


def test_the_page_on_safety_names_only_notices_that_exist() -> None:
    named = set(re.findall(r"\(`([A-Z][A-Za-z]+)`\)", page("safety")))

    assert named
    assert named - set(Reason) == set()


def test_the_page_on_safety_explains_each_verdict() -> None:
    assert re.findall(r"^\| `([^`]+)` \|", HELD, re.MULTILINE) == list(Verdict)
