"""Access as code on the real engine: at no moment may a visitor pass who should not.

A witness looks at the routes of the proxy after each request, and asks for each visitor how far he
gets. The engine changes three hosts at a time, each with other annotations.
"""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from itertools import product

import pytest

from dev.controlplane import ControlPlane
from dev.pangolin_api import Moment, Pangolin, Visitor
from dev.toolchain import Toolchain
from tests.engine.destroying import destroy
from tests.engine.published import PublicStage, public_stage
from tests.engine.stage import PicRun

OFFICE, STRANGER, BANNED = Visitor("10.1.2.3"), Visitor("203.0.113.7"), Visitor(country="AQ")
PATHS = ("/", "/health")
ORDER = ("nothing", "blocked", "denied", "login", "open")
Seen = tuple[str, str, Visitor]  # a host, a path and a visitor


@dataclass
class Witness:
    """Notes how far each visitor gets at each host, at each moment of a change."""

    pangolin: Pangolin
    hosts: tuple[str, ...]
    moments: list[tuple[str, dict[Seen, str]]] = field(default_factory=list)

    def __call__(self, moment: Moment) -> None:
        self.moments.append((str(moment.after), self._reached(moment)))
        # The tunnel reports its first check some time after the target exists.
        self.pangolin.report_health("healthy")

    def _reached(self, moment: Moment | Pangolin) -> dict[Seen, str]:
        visits = product(self.hosts, PATHS, (OFFICE, STRANGER, BANNED))
        return {visit: moment.reach(*visit) for visit in visits}

    def begin(self) -> dict[Seen, str]:
        self.moments.clear()
        return self._reached(self.pangolin)

    def violations(self, before: Mapping[Seen, str]) -> list[str]:
        """Return each moment at which a visitor got further than before and after, or lost a host.

        A visitor who is served before and after is served at every moment, perhaps with a login.
        """
        after = self._reached(self.pangolin)
        return [
            f"{visit} gets {reached[visit]} after {request}"
            for request, reached in self.moments
            for visit in reached
            if not self._is_fine(reached[visit], before[visit], after[visit])
        ]

    @staticmethod
    def _is_fine(reached: str, before: str, after: str) -> bool:
        levels = [ORDER.index(it) for it in (before, after)]
        is_served = min(levels) > ORDER.index("denied")
        least = ORDER.index("login") if is_served else 0
        return least <= ORDER.index(reached) <= max(levels)


@pytest.fixture
def public(plane: ControlPlane, tools: Toolchain) -> Iterator[PublicStage]:
    with Pangolin() as pangolin, public_stage(plane, tools, pangolin) as public:
        pangolin.store.role("home", "Devs")
        pangolin.store.user("home", "ann@example.com")
        yield public


@dataclass(frozen=True)
class Bench:
    """A stage that is watched while it deploys."""

    public: PublicStage
    witness: Witness

    def deploy(self, annotations: Mapping[str, Mapping[str, str]], *flags: str) -> PicRun:
        """Deploy hosts with annotations, and check each moment."""
        for word, values in annotations.items():
            keys = {f"pangolin.ingress.k8s.io/{key}": value for key, value in values.items()}
            self.public.stage.ingress(word, word, annotations=keys)
        before = self.witness.begin()
        run = self.public.stage.pic("up", *flags)
        assert self.witness.violations(before) == [], run
        return run

    def reach(self, word: str, visitor: Visitor = STRANGER, path: str = "/") -> str:
        return self.public.pangolin.reach(self.public.stage.host(word), path, visitor)


RULES = "- allow cidr 10.0.0.0/8\n- deny country AQ"
MADE = {
    "ruled": {"sso": "true", "rules": RULES, "sticky-session": "true"},
    "members": {"sso-roles": "Devs,Member", "sso-users": "ann@example.com", "rewrite-path": "/app"},
    "mailed": {"whitelist-emails": "*@example.com", "health-check-path": "/up"},
}
CHANGED = {
    # A pass above both an allow and a deny closes for some, and opens for others.
    "ruled": {"sso": "true", "rules": f"- pass path /health\n{RULES}", "host-header": "in.example"},
    "members": {**MADE["members"], "backend-scheme": "https", "rewrite-type": "exact"},
    "mailed": {},
}


@pytest.mark.weekly
def test_no_moment_of_a_life_with_access_as_code_is_open(public: PublicStage) -> None:
    public.pangolin.store.resource("home", name="By hand", fullDomain="hand.example.com")
    witness = Witness(public.pangolin, tuple(map(public.stage.host, MADE)))
    public.pangolin.watch = witness
    bench = Bench(public, witness)

    assert bench.deploy(MADE).code == 0
    _assert_as_made(bench)

    _a_lost_state_and_register_leave_the_same_resources(bench)
    _what_the_dashboard_changed_is_drift_and_comes_back(bench)
    _what_lets_more_visitors_pass_waits_for_an_acknowledgement(bench)

    assert destroy(public.stage).code == 0
    assert list(public.resources) == ["hand.example.com"]


def _assert_as_made(bench: Bench) -> None:
    ruled = [bench.reach("ruled", it) for it in (OFFICE, STRANGER, BANNED)]
    assert ruled == ["open", "login", "denied"]
    assert [bench.reach(word) for word in ("members", "mailed")] == ["login", "login"]


def _a_lost_state_and_register_leave_the_same_resources(bench: Bench) -> None:
    public, before = bench.public, bench.public.resources
    public.lose_register()
    public.stage.lose_state()

    assert (bench.deploy(MADE).code, public.resources) == (0, before)
    _assert_as_made(bench)
    assert public.stage.pic("up").is_idle


def _what_the_dashboard_changed_is_drift_and_comes_back(bench: Bench) -> None:
    public, stage, ask = bench.public, bench.public.stage, bench.public.pangolin.ask
    paths = {word: f"/resource/{public.resources[stage.host(word)][0]}" for word in MADE}
    ask("DELETE", f"{paths['ruled']}/rule/{min(public.pangolin.store.rules)}")
    ask("POST", paths["ruled"], {"stickySession": False})
    ask("POST", paths["members"], {"enabled": False})
    ask("DELETE", paths["mailed"])

    drift = stage.drift(code=7)
    assert [word for word, path, *_ in drift if path == "access in force"] == ["ruled"]
    assert ("ruled", "spec.access.rules") in [it[:2] for it in drift]
    assert ("ruled", "spec.access.stickySession", True, False) in drift
    assert ("members", "spec.enabled", True, False) in drift
    assert ("mailed", "missing", None, None) in drift
    # A host that an administrator has disabled stays off until someone acknowledges.
    held = bench.deploy(MADE, "--config", "deepReadHours=0")
    assert (held.code, bench.reach("members")) == (8, "nothing"), held
    digest = re.findall(r"--acknowledge ([0-9a-f]+)", held.out + held.err)[-1]
    assert bench.deploy(MADE, "--acknowledge", digest).code == 0
    _assert_as_made(bench)
    assert stage.drift() == []


def _what_lets_more_visitors_pass_waits_for_an_acknowledgement(bench: Bench) -> None:
    def reached() -> tuple[str, str]:
        return bench.reach("ruled", BANNED, "/health"), bench.reach("mailed")

    held = bench.deploy(CHANGED)
    assert (held.code, reached()) == (8, ("denied", "login")), held

    digest = re.findall(r"--acknowledge ([0-9a-f]+)", held.out + held.err)[-1]
    assert bench.deploy(CHANGED, "--acknowledge", digest).code == 0
    assert reached() == ("login", "open")
    assert bench.public.stage.pic("up").is_idle
