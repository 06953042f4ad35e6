"""Words the result of a search."""

from collections.abc import Iterator, Sequence
from pathlib import Path

from dev.mutants.conditions import Mutant
from dev.mutants.search import Catch
from dev.mutants.worker import Tally


def render_report(
    root: Path, mutants: Sequence[Mutant], catches: Sequence[Catch], tally: Tally
) -> Iterator[str]:
    """Yield the mutants that need attention, each with its file and line, and then the totals."""
    first_tests = {catch.mutant: catch.test for catch in reversed(catches)}
    by_ci = {catch.mutant for catch in catches if catch.layer.is_in_ci}
    from_outside = {catch.mutant for catch in catches if catch.layer.is_outside}
    sections = {
        "Only tests in tests/unit catch these:": first_tests.keys() - from_outside,
        "Only tests that CI leaves out catch these:": first_tests.keys() - by_ci,
        "These survive:": set(range(len(mutants))) - first_tests.keys(),
    }
    for heading, numbers in sections.items():
        yield from ("", heading) if numbers else ()
        for number in sorted(numbers):
            mutant = mutants[number]
            place = f"{mutant.path.relative_to(root)}:{mutant.line}"
            yield f"  {place}: `{mutant.source}` forced to {mutant.constant}"
            yield f"      {first_tests.get(number) or _explain_survival(tally.unnoticed[number])}"
    if tally.broken:
        yield from ("", "These tests fail without a mutant, and so catch none:")
        yield from (f"  {test}" for test in sorted(tally.broken))
    yield ""
    yield f"mutants: {tally.tests} tests catch {len(first_tests)} of {len(mutants)}."
    yield f"mutants: of these tests, those of CI catch {len(by_ci)}."
    yield f"mutants: those outside tests/unit catch {len(from_outside)}."


def _explain_survival(unnoticed: int) -> str:
    if unnoticed:
        return f"runs of tests that passed although this changed its value: {unnoticed}"
    return "this changed its value in no test"
