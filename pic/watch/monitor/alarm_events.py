"""Keeps a Warning Event on each source of a host for as long as the host has an alarm."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from itertools import islice

from pic.cluster import events
from pic.cluster.listing import StatusError, Timeouts, Transport
from pic.core import logs
from pic.core.errors import ClusterError
from pic.core.logs import Log
from pic.core.text import make_visible
from pic.model.ingress import Owner
from pic.model.notices import Level
from pic.model.problems import Risk
from pic.report.layout import shares
from pic.watch.monitor.findings import ProtectionFault
from pic.watch.schedule import NEVER

REASONS = {Risk.NOT_IN_FORCE: "ProtectionNotInForce", Risk.UNVERIFIED: "ProtectionUnverified"}
# By default, the API server drops an Event after an hour.
REPEAT_SECONDS = 45 * 60.0
RETRY_SECONDS = 300.0
# The loop that renews the Lease waits for a round, so a round is short and a pause follows it.
EVENTS_A_ROUND = 20
ROUND_SECONDS = 1.0
PAUSE_SECONDS = 2.0
TIMEOUTS = Timeouts(connect=2.0, read=2.0, retries=0)

# The source, the host, the risk and the message. So a further cause gets an Event at once.
type _Key = tuple[Owner, str, Risk, str]


@dataclass
class AlarmEvents:
    """Posts the Events of alarms, a few at a time.

    Attributes:
        clock: Seconds that never go back.
    """

    transport: Transport
    log: Log
    clock: Callable[[], float]

    def __post_init__(self) -> None:
        self._due_at: dict[_Key, float] = {}
        self._paused_until = -NEVER
        self._failing: set[_Key] = set()

    def post(self, alarms: Mapping[str, ProtectionFault]) -> float:
        """Post the Events that are due, and return when to call again. This never fails."""
        now = self.clock()
        keys = [
            (source, host, alarm.risk, alarm.message)
            for host, alarm in alarms.items()
            for source in alarm.sources
        ]
        self._due_at = {key: self._due_at.get(key, now) for key in keys}
        self._failing.intersection_update(keys)
        due = [key for key in keys if max(self._due_at[key], self._paused_until) <= now]
        # The longest wait first, so that retries do not keep the other Events back.
        due.sort(key=lambda key: self._due_at[key])
        for key in islice(
            shares.interleave_namespaces(due, lambda key: key[0].namespace), EVENTS_A_ROUND
        ):
            self._due_at[key] = now + self._post_event(key)
            self._paused_until = self.clock() + PAUSE_SECONDS
            if self.clock() - now >= ROUND_SECONDS:
                break
        return max(self._paused_until, min(self._due_at.values(), default=NEVER))

    def _post_event(self, key: _Key) -> float:
        """Post one Event, and return the seconds until it is due again."""
        source, host, risk, causes = key
        message = make_visible(f"{host}: {causes}")
        try:
            events.post(self.transport, source, Level.WARNING, REASONS[risk], message)
        except (StatusError, ClusterError) as error:
            if not self._failing:
                self.log(logs.WARN, f"cannot create the Event for the alarm of {host}: {error}")
            self._failing.add(key)
            return RETRY_SECONDS
        self._failing.discard(key)
        return REPEAT_SECONDS
