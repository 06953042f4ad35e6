"""Refuses on Windows the features that need the signals, file locks or shell of Unix."""

import sys

from pic.core.errors import SettingsError


def refuse(what: str) -> None:
    """Return on every system but Windows.

    Args:
        what: The subject of the message, such as `pic up`.

    Raises:
        SettingsError: This is Windows.
    """
    if sys.platform == "win32":
        raise SettingsError(
            [f"{what} needs WSL on Windows: install pic in the Windows Subsystem for Linux"]
        )
