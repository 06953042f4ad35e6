"""Fixtures: a Pi-hole for each test."""

from collections.abc import Iterator

import pytest

from dev.pihole import Clock, PiHole


@pytest.fixture
def clock() -> Clock:
    return Clock()


@pytest.fixture
def pihole(clock: Clock) -> Iterator[PiHole]:
    with PiHole(password="secret", app_password="for programs", clock=clock) as pihole:  # noqa: S106
        yield pihole
