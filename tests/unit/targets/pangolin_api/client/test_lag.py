"""Follows a switch of access and backend, behind a proxy that lags as the real one does."""

from dataclasses import dataclass, field
from typing import Any

import pytest

from dev.pangolin_api import Moment, Pangolin
from pic.targets.pangolin_api.client import lag
from pic.targets.pangolin_api.client.lag import Lag
from pic.targets.pangolin_api.client.model import Wanted
from tests.support.pangolin_api import HOST
from tests.support.pangolin_client import OTHER, client_of, wanted

PUBLIC_A, LOGIN_A = wanted(sso=False), wanted()
PUBLIC_B, LOGIN_B = wanted(sso=False, targets=(OTHER,)), wanted(targets=(OTHER,))
# As measured: the cache of access, and Traefik's poll with its throttle.
ACCESS_SECONDS, ROUTE_SECONDS = 5, 7


@dataclass
class Timeline:
    """Notes when the host was open, and when it led to b; only pauses take time."""

    now: float = 0.0
    moments: list[tuple[float, bool, bool]] = field(default_factory=list)

    def sleep(self, seconds: float) -> None:
        self.now += seconds

    def watch(self, moment: Moment) -> None:
        self.moments.append(
            (self.now, moment.reach(HOST) == "open", OTHER.ip in repr(moment.routes))
        )

    def spans(self, at: int, lingers: float) -> list[tuple[float, float]]:
        ends = [*(it[0] for it in self.moments[1:]), float("inf")]
        return [
            (it[0], end + lingers) for it, end in zip(self.moments, ends, strict=True) if it[at]
        ]

    @property
    def leaks(self) -> bool:
        opened, routed = self.spans(1, ACCESS_SECONDS), self.spans(2, ROUTE_SECONDS)
        return any(a[0] < b[1] and b[0] < a[1] for a in opened for b in routed)


def played(first: Wanted, *runs: Wanted, remembers: bool = True) -> Timeline:
    """Deploy one state after the other, each as soon as the last run has ended."""
    time = Timeline()
    with Pangolin() as server:
        client = client_of(server)
        number, state = client.create_resource(first), dict[str, Any]()
        server.watch, client.sleep = time.watch, time.sleep
        for before, after in zip((first, *runs), runs, strict=False):
            live = client.reader.fetch_live(number, after)
            assert live is not None
            earlier = lag.compute_remaining(state, before, after, time.now) if remembers else Lag()
            state = lag.build_outputs(client.update_resource(live, after, earlier), time.now)
    return time


@pytest.mark.parametrize(
    "runs",
    [
        (PUBLIC_A, LOGIN_B),
        (LOGIN_B, PUBLIC_A),
        (LOGIN_B, LOGIN_A, PUBLIC_A),
        (PUBLIC_A, LOGIN_A, LOGIN_B),
    ],
    ids=["closing", "opening", "opening that is held first", "closing in two runs"],
)
def test_no_visitor_reaches_the_backend_of_the_login_without_one(runs: tuple[Wanted, ...]) -> None:
    assert not played(*runs).leaks


def test_two_runs_would_leak_without_what_the_state_remembers() -> None:
    assert played(LOGIN_B, LOGIN_A, PUBLIC_A, remembers=False).leaks


@pytest.mark.parametrize("after", [LOGIN_A, PUBLIC_B], ids=["access", "backend"])
def test_a_change_of_one_of_them_does_not_pause(after: Wanted) -> None:
    assert played(PUBLIC_A, after).now == 0


def test_what_a_killed_run_may_have_sent_is_waited_for() -> None:
    with_bob = wanted(users=frozenset({"bob"}))

    assert lag.compute_remaining({}, with_bob, LOGIN_B, 0) == Lag(lag.MEMBERS, lag.ROUTES)


def test_the_clock_of_another_machine_prolongs_no_pause() -> None:
    state = lag.build_outputs(Lag(1, 1), now=10**6)

    assert lag.compute_remaining(state, LOGIN_A, LOGIN_A, 0) == Lag(lag.MEMBERS, lag.ROUTES)
