"""Chooses an ending for a history, in which visitors may get in against the annotations."""

from dataclasses import replace

from tests.histories import steps
from tests.histories.choosing import UNDO
from tests.histories.steps import Apply, Up

_TEAM = {"sso-roles": "Devs, Ops", "sso-users": "ann@example.com"}
_PROTECTIONS = (
    {"sso": "true"},
    {"block-access": "true"},
    {"password-secret-ref": "door"},
    {"whitelist-emails": "eve@example.org"},
    {"rules": "- deny path /admin/*"},
    {"sso-roles": "Ops", "rules": "- deny country DE"},
    _TEAM,
)
_FLAW = {"tunnel-name": ""}


def choose_ending(random, history):
    """Return further steps for a history; none if it has an operator, and so no dashboard."""
    if isinstance(history[0], steps.UseOperator):
        return []
    earlier = [step for step in history if isinstance(step, Apply) and step.ingress == "red/a"]
    source = replace([Apply("red/a"), *earlier][-1], annotations=random.choice(_PROTECTIONS))
    (choose,) = random.choices((_undo_protection, _edit_identifier, _refuse_take_over), (3, 1, 1))
    return choose(random, source)


def _choose_edit(random, source):
    edits = [edit for key in source.annotations for edit in UNDO[key]]
    return steps.Edit("a", *random.choice(edits))


def _undo_protection(random, source):
    """Open a host in the dashboard, mostly while it is kept or held."""
    no_removals = steps.Set({"maxRemovals": 0, "maxRemovalRatio": 0})
    events = (
        [replace(source, annotations=source.annotations | _FLAW)],
        [replace(source, annotations={})],
        [no_removals, steps.Delete("red/a")],
        [no_removals, steps.Deselect("red/a", source.annotations)],
        [steps.Leave(), steps.RenameRole()],
    )
    return [source, Up(acknowledge="a"), *random.choice(events), Up(), _choose_edit(random, source)]


def _edit_identifier(random, source):
    other = replace(source, annotations=random.choice(_PROTECTIONS))
    change = random.choice((other, _choose_edit(random, source)))
    return [source, Up(acknowledge="a"), steps.EditIdentifier("a"), change]


def _refuse_take_over(random, source):
    parts = random.choice(({}, {}, {"sso": True, "roles": ("Devs",)}, {"password": True}))
    return [
        steps.Create("i", parts, targets=("/ web.red.svc:80",)),
        Apply("red/i", source.annotations | _FLAW),
        Up(take_over="i"),
    ]
