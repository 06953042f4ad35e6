"""Tests that any one method lets a visitor in, so that no method joins a login unsaid."""

from itertools import chain, combinations, product

import pytest

from pic.model.access import LOCKS, Access
from pic.model.plan import HttpConfig, Resource, Spec
from pic.model.register import HostEntry
from pic.planning.hosts import weakening
from pic.planning.hosts.weakening import Posture

METHODS = ("sso", *LOCKS)
SETS = [frozenset(it) for it in chain.from_iterable(combinations(METHODS, n) for n in range(5))]


def posture(methods, stamp="apps/login 1 1", others=frozenset()):
    locks = dict.fromkeys(methods & LOCKS.keys(), stamp)
    return Posture("sso" in methods, Access(**locks), others)


def resource(of):
    spec = Spec(http=HttpConfig(sso=of.sso), access=of.access)
    return Resource("a.example.com", "apps", "a", (), {}, spec)


def methods_of(planned):
    return {*planned.spec.access.locks, *(["sso"] if planned.spec.http.sso else [])}


def test_exactly_the_methods_that_join_a_login_are_said() -> None:
    for before, after in product(SETS, SETS):
        said = {part for part, _ in weakening.weakened(posture(before), posture(after))}

        assert said == (after - before if before else set())


def test_while_a_method_waits_a_login_stays_and_gains_none() -> None:
    for before, after in product(SETS[1:], SETS[1:]):
        held = weakening.as_strict(resource(posture(after)), posture(before))

        assert methods_of(held) == (before & after or before)


@pytest.mark.parametrize("had", SETS[1:], ids=lambda it: "+".join(sorted(it)))
def test_a_login_that_is_dropped_stays_with_each_method_and_its_secret(had) -> None:
    before = posture(had)
    entry = HostEntry("a.example.com", "apps", "a", sso=before.sso, access=before.access)
    dropped = resource(Posture(sso=False, access=Access().ending(before.access)))

    assert weakening.with_login(dropped, entry).spec == resource(before).spec


def test_another_secret_for_the_same_method_weakens_nothing() -> None:
    before, after = posture({"password"}), posture({"password"}, "apps/other 2 7")

    assert weakening.phrases(before, after) == ()


def test_a_lock_that_others_have_set_is_a_login_too() -> None:
    before = posture(frozenset(), others=frozenset({"password"}))

    assert weakening.phrases(before, posture({"password"})) == ()
    assert weakening.phrases(before, posture({"sso", "pincode"})) == ("PIN added", "sso added")
    assert methods_of(weakening.as_strict(resource(posture({"sso"})), before)) == set()


def test_private_to_public_weakens_whatever_the_login_and_the_way_back_does_not() -> None:
    private = Posture(sso=True, access=Access(roles=("Devs",), private=True))
    public = Posture(sso=True, access=Access(roles=("Devs",)))

    assert weakening.phrases(private, public) == ("no longer private",)
    assert weakening.phrases(public, private) == ()
