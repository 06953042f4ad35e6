"""Tests that whatever stops an Ingress or a host has advice."""

import pytest

from pic.model.notices import Ignored, Reason, Verdict
from pic.report.advice.reasons import IGNORED_ADVICE, find_advice


@pytest.mark.parametrize("ignored", Ignored)
def test_each_reason_to_ignore_an_ingress_has_advice(ignored: Ignored) -> None:
    assert find_advice(str(ignored)) is IGNORED_ADVICE[ignored]


@pytest.mark.parametrize("reason", Reason)
def test_a_reason_has_the_advice_of_its_notice(reason: Reason) -> None:
    assert find_advice(str(reason)) is reason.advice


@pytest.mark.parametrize("verdict", Verdict)
def test_a_verdict_has_the_advice_on_what_is_held(verdict: Verdict) -> None:
    outside = verdict is Verdict.OUTSIDE

    expected = Reason.LEFT_OUTSIDE if outside else Reason.HELD
    assert find_advice(str(verdict)) is expected.advice
