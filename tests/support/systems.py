"""Simulates macOS or Windows in a Python process, and in every Python process below it.

Typeshed says which names of the standard library a system lacks, so the code under test has no say.
"""

import ast
import json
import shlex
import shutil
import subprocess
import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cache
from importlib.resources import files
from pathlib import Path
from types import SimpleNamespace
from typing import Literal

import pytest

from dev.harness.workspace import ROOT
from tests.support.deployed import write_executable

Platform = Literal["darwin", "win32"]

MODULES = ("errno", "fcntl", "grp", "os", "pwd", "resource", "select", "signal", "socket", "time")
# What a system has under another name than Linux: the module, that name, and the one of Linux.
RENAMED = (("socket", "TCP_KEEPALIVE", "TCP_KEEPIDLE"),)
# Pulumi lists packages with pip, which would call the libraries of the other system.
PYTHON = """#!/bin/sh
if [ "$1 $2" = "-m pip" ]; then exec {python} -E "$@"; fi
if [ "$1 $2" = "-I -S" ]; then shift 2; exec {python} -I -S {folder}/sitecustomize.py "$@"; fi
PYTHONPATH={folder}${{PYTHONPATH:+:$PYTHONPATH}} exec {python} "$@"
"""


@dataclass(frozen=True)
class System:
    """A simulated system.

    Attributes:
        python: Its interpreter, which is also `sys.executable` there.
    """

    python: Path

    @property
    def variables(self) -> dict[str, str]:
        """The variables with which every other interpreter is one of this system too."""
        return {"PYTHONPATH": str(self.python.parent)}

    def run(self, *words: str | Path, cwd: Path = ROOT) -> subprocess.CompletedProcess[str]:
        """Run the interpreter to its end."""
        return subprocess.run(
            [self.python, *words],
            cwd=cwd,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )

    def output(self, code: str) -> str:
        """Run some code that must succeed, and return what it prints."""
        done = self.run("-c", code)
        assert (done.returncode, done.stderr) == (0, ""), done.stderr
        return done.stdout.strip()


def simulate(platform: Platform, parent: Path) -> System:
    """Write the files of a simulation into a new folder."""
    if sys.platform != "linux":
        pytest.skip("only Linux can simulate another system")
    folder = parent / platform
    script = PYTHON.format(python=shlex.quote(sys.executable), folder=shlex.quote(str(folder)))
    python = write_executable(folder / "python", script)
    shutil.copy(Path(__file__).with_name("other_system.py"), folder / "sitecustomize.py")
    facts = {
        "platform": platform,
        "python": str(python),
        "lacks": {it: sorted(_names(it, "linux") - _names(it, platform)) for it in MODULES},
        "missing": [it for it in MODULES if not _names(it, platform)],
        "has": [it for it in RENAMED if it[1] in _names(it[0], platform)],
    }
    (folder / "facts.json").write_text(json.dumps(facts))
    return System(python)


@cache
def _names(module: str, platform: str) -> frozenset[str]:
    stubs = Path(str(files("mypy"))) / "typeshed" / "stdlib"
    stub = stubs / module / "__init__.pyi" if (stubs / module).is_dir() else stubs / f"{module}.pyi"
    return frozenset(_defined(ast.parse(stub.read_text()).body, platform))


def _defined(statements: Sequence[ast.stmt], platform: str) -> Iterator[str]:
    system = SimpleNamespace(platform=platform, version_info=sys.version_info)
    for statement in statements:
        match statement:
            case ast.If(test, body, otherwise):
                holds = eval(ast.unparse(test), {"sys": system})  # noqa: S307 - a stub only compares these two
                yield from _defined(body if holds else otherwise, platform)
            case ast.FunctionDef(name) | ast.ClassDef(name) | ast.AnnAssign(ast.Name(name)):
                yield name
            case ast.Assign([ast.Name(name)]):
                yield name
            case ast.ImportFrom(_, aliases):
                # A stub exports what it imports with `as`.
                yield from (alias.name for alias in aliases if alias.asname == alias.name)
            case _:
                pass
