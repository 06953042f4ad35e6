"""Tests where output has colours, and how wide a screen is."""

import io

import pytest

from pic.cli import screen
from tests.support.fakes import Terminal

REPORT = "Changes\n\n  - a\n  ! b\n  + c\n  ~ d\n  = e\n      - f\n  + g PUBLIC\n"
PAINTED = (
    "\x1b[1mChanges\x1b[0m\n\n\x1b[31m  - a\x1b[0m\n\x1b[1;33m  ! b\x1b[0m\n\x1b[32m  + c\x1b[0m\n"
    "\x1b[36m  ~ d\x1b[0m\n\x1b[33m  = e\x1b[0m\n      - f\n"
    "\x1b[1;31m  + g \x1b[0m\x1b[1;7;31mPUBLIC\x1b[0m\n"
)


def test_a_terminal_gets_colours() -> None:
    assert screen.format_for_terminal(REPORT, Terminal(), {}) == PAINTED
    assert (
        screen.format_for_terminal(REPORT, Terminal(), {"NO_COLOR": "", "TERM": "xterm"}) == PAINTED
    )


@pytest.mark.parametrize("environment", [{"NO_COLOR": "1"}, {"TERM": "dumb"}])
def test_a_user_can_turn_colours_off(environment: dict[str, str]) -> None:
    assert screen.format_for_terminal(REPORT, Terminal(), environment) == REPORT


def test_a_file_gets_no_colours_and_has_no_width() -> None:
    closed = io.StringIO()
    closed.close()

    assert screen.format_for_terminal(REPORT, io.StringIO(), {}) == REPORT
    assert screen.format_for_terminal(REPORT, closed, {}) == REPORT
    assert (screen.read_width(io.StringIO()), screen.read_width(closed)) == (0, 0)


def test_a_terminal_says_its_width(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("COLUMNS", "132")

    assert screen.read_width(Terminal()) == 132
