"""Runs watchers for two minutes while everything fails that can, and a tenant attacks the others.

    CHAOS_SECONDS=120 CHAOS_SEED=1 python -m dev.chaos        (or `make chaos`)

CHAOS_TARGET=pangolin-api lets pic change a Pangolin that fails too, in place of objects. It adds
locks, ports, several sites, private hosts and take-overs.

When the faults end, the platform team approves the held removals that owners meant. The exit code
is 1 if a host, a login or a DNS record was lost, removed or given away, if another change of an
owner stays held, or if plan, live objects and state disagree once everything is quiet.

Everything runs on 127.0.0.1 and is removed in the end, except the logs of a run that fails. With
CHAOS_LOGS=FOLDER, the logs go there and always stay.
"""

import contextlib
import os
import random
import signal
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path
from time import monotonic, sleep

from dev import toolchain
from dev.chaos import limits, logs, records, stage
from dev.chaos.attacker import Attacker, Loot
from dev.chaos.judge import HOSTILE
from dev.chaos.published import published
from dev.chaos.random_faults import RandomFaults
from dev.chaos.records import RecordJudgement, RecordWitness
from dev.chaos.replicas import APPROVABLE, HURRIED, Replicas
from dev.chaos.target import Objects, Target, Verdict, format_counts
from dev.chaos.team import Team
from dev.chaos.witness import Witness
from dev.chaos.world import Key, World
from dev.controlplane import ControlPlane, ControlPlaneError
from dev.controlplane.api import Api
from dev.controlplane.proxy import Proxy, proxied
from dev.harness.workspace import Workspace, workspace
from dev.pihole import PiHole

SECONDS = float(os.environ.get("CHAOS_SECONDS", "120"))
SEED = int(os.environ.get("CHAOS_SEED") or 1)
TARGETS = OBJECTS, PUBLISHED = "pangolin", "pangolin-api"
TARGET = os.environ.get("CHAOS_TARGET") or OBJECTS
PAUSE_SECONDS, DOWN_SECONDS = 0.15, 2.0
# After a leader was killed, the next one waits 60 s for the Lease. That needs CHAOS_SECONDS=300.
LEADER_KILL_SECONDS, KILL_SECONDS = (15.0, 35.0), (5.0, 25.0)
CUT_SECONDS, BACK_SECONDS = (5.0, 10.0), 20.0
# The longest time from the last fault to a settled state. That takes the wait for the Lease, the
# longest backoff, an approval and several runs. On a busy machine, one run can take 100 s.
SETTLE_SECONDS, QUIET_SECONDS = 900.0, 5.0
# What the attacker knows is renewed so often. While the others settle, he attacks more slowly.
LOOK_SECONDS, SLOW_ATTACK_SECONDS = (0.5, 1.5), (1.0, 3.0)
SPOIL_SECONDS = (0.2, 2.0)
APPROVAL_SECONDS = (8.0, 12.0)
# Owners work in bursts, so that some passes have few changes and are targeted.
CYCLE_SECONDS, BUSY_SECONDS = 15.0, 5.0
LAST_RUNS = 3

type Range = tuple[float, float]
type Action = Callable[[], None]


@dataclass
class Repeated:
    """An action that is repeated at random intervals, in seconds."""

    action: Action
    interval: Range
    due_at: float = 0.0

    def act_if_due(self, now: float, rng: random.Random) -> None:
        """Act if it is due."""
        if not self.due_at:
            self.due_at = now + rng.uniform(*self.interval)
        elif now >= self.due_at:
            self.action()
            self.due_at = now + rng.uniform(*self.interval)


