"""Gives a test a program that `make servers` installs, and skips one that lacks what it needs."""

import os
import shutil
import subprocess
from contextlib import contextmanager
from pathlib import Path
from typing import NoReturn

import pytest

from dev.setup.programs import Program
from dev.toolchain.context import Context

# Most machines have these, so tests start them without asking. This runs before any changes PATH.
MISSING = [name for name in ("git", "openssl", "unshare") if not shutil.which(name)]


def end_without(missing: str, remedy: str = "make servers") -> NoReturn:
    """Skip a test that lacks a program or a namespace. Under `make ci` it fails."""
    end = pytest.fail if os.environ.get("PIC_NEEDS_PROGRAMS") else pytest.skip
    end(f"no {missing}: run `{remedy}`")


def require_namespace(*command):
    """End a test like `end_without`, unless a command that begins with `unshare` succeeds."""
    if not shutil.which(command[0]):
        end_without("unshare", "apt-get install util-linux")
    tried = subprocess.run(command, capture_output=True, text=True, check=False)
    if tried.returncode:
        remedy = "sudo sysctl --write kernel.apparmor_restrict_unprivileged_userns=0"
        end_without(f"namespace ({tried.stderr.strip()})", remedy)


def required(program: Program) -> Path:
    """Return the path of a program. Without it the test is skipped, but fails under `make ci`."""
    path = program.find(Context())
    if path is None:
        end_without(f"{program.name} of {program.package}")
    return path


@contextmanager
def skip_without(missing):
    """Skip a test that tries to start one of these programs. Under `make ci` it fails."""
    try:
        yield
    except Exception as error:
        cause = error.__cause__ or error
        is_missing = isinstance(cause, FileNotFoundError) and cause.filename in missing
        if is_missing and not os.environ.get("PIC_NEEDS_PROGRAMS"):
            pytest.skip(f"this machine has no {cause.filename}")
        raise
