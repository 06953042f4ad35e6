"""Tests how the bench of Pangolin evaluates its figures."""

import pytest

from bench import pangolin
from bench.errors import BenchError
from bench.importing import ImportRun
from bench.pangolin import Run

GOOD = Run(13.0, 10.0, 100, 60, engine=True)
NOOP = Run(1.0, 0.03, 1, 0, engine=False)
CHANGE = Run(3.0, 0.2, 8, 1, engine=True)


def unmet(*runs: Run) -> list[tuple[str, str]]:
    named = dict(zip(("first", "noop", "one", "logins", "removal"), runs, strict=True))
    return [(what, measured) for what, _, measured, met in pangolin.goals(named) if not met]


def test_good_figures_meet_every_goal(capsys: pytest.CaptureFixture[str]) -> None:
    assert unmet(GOOD, NOOP, CHANGE, NOOP, GOOD) == []
    assert pangolin.report({"a": GOOD, "b": NOOP, "c": CHANGE, "d": NOOP, "e": GOOD})
    assert "a: time      1.3 x the server  1.30 x      met" in capsys.readouterr().out


def test_slow_runs_and_more_requests_do_not_meet_the_goals() -> None:
    slow = Run(14.0, 10.0, 100, 60, engine=True)

    assert unmet(
        slow, Run(1.0, 0.1, 4, 1, engine=True), Run(3.0, 0.2, 15, 1, engine=True), NOOP, slow
    ) == [
        ("first: time", "1.40 x"),
        ("removal: time", "1.40 x"),
        ("noop: requests", "4"),
        ("noop: writes", "1"),
        ("noop: engine", "yes"),
        ("one: requests", "15"),
    ]


def test_an_import_may_take_its_time_and_four_requests_for_each_resource() -> None:
    good = ImportRun(100, 13.0, 10.0, 2.0, requests=420, writes=0, repeated=0)
    bad = ImportRun(100, 14.0, 10.0, 2.0, requests=421, writes=1, repeated=1)

    assert pangolin.report({}, good)
    assert [met for *_, met in bad.goals()] == [False] * 4


def test_the_rows_can_be_chosen() -> None:
    assert pangolin.chosen_rows({}) == pangolin.ROWS
    assert pangolin.chosen_rows({"BENCH_ROWS": "import"}) == ["import"]
    with pytest.raises(BenchError, match="deploy, import"):
        pangolin.chosen_rows({"BENCH_ROWS": "first"})


def test_a_run_without_requests_has_no_ratio() -> None:
    assert Run(1.0, 0.0, 0, 0, engine=False).ratio == 0.0


def test_the_number_of_hosts_is_a_whole_number() -> None:
    assert pangolin.number("BENCH_HOSTS", 300, {}) == 300
    assert pangolin.number("BENCH_HOSTS", 300, {"BENCH_HOSTS": "20"}) == 20
    with pytest.raises(BenchError, match="a whole number from 1"):
        pangolin.number("BENCH_HOSTS", 300, {"BENCH_HOSTS": "0"})
