"""Says where a backend of files keeps a stack: below its project, or in Pulumi's legacy layout.

pic reads and prunes the history in both, but removes no stale lock in the legacy layout.
`pulumi state upgrade` converts a backend.
"""

import re

from pic.backend.stores import Store

_LEGACY = re.compile(rb"(?m)^version:\s*0\s*$")


def find_stack_path(store: Store, project: str, stack: str) -> str:
    """Return the path of a stack below `history` and below `backups`.

    The rule is that of ensurePulumiMeta in pkg/backend/diy/meta.go of pulumi/pulumi.

    Raises:
        EngineError: The store cannot be used.
    """
    meta = store.read("", "meta.yaml")
    if meta is None or _LEGACY.search(meta):
        states = {f"{stack}.json{ending}" for ending in ("", ".gz", ".zst")}
        if not states.isdisjoint(store.list_files("stacks")):
            return stack
    return f"{project}/{stack}"
