"""Holds what the handlers know of the Pangolin that they simulate."""

from collections.abc import Callable
from dataclasses import dataclass

from dev.pangolin_api.profiles import Version
from dev.pangolin_api.store import Store


@dataclass(frozen=True)
class Installation:
    """A database and how Pangolin is set up around it; `Pangolin` explains the attributes.

    Attributes:
        midway: Called between two writes of one request, where a visitor can come.
    """

    store: Store
    version: Version
    dashboard: str
    licensed: bool
    postgres: bool
    raw: bool = True
    enterprise: bool = False
    midway: Callable[[], None] = lambda: None
