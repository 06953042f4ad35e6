"""Hands a program's messages to Pulumi, which prints them. They may quote a user's text."""

import pulumi

from pic.core.runner_commands import escape_for_pulumi


def warn(message: str) -> None:
    """Log a warning."""
    pulumi.log.warn(escape_for_pulumi(message))


def info(message: str) -> None:
    """Log a message that is no warning."""
    pulumi.log.info(escape_for_pulumi(message))


def make_error(message: str) -> pulumi.RunError:
    """Return the error that ends a program with a message, and without a traceback."""
    return pulumi.RunError(escape_for_pulumi(message))
