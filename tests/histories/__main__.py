"""Searches for histories that break an invariant, or replays one with a trace."""

import argparse
import re
import sys
from concurrent.futures import ProcessPoolExecutor
from contextlib import closing
from functools import partial
from pathlib import Path

from tests.histories import engine_histories, invariants, machine, replaying
from tests.histories.exceptions import Excuse
from tests.histories.pairs import search as pairs


def _options():
    parser = argparse.ArgumentParser(prog="python -m tests.histories", description=__doc__)
    add = parser.add_argument
    add("--count", type=int, default=300, help="the number of histories (default: 300)")
    add("--seed", type=int, default=1, help="each seed makes other histories (default: 1)")
    add("--workers", type=int, default=1, help="the number of processes (default: 1)")
    add("--gateways", action="store_true", help="begin each history with a host behind a Gateway")
    add("--watcher", action="store_true", help="let a watcher and its audit do most deployments")
    add("--pairs", action="store_true", help="check the offline review on pairs of commits instead")
    add("--weeks", type=int, metavar="N", help="simulate the engine's histories of N weekly runs")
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


def _run_histories(options):
    """Yield the tally of each history, in the order of their numbers."""
    run = partial(machine.run, options.seed, gateways=options.gateways, watcher=options.watcher)
    if options.workers == 1:
        yield from map(run, range(options.count))
        return
    pool = ProcessPoolExecutor(options.workers)
    try:
        yield from pool.map(run, range(options.count))
    finally:
        pool.shutdown(cancel_futures=True)


def _collect(options):
    """Print and save each result as it comes, so that an interrupted search loses none."""
    tally = machine.Tally()
    with closing(_run_histories(options)) as results:
        for number, result in enumerate(results):
            tally.add(result)
            _say(f"history {number}: {'; '.join(result.found) or 'ok'}", *result.crashes.values())
            if options.out:
                _save_whole(number, result, options.out)
            if result.found and not (options.survey or result.crashes):
                break
    return tally


def _search(options):
    tally = _collect(options)
    _say("", "Steps and runs:", *(f"{it:8} {kind}" for kind, it in sorted(tally.counts.items())))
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
    _say("", "Histories that break each invariant:")
    for invariant in invariants.NUMBERS:
        _say(f"{tally.count_histories(invariant):8} invariant {invariant}")
    _say(f"{len(tally.crashes):8} {machine.CRASH}")
    for at, (kind, histories) in enumerate(sorted(tally.found.items()), 1):
        shown = sorted(histories, key=len)[: options.each] if re.search(options.only, kind) else ()
        for number, history in enumerate(shown, 1):
            _show(kind, history, options.out and options.out / f"{at:02}-{number}")
    return bool(tally.found)


def _save_whole(number, result, folder):
    """Write a history up to each of its violations, since shortening takes minutes."""
    folder.mkdir(parents=True, exist_ok=True)
    for at, (kind, (history,)) in enumerate(result.found.items(), 1):
        text = f"# {kind}\n{replaying.as_text(history)}\n"
        (folder / f"whole-{number}-{at}.history").write_text(text)


def _compare_pairs(options):
    with ProcessPoolExecutor(options.workers) as pool:
        results = list(pool.map(partial(pairs.run, options.seed), range(options.count)))
    for line in pairs.report(options.seed, results):
        _say(line)
    return any(differences for _, differences in results)


def _replay_weeks(options):
    chosen, failures = engine_histories.list_weekly(options.weeks), 0
    with ProcessPoolExecutor(options.workers) as pool:
        traces = pool.map(engine_histories.describe_failure, chosen)
        for (way, seed), trace in zip(chosen, traces, strict=True):
            _say(f"{way}, seed {seed}: {trace or 'ok'}")
            failures += bool(trace)
    _say("", f"{failures} of {len(chosen)} histories break an invariant.")
    return bool(failures)


def _show(kind, history, path):
    try:
        shortest = history if kind.startswith(machine.CRASH) else replaying.minimised(history, kind)
        world = replaying.replay(shortest, kind, repeats=True)
    except Exception as error:  # noqa: BLE001 - the other kinds are still to be shown
        _say("", f"# {kind}", f"# Not shortened, because of {error!r}", replaying.as_text(history))
        return
    found = (line for it in world.violations if it.kind == kind for line in str(it).splitlines())
    text = "\n".join([*(f"# {line}" for line in found), replaying.as_text(world.history)])
    _say("", *[f"# {path}.history"] * bool(path), text)
    if path:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.with_suffix(".history").write_text(f"{text}\n")
        path.with_suffix(".trace").write_text("\n".join([*world.trace, ""]))


if __name__ == "__main__":
    given = _options()
    if given.weeks:
        sys.exit(int(_replay_weeks(given)))
    if given.pairs:
        sys.exit(int(_compare_pairs(given)))
    sys.exit(int(_replay(given.replay) if given.replay else _search(given)))
