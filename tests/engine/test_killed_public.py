"""Tests that no killed run of pangolin-api opens or loses a host, or leaves a second resource."""

import random
from collections.abc import Iterator
from dataclasses import dataclass, field, replace

import pytest

from dev.chaos.kinds import SECRET, Kinds
from dev.controlplane import ControlPlane
from dev.pangolin_api import Fault, Moment, Pangolin, Route
from dev.toolchain import Toolchain
from tests.engine.killing import KILLS, LATEST_KILL, SEED, Victim, after_seconds, kill_run
from tests.engine.published import PublicStage, after_writes, public_stage
from tests.support.waiting import until

# `make kills` runs the large version. The first turn creates, and the second one changes.
TURNS, INGRESSES, HOSTS = (KILLS, 20, 5) if KILLS >= 20 else (2, 4, 2)
SSO = {"pangolin.ingress.k8s.io/sso": "true"}
# Each turn sends at least this many writes, so most kills hit the middle of them.
MAX_WRITES = INGRESSES * HOSTS
VICTIMS: tuple[Victim, ...] = ("pic", "engine", "plugin")
# In every other turn, Pangolin fails as well, at random requests.
FAULTS = (
    Fault("drop"),
    Fault("drop", effect=True),
    Fault("answer", status=503),
    Fault("answer", status=500, effect=True),
    Fault("die", effect=True),
)
FAULTS_OF_A_TURN, FIRST_REQUESTS = 6, MAX_WRITES * 3 // 2
# Of locks, ports and the other kinds: a turn adds a generation, which costs so many writes.
KIND_TURNS, GENERATIONS, KIND_WRITES = (KILLS, 4, 30) if KILLS >= 20 else (3, 2, 30)


@pytest.fixture
def public(plane: ControlPlane, tools: Toolchain) -> Iterator[PublicStage]:
    with Pangolin() as pangolin, public_stage(plane, tools, pangolin) as public:
        yield public


@dataclass
class Witness:
    """Watches the routes after every request, and notes a host that is open or lost and may not be.

    Attributes:
        login: The hosts that ask for a login from this turn on.
        served: The hosts that must have a route all the time.
        open: Of the hosts in `login`, those that were open before and are not closed yet.
    """

    login: set[str] = field(default_factory=set)
    served: set[str] = field(default_factory=set)
    open: set[str] = field(default_factory=set)
    violations: list[str] = field(default_factory=list)

    def __call__(self, moment: Moment) -> None:
        by_host: dict[str, list[Route]] = {}
        for route in moment.routes:
            by_host.setdefault(route.host, []).append(route)
        for host in self.login | self.served:
            reach = Moment(moment.after, tuple(by_host.get(host, ()))).reach(host)
            if host in self.login and reach == "open" and host not in self.open:
                self.violations.append(f"{host} is open after {moment.after}")
            if reach != "open":
                self.open.discard(host)
            if host in self.served and reach not in {"open", "login"}:
                self.violations.append(f"{host} is {reach} after {moment.after}")


