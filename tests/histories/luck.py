"""Spoils one request of a deployment, kills it there, or keeps it from reading a target."""

from tests.histories.steps import Fail, Kill, Outage


class Killed(BaseException):
    """Ends a run in this process. No handler of pic may take it for a failure."""


class Luck:
    """Counts the requests of one deployment.

    Attributes:
        struck: Whether the fault has happened.
        unread: The target that has failed a request in an outage.
        is_reading: Whether the engine has yet to start.
    """

    def __init__(self, step=None):
        self.step, self.struck = step, False
        self._count, self._spoiled = 0, None
        self.unread, self.is_reading = "", True

    @property
    def is_killed(self):
        return self.struck and isinstance(self.step, Kill)

    @property
    def forbids(self):
        """The kind of request that it answers with 403, which pic takes for a missing right."""
        return self.step.of if isinstance(self.step, Fail) and self.step.status == 403 else ""

    @property
    def hides_registers(self):
        """Whether it has refused pic a look at the ConfigMaps."""
        method, path = self._spoiled or ("", "")
        return self.forbids == "cluster" and method == "GET" and "/configmaps" in path

    def is_down(self, target):
        """Say whether an outage fails a request to a target."""
        if isinstance(self.step, Outage) and self.step.of == target and self.is_reading:
            self.unread = target
            return True
        return False

    def of(self, server, method, path):
        """Return the step that spoils a request to `pangolin` or `cluster`; None if none does."""
        if not isinstance(self.step, (Fail, Kill)):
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
