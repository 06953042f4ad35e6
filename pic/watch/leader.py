"""Elects a leader among several watchers: the holder of a Lease of coordination.k8s.io.

Only the API server decides. A write names the resource version that was read, so of two writes at
the same time one fails. No watcher trusts the clock of another. A contender measures with its own
clock how long the record has stayed the same. The holder gives up sooner than that, and counts from
before its last write.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta

from pic.cluster.listing import StatusError, Timeouts, Transport
from pic.core.clock import read_boot_clock
from pic.core.errors import ClusterError
from pic.core.json_values import MalformedError, Raw, as_int, as_map, as_str
from pic.model import names

LEASES = "/apis/coordination.k8s.io/v1"
# Short enough that a holder can try several times before its renewal is overdue.
TIMEOUTS = Timeouts(connect=2.0, read=4.0, retry_after=1, backoff=0.2, retries=1)
# `_read_lease` handles a 404 for the Lease. Any other 404 means that the namespace is missing.
PERMANENT_STATUSES = (401, 403, 404)
CONFLICT = 409
_TOO_SLOW = "the renewal took too long, because this machine or the API server is slow"


def format_lease_name(stack: str) -> str:
    """Return the name of a stack's Lease: `pic-<stack>` in lower case, wherever that is legal."""
    # As for the register, the organisation does not count: `acme/prod` may also be called `prod`.
    short = stack.rpartition("/")[2]
    plain = f"pic-{short}".lower()
    return plain if names.is_object_name(plain) else names.make_stack_object_name(short, "lease")


def _read_wall_clock() -> datetime:
    return datetime.now(UTC)


@dataclass(frozen=True, slots=True)
class LeaseTimes:
    """The times of an election, in seconds, under the names of client-go.

    They are longer than the defaults of client-go, since a busy node may stall a watcher for many
    seconds. A contender takes the duration from the record, so watchers need not agree on them.

    Attributes:
        lease_duration: A record that has not changed for this long is abandoned.
        renew_deadline: A holder that could not renew for this long has lost the Lease. The time
            from then to `lease_duration` is for its run to stop.
    """

    lease_duration: int = 60
    renew_deadline: float = 30.0


@dataclass(frozen=True, slots=True)
class _Lease:
    """A Lease as the API server returned it."""

    metadata: Raw
    spec: Raw

    @property
    def holder(self) -> str:
        return as_str(self.spec.get("holderIdentity"))

    @property
    def record(self) -> tuple[object, Raw]:
        """The part that changes with each renewal."""
        return self.metadata.get("uid"), self.spec


