"""Checks that the reference pages of docs/ are up to date and complete."""

import re

import pytest
import yaml

from dev.harness.workspace import ROOT
from dev.manual import docs
from pic.cli.verbs import SUMMARIES
from pic.model.pass_through import OPTIONS
from pic.planning.sources import annotations
from pic.settings.kinds import KINDS

PASSED_ON = {option.annotation for option in OPTIONS}


def page(name: str) -> str:
    return (docs.DOCS / name).read_text(encoding="utf-8")


@pytest.mark.parametrize("name", sorted(docs.pages()))
def test_a_generated_page_is_up_to_date(name: str) -> None:
    assert page(name) == docs.pages()[name], "run `make docs`"


def test_the_table_of_verbs_is_that_of_the_help() -> None:
    rows = re.findall(r"^\| `([a-z]+)` \| (.+) \|$", page("commands.md"), re.MULTILINE)

    assert rows == list(SUMMARIES.items())


def test_the_permissions_name_all_that_pic_lists_and_all_that_the_manifests_grant() -> None:
    files = [*ROOT.glob("deploy/roles/*/roles.yaml"), *ROOT.glob("deploy/components/*/role.yaml")]
    roles = [it for path in files for it in yaml.safe_load_all(path.read_text(encoding="utf-8"))]
    granted = {name for it in roles for rule in it.get("rules", ()) for name in rule["resources"]}
    named = set(re.findall(r"`([a-z/]+)`", page("permissions.md")))

    assert "ingresses/status" in granted
    assert {*granted, *(kind.plural for kind in KINDS)} - named == set()


@pytest.mark.parametrize("name", [it for it in annotations.ACCESS_AS_CODE if it not in PASSED_ON])
def test_a_guide_explains_every_annotation_that_pic_interprets(name: str) -> None:
    guides = ("access.md", "access-reference.md", "routing.md")

    assert re.search(f"[`/]{name}[`:]", "".join(map(page, guides)))
