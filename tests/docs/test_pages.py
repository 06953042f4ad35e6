"""Checks that each reason and exit code has its place in the docs, which `--verbose` names."""

import tomllib

import pytest

from dev.harness.workspace import ROOT
from pic.core import origin
from pic.core.errors import EXIT_CODES
from pic.model.notices import Ignored, Notice, Reason, Ref, Verdict
from pic.report.advice import pages
from pic.report.plans.text import View, render_notices
from tests.support import pages as manual
from tests.support.fakes import run_pic


def exists(address: str) -> bool:
    """Say whether an address leads to a page of this checkout and to an anchor of it."""
    return manual.exists(address.removeprefix(pages.format_address("")))


@pytest.mark.parametrize("reason", Reason)
def test_verbose_names_the_command_that_explains_a_reason(capsys, reason: Reason) -> None:
    notice = Notice(reason, Ref("Ingress", "prod", "web"), "something")
    *_, line = render_notices([notice], View(verbose=True)).splitlines()
    name, _, *words = line.split()

    shown = " ".join(run_pic(capsys, *words)[1].split())

    assert name == f"{reason.value}:"
    assert reason.advice.cause in shown
    assert reason.advice.remedy in shown


def test_the_list_of_notices_has_every_reason(capsys) -> None:
    listed = run_pic(capsys, "help", "notices")[1].replace(",", "").split()

    assert set(Reason) - set(listed) == set()


@pytest.mark.parametrize(
    ("reason", "start"),
    [(Verdict.WEAKENED, "## What pic holds"), (Ignored.MISSPELT_CLASS, "## Nothing is exposed")],
)
def test_help_also_takes_the_other_reasons_that_pic_prints(capsys, reason, start) -> None:
    assert run_pic(capsys, "help", reason.value)[1].startswith(start)


@pytest.mark.parametrize("code", EXIT_CODES)
def test_an_exit_code_has_its_row_and_what_explains_it(code: int) -> None:
    addresses = pages.list_exit_code_pages(code)

    assert addresses[-1].endswith(f"#exit-code-{code}")
    assert all(map(exists, addresses))


@pytest.mark.parametrize("reason", [*Ignored, *Verdict])
def test_what_stops_a_host_has_its_page(reason: Ignored | Verdict) -> None:
    assert exists(pages.find_stop_page(str(reason)))


def test_refusals_held_changes_and_locks_have_pages_of_their_own() -> None:
    first = {code: pages.list_exit_code_pages(code)[0] for code in (3, 4, 8)}

    assert first == {
        3: pages.format_address("approvals#refusals"),
        4: pages.format_address("troubleshooting#locked"),
        8: pages.format_address("held-changes#what-pic-holds"),
    }


def test_a_page_that_does_not_exist_is_detected() -> None:
    assert not exists(pages.format_address("nowhere#exit-code-3"))
    assert not exists(pages.format_address("commands#exit-code-99"))


def test_the_pages_are_in_the_repository_of_the_package() -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]

    assert project.get("urls", {}).get("Documentation", "") == origin.REPOSITORY
