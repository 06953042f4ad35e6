"""Runs a history again, and makes one that breaks an invariant as short as it can be."""

import tempfile
from contextlib import contextmanager
from dataclasses import MISSING, fields, replace
from pathlib import Path

from tests.histories import steps
from tests.histories.site import Site
from tests.histories.world import World


@contextmanager
def new_world(*, repeats=False, namespaces=()):
    with tempfile.TemporaryDirectory(prefix="pic-history-") as folder:
        yield World(Site(Path(folder)), repeats=repeats, namespaces=namespaces)


def play(world, history, until=""):
    """Do the steps and settle; or do them only up to a violation of the kind `until`."""
    is_settled = until or history[-1:] == [steps.Settle()]
    for step in history if is_settled else [*history, steps.Settle()]:
        world.do(step)
        if any(it.kind == until for it in world.violations):
            break
    return world


def replay(history, until="", *, repeats=False):
    with new_world(repeats=repeats) as world:
        return play(world, history, until)


def check(history):
    """Fail with the trace if a history breaks an invariant. This is a regression test."""
    world = replay(history)
    assert not world.violations, account(world)


def account(world):
    return "\n".join([*world.trace, "", as_text(world.history), *map(str, world.violations)])


def minimised(history, kind):
    """Return a history from which nothing can be left out without losing a kind of violation."""

    def shown(candidate):
        world = replay(candidate, kind, repeats=True)
        return world.history if any(it.kind == kind for it in world.violations) else None

    # The last step shows the violation, so it stays.
    for size in (6, 3, 1, 1):
        at = len(history) - 1 - size
        while at >= 0:
            history = shown([*history[:at], *history[at + size : -1], history[-1]]) or history
            at = min(at, len(history) - 1) - size
    at = 0
    while at < len(history):
        candidates = ([*history[:at], it, *history[at + 1 :]] for it in _simpler(history[at]))
        simpler = next(filter(None, map(shown, candidates)), None)
        history, at = (simpler, at) if simpler else (history, at + 1)
    return history


def _simpler(step):
    for field in fields(step):
        value = getattr(step, field.name)
        if field.default is not MISSING and value != field.default:
            yield replace(step, **{field.name: field.default})
        for key in value if isinstance(value, dict) else ():
            yield replace(step, **{field.name: {k: it for k, it in value.items() if k != key}})


def as_text(history):
    return "\n".join(["[", *(f"    {it!r}," for it in history), "]"])


def from_text(text):
    """Return the history that `as_text` has printed."""
    return eval(text, vars(steps).copy())  # noqa: S307 - a developer's own file
