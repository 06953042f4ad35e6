"""Tests when a chain counts as showing a notice or a stop."""

from pic.model.notices import Reason, Stop
from pic.model.problems import HostProblem, Link, ReadyState, State
from pic.planning.explain.steps import Step, is_shown, make_suspect_step

STOP = Stop(Reason.BACKEND_NOT_FOUND, "the Service is missing")


def test_a_link_shows_the_stop_that_it_repeats_in_whatever_words():
    problem = HostProblem(Link.SERVICE, ReadyState.ERROR, "other words", repeats=STOP)

    assert is_shown(STOP, [problem])
    assert is_shown(STOP, [Step(Link.SERVICE, State.REMARK, "other words", repeats=STOP)])


def test_equal_words_alone_do_not_show_a_stop():
    assert not is_shown(STOP, [make_suspect_step(Link.SERVICE, STOP.message)])
