"""Defines why a job of a pipeline could not work."""

from typing import NamedTuple


class JobProblem(NamedTuple):
    """Why a job could not work, and what the user can do. Neither ends with a full stop."""

    cause: str
    cure: str

    def __str__(self) -> str:
        """Return both as one message."""
        return f"{self.cause}. {self.cure}"
