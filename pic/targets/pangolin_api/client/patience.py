"""Gives a dead Pangolin up for all hosts together, so that each does not wait for its own retries.

A connection lasts for one reading or one deployment, so the next run tries again.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from threading import Lock, Semaphore

from pic.targets.pangolin_api.client.errors import GivenUpError

# More than are in flight, so that one short outage does not end a run.
FAILURES = 8


class Patience:
    """Lets requests take turns, until too many in a row have failed with all their retries."""

    def __init__(self, at_once: int) -> None:
        self._turns = Semaphore(at_once)
        self._lock = Lock()
        self._failures: list[str] = []

    @contextmanager
    def turn(self) -> Iterator[None]:
        """Wait until a request may be sent.

        Raises:
            GivenUpError: Pangolin counts as dead, perhaps since the request began to wait.
        """
        with self._turns:
            with self._lock:
                if len(self._failures) >= FAILURES:
                    raise GivenUpError(
                        f"{self._failures[-1]}. {FAILURES} requests in a row have failed, so this"
                        " run sends no more"
                    )
            yield

    def failed(self, problem: str) -> None:
        """Note that a request has not reached Pangolin."""
        with self._lock:
            self._failures.append(problem)

    def answered(self) -> None:
        """Note that Pangolin lives."""
        with self._lock:
            self._failures.clear()
