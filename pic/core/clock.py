"""Reads the clock that goes on while the machine sleeps, which `time.monotonic` does not."""

import sys
import time


def boot_clock() -> float:
    """Return seconds that no adjustment of the clock changes, and that include suspend."""
    if sys.platform == "linux":
        clock = time.CLOCK_BOOTTIME
    elif sys.platform == "darwin":
        # This one counts sleep on macOS, and not on Linux: see clock_gettime(3) of macOS.
        clock = time.CLOCK_MONOTONIC_RAW
    else:
        clock = time.CLOCK_MONOTONIC
    return time.clock_gettime(clock)
