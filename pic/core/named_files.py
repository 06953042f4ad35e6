"""Describes a value that should name a file, without quoting what may be a credential.

It is an easy slip to give a file's content in place of its name. So no message quotes such a value
itself. The text of an `OSError` has the value too, so that error must not become another's cause.
"""

import os
import re
from pathlib import Path

_HIDDEN = "<hidden value>"
_LONGEST_PATH = 255
_PATH = re.compile(r"([A-Za-z]:(?=[/\\]))?([\w /\\.~@+(),'&%$-]|\$\{\w+\})+")
_USUAL_NAME = re.compile(
    r"(\.(ya?ml|json|conf|cfg|pem|crt)|(^|[/\\.])(kube[-_]?)?config)$", re.IGNORECASE
)
_USUAL_START = re.compile(r"(|~[a-z]*|\.\.?|\$\{?[A-Z_]+\}?|[A-Za-z]:)[/\\]")
# Base64 can begin with a slash. Unlike most paths, it has capitals or digits.
_BASE64 = re.compile(r"(?=.*[A-Z0-9+])[A-Za-z0-9+/]+")
_LONG_WORD = re.compile(r"[A-Za-z0-9+]{16}")


def describe_needed_file(name: str, problem: str, value: str = "") -> str:
    """Say that a variable, flag or setting must name a file, and does not.

    Args:
        name: What the user calls it.
        problem: What is wrong, without the value, such as the `strerror` of an `OSError`.
        value: It is shown only if it is plainly a path. Leave it out for the file of a key or a
            password, because those can look like anything.
    """
    if value and is_plain_path(value):
        return f"{name} must name a file, but pic cannot use {value} ({problem})"
    return (
        f"{name} must name a file, but pic cannot use its value ({problem})."
        " The value is hidden, because it may be the file's content"
    )


def format_path(path: str) -> str:
    """Return a value for a message if it is plainly a path, and otherwise a placeholder."""
    return path if is_plain_path(path) else _HIDDEN


def is_plain_path(value: str) -> bool:
    """Say whether a value is plainly a path, or a list of paths as in KUBECONFIG."""
    return exists(value) or all(
        _is_plain_entry(entry) for entry in value.split(os.pathsep) if entry
    )


def _is_plain_entry(value: str) -> bool:
    """Judge one path. A bare word may be a token, so it counts only if that file exists."""
    if exists(value):
        return True
    missing = _remove_existing_folder(value)
    if len(missing) > _LONGEST_PATH or not _PATH.fullmatch(missing):
        return False
    if _USUAL_NAME.search(missing):
        return True
    if _LONG_WORD.search(missing):
        return False
    if missing != value:
        return True
    return bool(_USUAL_START.match(value)) and not _BASE64.fullmatch(value)


def _remove_existing_folder(value: str) -> str:
    """Return what follows the last folder that exists, not counting `/` and `.`."""
    path = Path(value)
    for folder in path.parents:
        if folder.name and exists(folder):
            return str(path.relative_to(folder))
    return value


def exists(path: str | Path) -> bool:
    """Say whether a path exists. `Path.exists` would raise an error that quotes a long value."""
    return os.path.exists(path)  # noqa: PTH110 - see the docstring
