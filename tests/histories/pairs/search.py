"""Compares the reviews of numbered pairs, and counts what those pairs really contain."""

from collections import Counter
from dataclasses import replace

from tests.histories.objects import PREFIX
from tests.histories.pairs import choosing, reviews
from tests.histories.steps import NAMESPACES


def run(seed, number):
    """Return the traits of a pair, and the differences between its reviews."""
    pair = choosing.pair(seed, number)
    both = reviews.of(pair)
    return set(_traits(pair, both)), both.differences


def _traits(pair, both):
    """Yield what the files and the review of the deployed base show, whatever the steps meant."""
    before, after = both.base, both.branch
    yield from (f"target: {it}" for it in after.settings["targets"])
    yield from (f"review: {part}" for part, _, _ in both.deployed)
    yield from (f"notice: {it['reason']}" for it in both.report["notices"])
    if both.report["refusal"]:
        yield "review: refused"
    if pair.only_routes:
        yield "files: only routes"
    if before.objects == after.objects:
        yield "files: identical" if before.settings == after.settings else "files: only settings"
    added = after.objects.keys() - before.objects.keys()
    yield from (f"added: {kind}" for kind, _, _ in added)
    for key, old in before.objects.items():
        kind, namespace, name = key
        if key in after.objects:
            yield from _edits(old, after.objects[key])
        elif (kind, namespace, f"new-{name}") in added:
            yield f"renamed: {kind}"
        elif any((kind, it, name) in added for it in NAMESPACES):
            yield f"moved: {kind}"
        else:
            yield f"deleted: {kind}"


def _edits(old, new):
    if old != new:
        yield f"edited: {old['kind']}"
    before, after = (it["metadata"].get("annotations", {}) for it in (old, new))
    for key, _ in before.items() ^ after.items():
        yield f"annotation: {key.removeprefix(PREFIX)}"


def shortened(pair):
    """Leave out each step without which the reviews still differ in the same way."""
    differences = reviews.of(pair).differences
    for side in ("branch", "base"):
        for at in reversed(range(len(getattr(pair, side)))):
            kept = getattr(pair, side)
            candidate = replace(pair, **{side: kept[:at] + kept[at + 1 :]})
            if reviews.of(candidate).differences == differences:
                pair = candidate
    return pair


def report(seed, results):
    """Yield the lines that sum up the results of `run`, with a short pair for each difference."""
    counts = Counter(it for traits, _ in results for it in traits)
    yield "Pairs that have:"
    yield from (f"{it:8} {trait}" for trait, it in sorted(counts.items()))
    differing = {number: found for number, (_, found) in enumerate(results) if found}
    yield f"\n{len(results)} pairs with seed {seed}; the reviews differ in {len(differing)}"
    examples = {found[0][:2]: number for number, found in differing.items()}
    for number in examples.values():
        pair = shortened(choosing.pair(seed, number))
        yield f"\n# Pair {number}, shortened\n{pair}"
        yield from (f"# {' '.join(it)}" for it in reviews.of(pair).differences)