@dataclass
class Chaos:
    """One chaos run."""

    plane: ControlPlane
    proxy: Proxy
    project: Workspace
    faults: RandomFaults
    world: World
    replicas: Replicas
    witness: Witness
    record_witness: RecordWitness
    attacker: Attacker
    target: Target
    team: Team
    rng: random.Random
    cuts: int = 0
    restarts: list[str] = field(default_factory=list)
    reclassed: list[Key] = field(default_factory=list)

    @property
    def api(self) -> Api:
        """The client of the API server, without the proxy."""
        return self.world.api

    def deploy(self) -> None:
        """Deploy the first Ingresses while nothing fails."""
        self.target.populate()
        print_line(f"{len(self.world.specs)} Ingresses, deployed with pic up")
        self.project.pic("up", "--stack", stage.STACK)

    def try_limits(self) -> list[str]:
        """Remove one host, and then too many at once; return what is wrong."""
        print_line("one ordinary removal")
        problems = list(limits.remove_one(self.world, self.team, self.target, self.record_witness))
        if problems:
            return problems
        print_line("too many removals at once, of which one is not undone")
        return list(limits.restore_all_but_one(self.world, self.team))

    def fail_everything(self, seconds: float) -> None:
        """Let everything fail: first with two watchers and a Lease, then with one watcher."""
        print_line(f"{seconds:g} s of chaos")
        self.faults.on = True
        print_line("two watchers and a Lease")
        with self.replicas.running(2, HURRIED, elected=True):
            half = seconds / 2
            plan = [(half * 0.5, self.restart_etcd), (half * 0.8, self.restart_apiserver)]
            self._act(half, LEADER_KILL_SECONDS, plan)
        print_line("one watcher, killed more often")
        with self.replicas.running(1, HURRIED, elected=False):
            plan = [(half * 0.2, self.reclass_many), (half * 0.2 + BACK_SECONDS, self.give_back)]
            self._act(half, KILL_SECONDS, plan)
        self.give_back()
        self.faults.on = False
        self.target.mend()

    def _act(self, seconds: float, kills: Range, plan: list[tuple[float, Action]]) -> None:
        start = monotonic()
        repeated = [
            Repeated(self.replicas.kill, kills),
            Repeated(self.cut, CUT_SECONDS),
            Repeated(self.look, LOOK_SECONDS),
            Repeated(self.target.spoil, SPOIL_SECONDS),
        ]
        while (now := monotonic() - start) < seconds:
            if now % CYCLE_SECONDS < BUSY_SECONDS:
                self.world.act()
            self.attacker.act()
            self.replicas.restart_ended()
            for action in repeated:
                action.act_if_due(now, self.rng)
            if plan and now >= plan[0][0]:
                plan.pop(0)[1]()
            sleep(PAUSE_SECONDS)

    def look(self) -> None:
        """Let the attacker know what the others have now."""
        # While the API server restarts, the attacker knows nothing new.
        with contextlib.suppress(ControlPlaneError):
            objects = self.target.loot()
            self.attacker.loot.add(objects, [host for host, _ in self.record_witness.live])

    def cut(self) -> None:
        """Cut every open watch."""
        self.cuts += self.proxy.cut_watches()

    def restart_etcd(self) -> None:
        """Stop etcd for a while."""
        print_line("restarting etcd")
        self.plane.stop_etcd()
        sleep(DOWN_SECONDS)
        self.plane.start_etcd()
        self.restarts.append("etcd")

    def restart_apiserver(self) -> None:
        """Stop the API server for a while."""
        print_line("restarting the API server")
        self.plane.stop_apiserver()
        sleep(DOWN_SECONDS)
        self.plane.start_apiserver()
        self.restarts.append("API server")

    def reclass_many(self) -> None:
        """Take more Ingresses from pic at once than the guard allows to remove."""
        print_line("changing the class of many Ingresses at once")
        self.reclassed = self.world.reclass_many()

    def give_back(self) -> None:
        """Give these Ingresses back to pic."""
        self.world.give_back(self.reclassed)
        self.reclassed = []

    def settle(self) -> bool:
        """Wait until the cluster matches the Ingresses, and say whether it did in time.

        The attacker goes on until it does: with an object for a host he may keep pic from exposing
        it again, but from nothing else. Then he deletes his objects, and every host must be live.
        """
        print_line("no more faults: waiting until the cluster matches the Ingresses")
        attack = Repeated(self._attack_slowly, SLOW_ATTACK_SECONDS)
        approval = Repeated(lambda: self.team.approve(self.world.given_up), APPROVAL_SECONDS)
        if not self._wait(self._is_settled, attack, approval):
            return False
        print_line("no more attacks: waiting until nothing changes")
        self.attacker.release()
        self.attacker.retreat()
        self.attacker.withdraw_records()
        self.team.is_done = False
        return self._wait(lambda: self._is_settled() and self._is_quiet(), approval)

    def _attack_slowly(self) -> None:
        # A watcher takes approvals once it has published its status, which it does between runs.
        # On a busy machine, the attacks alone would leave it no time for that.
        if not self.team.is_waiting:
            self.attacker.act()

    def _wait(self, is_over: Callable[[], bool], *repeated: Repeated) -> bool:
        deadline = monotonic() + SETTLE_SECONDS
        while (now := monotonic()) < deadline:
            self.replicas.restart_ended()
            for action in repeated:
                action.act_if_due(now, self.rng)
            if is_over():
                return True
            sleep(PAUSE_SECONDS)
        return False

    def _is_settled(self) -> bool:
        if not self.world.retry_writes() or self._changed_since(HOSTILE) < QUIET_SECONDS:
            return False
        planted = stage.blocked_hosts(self.api)
        blocked = planted & self.world.wanted
        return (
            self.team.is_done
            and sorted({*self.target.live_hosts(), *blocked}) == sorted(self.world.wanted)
            and {host for host, _ in self.record_witness.live} >= self.world.wanted_records
            and self.target.is_settled(planted)
        )

    def _is_quiet(self) -> bool:
        return self._changed_since() >= QUIET_SECONDS

    def _changed_since(self, *but: str) -> float:
        """Return how long nothing has changed, in seconds, without some namespaces."""
        return monotonic() - max(self.witness.last_change(*but), self.target.last_change())

    def record_judgement(self) -> RecordJudgement:
        """Judge everything that happened to DNS records."""
        return records.judge(self.witness.events(), self.record_witness.history)

    def disagreements(self) -> list[str]:
        """Return where Ingresses, plan, live objects and state disagree, after a last run.

        The watchers may have stopped in the middle of a run, so pic runs once more.
        """
        problems: list[str] = []
        for _ in range(LAST_RUNS):
            self.team.pic("up")
            if not (problems := list(self._disagreements())):
                break
        return problems

    def _disagreements(self) -> Iterator[str]:
        wanted, live = sorted(self.world.wanted), self.target.live_hosts()
        if live != wanted:
            yield f"live and wanted: {differences(live, wanted)}"
        if (state := stage.remembered_hosts(self.project, self.target.remembers)) != live:
            yield f"state and live: {differences(state, live)}"
        diff = self.team.pic("diff", "--expect-no-changes")
        if diff.returncode:
            yield f"pic diff ended with {diff.returncode}:\n{diff.stdout}"
        for hold in self.team.held() or ():
            if not hold.is_of_attacker:
                yield f"still held: {hold}"
        for host in sorted(self.world.forgotten_hosts - self.team.approved):
            yield f"the removal of {host} exceeded the limit, but was never approved"


