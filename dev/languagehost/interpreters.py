"""Chooses the Python that runs a program, its environment, and the packages it sees."""

import json
import os
import re
import shlex
import shutil
import subprocess
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

# Prints the content of the pulumi-plugin.json of each package that has one.
_READ_PLUGIN_FILES = """
import importlib.util, json, pathlib, sys
found = {}
for name in sys.argv[1:]:
    spec = importlib.util.find_spec(name.replace("-", "_"))
    for folder in getattr(spec, "submodule_search_locations", None) or ():
        file = pathlib.Path(folder, "pulumi-plugin.json")
        if file.is_file():
            found.setdefault(name, json.loads(file.read_text()))
print(json.dumps(found))
"""
_WITHOUT_PLUGINS = ("pulumi-policy", "pulumi-esc-sdk")
# Without the option `toolchain`, such a file in or above a program selects another one than pip.
_OTHER_LOCKS = ("uv.lock", "poetry.lock")


class InterpreterError(Exception):
    """Says that the Python of a project cannot be found, built or used."""


@dataclass(frozen=True)
class Plugin:
    """Describes the engine plugin that an installed Python package needs."""

    name: str
    version: str
    server: str


@dataclass(frozen=True)
class Interpreter:
    """Holds a Python command, and its virtual environment if the project names one."""

    command: str
    virtualenv: Path | None = None

    @classmethod
    def of(
        cls, options: Mapping[str, object], root: str, program: str, *, is_plugin: bool = False
    ) -> Interpreter:
        """Choose the Python of the runtime options. It need not exist yet.

        Raises:
            InterpreterError: The project uses another toolchain than pip, or PATH has no Python.
        """
        _require_pip_toolchain(options, Path(program))
        # A plugin never runs in the Python on PATH.
        name = options.get("virtualenv") or ("venv" if is_plugin else "")
        if not name:
            return cls(find_python_on_path())
        virtualenv = Path(root, str(name))
        return cls(str(virtualenv / "bin" / "python"), virtualenv)

    def environment(self) -> dict[str, str]:
        """Return the environment of this process, with the virtual environment active."""
        active = dict(os.environ)
        if self.virtualenv:
            active.pop("PYTHONHOME", None)
            active["VIRTUAL_ENV"] = str(self.virtualenv)
            active["PATH"] = os.pathsep.join(
                [str(self.virtualenv / "bin"), active.get("PATH", os.defpath)]
            )
        return active

    def run(self, *arguments: str, cwd: Path | None = None) -> str:
        """Run this Python to its end, and return its standard output.

        Raises:
            InterpreterError: It does not start, or fails.
        """
        command = [self.command, *arguments]
        try:
            return subprocess.run(
                command,
                cwd=cwd,
                env=self.environment(),
                stdin=subprocess.DEVNULL,
                capture_output=True,
                text=True,
                check=True,
            ).stdout
        except subprocess.CalledProcessError as error:
            raise InterpreterError(
                f"{shlex.join(command)} failed: {error.stderr.strip()}"
            ) from None
        except OSError as error:
            raise InterpreterError(f"{self.command}: {error.strerror}") from None

    def list_packages(self, *, transitive: bool) -> dict[str, str]:
        """Return the versions that pip lists; those of dependencies only if transitive."""
        flags = () if transitive else ("--not-required",)
        listed = json.loads(self.run("-m", "pip", "list", "--format", "json", *flags))
        return {re.sub(r"[-_.]+", "-", row["name"]).lower(): row["version"] for row in listed}

    def list_plugins(self) -> Iterator[Plugin]:
        """Yield the engine plugins of the installed packages."""
        versions = self.list_packages(transitive=True)
        files: dict[str, Any] = json.loads(self.run("-c", _READ_PLUGIN_FILES, *versions))
        for package, version in versions.items():
            # Without that file, the name decides.
            description = files.get(package, {"resource": package.startswith("pulumi-")})
            if description.get("resource") and package not in _WITHOUT_PLUGINS:
                yield Plugin(
                    name=description.get("name") or package.removeprefix("pulumi-"),
                    version="v" + (description.get("version") or version).removeprefix("v"),
                    server=description.get("server", ""),
                )


def find_python_on_path() -> str:
    """Return the Python that PULUMI_PYTHON_CMD names, or else the usual one on PATH.

    Raises:
        InterpreterError: There is none.
    """
    names = ["python3", "python"]
    if named := os.environ.get("PULUMI_PYTHON_CMD"):
        names = [named]
    for name in names:
        if command := shutil.which(name):
            return command
    raise InterpreterError(f"PATH has no {' and no '.join(names)}")


def _require_pip_toolchain(options: Mapping[str, object], program: Path) -> None:
    locks = (folder / name for folder in (program, *program.parents) for name in _OTHER_LOCKS)
    toolchain = options.get("toolchain") or next(filter(Path.exists, locks), "pip")
    if toolchain != "pip":
        raise InterpreterError(
            f"this language host supports only the toolchain pip, and not {toolchain}:"
            " install the official Pulumi"
        )
