"""Runs a commit and the checkout on the same inputs, and lists each difference in behaviour."""

import argparse
import re
import sys
import tempfile
from pathlib import Path

from dev.harness.workspace import ROOT
from tests.compare import differences, inputs, recording

WHOLE_DIFF = ROOT / ".toolchain" / "compare.diff"
MOST_SECTIONS, MOST_LINES = 2, 16


def _options():
    parser = argparse.ArgumentParser(prog="python -m tests.compare", description=__doc__)
    add = parser.add_argument
    add("base", metavar="COMMIT")
    add("--histories", type=int, default=40, metavar="N", help="how many (default: 40)")
    add("--seed", type=int, default=1, help="each seed makes other histories (default: 1)")
    add("--only", default="", metavar="REGEX", help="take only the inputs whose name matches")
    add("--every", type=int, default=1, metavar="N", help="take only every Nth of these inputs")
    add("--workers", type=int, default=1, metavar="N", help="processes for each side (default: 1)")
    add("--tree", type=Path, default=ROOT, metavar="FOLDER", help="use it in place of the checkout")
    add("--fill", action="store_true", help="run only the commit, to fill the cache")
    return parser.parse_args()


def _say(*lines):
    sys.stdout.write("".join(f"{it}\n" for it in lines))
    sys.stdout.flush()


def _report(file_names, base, checkout):
    """Print the differences, and return how many inputs have any."""
    count = 0
    WHOLE_DIFF.parent.mkdir(exist_ok=True)
    with WHOLE_DIFF.open("w", encoding="utf-8") as whole:
        for name, file in file_names.items():
            transcripts = recording.read(base / file), recording.read(checkout / file)
            found = list(differences.between(*transcripts))
            count += bool(found)
            for title, lines in found:
                whole.write("\n".join([f"=== {name}: {title}", *lines, ""]))
            for title, lines in found[:MOST_SECTIONS]:
                _say("", f"=== {name}: {title}", *differences.shortened(lines, MOST_LINES))
            if len(found) > MOST_SECTIONS:
                _say(f"=== {name}: {len(found) - MOST_SECTIONS} more outputs differ")
    return count


def main(options):
    base = recording.exported(options.base)
    every = inputs.every(options.seed, options.histories, base / "tree")
    chosen = [it for it in every if re.search(options.only, it[0])][:: options.every]
    if not chosen:
        sys.exit(f"compare: no input has a name that matches {options.only}")
    jobs = {name: make() for name, make in chosen}
    file_names = {name: recording.file_name(job) for name, job in jobs.items()}
    cached = sum((base / it).exists() for it in file_names.values())
    _say(f"compare: {len(jobs)} inputs. The base has already run {cached} of them, in {base}")
    if options.fill:
        recording.record(jobs.values(), [(base / "tree", base)], options.workers)
        return 0
    with tempfile.TemporaryDirectory(prefix="pic-compare-") as temporary:
        checkout = Path(temporary)
        sides = [(base / "tree", base), (options.tree, checkout)]
        recording.record(jobs.values(), sides, options.workers)
        count = _report(file_names, base, checkout)
    if count:
        _say("", f"compare: {count} of {len(jobs)} inputs differ. {WHOLE_DIFF} has all lines.")
        return 1
    _say(f"compare: no difference from {options.base} in {len(jobs)} inputs")
    return 0


if __name__ == "__main__":
    sys.exit(main(_options()))
