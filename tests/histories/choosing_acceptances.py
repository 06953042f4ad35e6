"""Adds runs that accept findings to a history.

The steps come from a generator of their own, so that all other steps of the history stay.
"""

from tests.histories.steps import Apply, Edit, Fail, HideRegister, Kill, Up, UseOperator

_HOOK, _EVERYTHING = "allow path /admin", "allow path /*"


def with_acceptances(random, history):
    """Return a history in which many deployments are followed by one that accepts its findings."""
    woven = []
    for step in history:
        woven.append(step)
        if isinstance(step, Up) and random.random() < 0.5:
            woven.append(Up(step.stack, accept=random.choice(("new", "new", "new", "used"))))
    return woven if isinstance(history[0], UseOperator) else [*woven, *_choose_ending(random)]


def _choose_ending(random):
    """Return an accepted rule from the dashboard, which then grows, ends or returns."""
    writes = random.randrange(3)
    luck = [], [], [Kill(writes)], [Fail(writes, 500)]
    # Only the register can keep an acceptance.
    ending = [HideRegister(is_hidden=False), Up()]
    ending += [
        Apply("red/g", {"sso-roles": "Ops"}),
        Up(acknowledge="g"),
        Edit("g", "rules", (_HOOK,)),
    ]
    ending += [Up(), *random.choice(luck), Up(accept="new")]
    for _ in range(2):
        rules = random.choice(((), (_HOOK,), (_HOOK, _EVERYTHING)))
        ending += [Edit("g", "rules", rules), *random.choice(luck), Up(accept="used")]
    return ending
