"""Defines what the documentation says about a reason."""

from enum import StrEnum

from pic.core.frozen import frozen


class Fate(StrEnum):
    """What happens to a live object when this reason takes away the last usable path of its host.

    HELD means that it is declared again as it is. NONE means that the reason takes no path away.
    """

    DELETED = "deleted"
    HELD = "kept"
    NONE = "n/a"


@frozen
class Advice:
    """What the documentation says about a reason: what happened, and what the user can do."""

    cause: str
    remedy: str
    fate: Fate = Fate.NONE
