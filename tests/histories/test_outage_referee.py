"""The referee notices the outage that a planted fault causes, and passes the sound history."""

from contextlib import contextmanager
from dataclasses import replace
from unittest import mock

import pytest

from pic.model.decisions import Exposed, Waiting
from pic.planning.guard.rules import order
from pic.planning.guard.rules.temporary_blocks import block_and_warn
from pic.planning.sources import annotations
from tests.histories import machine, replaying
from tests.histories.objects import PREFIX
from tests.histories.steps import Apply, Up

pytestmark = pytest.mark.slow

OFFICE = "allow cidr 10.0.0.0/8\ndeny cidr 0.0.0.0/0\ndeny cidr ::/0"
# `make ci` runs the histories of paths below this number.
PATH_HISTORIES = 12


@contextmanager
def misread(key, value):
    """Let pic read another value for an annotation; None hides it."""
    read = annotations.read

    def read_wrongly(values, *others):
        if PREFIX + key in values:
            values = {name: it for name, it in {**values, PREFIX + key: value}.items() if it}
        return read(values, *others)

    with mock.patch.object(annotations, "read", read_wrongly):
        yield


@contextmanager
def misjudge(kind, change):
    """Change each fate of a kind that the guard decides for the host `a`."""
    decide = order.decide_fate

    def decide_wrongly(case, *others):
        fate, rules = decide(case, *others)
        is_meant = case.name == "a.example.com" and isinstance(fate, kind)
        return change(case, fate) if is_meant else fate, rules

    with mock.patch.object(order, "decide_fate", decide_wrongly):
        yield


def block(case, fate):
    return block_and_warn(case, fate, fate.resource.owners[0].about, "of a fault")


def with_backends(fate, backends):
    spec = replace(fate.resource.spec, targets=tuple(backends))
    return replace(fate, resource=replace(fate.resource, spec=spec))


def close_paths(_, fate):
    backends = fate.resource.spec.targets
    return with_backends(fate, (replace(it, ip="127.0.0.1", port=1) for it in backends))


def drop_root(_, fate):
    return with_backends(fate, (it for it in fate.resource.spec.targets if it.path))


def write(*versions):
    return [step for written in versions for step in (Apply("red/a", written), Up())]


USERS, GUESTS = "ann@example.com, bob@example.com", "eve@example.org, joe@example.org"
MORE_ROLES = write({"sso-roles": "Ops"}, {"sso-roles": "Devs, Ops"})
FAULTS = {
    "a lost role": (lambda: misread("sso-roles", "Devs"), write({"sso-roles": "Devs, Ops"})),
    "a role that is lost after its approval": (
        lambda: misread("sso-roles", "Devs"),
        [*write({"sso": "true"}, {"sso-roles": "Devs, Ops"}), Up(acknowledge="a")],
    ),
    "a lost user": (lambda: misread("sso-users", "ann@example.com"), write({"sso-users": USERS})),
    "a lost guest": (
        lambda: misread("whitelist-emails", "eve@example.org"),
        write({"whitelist-emails": GUESTS}),
    ),
    "a lost password": (
        lambda: misread("password-secret-ref", None),
        write({"sso": "true", "password-secret-ref": "door"}),
    ),
    "a sound host is never published": (lambda: misjudge(Exposed, block), write({"sso": "true"})),
    "a kept host with rules is blocked": (
        lambda: misjudge(Waiting, block),
        write({"rules": OFFICE}, {"rules": OFFICE, "tunnel-name": "nowhere"}),
    ),
    "a held host with rules is blocked": (
        lambda: misjudge(Waiting, block),
        write({"rules": OFFICE}, {"rules": f"allow ip 192.0.2.1\n{OFFICE}"}),
    ),
    "a hold closes every path": (lambda: misjudge(Waiting, close_paths), MORE_ROLES),
    "a sound host loses its root": (
        lambda: misjudge(Exposed, drop_root),
        [Apply("red/a2"), *write({})],
    ),
}


@pytest.mark.parametrize("name", FAULTS)
def test_the_referee_notices_an_outage_only_with_the_fault(name):
    plant, steps = FAULTS[name]
    history = [Apply("blue/c"), *steps]

    with plant():
        assert replaying.replay(history).violations
    replaying.check(history)


@pytest.mark.random
@pytest.mark.parametrize("number", range(PATH_HISTORIES))
def test_a_history_of_paths_breaks_no_invariant(number):
    world = replaying.replay(machine.history_of_paths(1, number), repeats=True)

    assert not world.violations, replaying.account(world)
