"""Runs collected tests with some mutants, in a copy of this process.

A mutant can spoil a cache, leave a thread behind or end the process. All that ends with the copy.
"""

import json
import os
import tempfile
import time
from collections.abc import Collection, Iterable, Sequence
from itertools import zip_longest
from typing import IO, NamedTuple

import pytest

from dev.mutants.planting import Switchboard

# A mutant can make a loop endless. A test gets this long until it has run without a mutant.
FIRST_LIMIT_SECONDS = 30.0
# A test with the marker `slow` can take minutes, and a second chance would triple that time.
SLOW_LIMIT_SECONDS = 300.0
# Once a test has run without a mutant, it gets this multiple of that time, and some seconds more.
SLOWDOWN, SPARE_SECONDS = 4, 3


class Outcome(NamedTuple):
    """How one test has ended, and which mutants have changed a condition's value in it."""

    has_passed: bool
    flipped: Collection[int]
    seconds: float = 0


class Trials:
    """Runs the tests of a session by their ids. pytest must have the flag -x."""

    def __init__(self, switchboard: Switchboard, tests: Iterable[pytest.Item]) -> None:
        self._switchboard = switchboard
        self._tests = {test.nodeid: test for test in tests}
        self._limits: dict[str, float] = {}

    def run_trial(self, names: Sequence[str], mutants: Collection[int]) -> list[Outcome]:
        """Return the outcome of each test up to the first that fails."""
        outcomes = self._run_in_copy(names, mutants)
        if not mutants:
            for name, outcome in zip(names, outcomes, strict=False):
                self._limits[name] = SLOWDOWN * outcome.seconds + SPARE_SECONDS
        *earlier, last = outcomes
        rest = names[len(earlier) :]
        if last.has_passed or rest[0] in self._limits or last.seconds < self._choose_limit(rest[0]):
            return outcomes
        # The test may just be a long one, so it gets a second chance with its own limit.
        self.run_trial(rest[:1], ())
        return earlier + self.run_trial(rest, mutants)

    def _choose_limit(self, name: str) -> float:
        is_slow = self._tests[name].get_closest_marker("slow") is not None
        return self._limits.get(name, SLOW_LIMIT_SECONDS if is_slow else FIRST_LIMIT_SECONDS)

    def _run_in_copy(self, names: Sequence[str], mutants: Collection[int]) -> list[Outcome]:
        with tempfile.TemporaryFile("w+") as journal:
            if not (child := os.fork()):
                try:
                    self._run_tests(names, mutants, journal)
                finally:
                    os._exit(0)
            os.waitpid(child, 0)
            journal.seek(0)
            outcomes = [Outcome(*json.loads(line)) for line in journal]
        if len(outcomes) < len(names) and all(outcome.has_passed for outcome in outcomes):
            # The process has died in the next test, so any mutant may be the cause.
            outcomes.append(Outcome(has_passed=False, flipped=mutants))
        return outcomes

    def _run_tests(self, names: Sequence[str], mutants: Collection[int], journal: IO[str]) -> None:
        self._switchboard.switch_on(mutants)
        tests = [self._tests[name] for name in names]
        for test, following in zip_longest(tests, tests[1:]):
            if mutants:
                limit = self._choose_limit(test.nodeid)
                test.add_marker(pytest.mark.timeout(limit), append=False)
            self._switchboard.flipped.clear()
            start = time.monotonic()
            test.config.hook.pytest_runtest_protocol(item=test, nextitem=following)
            has_passed, seconds = not test.session.testsfailed, time.monotonic() - start
            outcome = Outcome(has_passed, list(self._switchboard.flipped), seconds)
            print(json.dumps(outcome), file=journal, flush=True)
            if not has_passed:
                return
