"""Follows collections of the API server: lists each one, then watches it for changes.

Each collection has a thread. When a watch ends, the next one continues from the last resource
version. When the API server no longer has that version (410 Gone), the follower lists the
collection again, which also shows what was deleted in between. See
https://kubernetes.io/docs/reference/using-api/api-concepts/#efficient-detection-of-changes.
"""

import random
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from functools import partial
from urllib.parse import urlencode

from pic.cluster.connection import Stream
from pic.cluster.listing import (
    IDENTITY,
    ApiTransport,
    Listing,
    StatusError,
    list_pages,
    make_listing_error,
    read_register,
    read_served_version,
)
from pic.core import logs
from pic.core.errors import ClusterError
from pic.core.json_values import MalformedError, Raw, as_int, as_map, as_str
from pic.core.logs import Log
from pic.settings.kinds import CONFIG_MAP, RESOURCE
from pic.settings.parse import Settings
from pic.snapshot import neighbours
from pic.watch.inputs.store import Objects, ObjectStore, format_object_key, pack_object

GONE = 410
# A page is in memory as maps and lists, which take three times the memory of packed objects.
PAGE_SIZE = 100
# After this many failures in a row the follower lists again, in case the version is the problem.
RELIST_AFTER = 5


class ProblemLog:
    """Logs a problem when the first follower has it, and when the last problem is gone.

    Most problems, such as an API server that is down, affect all followers at once. The class is
    thread-safe, because each follower is a thread.
    """

    def __init__(self, log: Log) -> None:
        self._log = log
        self._lock = threading.Lock()
        self._problems: dict[Listing, str] = {}

    def report(self, listing: Listing, message: str) -> None:
        """Record the problem of one follower."""
        with self._lock:
            is_new = message not in self._problems.values()
            self._problems[listing] = message
            if is_new:
                self._log(logs.WARN, message)

    def clear(self, listing: Listing) -> None:
        """Record that one follower has no problem."""
        with self._lock:
            if self._problems.pop(listing, None) and not self._problems:
                self._log(logs.INFO, "following the cluster again")


@dataclass(frozen=True, slots=True)
class FollowerTimes:
    """How long a follower waits, in seconds.

    Attributes:
        chance: Returns a random number from 0 to 1.
        first_pause: The pause after a failure; each further failure doubles it.
        longest_pause: The longest pause.
        watch: The longest duration of a watch; each one is up to a fifth shorter, at random.
        silence: How long beyond the end of a watch a connection may stay silent before it counts
            as broken.
        quiet: After how long without a response to ask whether the API server is there. Twice that
            must stay below `probes.MaxAges.contact`.
    """

    chance: Callable[[], float]
    first_pause: float = 1.0
    longest_pause: float = 30.0
    watch: float = 300.0
    silence: float = 30.0
    quiet: float = 25.0

    def compute_pause(self, failures: int) -> float:
        """Return the pause after a number of failures in a row.

        Half of it is random, so that the followers do not all come back at the same moment.
        """
        # The bound on the exponent only prevents an overflow.
        delay = min(self.first_pause * 2.0 ** min(failures - 1, 16), self.longest_pause)
        return delay * (1 + self.chance()) / 2


@contextmanager
def follow_collections(  # noqa: PLR0913
    listings: Sequence[Listing],
    transport: ApiTransport,
    store: ObjectStore,
    log: Log,
    times: FollowerTimes | None = None,
    *,
    settings: Settings | None = None,
) -> Iterator[None]:
    """Follow collections until the block ends; no thread outlives the block.

    With the settings of the stack, the store does not get neighbours' objects that a run omits.
    """
    times = times or FollowerTimes(random.SystemRandom().random)
    problems = ProblemLog(log)
    followers = [Follower(listing, transport, store, problems, times) for listing in listings]
    for follower in followers:
        follower.settings = settings if follower.listing.kind.name == RESOURCE else None
    threads = [
        threading.Thread(target=follower.run, name=str(follower.listing)) for follower in followers
    ]
    stopping = threading.Event()
    asking = partial(_ping_while_quiet, transport, store, times.quiet, stopping)
    threads.append(threading.Thread(target=asking, name="contact"))
    for thread in threads:
        thread.start()
    try:
        yield
    finally:
        stopping.set()
        for follower in followers:
            follower.stop()
        for thread in threads:
            thread.join()


def _ping_while_quiet(
    transport: ApiTransport, store: ObjectStore, quiet: float, stopping: threading.Event
) -> None:
    """Keep the time of the last contact current: an API server need not send any bookmark."""
    # The watcher waits for this thread when it stops.
    brief = replace(transport, timeouts=replace(transport.timeouts, connect=5, read=5, retries=0))
    while not stopping.wait(quiet):
        if store.silence >= quiet:
            # Without a response, the readiness probe reports the age of the last one.
            with suppress(StatusError, ClusterError):
                brief.get(IDENTITY)
                store.record_contact()


