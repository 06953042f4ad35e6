"""Adds shared and changed addresses, former names and quick rollbacks to a history.

The steps come from a generator of their own, so that all other steps of the history stay.
"""

from tests.histories import steps
from tests.histories.choosing_edits import EXPLICIT
from tests.histories.pangolin import ANN, NAMESAKE, NAMESAKE_USERNAME
from tests.histories.steps import Apply, ChangeAddress, Edit, Namesake, RenameRole, Up

_ANN, _ANNA, _BOB = "ann@example.com", "anna@example.com", "bob@example.com"
_USERS = (
    *(_ANN, _ANNA, _BOB, NAMESAKE_USERNAME, f"#{ANN}", f"#{NAMESAKE}"),
    *(f"{_ANN}, {_BOB}", f"{_ANNA}, {_BOB}", f"{_BOB}, {NAMESAKE_USERNAME}"),
    *(f"{_ANN}, {NAMESAKE_USERNAME}", f"{_ANN}, {_ANNA}", f"Ann@Example.com, {_BOB}"),
)
_EVENTS = (
    *(Namesake(), Namesake(), steps.Leave()),
    *(ChangeAddress(_ANN, _ANNA), ChangeAddress(_ANN, _ANN), ChangeAddress(_BOB, _ANN)),
)
_DEVS, _NO_ADMIN = {"sso-roles": "Devs"}, {"rules": "- deny path /admin/*"}
_OFFICE, _HOOK = {"rules": "- allow cidr 10.0.0.0/8"}, {"rules": "- allow path /admin/*"}
# Each is an access, and the edit of it that fails.
_FAILING = (
    (_DEVS | _OFFICE, _DEVS | _HOOK),
    (_DEVS, _DEVS | _HOOK),
    (_DEVS | _NO_ADMIN, _DEVS | {"rules": "- deny country DE"}),
    ({}, {"rules": "- deny country NL"}),
    (_DEVS, {"sso-roles": "Devs, Ops"}),
    (_DEVS | _OFFICE, {"sso-roles": "Ops"} | _HOOK),
    ({"sso-users": _ANN}, {"sso-users": _BOB}),
    ({"whitelist-emails": "eve@example.org"}, {"whitelist-emails": "joe@example.org"}),
    (_DEVS, _DEVS | {"password-secret-ref": "door"}),
)


def with_accounts(random, history):
    """Return a history with further steps, unless it has an operator, and so no dashboard."""
    if isinstance(history[0], steps.UseOperator):
        return history
    woven = [*history]
    # An early event meets the lists, the holds and the bad luck of the history's own theme.
    if random.random() < 0.4:
        woven.insert(random.randrange(1, len(woven)), random.choice(_EVENTS))
    if EXPLICIT not in woven and random.random() < 0.5:
        woven.append(EXPLICIT)
    # The first has a past in most histories, and the second in few.
    ingress = random.choice(("red/a", "red/g"))
    for choose in (random.choice((_share_address, _change_users, _write_old_name)), _roll_back):
        woven += choose(random, ingress)
    return woven


def _deploy(random, ingress, annotations, approval=0.4):
    acknowledge = ingress[-1] if random.random() < approval else ""
    return [Apply(ingress, annotations), Up(acknowledge=acknowledge)]


def _share_address(random, ingress):
    """Give a listed address a second account, which the dashboard or the list then names."""
    coming = _deploy(random, ingress, {"sso-users": f"{_ANN}, {_BOB}"}, approval=1)
    coming += [Namesake(), *[Up()] * random.randrange(2)]
    if random.random() < 0.6:
        users = random.choice(((NAMESAKE_USERNAME, _BOB), (_ANN, NAMESAKE_USERNAME, _BOB)))
        coming += [Edit(ingress[-1], "users", users), Up(full=True)]
    for users in random.sample(_USERS, 2):
        coming += _deploy(random, ingress, {"sso-users": users})
    return coming


def _change_users(random, ingress):
    """Let accounts and a list change in any order."""
    coming = _deploy(random, ingress, {"sso-users": random.choice(_USERS[6:])}, approval=1)
    for event in random.sample(_EVENTS, 3):
        coming.append(event)
        if random.random() < 0.5:
            coming += _deploy(random, ingress, {"sso-users": random.choice(_USERS)})
        elif random.random() < 0.7:
            coming.append(Up())
    return coming


def _write_old_name(random, ingress):
    """Remove a member who has got another name, perhaps during a hold, and restore the list."""
    key, both, other, rename = random.choice(
        (
            ("sso-roles", "Devs, Ops", "Devs", RenameRole()),
            ("sso-users", f"{_ANN}, {_BOB}", _BOB, ChangeAddress(_ANN, _ANNA)),
        )
    )
    whole = {key: both} | random.choice(({}, _NO_ADMIN))
    coming = [*_deploy(random, ingress, whole, approval=1), rename, Up()]
    coming += [Apply(ingress, {key: other}), Up(), *_deploy(random, ingress, whole)]
    return [*coming, random.choice((RenameRole(), Namesake())), Up()]


def _roll_back(random, ingress):
    """Undo an edit straight after the run that has failed to write it."""
    old, new = random.choice(_FAILING)
    writes = random.choice((0, 0, 1, 2))
    luck = random.choice((steps.Fail(writes, 500), steps.Fail(writes, 500), steps.Kill(writes)))
    edit, run = _deploy(random, ingress, new, approval=0.7)
    return [*_deploy(random, ingress, old, approval=1), edit, luck, run, Apply(ingress, old), Up()]
