"""Spoils one request of a deployment, or kills it there."""

from tests.histories.steps import Fail, Kill


class Killed(BaseException):
    """Ends a run in this process. No handler of pic may take it for a failure."""


class Luck:
    """Counts the requests of one deployment.

    Attributes:
        struck: Whether the fault has happened.
    """

    def __init__(self, step=None):
        self.step, self.struck = step, False
        self._count, self._spoiled = 0, None

    @property
    def is_killed(self):
        return self.struck and isinstance(self.step, Kill)

    @property
    def forbids(self):
        """The kind of request that it answers with 403, which pic takes for a missing right."""
        return self.step.of if isinstance(self.step, Fail) and self.step.status == 403 else ""

    def of(self, server, method, path):
        """Return the step that spoils a request to `pangolin` or `cluster`; None if none does."""
        if self.step is None:
            return None
        if self.struck:
            is_again = self._spoiled == (method, path)
            return self.step if self.is_killed or (is_again and not self.step.once) else None
        every, writes = ("request", "write") if server == "pangolin" else ("cluster", "register")
        if self.step.of == every or (self.step.of == writes and method != "GET"):
            self._count += 1
        if self._count <= self.step.after:
            return None
        self.struck, self._spoiled = True, (method, path)
        return self.step
