"""Provides clocks: one for waits that tests can replace, and one that counts suspend."""

import sys
import time
from collections.abc import Callable
from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Clock:
    """The clock of a wait, and where its progress goes.

    Attributes:
        tell: Takes one line about each change.
        now: Returns the seconds since some fixed moment.
        sleep: Pauses for some seconds.
        progress: Takes how far the wait is. By default, `tell` takes that too.
    """

    tell: Callable[[str], None]
    now: Callable[[], float] = time.monotonic
    sleep: Callable[[float], None] = time.sleep
    progress: Callable[[str], None] | None = None


def read_boot_clock() -> float:
    """Return seconds that no adjustment of the clock changes, and that include suspend."""
    if sys.platform == "linux":
        clock = time.CLOCK_BOOTTIME
    elif sys.platform == "darwin":
        # This one counts sleep on macOS, and not on Linux: see clock_gettime(3) of macOS.
        clock = time.CLOCK_MONOTONIC_RAW
    else:
        clock = time.CLOCK_MONOTONIC
    return time.clock_gettime(clock)
