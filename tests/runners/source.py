"""Makes a repository of this checkout, with its uncommitted edits, and installs pic from it."""

import shutil
import sys
import tomllib
from functools import cached_property
from pathlib import Path

from dev.harness.workspace import ROOT
from tests.runners.machine import Machine
from tests.support.forge import commit

REPOSITORY = "acme/pic"
URL = f"https://github.com/{REPOSITORY}"


class Source:
    """pic's repository, and the command `pic` as a user installs it.

    Attributes:
        redirection: The variables with which git takes the folder for `URL`.
    """

    def __init__(self, laptop: Machine) -> None:
        self._laptop, self.folder = laptop, laptop.folder / "pic"
        build = tomllib.loads((ROOT / "pyproject.toml").read_text())["tool"]["hatch"]["build"]
        for name in (*build["targets"]["sdist"]["only-include"], "pyproject.toml", "README.md"):
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            if (ROOT / name).is_dir():
                ignore = shutil.ignore_patterns("__pycache__")
                shutil.copytree(ROOT / name, self.folder / name, ignore=ignore)
            else:
                shutil.copy2(ROOT / name, self.folder / name)
        self.commit = commit(self.folder, ".")
        self.redirection = {
            "GIT_CONFIG_COUNT": "1",
            "GIT_CONFIG_KEY_0": f"url.{self.folder}.insteadOf",
            "GIT_CONFIG_VALUE_0": URL,
        }

    @cached_property
    def from_git(self) -> Path:
        return self.install(f"git+{URL}")

    @cached_property
    def from_wheel(self) -> Path:
        dist = self._laptop.new_folder()
        command = [sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", dist]
        assert self._laptop.run(command, self.folder).code == 0
        return self.install(*dist.iterdir())

    def install(self, requirement: str | Path) -> Path:
        venv = self._laptop.new_folder()
        pip = [venv / "bin/pip", "install", "--quiet", "--no-deps", "--no-compile", requirement]
        for command in (["python3", "-I", "-m", "venv", venv], pip):
            assert self._laptop.run(command, venv, self.redirection).code == 0
        return venv / "bin/pic"