class World:
    """Changes all Ingresses of a stage, and knows what Pangolin must serve after it."""

    def __init__(self, public: PublicStage, rng: random.Random) -> None:
        self.public, self.rng, self.turn = public, rng, 0
        self.witness = Witness()
        self.words = {
            f"web-{number}": [f"h{number}-{at}" for at in range(HOSTS)]
            for number in range(INGRESSES)
        }
        self.logins: set[str] = set(rng.sample(sorted(self.words), INGRESSES // 2))

    @property
    def wanted(self) -> dict[str, str]:
        """How far a visitor of each host gets when all is done."""
        return {
            self.public.stage.host(word): "login" if name in self.logins else "open"
            for name, words in self.words.items()
            for word in words
        }

    @property
    def reached(self) -> dict[str, str]:
        pangolin = self.public.pangolin
        return {host: pangolin.reach(host) for host in self.public.resources}

    def change(self) -> None:
        """Change the path, the login, or the host of every Ingress, and tell the witness."""
        before, reached = self.wanted, self.reached
        self.turn += 1
        if self.turn > 1:
            self.rng.choice((self.other_logins, self.other_hosts, lambda: None))()
        for name, words in self.words.items():
            sso = SSO if name in self.logins else None
            paths = ("/", f"/api-{self.turn}")
            self.public.stage.ingress(name, *words, paths=paths, annotations=sso)
        wanted = self.wanted
        self.witness.login = {host for host, reach in wanted.items() if reach == "login"}
        self.witness.served = before.keys() & wanted.keys() & reached.keys()
        self.witness.open = {host for host, reach in reached.items() if reach == "open"}

    def other_logins(self) -> None:
        """Let some Ingresses ask for a login that did not, and the other way round."""
        self.logins ^= set(self.rng.sample(sorted(self.words), INGRESSES // 2))

    def other_hosts(self) -> None:
        """Give some Ingresses other hosts."""
        for name in self.rng.sample(sorted(self.words), INGRESSES // 2):
            self.words[name] = [f"t{self.turn}-{name}-{at}" for at in range(HOSTS)]


def test_one_run_heals_what_a_killed_run_leaves_and_no_host_is_open_or_lost(
    public: PublicStage,
) -> None:
    stage, rng = public.stage, random.Random(SEED + 15)  # noqa: S311 - nothing secret
    # Hosts and logins may go within the limit of all turns together.
    stage.settings(tenants="one", maxRemovals=10_000, maxWeakened=10_000)
    world, hit = World(public, rng), 0
    public.pangolin.watch = world.witness

    for turn in range(TURNS):
        world.change()
        moment = after_seconds(rng.uniform(0.2, LATEST_KILL))
        if turn % 4 != 3:
            moment = after_writes(public, rng.randint(1, MAX_WRITES))
        if turn % 2:
            spoil(public.pangolin, rng)
        kill_run(stage, moment, rng.choice(VICTIMS))
        until(lambda: stage.workspace.processes() == [], "what the killed run has left ends")
        mend(public.pangolin)
        before = public.resources
        hit += world.reached != world.wanted

        healed = stage.pic("up")

        assert (turn, healed.code) == (turn, 0), healed
        rows = public.pangolin.store.resources.values()
        assert len(rows) == INGRESSES * HOSTS, "no host has a second resource"
        assert world.reached == world.wanted
        assert public.remembered == sorted(world.wanted)
        after = public.resources
        kept = before.keys() & after.keys()
        assert {host: before[host][0] for host in kept} == {host: after[host][0] for host in kept}
        assert world.witness.violations == []
    public.pangolin.log.clear()
    assert stage.pic("up").is_idle
    assert public.pangolin.writes == []
    assert hit, "at least one run was killed before it was done"


@pytest.mark.weekly
def test_no_killed_run_opens_or_loses_a_credential_a_port_a_private_or_a_taken_over_host(
    public: PublicStage,
) -> None:
    stage, pangolin, rng = public.stage, public.pangolin, random.Random(SEED + 34)  # noqa: S311
    kinds = Kinds(
        stage.cluster.api, pangolin, stage.name, f"{stage.name}.example", rng, GENERATIONS
    )
    stage.settings(**kinds.settings)
    judge = pangolin.watch = kinds.judge
    hit = 0

    with kinds.reporting():
        for turn in range(KIND_TURNS):
            kinds.change(share=1)
            kinds.grow()
            assert kinds.retry_writes()
            moment = after_writes(public, rng.randint(1, KIND_WRITES))
            if turn % 2:
                spoil(pangolin, rng)
            kill_run(stage, moment, rng.choice(VICTIMS))
            until(lambda: stage.workspace.processes() == [], "what the killed run has left ends")
            mend(pangolin)
            hit += bool(kinds.unlike())

            healed = stage.pic("up")
            pangolin.report_health("healthy")

            assert (turn, healed.code) == (turn, 0), healed
            assert (turn, judge.opened, judge.lost, judge.doubled) == (turn, [], [], [])
            assert (turn, kinds.unlike()) == (turn, []), healed
            assert SECRET not in f"{healed}{stage.state_file.read_text()}"
    pangolin.log.clear()
    assert (stage.pic("up").is_idle, pangolin.writes) == (True, [])
    assert hit, "at least one run was killed before it was done"


def spoil(pangolin: Pangolin, rng: random.Random) -> None:
    """Let some of the next requests fail."""
    for fault in rng.choices(FAULTS, k=FAULTS_OF_A_TURN):
        pangolin.inject(replace(fault, skip=rng.randrange(FIRST_REQUESTS)))


def mend(pangolin: Pangolin) -> None:
    """Let no more requests fail."""
    pangolin.heal()
    if not pangolin.alive:
        pangolin.restart()
