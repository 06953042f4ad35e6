"""Collects the tests in one process, and searches the batches that no other process has taken."""

import os
import sys
from collections import Counter
from collections.abc import Iterable, MutableMapping, MutableSequence, Sequence
from dataclasses import dataclass, field
from itertools import batched, groupby

import pytest

from dev.mutants.conditions import Mutant
from dev.mutants.planting import Switchboard
from dev.mutants.search import Catch, Layer, Search
from dev.mutants.trials import Trials

# Each batch begins with empty caches, and learns only then what other workers have caught.
BATCH_SIZE = 100
# The tests that CI leaves out are long, and one worker would get minutes of them at the end.
WEEKLY_BATCH_SIZE = 25
# These tests are quick and reach much, so they settle most mutants before the slow ones begin.
FIRST_FOLDERS = ("tests/scenarios/", "tests/cases/", "tests/unit/model/", "tests/unit/planning/")


class CollectionError(Exception):
    """pytest has failed before it could run a test."""


@dataclass
class Tally:
    """What some workers have seen besides the catches. `Search` describes the last two."""

    tests: int = 0
    unnoticed: Counter[int] = field(default_factory=Counter)
    broken: list[str] = field(default_factory=list)

    def add(self, other: Tally) -> None:
        """Count another worker's results too."""
        self.tests += other.tests
        self.unnoticed += other.unnoticed
        self.broken += other.broken


def run_worker(
    mutants: Sequence[Mutant],
    pytest_arguments: Sequence[str],
    catches: MutableSequence[Catch],
    owners: MutableMapping[int, int],
) -> Tally:
    """Take part in a search. All workers share the `catches`, and the `owners` of the batches."""
    switchboard = Switchboard(mutants)
    switchboard.install()
    plugin = _SearchPlugin(switchboard, len(mutants), catches, owners)
    flags = ["-qq", "-x", "-p", "no:cacheprovider"]
    # Nobody reads why a test has failed, and pytest can take minutes to compare two plans.
    flags += ["--assert=plain", "--tb=native"]
    code = pytest.main([*flags, *pytest_arguments], plugins=[plugin])
    if code != pytest.ExitCode.OK:
        raise CollectionError(f"pytest has ended with {code}")
    return plugin.tally


def choose_layer(test: pytest.Item) -> Layer:
    """Return the kind of a collected test."""
    is_in_ci = test.get_closest_marker("weekly") is None
    return Layer(is_in_ci, is_outside=not test.nodeid.startswith("tests/unit/"))


def _list_batches(tests: Iterable[pytest.Item]) -> list[tuple[Layer, tuple[str, ...]]]:
    """Return the tests in batches of one layer. Those of CI come first."""

    def rank_test(test: pytest.Item) -> tuple[bool, bool, bool]:
        is_slow = test.get_closest_marker("slow") is not None
        return not choose_layer(test).is_in_ci, is_slow, not test.nodeid.startswith(FIRST_FOLDERS)

    return [
        (layer, batch)
        for layer, alike in groupby(sorted(tests, key=rank_test), choose_layer)
        for batch in batched(
            (test.nodeid for test in alike),
            BATCH_SIZE if layer.is_in_ci else WEEKLY_BATCH_SIZE,
            strict=False,
        )
    ]


@dataclass(eq=False)
class _SearchPlugin:
    """Takes the place of pytest's loop over the tests."""

    switchboard: Switchboard
    count: int
    catches: MutableSequence[Catch]
    owners: MutableMapping[int, int]
    tally: Tally = field(default_factory=Tally)

    def pytest_runtestloop(self, session: pytest.Session) -> bool | None:
        if session.testsfailed:
            return None  # pytest's own loop reports the errors of the collection.
        run_trial = Trials(self.switchboard, session.items).run_trial
        search = Search(
            self.count, run_trial, self.catches, self.tally.unnoticed, self.tally.broken
        )
        batches = _list_batches(session.items)
        for number, (layer, names) in enumerate(batches, start=1):
            if self.owners.setdefault(number, os.getpid()) != os.getpid():
                continue
            search.try_tests(names, layer)
            self.tally.tests += len(names)
            if number % 10 == 0:
                caught = len({catch.mutant for catch in self.catches[:]})
                print(
                    f"mutants: batch {number} of {len(batches)}, {caught} caught", file=sys.stderr
                )
        return True

    def pytest_report_teststatus(self) -> tuple[str, str, str]:
        """Keep pytest from printing a letter for each test, since many are meant to fail."""
        return "", "", ""
