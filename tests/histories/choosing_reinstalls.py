"""Adds a Pangolin that is installed again, with other ids for its roles, to a history.

The steps come from a generator of their own, so that all other steps of the history stay.
"""

from tests.histories import steps
from tests.histories.steps import Apply, Reinstall, RenameRole, Up

_LISTS = ("Ops", "Ops", "Devs", "Devs, Ops")


def with_reinstall(random, history):
    """Return a history with further steps, unless it has an operator, and so no roles."""
    if isinstance(history[0], steps.UseOperator):
        return history
    woven = [*history]
    # An early one meets the lists, the holds and the bad luck of the history's own theme.
    if random.random() < 0.4:
        woven.insert(random.randrange(1, len(woven)), Reinstall())
    ingress = random.choice(("red/a", "red/g"))
    woven += [Apply(ingress, {"sso-roles": random.choice(_LISTS)}), Up(acknowledge=ingress[-1])]
    woven += random.choice(([], [], [RenameRole(), Up()]))
    woven.append(Reinstall())
    writes = random.randrange(4)
    woven += random.choice(([], [], [steps.Kill(writes), Up()], [steps.Fail(writes, 500), Up()]))
    return [*woven, Up()]
