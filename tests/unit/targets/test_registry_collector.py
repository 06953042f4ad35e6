"""Tests that planning leaves Python's garbage collector as it found it."""

import gc

from pic.model.plan import Snapshot
from pic.planning.ownership.memory import Ownership
from pic.settings.parse import Settings
from pic.targets.registry import build_plan
from pic.watch.memory import uncollected


def collects_after_a_plan():
    build_plan(Snapshot(), Settings(), "pic.prod", Ownership("pic.prod"))
    return gc.isenabled()


def test_the_collector_stays_off_or_on():
    with uncollected():
        assert not collects_after_a_plan()

    assert collects_after_a_plan()
