"""Makes numbered histories from a seed, runs them, and counts what has happened."""

import traceback
from collections import Counter
from dataclasses import dataclass, field
from random import Random

from tests.histories import choosing, replaying, troubles
from tests.histories.choosing_acceptances import with_acceptances
from tests.histories.choosing_accounts import with_accounts
from tests.histories.choosing_edits import EditChooser, with_explicit
from tests.histories.choosing_intrusions import choose_ending
from tests.histories.choosing_paths import choose_history
from tests.histories.choosing_protection import ProtectionChooser
from tests.histories.choosing_reach import ReachChooser
from tests.histories.choosing_reinstalls import with_reinstall
from tests.histories.choosing_revocations import RevocationChooser
from tests.histories.choosing_widenings import WideningChooser
from tests.histories.steps import Settle

STEPS = 30
# An edit of many hosts takes a step for each, so this makes about as many runs.
STEPS_OF_WIDENINGS = 50
# A host has to be deployed, and then kept or held, before an edit counts.
STEPS_OF_REVOCATIONS = 40
RUNS_OF_PATHS = 12
# Each has a module `choosing_TOPIC`.
TOPICS = (
    "reach",
    "protection",
    "edits",
    "widenings",
    "revocations",
    "intrusions",
    "accounts",
    "reinstalls",
    "paths",
    "acceptances",
)
CRASH = "the referee crashes"


@dataclass
class Tally:
    """What a search has done.

    Attributes:
        found: The histories that have each kind of violation, each up to that violation.
        numbers: The numbers of those histories.
        edits: As `Edits.outcomes`.
        crashes: The traceback of the referee, by the number of the history.
    """

    histories: int = 0
    counts: Counter = field(default_factory=Counter)
    excused: Counter = field(default_factory=Counter)
    found: dict = field(default_factory=dict)
    numbers: dict = field(default_factory=dict)
    edits: Counter = field(default_factory=Counter)
    crashes: dict = field(default_factory=dict)

    def count_histories(self, invariant):
        """Return how many histories break an invariant."""
        kinds = [kind for kind in self.numbers if kind.startswith(f"{invariant}:")]
        return len({number for kind in kinds for number in self.numbers[kind]})

    def add(self, other):
        self.histories += other.histories
        self.counts += other.counts
        self.excused += other.excused
        self.edits += other.edits
        self.crashes |= other.crashes
        for kind, histories in other.found.items():
            self.found.setdefault(kind, []).extend(histories)
            self.numbers.setdefault(kind, []).extend(other.numbers[kind])


def history(seed, number, *, gateways=False, watcher=False, topics=TOPICS):
    """Return the steps of a history, which depend on nothing but the arguments.

    With all `topics`, every fifth history dwells on widenings under `pic:autoApprove`. Another
    fifth take access away from kept and held hosts. Of the others, two in seven dwell on ordinary
    edits. Every third of the remaining ones dwells on protection that may not be in force, and the
    rest, if their number is odd, on what strangers reach. The topic `edits` brings that setting to
    a third of the histories that lack it, and `intrusions` gives half of all histories an ending.
    `accounts` adds steps about names and rollbacks to three in eleven, and changes no other step.
    `reinstalls` adds new ids for the roles to two others in eleven. `paths` replaces two in
    thirteen with `history_of_paths`. `acceptances` adds runs that accept findings to every fourth.
    """
    if "paths" in topics and number % 13 in (11, 12):
        return history_of_paths(seed, number)
    random = Random(f"{seed} {number}")  # noqa: S311 - it chooses steps
    chooser, length = _select_chooser(number, topics)
    chosen = choosing.history(random, length, gateways=gateways, chooser=chooser)
    chosen = troubles.woven(random, chosen)
    if watcher:
        chosen = choosing.watched(random, chosen)
    if "edits" in topics and random.random() < (0.75 if chooser is EditChooser else 0.17):
        chosen = with_explicit(random, chosen)
    if "intrusions" in topics and random.random() < 0.5:
        chosen = [*chosen, *choose_ending(random, chosen)]
    if "accounts" in topics and number % 11 in (2, 5, 10):
        chosen = with_accounts(Random(f"{seed} {number} accounts"), chosen)  # noqa: S311
    if "reinstalls" in topics and number % 11 in (3, 7):
        chosen = with_reinstall(Random(f"{seed} {number} reinstalls"), chosen)  # noqa: S311
    if "acceptances" in topics and number % 4 == 2:
        chosen = with_acceptances(Random(f"{seed} {number} acceptances"), chosen)  # noqa: S311
    return [*chosen, Settle()]


def history_of_paths(seed, number):
    """Return a history about mistakes beside sound paths, and about what pic imposes."""
    random = Random(f"{seed} {number} paths")  # noqa: S311 - it chooses steps
    return [*choose_history(random, RUNS_OF_PATHS), Settle()]


def _select_chooser(number, topics):
    if "widenings" in topics and number % 5 == 3:
        return WideningChooser, STEPS_OF_WIDENINGS
    if "revocations" in topics and number % 5 == 4:
        return RevocationChooser, STEPS_OF_REVOCATIONS
    if "edits" in topics and number % 7 in (1, 4):
        return EditChooser, STEPS
    if "protection" in topics and number % 3 == 2:
        return ProtectionChooser, STEPS
    if "reach" in topics and number % 2:
        return ReachChooser, STEPS
    return choosing.Chooser, STEPS


def run(seed, number, *, gateways=False, watcher=False):
    """Run one history to its end, or to a crash of the referee, which counts as a violation."""
    found, crashes = {}, {}
    with replaying.new_world(repeats=True) as world:
        for step in history(seed, number, gateways=gateways, watcher=watcher):
            try:
                world.do(step)
            except Exception as error:  # noqa: BLE001 - the other histories of a search go on
                found[f"{CRASH}: {type(error).__name__}"] = [[*world.history]]
                crashes[number] = traceback.format_exc()
            for violation in world.violations:
                found.setdefault(violation.kind, [[*world.history]])
            if crashes:
                break
    numbers = {kind: [number] for kind in found}
    referee = world.referee
    counts = world.counts + referee.met
    return Tally(1, counts, referee.excused, found, numbers, referee.edits.outcomes, crashes)
