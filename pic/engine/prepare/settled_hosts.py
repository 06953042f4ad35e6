"""Tells the update of a `pulumi up` in which hosts its own preview has found nothing.

Pulumi runs the program twice, in two processes. The preview reads every host, so the user sees each
edit from the dashboard before answering. The update reads every host again about which the preview
had anything to say. Of the others, it reads only the block and the rules. Without a note from its
preview, it reads all hosts.
"""

import contextlib
import json
import os
import time
from collections.abc import Collection, Mapping
from pathlib import Path

from pic.backend import processes
from pic.core import private_folder
from pic.model.resource_id import ResourceId
from pic.run.context import RunContext

# After a longer wait at Pulumi's question, the update reads all hosts again.
MOST_SECONDS = 300.0


def find_settled_hosts(context: RunContext, flawed: Collection[str]) -> list[ResourceId]:
    """Return the resources that a plan has read in full, and neither changes nor mentions.

    `flawed` has the hosts that would fail the check of protections.
    """
    plan = context.plan
    if plan.register is None:
        return []
    mentioned = {*flawed, *context.changes.names, *(held.host for held in plan.held)}
    mentioned.update(host for notice in plan.notices for host in notice.named_hosts)
    stored = context.memory.stored.hosts
    return [
        live.pangolin_id
        for live in context.snapshot.live
        if live.is_observed
        and live.routing.is_read
        and not (live.access.why or live.read_failure or live.host in mentioned)
        and plan.register.hosts.get(live.host) == stored.get(live.host)
    ]


def write_note(settled: Collection[ResourceId], environment: Mapping[str, str]) -> None:
    """Note the settled hosts of a preview, and remove the notes that no update has taken."""
    if path := _locate_note(environment):
        with contextlib.suppress(OSError):
            for other in path.parent.glob("preview-*.json"):
                if not _is_recent(other):
                    other.unlink()
            path.write_text(json.dumps(list(settled)), encoding="utf-8")


def take_note(environment: Mapping[str, str]) -> frozenset[ResourceId]:
    """Return the settled hosts of the preview that this CLI has just run, and remove its note."""
    with contextlib.suppress(OSError, ValueError):
        if (path := _locate_note(environment)) and _is_recent(path):
            text = path.read_text(encoding="utf-8")
            path.unlink()
            return frozenset(map(ResourceId, json.loads(text)))
    return frozenset()


def _is_recent(note: Path) -> bool:
    return 0 <= time.time() - note.stat().st_mtime < MOST_SECONDS


def _locate_note(environment: Mapping[str, str]) -> Path | None:
    """Return the file for the CLI that runs this program; None if the system does not tell it."""
    folder = private_folder.locate(environment)
    cli = processes.find_parent_cli(os.getppid())
    start = processes.read_start_ticks(cli)
    if start is None or not private_folder.is_private(folder):
        return None
    return folder / f"preview-{cli}-{start}.json"
