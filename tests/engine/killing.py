"""Kills runs of pic at chosen moments."""

import os
import time
from collections.abc import Callable
from typing import Literal

from tests.engine.processes import is_engine, is_pic, is_plugin, running
from tests.engine.stage import Stage
from tests.support.waiting import end, until_moment

Victim = Literal["pic", "engine", "plugin"]

# `make kills` sets 20.
KILLS = int(os.environ.get("PIC_KILLS", "4"))
# Each test adds its own number, so that no two of them draw the same moments.
SEED = int(os.environ.get("PIC_SEED", "0"))
LATEST_KILL = 4.0  # seconds after the start of a run


def after_seconds(seconds: float) -> Callable[[], bool]:
    """Return a condition that is true after some seconds."""
    due = time.monotonic() + seconds
    return lambda: time.monotonic() >= due


def kill_run(stage: Stage, is_due: Callable[[], bool], what: Victim) -> None:
    """Start a run, and kill a part of it when it is due, unless the run ends before."""
    command = (str(stage.workspace.python), "-m", "pic", "up", "--stack", stage.name)
    with stage.workspace.start(*command) as process:
        until_moment(
            lambda: process.poll() is not None or is_due(), "the run has ended, or the kill is due"
        )
        matches = {"engine": is_engine, "plugin": is_plugin, "pic": is_pic}[what]
        for pid in running(stage, matches):
            end(pid)
        process.communicate(timeout=30)
