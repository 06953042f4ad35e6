"""Builds the virtual environment of a project, when and how Pulumi's pip toolchain does.

See EnsureVenv and InstallDependencies in its sdk/python/toolchain/pip.go. Unlike those, this prints
nothing unless a step fails.
"""

from pathlib import Path

from dev.languagehost.interpreters import Interpreter, find_python_on_path


def ensure(python: Interpreter, program: Path) -> None:
    """Build an environment that is missing or empty, with the requirements.txt of the program.

    Raises:
        InterpreterError: A step fails.
    """
    folder = python.virtualenv
    if folder is None or folder.is_file() or (folder.is_dir() and any(folder.iterdir())):
        return
    install(python, program)


def install(python: Interpreter, program: Path) -> None:
    """Make an environment, also over an existing one, and install the requirements.txt.

    Raises:
        InterpreterError: A step fails, as the first does for a link.
    """
    if python.virtualenv:
        Interpreter(find_python_on_path()).run("-m", "venv", str(python.virtualenv))
    python.run("-m", "pip", "install", "--upgrade", "pip", "setuptools", "wheel", cwd=program)
    if (program / "requirements.txt").exists():
        python.run("-m", "pip", "install", "-r", "requirements.txt", cwd=program)
