"""Gives a test a program that `make servers` installs."""

import os
from pathlib import Path

import pytest

from dev.programs import Program
from dev.toolchain.context import Context


def required(program: Program) -> Path:
    """Return the path of a program. Without it the test is skipped, but fails under `make ci`."""
    path = program.find(Context())
    if path is None:
        end = pytest.fail if os.environ.get("PIC_NEEDS_PROGRAMS") else pytest.skip
        end(f"no {program.name}: put it on PATH, or run `make servers` with micromamba")
    return path
