"""A shared first run must be the run that the test would have made."""

from copy import deepcopy

import pytest

from tests.histories.luck import Luck
from tests.histories.steps import Fail
from tests.support.first_runs import read_contents
from tests.support.rebuilding import new_lab


def deploy_in_new_lab(word, prepare=lambda _lab: None):
    """Return whether pic has really run, what it has left, and what the next run does."""
    with new_lab() as lab:
        lab.expose(word, dns=True, sso_roles="Ops")
        prepare(lab)
        writes = []
        lab.site.note = writes.append
        first = deepcopy((lab.up(), read_contents(lab.site)))
        has_run = bool(writes)
        lab.expose(word, dns=True, block_access="true")
        return has_run, first, lab.up().report["changed"], lab.server.routes


def test_a_copy_equals_the_run_that_it_replaces():
    has_run, *original = deploy_in_new_lab("copied")
    has_run_again, *copy = deploy_in_new_lab("copied")

    assert (has_run, has_run_again) == (True, False)
    assert copy == original


DIFFERENCES = {
    "object": lambda lab: lab.expose("other"),
    "setting": lambda lab: lab.settings.update(defaultLogin=True),
    "variable": lambda lab: lab.site.environment.update(LOG_LEVEL="debug"),
    "time": lambda lab: lab.site.pause(hours=1),
    "role": lambda lab: lab.server.store.role("home", "Guests"),
    "version": lambda lab: setattr(lab.server, "version", (1, 18)),
    "permission": lambda lab: lab.server.forbid("listAccessTokens"),
    "fault": lambda lab: setattr(lab.server, "luck", Luck(Fail(after=99, status=500))),
    "observer": lambda lab: setattr(lab.server, "watch", lambda _moment: None),
    "method": lambda lab: setattr(lab.site, "send", lab.site.send),
}


@pytest.mark.parametrize("difference", DIFFERENCES.values(), ids=DIFFERENCES)
def test_a_lab_that_differs_makes_its_own_run(difference):
    deploy_in_new_lab("usual")

    assert deploy_in_new_lab("usual", difference)[0]


@pytest.mark.usefixtures("monkeypatch")
def test_a_test_that_can_patch_makes_its_own_run():
    assert [deploy_in_new_lab("patched")[0] for _ in range(2)] == [True, True]