@dataclass
class Leader:
    """One contender for a Lease.

    Attributes:
        identity: Identifies this process. Two processes with one identity would both lead.
        clock: Seconds that never go back, and that include suspend: otherwise a holder would not
            notice that it has expired.
        wall: The time that is written into the Lease, for people only.
        problem: Why the last attempt failed; empty if it succeeded.
        cause: The kind of that problem. It has no text of an error, so anyone may read it.
    """

    transport: Transport
    namespace: str
    name: str
    identity: str
    clock: Callable[[], float] = read_boot_clock
    wall: Callable[[], datetime] = _read_wall_clock
    times: LeaseTimes = field(default_factory=LeaseTimes)

    def __post_init__(self) -> None:
        self.problem = ""
        self.cause = ""
        self._renewed_at: float | None = None
        self._record: tuple[object, Raw] | None = None
        self._record_since = 0.0
        self._was_seen_written = False

    @property
    def held(self) -> bool:
        """Whether this contender holds the Lease, by its clock alone; for any thread."""
        renewed_at = self._renewed_at
        return renewed_at is not None and self.clock() < renewed_at + self.times.renew_deadline

    @property
    def sees_live_holder(self) -> bool:
        """Whether this contender has lately seen another holder write. A dead one does not."""
        is_recent = self.clock() < self._record_since + self.times.renew_deadline
        return self._was_seen_written and is_recent

    def hold(self) -> bool:
        """Acquire or renew the Lease now, and say whether this contender holds it.

        A failed attempt does not end a Lease that is held until its renewal is overdue. False
        without a `problem` means that another contender holds it.

        Raises:
            ClusterError: The Lease is not held, and cannot be before an operator acts.
        """
        # From before the request: other contenders may see the write at any moment after this.
        start = self.clock()
        try:
            self._renewed_at = start if self._acquire_with_retry() else None
        except (StatusError, ClusterError) as error:
            self.problem = str(error)
            self.cause = (
                f"the API server answers HTTP {error.status}"
                if isinstance(error, StatusError)
                else "the API server gives no usable answer"
            )
            # After a second conflict, someone else writes the Lease and may hold it.
            is_contested = isinstance(error, StatusError) and error.status == CONFLICT
            if self.held and not is_contested:
                return True
            self._renewed_at = None
            self._raise_if_permanent(error)
            return False
        held = self.held
        # The response may have come so late that the next renewal is already overdue.
        is_late = self._renewed_at is not None and not held
        self.problem = self.cause = _TOO_SLOW if is_late else ""
        return held

    def release(self) -> None:
        """Give the Lease up, so that another contender gets it at once.

        If the API server does not answer, the Lease expires instead.
        """
        if not self.held:
            return
        self._renewed_at = None
        try:
            # Another contender may hold the Lease by now, and that Lease must stay.
            lease = self._read_lease()
            if lease and lease.holder == self.identity:
                self._replace_lease(lease, "")
        except (StatusError, ClusterError) as error:
            self.problem = str(error)

    def _acquire_with_retry(self) -> bool:
        # A conflict need not come from another contender. This one may have written, and the
        # response was lost.
        try:
            return self._acquire_lease()
        except StatusError as error:
            if error.status != CONFLICT:
                raise
        return self._acquire_lease()

    def _acquire_lease(self) -> bool:
        lease = self._read_lease()
        if lease is None:
            self._create_lease()
        elif self._is_taken(lease):
            return False
        else:
            self._replace_lease(lease, self.identity)
        return True

    def _read_lease(self) -> _Lease | None:
        try:
            return _parse_lease(self.transport.get(self._path))
        except StatusError as error:
            if error.status != 404:
                raise
            return None
        except MalformedError as error:
            raise ClusterError(f"{self} is malformed: {error}") from error

    def _is_taken(self, lease: _Lease) -> bool:
        is_foreign = lease.holder not in ("", self.identity)
        if lease.record != self._record:
            self._was_seen_written = is_foreign and self._record is not None
            self._record = lease.record
            self._record_since = self.clock()
        if not is_foreign:
            return False
        duration = as_int(lease.spec.get("leaseDurationSeconds")) or self.times.lease_duration
        return self.clock() <= self._record_since + duration

    def _create_lease(self) -> None:
        metadata = {"namespace": self.namespace, "name": self.name}
        self._send_lease("POST", self._collection, _Lease(metadata, {}), self.identity)

    def _replace_lease(self, lease: _Lease, holder: str) -> None:
        self._send_lease("PUT", self._path, lease, holder)

    def _send_lease(self, method: str, path: str, old: _Lease, holder: str) -> None:
        # The metadata include the resource version that was read. If the Lease has changed since,
        # the API server answers 409.
        body = {
            "apiVersion": "coordination.k8s.io/v1",
            "kind": "Lease",
            "metadata": old.metadata,
            "spec": self._build_spec(old, holder),
        }
        self.transport.request(method, path, body)

    def _build_spec(self, old: _Lease, holder: str) -> Raw:
        """Return the new spec, which differs from the old one even if the wall clock stands still.

        The API server does not raise the version of an object if a write changes nothing in it.
        Then other contenders would take the record for abandoned.
        """
        moment = self.wall()
        if _format_micro_time(moment) == old.spec.get("renewTime"):
            moment += timedelta(microseconds=1)
        spec = {
            **old.spec,
            "holderIdentity": holder,
            # A released Lease gets the smallest duration that the API allows.
            "leaseDurationSeconds": self.times.lease_duration if holder else 1,
            "renewTime": _format_micro_time(moment),
        }
        if holder not in ("", old.holder):
            spec["acquireTime"] = _format_micro_time(moment)
            spec["leaseTransitions"] = (as_int(old.spec.get("leaseTransitions")) or 0) + bool(
                old.spec
            )
        return spec

    def _raise_if_permanent(self, error: StatusError | ClusterError) -> None:
        if isinstance(error, StatusError) and error.status in PERMANENT_STATUSES:
            raise ClusterError(
                f"cannot hold {self}: {error} (HTTP {error.status});"
                f" {self._describe_remedy(error.status)}"
            ) from error

    def _describe_remedy(self, status: int) -> str:
        match status:
            case 401:
                return "the API server rejects the credentials: renew them"
            case 403:
                return (
                    "grant get, create and update on leases of coordination.k8s.io in namespace"
                    f" {self.namespace} to the account that runs pic"
                )
            case _:
                return (
                    f"create namespace {self.namespace}, or name another one with --lease-namespace"
                )

    def __str__(self) -> str:
        return f"Lease {self.namespace}/{self.name}"

    @property
    def _collection(self) -> str:
        return f"{LEASES}/namespaces/{self.namespace}/leases"

    @property
    def _path(self) -> str:
        return f"{self._collection}/{self.name}"


def _parse_lease(response: object) -> _Lease:
    raw = as_map(response, "it")
    kind = as_str(raw.get("kind"))
    if kind != "Lease":
        raise MalformedError(f"its kind is {kind}" if kind else "it has no kind")
    return _Lease(as_map(raw.get("metadata"), "metadata"), as_map(raw.get("spec"), "spec"))


def _format_micro_time(moment: datetime) -> str:
    """Return a MicroTime as Kubernetes writes it."""
    return moment.astimezone(UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
