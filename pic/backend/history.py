"""Prunes the history of a stack if the backend keeps it as files.

Every run adds a history entry with a copy of the whole state, and a backup with another copy. The
engine never removes either.
"""

import re
from collections import defaultdict
from collections.abc import Callable, Iterable

from pic.backend import layout, stores
from pic.core.errors import EngineError

# Names as in pkg/backend/diy/state.go of pulumi/pulumi: addToHistory and backupStack. The number is
# the time in nanoseconds.
_HISTORY = r"{}-(\d+)\.(?:history|checkpoint)\.json(?:\.gz|\.zst)?"
_BACKUP = r"{}\.(\d+)\.json(?:\.gz|\.zst)?"


def prune(
    backend_url: str,
    project: str,
    stack: str,
    keep: int,
    tell: Callable[[str], None] = lambda _: None,
) -> int:
    """Remove all but the newest entries of a stack's history, and of its backups.

    An entry and its checkpoint go together. The state itself and its `.bak` are in another folder,
    where this removes nothing. If another run has removed a file already, that is no error.

    Args:
        backend_url: As the CLI knows it; a relative path counts from the working directory.
        project: The project of the stack.
        stack: The name of the stack, without its project.
        keep: How many history entries stay, and how many backups.
        tell: Gets one message if the backend cannot be pruned. That fails no run.

    Returns:
        How many files were removed.
    """
    try:
        with stores.open_store(backend_url) as store:
            place = layout.find_stack_path(store, project, stack)
            kinds = {f"history/{place}": _HISTORY, f"backups/{place}": _BACKUP}
            return sum(
                store.remove(folder, select_expired(store.list_files(folder), pattern, stack, keep))
                for folder, pattern in kinds.items()
            )
    except EngineError as error:
        tell(f"the history of stack {stack} is not pruned: {error}")
        return 0


def select_expired(names: Iterable[str], pattern: str, stack: str, keep: int) -> list[str]:
    """Return the names of all but the newest entries; names of other files are ignored."""
    entries: dict[int, list[str]] = defaultdict(list)
    name_pattern = re.compile(pattern.format(re.escape(stack)))
    for name in names:
        if match := name_pattern.fullmatch(name):
            entries[int(match[1])].append(name)
    old = sorted(entries, reverse=True)[keep:]
    return sorted(name for time in old for name in entries[time])
