"""Keeps the state that all components of one run of a program share."""

import asyncio
import os
from collections.abc import Callable, Collection, Mapping, Sequence
from contextvars import ContextVar
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from weakref import WeakKeyDictionary

import pulumi
from pulumi.runtime.mocks import MockMonitor
from pulumi.runtime.settings import get_monitor

from pic.backend import plugins, processes
from pic.cluster import listing
from pic.component.planning import Connect
from pic.core.json_values import Raw
from pic.engine.declare.hooks import Hooks
from pic.engine.drive import selection
from pic.engine.drive.engine import Engine
from pic.planning.detail_levels import ReadMode
from pic.settings import project_file
from pic.settings.other_sources import find_project_file


def _export_state(environment: Mapping[str, str]) -> Raw | None:
    stack = f"{pulumi.get_organization()}/{pulumi.get_project()}/{pulumi.get_stack()}"
    return Engine(_get_root_directory(), stack, environment).export_state()


def _get_root_directory() -> Path:
    return Path(pulumi.get_root_directory() or ".").absolute()


@dataclass(frozen=True, slots=True)
class Outside:
    """The dependencies of a component beyond the engine.

    Attributes:
        exported: Reads the state of the stack.
        install: Installs pic's plugins, and returns their version.
        command_line: Returns the command line of the CLI; None if the system hides it.
        is_mocked: Whether Pulumi's mocks stand in for the engine. Nothing is reached then.
    """

    environment: Mapping[str, str] = field(default_factory=lambda: os.environ, repr=False)
    exported: Callable[[Mapping[str, str]], Raw | None] = _export_state
    connect: Connect = listing.connect
    install: Callable[[Collection[str], Mapping[str, str]], str] = plugins.install
    command_line: Callable[[], Sequence[str] | None] = processes.read_cli_arguments
    is_mocked: bool = field(default_factory=lambda: isinstance(get_monitor(), MockMonitor))

    def choose_read_mode(self) -> ReadMode:
        """Return how much the plan reads: all of each host, if the deployment may refresh."""
        argv = self.command_line()
        if selection.parse_operation(argv) == "refresh":
            return ReadMode.DECLARE
        root = _get_root_directory()
        # The package knows only the folder of the program, which `main` can set to another one.
        if not find_project_file(root) or project_file.asks_for_refresh(root):
            return ReadMode.REFRESH
        return (
            ReadMode.REFRESH if selection.may_refresh(argv, self.environment) else ReadMode.ACCESS
        )


@dataclass
class Program:
    """One run of a program.

    Attributes:
        names: The names of its components, each with the names in its aliases.
        turn: One component reads only after another has written, so that an overlap is a conflict.
    """

    outside: Outside = field(default_factory=Outside)
    names: dict[str, list[str]] = field(default_factory=dict)
    turn: asyncio.Lock = field(default_factory=asyncio.Lock)

    @cached_property
    def hooks(self) -> Hooks:
        """The hooks. The engine takes each name once."""
        return Hooks()


# By the resource of the stack, since one process may run many programs with the Automation API.
_PROGRAMS: WeakKeyDictionary[pulumi.Resource, Program] = WeakKeyDictionary()
# The package has no resource of the stack, and says itself which program has called it.
CALLER: ContextVar[Program | None] = ContextVar("CALLER", default=None)


def get_running_program() -> Program:
    """Return the program that is running."""
    root = pulumi.runtime.get_root_resource()
    if root is None:
        return CALLER.get() or Program()
    return _PROGRAMS.setdefault(root, Program())
