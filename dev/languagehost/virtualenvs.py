"""Builds the virtual environment of a project, when and how Pulumi's pip toolchain does.

See EnsureVenv and InstallDependencies in its sdk/python/toolchain/pip.go. Unlike those, this does
not upgrade pip, setuptools and wheel first, and prints nothing unless a step fails.
"""

import os
import shutil
import subprocess
from pathlib import Path

from dev.languagehost.interpreters import InterpreterError


def ensure(virtualenv: Path, program: Path) -> None:
    """Build an environment that is missing or empty, with the requirements.txt of the program.

    Raises:
        InterpreterError: A step fails.
    """
    if virtualenv.is_file() or (virtualenv.is_dir() and any(virtualenv.iterdir())):
        return
    install(virtualenv, program)


def install(virtualenv: Path, program: Path) -> None:
    """Make an environment, also over an existing one, and install the requirements.txt.

    Raises:
        InterpreterError: A step fails, as the first does for a link.
    """
    python = os.environ.get("PULUMI_PYTHON_CMD") or shutil.which("python3") or "python"
    _run(program, python, "-m", "venv", str(virtualenv))
    if (program / "requirements.txt").exists():
        python = str(virtualenv / "bin" / "python")
        _run(program, python, "-m", "pip", "install", "-r", "requirements.txt")


def _run(folder: Path, *command: str) -> None:
    try:
        subprocess.run(command, cwd=folder, capture_output=True, text=True, check=True)
    except subprocess.CalledProcessError as error:
        raise InterpreterError(f"{' '.join(command)} failed: {error.stderr.strip()}") from None
    except OSError as error:
        raise InterpreterError(f"{command[0]}: {error.strerror}") from None