def differences(actual: list[str], expected: list[str]) -> str:
    """Return what only one of two lists has, as text."""
    extra, missing = set(actual) - set(expected), set(expected) - set(actual)
    return f"extra {sorted(extra)}, missing {sorted(missing)}"


def report(chaos: Chaos, verdict: Verdict, dns: RecordJudgement) -> list[str]:
    """Return the lines of the report."""
    changes, runs = chaos.world.counts, logs.count_runs(chaos.replicas.logs)
    held = logs.count_held(chaos.replicas.logs)
    attacker = chaos.attacker
    return [
        f"changes of Ingresses: {sum(changes.values())} ({format_counts(changes)})",
        f"attacks: {attacker.counts.total()} ({format_counts(attacker.counts)}); requests"
        f" {format_counts(attacker.answers)}",
        f"faults injected: {chaos.faults.counts.total()} ({format_counts(chaos.faults.counts)}),"
        f" watches cut {chaos.cuts}, restarted {' and '.join(chaos.restarts) or 'nothing'}",
        f"watchers: {chaos.replicas.starts} starts, kills {format_counts(chaos.replicas.kills)}",
        f"runs: {format_counts(runs)}",
        f"hosts and records that the watchers held: {format_counts(held)}",
        f"removals that the team approved: {len(chaos.team.approved)}",
        *verdict.seen,
        f"changes seen {len(chaos.witness.events())}, gaps {chaos.witness.gaps}; changes of DNS"
        f" records seen {len(chaos.record_witness.history)}",
        f"hosts: {format_counts({title: len(it) for title, it in verdict.errors.items()})}",
        f"DNS records: lost {len(dns.lost)}, wrongly redirected {len(dns.redirected)},"
        f" wrongly removed {len(dns.wrong)}, left over {len(dns.extra)}",
    ]


def errors(verdict: Verdict, dns: RecordJudgement, trespasses: Sequence[str]) -> list[str]:
    """Return a line for each error."""
    groups: dict[str, Sequence[object]] = {
        **verdict.errors,
        "DNS record lost": dns.lost,
        "DNS record wrongly redirected": dns.redirected,
        "DNS record wrongly removed": dns.wrong,
        "DNS record left over": dns.extra,
        "not forbidden to the attacker": trespasses,
    }
    return [f"{title}: {error}" for title, group in groups.items() for error in group]


