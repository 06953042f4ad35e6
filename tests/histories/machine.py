"""Makes numbered histories from a seed, runs them, and counts what has happened."""

from collections import Counter
from dataclasses import dataclass, field
from random import Random

from tests.histories import choosing, replaying, troubles
from tests.histories.choosing_edits import EditChooser, with_explicit
from tests.histories.choosing_protection import ProtectionChooser
from tests.histories.choosing_reach import ReachChooser
from tests.histories.choosing_revocations import RevocationChooser
from tests.histories.choosing_widenings import WideningChooser
from tests.histories.steps import Settle

STEPS = 30
# An edit of many hosts takes a step for each, so this makes about as many runs.
STEPS_OF_WIDENINGS = 50
# A host has to be deployed, and then kept or held, before an edit counts.
STEPS_OF_REVOCATIONS = 40
# Each has a module `choosing_TOPIC`.
TOPICS = ("reach", "protection", "edits", "widenings", "revocations")


@dataclass
class Tally:
    """What a search has done.

    Attributes:
        found: The histories that have each kind of violation, each up to that violation.
        numbers: The numbers of those histories.
        edits: As `Edits.outcomes`.
    """

    histories: int = 0
    counts: Counter = field(default_factory=Counter)
    excused: Counter = field(default_factory=Counter)
    found: dict = field(default_factory=dict)
    numbers: dict = field(default_factory=dict)
    edits: Counter = field(default_factory=Counter)

    def add(self, other):
        self.histories += other.histories
        self.counts += other.counts
        self.excused += other.excused
        self.edits += other.edits
        for kind, histories in other.found.items():
            self.found.setdefault(kind, []).extend(histories)
            self.numbers.setdefault(kind, []).extend(other.numbers[kind])


def history(seed, number, *, gateways=False, watcher=False, topics=TOPICS):
    """Return the steps of a history, which depend on nothing but the arguments.

    With all `topics`, every fifth history dwells on widenings under `pic:autoApprove`. Another
    fifth take access away from kept and held hosts. Of the others, two in seven dwell on ordinary
    edits. Every third of the remaining ones dwells on protection that may not be in force, and the
    rest, if their number is odd, on what strangers reach. The topic `edits` brings that setting to
    a third of the histories that lack it.
    """
    random = Random(f"{seed} {number}")  # noqa: S311 - it chooses steps
    chooser, length = choosing.Chooser, STEPS
    if "widenings" in topics and number % 5 == 3:
        chooser, length = WideningChooser, STEPS_OF_WIDENINGS
    elif "revocations" in topics and number % 5 == 4:
        chooser, length = RevocationChooser, STEPS_OF_REVOCATIONS
    elif "edits" in topics and number % 7 in (1, 4):
        chooser = EditChooser
    elif "protection" in topics and number % 3 == 2:
        chooser = ProtectionChooser
    elif "reach" in topics and number % 2:
        chooser = ReachChooser
    chosen = choosing.history(random, length, gateways=gateways, chooser=chooser)
    chosen = troubles.woven(random, chosen)
    if watcher:
        chosen = choosing.watched(random, chosen)
    if "edits" in topics and random.random() < (0.75 if chooser is EditChooser else 0.17):
        chosen = with_explicit(random, chosen)
    return [*chosen, Settle()]


def run(seed, number, *, gateways=False, watcher=False):
    """Run one history to its end."""
    found = {}
    with replaying.new_world(repeats=True) as world:
        for step in history(seed, number, gateways=gateways, watcher=watcher):
            world.do(step)
            for violation in world.violations:
                found.setdefault(violation.kind, [[*world.history]])
    numbers = {kind: [number] for kind in found}
    referee = world.referee
    counts = world.counts + referee.met
    return Tally(1, counts, referee.excused, found, numbers, referee.edits.outcomes)


def search(seed, numbers, *, goes_on=False, gateways=False, watcher=False):
    """Run some histories, up to the first that breaks an invariant unless it `goes_on`."""
    tally = Tally()
    for number in numbers:
        tally.add(run(seed, number, gateways=gateways, watcher=watcher))
        if tally.found and not goes_on:
            break
    return tally
