"""Forces conditions of pic to a constant, and names those for which no test fails."""

import argparse
import multiprocessing
import os
import sys
from collections.abc import Sequence
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

from dev.mutants.conditions import Mutant, draw_mutants
from dev.mutants.report import render_report
from dev.mutants.search import Catch
from dev.mutants.worker import CollectionError, Tally, run_worker

DEFAULT_FOLDERS = (Path("pic/planning"), Path("pic/model"))


def build_parser() -> argparse.ArgumentParser:
    """Return the parser of the command line."""
    parser = argparse.ArgumentParser(
        prog="python -m dev.mutants",
        description=__doc__,
        epilog="Other arguments go to pytest, such as a folder of tests.",
        allow_abbrev=False,
    )
    add = parser.add_argument
    add("--seed", type=int, default=1, help="each seed draws other conditions (default: 1)")
    add("--count", type=int, default=200, metavar="N", help="how many (default: 200)")
    add("--folder", type=Path, help="draw them from here (default: pic/planning and pic/model)")
    workers = min(os.process_cpu_count() or 1, 4)
    add("--workers", type=int, default=workers, metavar="N", help=f"processes (default: {workers})")
    return parser


def search_in_parallel(
    mutants: Sequence[Mutant], pytest_arguments: Sequence[str], workers: int
) -> tuple[list[Catch], Tally]:
    """Run the tests in new processes, which have not imported pic yet."""
    context, tally = multiprocessing.get_context("spawn"), Tally()
    with context.Manager() as manager, ProcessPoolExecutor(workers, context) as pool:
        catches, owners = manager.list(), manager.dict()
        running = [
            pool.submit(run_worker, mutants, pytest_arguments, catches, owners)
            for _ in range(workers)
        ]
        for worker in running:
            tally.add(worker.result())
        return catches[:], tally


def main() -> int:
    """Print the report. Survivors are no failure, but a test that fails by itself is one."""
    parser, root = build_parser(), Path.cwd()
    options, pytest_arguments = parser.parse_known_args()
    if options.count < 1 or options.workers < 1:
        parser.error("--count and --workers must be at least 1")
    folders = [
        folder.resolve() for folder in ([options.folder] if options.folder else DEFAULT_FOLDERS)
    ]
    if not all(folder.is_dir() and folder.is_relative_to(root / "pic") for folder in folders):
        parser.error(f"{options.folder} is no folder of pic, such as pic/planning/guard")
    mutants = draw_mutants(root, folders, options.seed, options.count)
    if not mutants:
        parser.error(f"{options.folder} has no condition")
    print(f"mutants: seed {options.seed} has drawn {len(mutants)} conditions", flush=True)
    try:
        catches, tally = search_in_parallel(mutants, pytest_arguments, options.workers)
    except CollectionError as error:
        print(f"mutants: no test has run, because {error}", file=sys.stderr)
        return 2
    print(*render_report(root, mutants, catches, tally), sep="\n")
    return 1 if tally.broken else 0


if __name__ == "__main__":
    sys.exit(main())
