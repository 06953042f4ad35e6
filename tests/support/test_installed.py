"""A missing program skips its tests, but not under `make ci` or in a workflow."""

import os

import pytest

from dev.runners import __main__ as runners
from dev.runners import network
from dev.setup.programs import Program
from tests.support.installed import require_namespace, required

SKIPPED, FAILED = pytest.skip.Exception, pytest.fail.Exception


@pytest.mark.parametrize(("needed", "expected"), [("", SKIPPED), ("1", FAILED)])
def test_a_missing_program_fails_a_test_only_if_programs_are_needed(monkeypatch, needed, expected):
    monkeypatch.setenv("PIC_NEEDS_PROGRAMS", needed)

    with pytest.raises((SKIPPED, FAILED), match="make servers") as ended:
        required(Program("no-such-program", "no-such-package", ""))

    assert ended.type is expected


@pytest.mark.parametrize(("needed", "expected"), [("", SKIPPED), ("1", FAILED)])
def test_a_refused_namespace_fails_only_if_programs_are_needed(monkeypatch, needed, expected):
    monkeypatch.setenv("PIC_NEEDS_PROGRAMS", needed)

    with pytest.raises((SKIPPED, FAILED), match="not permitted") as ended:
        require_namespace("sh", "-c", "echo not permitted >&2; exit 1")

    assert ended.type is expected


def test_the_runners_fail_without_a_namespace_even_for_a_user_who_is_not_root(monkeypatch):
    monkeypatch.setenv("PIC_NEEDS_PROGRAMS", "1")
    monkeypatch.setattr(os, "geteuid", lambda: 1001)
    monkeypatch.setattr(network, "obstacle", lambda: "not permitted")

    with pytest.raises(SystemExit, match="not permitted"):
        runners.main()
