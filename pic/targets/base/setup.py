"""Defines what a target tells `pic init`."""

from collections.abc import Callable, Sequence

from pic.core.frozen import frozen

# Asks the user a question; the answer is empty without a terminal.
Ask = Callable[[str], str]


@frozen
class Review:
    """What `pic init` has found out about a target.

    Attributes:
        site: The site that was chosen; empty if the settings stay as they are.
        problems: What would stop a run, with the remedies.
        notes: What was checked, or what was not.
    """

    site: str = ""
    problems: Sequence[str] = ()
    notes: Sequence[str] = ()
