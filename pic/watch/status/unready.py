"""Says why the watcher is not ready, in its log and in an Event of its pod."""

import re
from collections.abc import Collection
from contextlib import suppress
from dataclasses import dataclass, field

from pic.cluster import events
from pic.cluster.listing import StatusError, Transport
from pic.core import logs
from pic.core.errors import ClusterError
from pic.core.logs import Log
from pic.model.ingress import Owner
from pic.model.notices import Level

REASON = "NotReady"
# The engine may quote the URL of a state backend, which can have a password.
_USER_INFO = re.compile(r"://[^/@\s]*@")


@dataclass
class Unready:
    """Tells each cause once, and again only if it returns after it has gone.

    Attributes:
        pod: Gets the Events; None if this is no pod, or Events are turned off.
    """

    log: Log
    transport: Transport
    pod: Owner | None = None
    _told: frozenset[str] = field(default=frozenset(), init=False)

    def report_causes(self, causes: Collection[str]) -> None:
        """Take in all causes that apply now. This never fails."""
        current = frozenset(map(_sanitise_cause, causes))
        for cause in sorted(current - self._told):
            message = f"this watcher is not ready: {cause}"
            self.log(logs.WARN, message)
            if self.pod:
                # The log has the cause in any case, and it matters more than why no Event has it.
                with suppress(StatusError, ClusterError):
                    events.post(self.transport, self.pod, Level.WARNING, REASON, cause)
        self._told = current


def _sanitise_cause(cause: str) -> str:
    return _USER_INFO.sub("://…@", " ".join(cause.split()))
