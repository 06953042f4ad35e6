"""Tests the notices about all PangolinResources together."""

import pytest

from pic.model.notices import Notice, Reason, Ref
from tests.support.memories import entry
from tests.support.tenants import cluster, ingress, live, plan, settled
from tests.support.unworded import sentences, unworded
from tests.support.wording import says

HOSTS = [f"h{number}.example.com" for number in range(20)]


def notices(*more: str, given_up: str = "", limit: int = 20) -> tuple[Notice, ...]:
    """Plan 20 hosts that are live and some more; one may be live only."""
    objects = [live(host) for host in (*HOSTS, *filter(None, [given_up]))]
    known = [entry(host) for host in HOSTS]
    snapshot = cluster([ingress(*HOSTS, *more)], objects, known)
    return plan(snapshot, settled(operator_limit=limit)).notices


def warns_once(found: tuple[Notice, ...], count: int) -> bool:
    warning = Notice(Reason.TOO_MANY_HOSTS, Ref("Setting", "", "operatorLimit"), "")
    return unworded(found) == (warning,) and says(sentences(found), count, 20)


def test_twenty_hosts_are_not_too_many() -> None:
    assert notices() == ()


def test_more_than_twenty_hosts_are_reported_once() -> None:
    assert warns_once(notices("new.example.com", "newer.example.com"), 22)


def test_a_host_that_pic_gives_up_counts_because_pangolin_keeps_it() -> None:
    assert warns_once(notices(given_up="old.example.com"), 21)


@pytest.mark.parametrize("limit", [0, 21])
def test_the_limit_of_the_operator_can_be_set(limit: int) -> None:
    assert notices("new.example.com", limit=limit) == ()