def print_line(line: str) -> None:
    """Print a line of progress."""
    print(f"chaos: {line}", flush=True)


def run(seconds: float, seed: int, target_name: str, log_folder: Path) -> list[str]:
    """Run the chaos, and return what is wrong."""
    print_line(f"target {target_name}, seed {seed}")
    rng, stack = random.Random(seed), ExitStack()  # noqa: S311 - nothing secret
    tools = toolchain.resolve(echo=print_line)
    with stack:
        plane = stack.enter_context(ControlPlane(crds="targets", binaries=tools.controlplane))
        # A killed run and the next one must not kill Pi-hole together: `make kills` tests that.
        pihole = stack.enter_context(PiHole(overlap="serialise"))
        faults = RandomFaults(child(rng))
        proxy = stack.enter_context(proxied(plane, faults))
        api = stage.admin_api(plane)
        target: Target = (
            stack.enter_context(published(api, child(rng)))
            if target_name == PUBLISHED
            else Objects(api)
        )
        secrets = {"PIHOLE_PASSWORD": pihole.password, **target.environment()}
        project = stack.enter_context(
            workspace(tools, proxy.kubeconfig, PULUMI_STACK=stage.STACK, **secrets)
        )
        stage.create_prerequisites(api)
        stage.create_stack(api, project, pihole, target.settings())
        witness = Witness(stage.port(plane), plane.token("admin"), stage.authority(plane))
        stack.enter_context(witness.watching())
        record_witness = RecordWitness(lambda: pihole.lines)
        stack.enter_context(record_witness.watching())
        tenant = stage.create_tenant(plane, api)
        attacker = Attacker(tenant, child(rng), Loot(forbidden=stage.FORBIDDEN))
        attacker.prepare()
        world = World(api, child(rng))
        world.populate()
        watchers = Replicas(project, log_folder, rng)
        chaos = Chaos(
            *(plane, proxy, project, faults, world, watchers),
            *(witness, record_witness, attacker, target, Team(project, log_folder), rng),
        )
        return play(chaos, seconds)


def play(chaos: Chaos, seconds: float) -> list[str]:
    """Go through the phases of a run, and return what is wrong."""
    chaos.deploy()
    if problems := chaos.try_limits():
        return problems
    chaos.fail_everything(seconds)
    check_runs(chaos.replicas, seconds)
    with chaos.replicas.running(2, APPROVABLE, elected=True):
        settled = chaos.settle()
    return conclude(chaos, settled=settled)


def check_runs(watchers: Replicas, seconds: float) -> None:
    """Print how the runs have ended so far, and exit if they are too few to prove anything."""
    runs = logs.count_runs(watchers.logs)
    print_line(f"runs during the faults: {format_counts(runs) or 'none'}")
    for line in logs.crashes(watchers.logs):
        print_line(line)
    if runs["started"] < seconds / 60:
        sys.exit("chaos: less than one run in a minute proves nothing: use an idle machine")


def child(rng: random.Random) -> random.Random:
    """Return a generator of its own, so that one part does not change what another one does."""
    return random.Random(rng.random())  # noqa: S311 - nothing secret


def conclude(chaos: Chaos, *, settled: bool) -> list[str]:
    """Print the report, and return what is wrong."""
    problems = chaos.disagreements()
    verdict, dns = chaos.target.verdict(chaos.witness.events()), chaos.record_judgement()
    for line in report(chaos, verdict, dns):
        print_line(line)
    if not settled:
        problems.insert(0, f"the cluster did not match the Ingresses within {SETTLE_SECONDS:g} s")
    problems += errors(verdict, dns, chaos.attacker.trespasses)
    if not problems:
        print_line(f"plan, live objects and state agree: {len(chaos.world.wanted)} hosts")
    return problems


def main() -> None:
    """Run to the end, or until Ctrl-C, which stops everything."""
    if TARGET not in TARGETS:
        sys.exit(f"chaos: CHAOS_TARGET is {TARGET!r}: set it to {' or '.join(TARGETS)}")
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    try:
        with logs.folder(print_line) as log_folder:
            if problems := run(SECONDS, SEED, TARGET, log_folder):
                for line in problems:
                    print_line(line)
                sys.exit(1)
    except KeyboardInterrupt:
        sys.exit("chaos: interrupted")
    except (ControlPlaneError, toolchain.ToolchainError) as error:
        sys.exit(f"chaos: {error}")


if __name__ == "__main__":
    main()
