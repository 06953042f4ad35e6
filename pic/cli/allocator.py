"""Chooses the memory allocator of this process, before it imports anything else."""

import os
import sys
from collections.abc import Callable, MutableMapping, Sequence


def choose_allocator(
    words: Sequence[str],
    environment: MutableMapping[str, str],
    execute: Callable[[str, list[str], dict[str, str]], object] = os.execve,
) -> None:
    """Start a watcher again, as the same process, with the allocator of the C library.

    That one returns each free page to the system. Python's own keeps a whole MiB for one live
    object, so an idle watcher would keep the memory of its plans. Only a start can choose it.
    """
    # Windows cannot replace a process: this one would end at once, with exit code 0.
    if sys.platform == "win32":
        return
    # Runs do not inherit the variable: they are short, and Python's allocator is faster.
    if "watch" in words[:1] and environment.pop("PYTHONMALLOC", None) is None:
        command = [sys.executable, *sys.orig_argv[1:]]
        execute(sys.executable, command, {**environment, "PYTHONMALLOC": "malloc"})
