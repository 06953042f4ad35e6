"""Keeps the logs of a chaos run that fails, and counts what the watchers have written there."""

import json
import os
import shutil
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from pic.watch.loop import STARTING

CRASHED, REFUSED = 1, 3  # exit codes


@contextmanager
def folder(echo: Callable[[str], None]) -> Iterator[Path]:
    """Provide a new folder for logs, within CHAOS_LOGS if that is set.

    The folder stays if the block raises anything, even `SystemExit`, or if CHAOS_LOGS is set.
    """
    parent = os.environ.get("CHAOS_LOGS") or None
    if parent:
        Path(parent).mkdir(parents=True, exist_ok=True)
    path = Path(tempfile.mkdtemp(prefix="pic-chaos-", dir=parent)).resolve()
    try:
        yield path
        if not parent:
            shutil.rmtree(path)
    finally:
        if path.exists():
            echo(f"the logs are in {path}")


def count_runs(logs: Path) -> Counter[str]:
    """Count how many runs have started, and how many have failed with each exit code."""
    counts: Counter[str] = Counter()
    for entry in _entries(logs):
        code = entry.get("exit_code")
        if entry.get("msg") == STARTING:
            counts["started"] += 1
        elif code is not None:
            counts["refused" if code == REFUSED else f"exit code {code}"] += 1
    return counts


def count_held(logs: Path) -> Counter[str]:
    """Count by verdict the hosts and records with a held change; each counts once."""
    held = {(it["verdict"], it["host"]) for it in _entries(logs) if "verdict" in it}
    return Counter(verdict for verdict, _ in held)


def crashes(logs: Path) -> list[str]:
    """Return the lines with which runs have ended with exit code 1."""
    return [json.dumps(it) for it in _entries(logs) if it.get("exit_code") == CRASHED]


def _entries(logs: Path) -> Iterator[dict[str, Any]]:
    for log in sorted(logs.glob("watch-*.log")):
        for line in log.read_text(errors="replace").splitlines():
            try:
                entry = json.loads(line)
            except ValueError:
                continue  # The last line of a killed watcher may be incomplete.
            if isinstance(entry, dict):
                yield entry
