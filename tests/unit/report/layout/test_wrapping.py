"""Tests how a line of a report is broken for a screen."""

import pytest

from pic.report.layout.wrapping import wrap_line

WORDS = (
    "Ingress apps/a-long-name relies on nginx.ingress.kubernetes.io/auth-url, which has no effect"
)


@pytest.mark.parametrize("width", range(20, 100, 7))
def test_no_word_is_broken_and_each_row_keeps_the_indentation(width: int) -> None:
    rows = wrap_line(f"      {WORDS}", width)

    assert " ".join(rows).split() == WORDS.split()
    assert all(row.startswith("      ") for row in rows)
    assert all(len(row) <= width or len(row.split()) == 1 for row in rows)


@pytest.mark.parametrize(
    "command",
    [
        "pic up --stack prod --config stackId=1a --acknowledge 0123456789abcdef",
        "PIC_ACKNOWLEDGE=0123456789abcdef pulumi up",
        "kubectl create namespace pangolin",
        "pic help state#a-lost-state",
    ],
)
def test_a_command_stays_on_one_row(command: str) -> None:
    assert wrap_line(f"  To do that, run {command}", 24) == ["  To do that, run", f"  {command}"]


def test_a_sign_stays_with_its_host_and_the_rest_moves_below() -> None:
    rows = wrap_line("  + a-long-name.example.com   PUBLIC   Ingress a/b", 20)

    assert rows == ["  + a-long-name.example.com", "      PUBLIC", "      Ingress a/b"]


def test_without_a_screen_a_line_stays_whole() -> None:
    assert wrap_line(WORDS, 0) == [WORDS]
