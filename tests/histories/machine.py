"""The Hypothesis state machine that makes histories and runs them."""

from collections import Counter
from contextlib import ExitStack
from dataclasses import dataclass, field
from random import Random

import hypothesis
from hypothesis import HealthCheck, Phase, stateful
from hypothesis import strategies as st

from tests.histories import replaying
from tests.histories.choosing import Chooser
from tests.histories.steps import Settle

STEPS = 30
# Into other draws Hypothesis mixes constants of the source, so each edit would change the sample.
_CHOICE = st.booleans()


@dataclass
class Tally:
    """What a search has done.

    Attributes:
        found: The histories that have each kind of violation, each up to that violation.
    """

    histories: int = 0
    counts: Counter = field(default_factory=Counter)
    excused: Counter = field(default_factory=Counter)
    found: dict = field(default_factory=dict)

    def add(self, other):
        self.histories += other.histories
        self.counts += other.counts
        self.excused += other.excused
        for kind, histories in other.found.items():
            self.found.setdefault(kind, []).extend(histories)


class _FoundError(BaseException):
    """Ends a search at once. `replaying` shortens a history with fewer runs than Hypothesis."""


class Histories(stateful.RuleBasedStateMachine):
    def __init__(self, tally, seed, count, *, goes_on):
        super().__init__()
        # Hypothesis runs more examples than histories are asked for.
        self._is_surplus = tally.histories >= count
        self._tally, self._seed, self._goes_on, self._found = tally, seed, goes_on, {}
        self._stack = ExitStack()
        self._world = self._stack.enter_context(replaying.new_world())

    @stateful.initialize(choice=_CHOICE)
    def begin(self, choice):
        self._chooser = Chooser(self._random(choice))

    @stateful.rule(choice=_CHOICE)
    def step(self, choice):
        if not self._is_surplus:
            self._do(self._chooser.next(self._random(choice)))

    def _random(self, choice):
        """Spread a choice: Hypothesis repeats most draws, which would make most histories alike."""
        place = self._seed, self._tally.histories, len(self._world.history)
        return Random(f"{choice} {place}")  # noqa: S311 - it chooses steps

    def _do(self, step):
        world = self._world
        world.do(step)
        for violation in world.violations:
            self._found.setdefault(violation.kind, [[*world.history]])

    def teardown(self):
        with self._stack:
            world = self._world
            if world.history:
                self._do(Settle())
                self._tally.add(Tally(1, world.counts, world.referee.excused, self._found))
        if self._found and not self._goes_on:
            raise _FoundError


def search(count, seed, *, goes_on=False):
    """Run some histories, up to the first that breaks an invariant unless it `goes_on`."""
    tally = Tally()
    settings = hypothesis.settings(
        # Some examples end before their first step, and are no history.
        max_examples=count + count // 5 + 5,
        # The first is `begin`.
        stateful_step_count=STEPS + 1,
        phases=[Phase.generate],
        suppress_health_check=list(HealthCheck),
        deadline=None,
        database=None,
    )
    machine = hypothesis.seed(seed)(lambda: Histories(tally, seed, count, goes_on=goes_on))
    try:
        stateful.run_state_machine_as_test(machine, settings=settings)
    except _FoundError:
        assert tally.found
    return tally
