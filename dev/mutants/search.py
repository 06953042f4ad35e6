"""Decides which mutants each test runs with, and which of them has made it fail.

A test runs with all open mutants at once, so the search costs about one run of the tests. Only a
test that fails is repeated, with one mutant at a time.
"""

from collections import Counter
from collections.abc import Callable, Collection, MutableSequence, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from dev.mutants.trials import Outcome


class Layer(NamedTuple):
    """The kind of a test: whether CI runs it, and whether it drives pic from outside."""

    is_in_ci: bool
    is_outside: bool


class Catch(NamedTuple):
    """A test that passes without a mutant, and fails with only this one."""

    mutant: int
    test: str
    layer: Layer


@dataclass
class Search:
    """One worker's part of the search.

    Attributes:
        count: How many mutants there are. Each is known by its number.
        run_trial: Runs some tests with some mutants, up to the first test that fails.
        catches: What all workers have found so far.
        unnoticed: For each mutant, how many tests have passed although it changed a value.
        broken: The tests that fail without any mutant.
    """

    count: int
    run_trial: Callable[[Sequence[str], Collection[int]], list[Outcome]]
    catches: MutableSequence[Catch]
    unnoticed: Counter[int] = field(default_factory=Counter)
    broken: list[str] = field(default_factory=list)
    _alone: dict[tuple[str, tuple[int, ...]], bool] = field(default_factory=dict)

    def try_tests(self, tests: Sequence[str], layer: Layer) -> None:
        """Note each open mutant that one of these tests catches."""
        while tests and (mutants := self.list_open_mutants(layer)):
            outcomes = self.run_trial(tests, mutants)
            passed = [outcome for outcome in outcomes if outcome.has_passed]
            self.unnoticed.update(mutant for outcome in passed for mutant in outcome.flipped)
            if len(passed) == len(tests):
                return
            tests = tests[len(passed) :]
            culprit = self._find_culprit(tests[0], outcomes)
            if culprit is None:
                tests = tests[1:]
            else:
                # The same test comes first in the next trial, because it may catch further ones.
                self.catches.append(Catch(culprit, tests[0], layer))

    def list_open_mutants(self, layer: Layer) -> list[int]:
        """Return the mutants for which a catch by a test of this kind would change the report."""
        catches = self.catches[:]
        settled = {catch.mutant for catch in catches}
        if layer.is_in_ci:
            settled &= {catch.mutant for catch in catches if catch.layer.is_in_ci}
        if layer.is_outside:
            settled &= {catch.mutant for catch in catches if catch.layer.is_outside}
        return [mutant for mutant in range(self.count) if mutant not in settled]

    def _find_culprit(self, test: str, outcomes: Sequence[Outcome]) -> int | None:
        """Return a mutant that alone fails the last test of a trial; None if none does."""
        if not self._passes_with(test):
            self.broken.append(test)
            return None
        # An earlier test of the trial may have put a mutant's result into a cache.
        suspects = {mutant for outcome in outcomes for mutant in outcome.flipped}

        def rank_suspect(mutant: int) -> tuple[bool, int, int]:
            return mutant not in outcomes[-1].flipped, self.unnoticed[mutant], mutant

        ranked = sorted(suspects, key=rank_suspect)
        return next((mutant for mutant in ranked if not self._passes_with(test, mutant)), None)

    def _passes_with(self, test: str, *mutants: int) -> bool:
        if (test, mutants) not in self._alone:
            (outcome,) = self.run_trial([test], mutants)
            self._alone[test, mutants] = outcome.has_passed
            self.unnoticed.update(outcome.flipped if outcome.has_passed else ())
        return self._alone[test, mutants]