class Follower:
    """Keeps one collection in the store up to date.

    Attributes:
        settings: If set, the objects of neighbours are dropped. No one selector leaves out just
            these, and a watch for each part would cost more than to drop their events.
    """

    def __init__(
        self,
        listing: Listing,
        transport: ApiTransport,
        store: ObjectStore,
        problems: ProblemLog,
        times: FollowerTimes,
    ) -> None:
        self.listing = self._served = listing
        self._transport = transport
        self._store = store
        self._times = times
        self._problems = problems
        self.settings: Settings | None = None
        self._neighbours: dict[str, str] = {}
        self._version = ""
        self._failures = self._silent_watches = 0
        self._stopping = threading.Event()
        self._lock = threading.Lock()
        self._stream: Stream | None = None

    def stop(self) -> None:
        """Make `run` return soon; called from another thread."""
        self._stopping.set()
        with self._lock:
            if self._stream:
                self._stream.stop()

    def run(self) -> None:
        """Follow the collection until `stop` is called."""
        while not self._stopping.is_set():
            self._try_step(self._watch_collection if self._version else self._reload_collection)

    def _try_step(self, step: Callable[[], None]) -> None:
        try:
            step()
        except (StatusError, ClusterError, MalformedError) as error:
            self._handle_error(error)

    def _handle_error(self, error: Exception) -> None:
        self._failures += 1
        if _get_http_status(error) == GONE or self._failures % RELIST_AFTER == 0:
            self._version = ""
        # 410 is part of normal operation: the API server keeps the changes of a few minutes only.
        # So it is not a problem to report, and the first one needs no pause.
        if _get_http_status(error) != GONE:
            self._report_error(error)
        elif self._failures == 1:
            return
        self._stopping.wait(self._times.compute_pause(self._failures))

    def _report_error(self, error: Exception) -> None:
        """Mark the collection as not synced and log why, unless `stop` caused the error."""
        # A connection may break at any time. That is a problem only if the next one fails as well.
        is_normal = isinstance(error, ClusterError) and self._failures == 1
        if not is_normal and not self._stopping.is_set():
            self._store.mark_unsynced(self.listing)
            self._problems.report(self.listing, self._describe_error(error))

    def _describe_error(self, error: Exception) -> str:
        if isinstance(error, StatusError):
            verb = "watch" if self._version else "list"
            return str(make_listing_error(self.listing, verb, error))
        return str(error)

    def _read_neighbours(self) -> dict[str, str]:
        if self.settings is None or not neighbours.are_possible(self.settings):
            return {}
        config_maps = read_register(self._transport, self.settings).get(CONFIG_MAP, ())
        return neighbours.find(config_maps, self.settings)

    def _is_kept(self, raw: Raw) -> bool:
        return not (self.settings and neighbours.is_left_out(raw, self._neighbours, self.settings))

    def _reload_collection(self) -> None:
        self._neighbours = self._read_neighbours()
        objects = read_served_version(self.listing, self._read_objects)
        self._store.replace(self.listing, objects or {})
        self._problems.clear(self.listing)
        if objects is None:
            # There is nothing to watch until its CRD is installed.
            self._stopping.wait(self._times.longest_pause)

    def _read_objects(self, served: Listing) -> Objects:
        objects: Objects = {}
        version = ""
        for page in list_pages(self._transport, served, PAGE_SIZE):
            kept = filter(self._is_kept, page.items)
            objects.update((format_object_key(raw), self._pack_object(raw)) for raw in kept)
            version = page.resource_version
        # Without a version, a watch would start at any later state and miss changes.
        if not version:
            raise ClusterError(f"listing {self.listing} gave no resource version")
        self._version = version
        self._served = served
        return objects

    def _watch_collection(self) -> None:
        # Random, so that the watches of all followers do not end at the same moment.
        seconds = int(self._times.watch * (4 + self._times.chance()) / 5)
        # Bookmarks move the version forward while no object changes, so that it does not expire.
        query = {
            "watch": 1,
            "allowWatchBookmarks": "true",
            "resourceVersion": self._version,
            "timeoutSeconds": seconds,
        }
        path = f"{self._served.path}?{urlencode(query)}"
        stream = self._transport.open_stream(path, seconds + self._times.silence)
        # The API server has accepted the version, so no change was missed.
        self._store.mark_synced(self.listing)
        self._problems.clear(self.listing)
        try:
            with self._lock:
                self._stream = stream
            self._consume_stream(stream)
        finally:
            with self._lock:
                self._stream = None
            stream.close()
        # A stack may have come, or lost its register.
        if not self._stopping.is_set() and self._read_neighbours() != self._neighbours:
            self._version = ""

    def _consume_stream(self, stream: Stream) -> None:
        # `stop` may have been called before `_stream` was set, when it could not end the stream.
        if self._stopping.is_set():
            return
        is_silent = True
        for line in stream:
            self._apply_event(as_map(line, "the event"))
            self._failures = 0
            is_silent = False
        self._failures = 0
        self._silent_watches = self._silent_watches + 1 if is_silent else 0
        if self._silent_watches:
            # A proxy may end every watch at once. Without a pause that would be a busy loop.
            self._stopping.wait(self._times.compute_pause(self._silent_watches))

    def _apply_event(self, event: Raw) -> None:
        raw = as_map(event.get("object"), "object")
        match event.get("type"):
            case "ADDED" | "MODIFIED":
                packed = self._pack_object(raw) if self._is_kept(raw) else None
                self._store.put(self.listing, format_object_key(raw), packed)
            case "DELETED":
                self._store.put(self.listing, format_object_key(raw), None)
            case "BOOKMARK":
                self._store.record_contact()
            case "ERROR":
                # A version can also expire during a watch, which has answered with 200 by then.
                _raise_status_error(raw)
            case other:
                raise MalformedError(
                    f"watching {self.listing} gave {as_str(other)!r}, not an event"
                )
        # Only now, so that the next watch repeats an event that could not be stored.
        metadata = as_map(raw.get("metadata"), "metadata")
        self._version = as_str(metadata.get("resourceVersion")) or self._version

    def _pack_object(self, raw: Raw) -> bytes:
        return pack_object(self.listing.kind.name, raw)


def _raise_status_error(raw: Raw) -> None:
    """Raise the Status object of an ERROR event."""
    code = as_int(raw.get("code")) or 500
    raise StatusError(code, as_str(raw.get("message")) or "no reason given")


def _get_http_status(error: Exception) -> int:
    return error.status if isinstance(error, StatusError) else 0
