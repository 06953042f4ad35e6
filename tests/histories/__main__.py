"""Searches for histories that break an invariant, or replays one with a trace."""

import argparse
import re
import sys
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from pathlib import Path

from tests.histories import machine, replaying
from tests.histories.exceptions import Excuse
from tests.histories.pairs import search as pairs


def _options():
    parser = argparse.ArgumentParser(prog="python -m tests.histories", description=__doc__)
    add = parser.add_argument
    add("--count", type=int, default=1000, help="the number of histories (default: 1000)")
    add("--seed", type=int, default=1, help="each seed makes other histories (default: 1)")
    add("--workers", type=int, default=1, help="the number of processes (default: 1)")
    add("--gateways", action="store_true", help="begin each history with a host behind a Gateway")
    add("--watcher", action="store_true", help="let a watcher and its audit do most deployments")
    add("--pairs", action="store_true", help="check the offline review on pairs of commits instead")
    add("--survey", action="store_true", help="go on after a violation, and show each kind once")
    add("--only", default="", metavar="REGEX", help="show histories only of these kinds")
    add("--each", type=int, default=1, metavar="N", help="histories to show of a kind (default: 1)")
    add("--out", type=Path, metavar="FOLDER", help="write each failing history there")
    add("--replay", metavar="FILE", help="run the history in this file; - is standard input")
    return parser.parse_args()


def _say(*lines):
    sys.stdout.write("".join(f"{it}\n" for it in lines))
    sys.stdout.flush()


def _replay(name):
    text = sys.stdin.read() if name == "-" else Path(name).read_text()
    world = replaying.replay(replaying.from_text(text), repeats=True)
    _say(*world.trace, "", *world.violations or ["No invariant is broken."])
    return bool(world.violations)


def _search(options):
    workers, tally = options.workers, machine.Tally()
    shares = [range(at, options.count, workers) for at in range(workers)]
    search = partial(
        machine.search,
        options.seed,
        goes_on=options.survey,
        gateways=options.gateways,
        watcher=options.watcher,
    )
    with ProcessPoolExecutor(workers) as pool:
        for part in (pool.map if workers > 1 else map)(search, shares):
            tally.add(part)
    _say("Steps and runs:", *(f"{it:8} {kind}" for kind, it in sorted(tally.counts.items())))
    _say("", "Exceptions:", *(f"{tally.excused[it]:8} {it}" for it in Excuse))
    deployed = tally.edits["deployed"]
    _say("", f"Explicit edits: {deployed} deployed, {tally.edits.total() - deployed} held")
    _say(*(f"{count:8} {outcome}" for outcome, count in sorted(tally.edits.items())))
    _say("", f"{tally.histories} histories with seed {options.seed}; kinds of violation:")
    for kind, numbers in sorted(tally.numbers.items()):
        listed = ", ".join(map(str, sorted(numbers)))
        _say(f"{len(numbers):8} {kind} (histories {listed})")
    if not tally.found:
        _say("none")
    if options.out:
        _save_whole(tally, options.out)
    for at, (kind, histories) in enumerate(sorted(tally.found.items()), 1):
        shown = sorted(histories, key=len)[: options.each] if re.search(options.only, kind) else ()
        for number, history in enumerate(shown, 1):
            _show(kind, history, options.out and options.out / f"{at:02}-{number}")
    return bool(tally.found)


def _save_whole(tally, folder):
    """Write every failing history, since shortening takes minutes for each."""
    folder.mkdir(parents=True, exist_ok=True)
    for at, (kind, histories) in enumerate(sorted(tally.found.items()), 1):
        for number, history in zip(tally.numbers[kind], histories, strict=True):
            text = f"# {kind}\n{replaying.as_text(history)}\n"
            (folder / f"{at:02}-whole-{number}.history").write_text(text)


def _compare_pairs(options):
    with ProcessPoolExecutor(options.workers) as pool:
        results = list(pool.map(partial(pairs.run, options.seed), range(options.count)))
    for line in pairs.report(options.seed, results):
        _say(line)
    return any(differences for _, differences in results)


def _show(kind, history, path):
    world = replaying.replay(replaying.minimised(history, kind), kind, repeats=True)
    found = (line for it in world.violations if it.kind == kind for line in str(it).splitlines())
    text = "\n".join([*(f"# {line}" for line in found), replaying.as_text(world.history)])
    _say("", *[f"# {path}.history"] * bool(path), text)
    if path:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.with_suffix(".history").write_text(f"{text}\n")
        path.with_suffix(".trace").write_text("\n".join([*world.trace, ""]))


if __name__ == "__main__":
    given = _options()
    if given.pairs:
        sys.exit(int(_compare_pairs(given)))
    sys.exit(int(_replay(given.replay) if given.replay else _search(given)))
