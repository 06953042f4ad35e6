"""Removes or explains the lock files that cannot be read, as a crash or a full disk leaves them.

The CLI then takes no lock, and says only what its decoder says, such as `EOF`. Such a file names no
owner, and a live run may be writing it. So it goes only when a lock of an unknown owner would.
"""

import json
import re
from collections.abc import Collection, Mapping
from datetime import datetime

from pic.backend import locks
from pic.backend.locks import Judge
from pic.backend.stores import ATTRIBUTES, Store
from pic.core import logs, wording
from pic.core.errors import LockedError

_UNDECODED = re.compile(
    r"\bEOF$|unexpected end of JSON input|invalid character '|\blockContent\b"
    r'|parsing time "',
    re.MULTILINE,
)


def may_explain(complaint: str) -> bool:
    """Say whether a complaint of the CLI is one that it has about a lock that it cannot read."""
    return bool(_UNDECODED.search(complaint))


def find(store: Store, stack: str) -> Mapping[str, datetime]:
    """Return the lock files of a stack that cannot be read, each with when it was last written.

    Raises:
        EngineError: The store cannot be used.
    """
    place = locks.get_stack_folder(stack)
    names = store.list_files(place)
    unreadable = [
        name
        for name in locks.select_lock_files(names)
        if not _is_readable(store, place, name, names)
    ]
    times = {name: store.read_modified_time(place, name) for name in unreadable}
    return {name: time for name, time in times.items() if time}


def remove(store: Store, stack: str, judge: Judge) -> bool:
    """Remove the unreadable lock files of a stack, and say whether there were any.

    Raises:
        LockedError: One of them may be of a live run. Then none is removed.
        EngineError: The store cannot be used.
    """
    found = find(store, stack)
    for name, written in found.items():
        if not judge.is_unowned_since(written):
            raise LockedError(
                f"stack {stack} is locked, and its lock file {name} cannot be read."
                f" {_describe_remedy(stack)}"
            )
    if not found:
        return False
    store.remove(locks.get_stack_folder(stack), sorted(found))
    logs.log(logs.WARN, f"removed old lock files that could not be read: {', '.join(found)}")
    return True


def describe_likely_cause(stack: str, complaint: str) -> str:
    """Return the explanation of a complaint, for a backend whose files pic cannot read."""
    return (
        f"Pulumi cannot read an answer of the state backend ({complaint})."
        f" If this repeats, a lock file in .pulumi/{locks.get_stack_folder(stack)} may be damaged."
        f" If no run is active, run pulumi cancel --stack {stack}"
    )


def _describe_remedy(stack: str) -> str:
    return (
        "A crash or a full disk can leave such a file. Once it is older than"
        f" {wording.name_setting('lockTimeout')}, a watcher that holds its Lease removes it,"
        f" and so does {wording.format_command('up', '--steal-locks')}. If no run is active,"
        f" you can also run pulumi cancel --stack {stack}"
    )


def _is_readable(store: Store, place: str, name: str, names: Collection[str]) -> bool:
    try:
        # A file that has just gone is in nobody's way.
        if (content := store.read(place, name)) is not None:
            locks.parse_file(content)
        attributes = f"{name}{ATTRIBUTES}"
        if attributes in names and (content := store.read(place, attributes)) is not None:
            json.loads(content)
    except ValueError:
        return False
    return True
