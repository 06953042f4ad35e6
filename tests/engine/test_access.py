"""Access as code on the real engine: at no moment may a visitor pass who should not.

A witness looks at the routes of the proxy after each request, and asks for each visitor how far he
gets. The engine changes three hosts at a time, each with other annotations.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from itertools import product

import pytest

from dev.controlplane import ControlPlane
from dev.pangolin_api import Moment, Pangolin, Visitor
from dev.toolchain import Toolchain
from tests.engine.published import PublicStage, public_stage
from tests.engine.stage import PicRun
from tests.engine.test_pangolin_api import acknowledgement, last_line

NOTHING = "Nothing to do: everything is as it was deployed.\n"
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
    "mailed": {**MADE["mailed"], "health-check-path": "/ready", "tls-server-name": "in.example"},
}
TIGHTER = {
    "ruled": {"sso": "true", "rules": "- deny country AQ\n- deny ip 203.0.113.7"},
    # The rewrite stays: another path with a check would answer 503 until its first verdict.
    "members": {"sso-roles": "Devs", "backend-scheme": "https", "health-check-port": "8080"}
    | {"rewrite-path": "/app", "rewrite-type": "exact"},
    "mailed": {"whitelist-emails": "ann@example.com", "sso": "false"},
}


def test_no_moment_of_a_life_with_access_as_code_is_open(public: PublicStage) -> None:
    witness = Witness(public.pangolin, tuple(map(public.stage.host, MADE)))
    public.pangolin.watch = witness
    bench = Bench(public, witness)

    assert last_line(bench.deploy(MADE)) == "Done: 3 created."
    assert [bench.reach("ruled", it) for it in (OFFICE, STRANGER, BANNED)] == [
        *("open", "login", "denied")
    ]
    assert [bench.reach(word) for word in ("members", "mailed")] == ["login", "login"]
    assert public.stage.pic("up").out == NOTHING

    # The pass lets the banned pass on to the login, so it waits, and the other two go on.
    held = bench.deploy(CHANGED)
    assert (held.code, bench.reach("ruled", BANNED, "/health")) == (8, "denied")
    assert "more visitors would pass: pass path /health added" in held.out
    assert bench.deploy(CHANGED, "--acknowledge", acknowledgement(held)).code == 0
    assert bench.reach("ruled", BANNED, "/health") == "login"

    assert bench.deploy(TIGHTER).code == 0
    assert [bench.reach("ruled", it) for it in (OFFICE, STRANGER, BANNED)] == [
        *("login", "denied", "denied")
    ]

    loose = bench.deploy(CHANGED)
    assert (loose.code, bench.reach("ruled", STRANGER)) == (8, "denied")
    assert bench.deploy(CHANGED, "--acknowledge", acknowledgement(loose)).code == 0
    assert [bench.reach("ruled", it) for it in (OFFICE, STRANGER)] == ["open", "login"]

    plain: dict[str, dict[str, str]] = {word: {} for word in MADE}
    gone = bench.deploy(plain)
    assert gone.code == 8
    assert bench.deploy(plain, "--acknowledge", acknowledgement(gone)).code == 0
    assert [bench.reach(word, BANNED) for word in MADE] == ["open"] * 3
    assert (public.pangolin.store.rules, public.stage.pic("up").out) == ({}, NOTHING)


def test_what_the_dashboard_changed_is_drift_and_comes_back(public: PublicStage) -> None:
    stage, ask = public.stage, public.pangolin.ask
    keys = {f"pangolin.ingress.k8s.io/{key}": value for key, value in MADE["ruled"].items()}
    stage.ingress("web", "www", annotations=keys)
    stage.pic("up")
    [(number, _)] = public.resources.values()
    first = min(public.pangolin.store.rules)
    assert stage.pic("drift").out == "Nothing differs from the last deployment.\n"

    ask("DELETE", f"/resource/{number}/rule/{first}")
    ask("POST", f"/resource/{number}", {"stickySession": False})

    drift = stage.pic("drift")
    assert "spec.access.rules: declared" in drift.out
    assert "spec.access.stickySession: declared true, live false" in drift.out

    repaired = stage.pic("up", "--config", "deepReadHours=0")
    assert last_line(repaired) == "Done: 1 updated.", repaired
    visitors = (OFFICE, STRANGER, BANNED)
    reach = [public.pangolin.reach(stage.host("www"), visitor=it) for it in visitors]
    assert reach == ["open", "login", "denied"]
    assert stage.pic("drift").out == "Nothing differs from the last deployment.\n"
