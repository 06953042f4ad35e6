"""Tests which clock of a system pic reads where sleep must count."""

import sys
import time

import pytest

from pic.core.clock import read_boot_clock


@pytest.mark.linux
@pytest.mark.parametrize(
    ("platform", "clock"),
    [("linux", "CLOCK_BOOTTIME"), ("darwin", "CLOCK_MONOTONIC_RAW"), ("aix", "CLOCK_MONOTONIC")],
)
def test_each_system_is_asked_for_its_clock_that_counts_sleep(
    monkeypatch: pytest.MonkeyPatch, platform: str, clock: str
) -> None:
    with monkeypatch.context() as patch:
        patch.setattr(sys, "platform", platform)
        patch.setattr(time, "clock_gettime", float)
        asked = read_boot_clock()

    assert asked == getattr(time, clock)
