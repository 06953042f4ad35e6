"""Reads the hosts in Pangolin whole and in turn, with a fixed budget of requests for each resync.

Only this finds what someone has changed in the dashboard, or what a restored backup has brought
back. It reads a few hosts at a time, so that the loop can renew the Lease and deploy in between.
"""

from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass

from pic.core.errors import TargetError
from pic.model.published import DetailLevel, HostReading, Published, Question
from pic.model.resource_id import ResourceId
from pic.planning.detail_levels import ReadMode, ReadOptions, choose_details_to_read
from pic.run.audit_comparison import AuditComparison
from pic.run.context import RunContext
from pic.targets.base.interface import HostReader
from pic.watch.monitor.rotation import Rotation

BUDGET = 300


@dataclass
class Audit:
    """The watcher's readings of single resources, and how long each reading counts.

    Attributes:
        connect: Returns a new reader for an organisation.
        published: What the last plan was made from; None if Pangolin did not answer.
        readings: The best reading of each resource, however old.
        recent: The readings that the next plan need not repeat.
        doubted: The resources that the next run has to read although the list shows no difference.
        is_late: Whether a resync has come before the turn of the last one had ended.
    """

    connect: Callable[[Published], HostReader]
    budget: int = BUDGET

    def __post_init__(self) -> None:
        self.published: Published | None = None
        self.readings: dict[ResourceId, HostReading] = {}
        self.recent: dict[ResourceId, HostReading] = {}
        self.doubted: frozenset[ResourceId] = frozenset()
        self.is_late = False
        self._questions: dict[ResourceId, Question] = {}
        self._faulty: Collection[str] = ()
        self._changing: Collection[str] = ()
        self._unsettled: Collection[str] = ()
        self._rotation = Rotation()
        self._reader: HostReader | None = None
        self._requests_left = 0
        self._was_deployed = False

    @property
    def is_busy(self) -> bool:
        """Whether `read_next_hosts` has hosts to read."""
        return bool(self._rotation.queue)

    def begin_turn(self) -> None:
        """Begin a turn with a new budget, unless the last one goes on."""
        self.recent = {}
        self.is_late = self.is_busy
        if not self.is_late:
            self._requests_left = self.budget
            rows = [question.row for question in self._questions.values()]
            urgent = {
                row.id for row in rows if row.host in self._faulty or not self._is_whole(row.id)
            }
            self._rotation.begin_turn(rows, urgent)

    def read_next_hosts(self, now: str) -> None:
        """Read the next few hosts.

        Raises:
            TargetError: Pangolin does not answer. That ends the turn.
        """
        try:
            self._read_batch(now)
        except TargetError:
            self._requests_left = 0
            self._end_turn()
            raise
        if not self.is_busy:
            self._end_turn()

    def record_plan(
        self, audited: AuditComparison, faulty: Collection[str], protecting: RunContext | None
    ) -> None:
        """Take in a new plan, the hosts that it shows in error, and the plan of a refused run."""
        planned = audited.planned
        observed = audited.observed.snapshot.published
        self.published = planned.snapshot.published
        if self.published is None or observed is None:
            # What was read stays: a Pangolin that is down has not mended any host.
            self._questions = {}
            self.recent = {}
            self._end_turn()
            return
        to_run = protecting if protecting and not protecting.lacks_hosts else planned
        whole = choose_details_to_read(
            to_run.snapshot, to_run.plan, to_run.memory, ReadOptions(ReadMode.REPORT)
        )
        self._questions = {question.row.id: question for question in whole}
        self._rotation.set_resources(self._questions)
        self.readings = dict(observed.readings)
        self.doubted = audited.doubted
        self._faulty = faulty
        self._changing = planned.changes.names
        self._unsettled = _find_unsettled_hosts(planned, (question.row.host for question in whole))

        self._keep_recent_readings(to_run.snapshot.published or self.published)
        if not self.is_busy:
            self._end_turn()
            self._spend_remaining_budget()

    def record_run_end(self, *, has_deployed: bool) -> None:
        """Forget the readings that a run has outdated. A doubt stays until a run deals with it."""
        self._was_deployed = has_deployed
        for resource, question in self._questions.items():
            if question.row.host in self._unsettled:
                self.recent.pop(resource, None)
            if has_deployed and question.row.host in self._changing:
                self.readings.pop(resource, None)

    def record_leader_change(self) -> None:
        """End the turn, and let no plan rely on a reading from before another watcher's runs."""
        self._end_turn()
        self.recent = {}

    def reconnect(self) -> None:
        """Go on with a new reader, which takes the key as it is now."""
        self._reader = None

    def _keep_recent_readings(self, published: Published) -> None:
        """Keep the readings of a plan, and the deeper ones of a turn that goes on."""
        self.recent = dict(self.recent) if self.is_busy else {}
        for resource, reading in published.readings.items():
            of_turn = self.recent.get(resource)
            if of_turn is None or not of_turn.covers(reading.question):
                self.recent[resource] = reading

    def _spend_remaining_budget(self) -> None:
        """Read new and changed hosts at once, as far as the budget of this resync lasts."""
        if self._was_deployed and self._requests_left > 0:
            rows = (question.row for question in self._questions.values())
            self._rotation.begin_turn(row for row in rows if not self._is_whole(row.id))
        self._was_deployed = False

    def _read_batch(self, now: str) -> None:
        if self._reader is None:
            self._reader = self.connect(self.published or Published())
        size = self._reader.compute_batch_size(self._requests_left)
        if size == 0:
            self._requests_left = 0
            self._end_turn()
            return
        batch = self._rotation.take_batch(size)
        sent = self._reader.requests
        readings = self._reader.read([self._questions[resource] for resource in batch], now)
        self._requests_left -= self._reader.requests - sent
        self._rotation.record_response(batch)
        for resource, reading in readings.items():
            earlier = self.readings.get(resource)
            if reading.problem and not (earlier and earlier.problem):
                # The cause may pass, and the host is in error until it is read again.
                self._rotation.prioritise_resource(resource)
        self.readings.update(readings)
        self.recent.update(readings)

    def _end_turn(self) -> None:
        self._rotation.queue.clear()
        self._reader = None
        self.is_late = False

    def _is_whole(self, resource: ResourceId) -> bool:
        reading = self.readings.get(resource)
        return reading is not None and reading.question.level is DetailLevel.WHOLE


def _find_unsettled_hosts(planned: RunContext, hosts: Iterable[str]) -> set[str]:
    """Return the hosts that the next run may write to."""
    plan = planned.plan
    memory = planned.memory
    unsettled = set(planned.changes.names)
    unsettled.update(host for host, decision in plan.decisions.items() if decision.is_waiting)
    unsettled.update(host for host in hosts if not memory.is_confirmed(host))
    return unsettled
