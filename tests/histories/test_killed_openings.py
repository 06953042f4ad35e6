"""The next run finishes the removal of a login that a killed run has begun."""

import pytest

from tests.histories import dashboard
from tests.histories.luck import Luck
from tests.histories.steps import Kill
from tests.support.rebuilding import WAYS, host, new_lab

WORDS = "a", "b"


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.expose("c")
        yield lab


def kill_while_opening(lab, way="own"):
    """Approve the end of two logins, and kill the run after it has written the register."""
    for word in WORDS:
        lab.expose(word, way, sso="true")
    assert lab.up().code == 0
    for word in WORDS:
        lab.expose(word, way)
    flag = "--acknowledge=" + ",".join(held["digest"] for held in lab.up().report["held"])
    kill(lab, flag)
    return flag


def kill(lab, *flags):
    lab.server.luck = Luck(Kill(0, "write"))
    assert lab.up(*flags).code is None
    lab.server.luck = Luck()
    assert list_reach(lab) == ["login"] * 2


def list_reach(lab):
    return [lab.server.reach(host(word)) for word in WORDS]


@pytest.mark.parametrize("repeats_digests", [False, True])
def test_the_approval_still_counts(lab, repeats_digests):
    flag = kill_while_opening(lab)

    run = lab.up(*[flag] * repeats_digests)

    assert (run.code, list_reach(lab)) == (0, ["open"] * 2)


@pytest.mark.slow
@pytest.mark.parametrize("way", WAYS)
def test_it_counts_for_each_source_and_after_a_second_kill(lab, way):
    kill_while_opening(lab, way)
    kill(lab)

    assert (lab.up().code, list_reach(lab)) == (0, ["open"] * 2)


def test_an_undone_edit_keeps_the_login_and_needs_a_new_approval(lab):
    kill_while_opening(lab)
    lab.expose("a", sso="true")
    assert (lab.up().code, list_reach(lab)) == (0, ["login", "open"])

    lab.expose("a")
    assert (lab.up().code, list_reach(lab)) == (8, ["login", "open"])


def test_the_host_goes_with_its_ingress(lab):
    kill_while_opening(lab)
    lab.site.delete("Ingress", "red", "a")

    assert (lab.up().code, list_reach(lab)) == (0, ["nothing", "open"])


def test_a_later_login_from_the_dashboard_is_not_taken_for_a_leftover(lab):
    kill_while_opening(lab)
    lab.up()
    dashboard.edit(lab.server, host("a"), "sso", True)  # noqa: FBT003

    assert (lab.up().code, list_reach(lab)) == (8, ["login", "open"])
