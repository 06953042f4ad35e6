"""Chooses the Pangolin of a test: the simulated one, or a real one that PANGOLIN_TEST_URL names."""

import os
from types import TracebackType
from typing import Any, Literal, NoReturn, Self

import pytest

from dev.pangolin_api import NEWEST, PROFILES, Pangolin, Version, label
from dev.pangolin_api.messages import Answer, Request
from dev.pangolin_api.real import Real
from dev.pangolin_api.relay import Relay
from tests.support.pangolin_remote import RemoteStore
from tests.support.wording import mask_nice_ids

REAL = Real.of(os.environ)
# Runs a test with the argument `version` on each profile; of a real Pangolin, on its own.
on_each_profile = pytest.mark.parametrize(
    "version", [REAL.version] if REAL else PROFILES, ids=label
)


class RealPangolin(Pangolin):
    """A relay to a real Pangolin; at its end, the organisation has no resources again."""

    def __init__(self, real: Real, **fields: Any) -> None:
        super().__init__(key=real.key, version=real.version, **fields)
        self._real = real

    def __enter__(self) -> Self:
        self._relay = Relay(self._real)
        self._remote = RemoteStore(self._relay, self.key, self.version)
        self._api, self.store = self._relay, self._remote  # type: ignore[assignment]
        mask_nice_ids(self._remote.nice_ids)
        return super().__enter__()

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        super().__exit__(kind, error, traceback)
        with self._change:
            self._real.clear()

    def answer(self, request: Request) -> Answer:
        with self._change:
            # A request that waited while the test ended must leave nothing behind.
            return Answer(503, "") if self._over.is_set() else self._remote.answer(request)

    def report_health(self, state: Literal["healthy", "unhealthy"]) -> None:
        """Answer from now on as if newt had reported this health."""
        with self._change:
            self._relay.health = state
            self._remote.forget("/targets")

    def ignore(self, *_: str) -> NoReturn:
        pytest.skip("only a simulated Pangolin can be told to ignore a write")


def serve(real: Real | None = REAL, *, version: Version | None = None, **fields: Any) -> Pangolin:
    """Return the Pangolin of a test.

    Args:
        real: The real Pangolin, if there is one.
        version: The version that the test is about; otherwise the newest, or that of the real one.
        fields: What else the test wants of it.
    """
    if real is None:
        server = Pangolin(version=version or NEWEST, **fields)
        # A real server picks other niceIds each time, so no expected text may contain one.
        mask_nice_ids(server.store.nice_ids)
        return server
    if version and version != real.version:
        pytest.skip(f"this is about Pangolin {label(version)}, not {label(real.version)}")
    fixed = [name for name in ("pace", "licensed", "postgres", "dashboard") if fields.get(name)]
    if fixed:
        pytest.skip(f"only a simulated Pangolin can be told: {', '.join(fixed)}")
    return RealPangolin(real, **fields)
