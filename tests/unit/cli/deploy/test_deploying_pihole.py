"""Tests what a deployment reports if Pi-hole did not answer."""

import argparse
from dataclasses import replace

import pytest

from pic.cli.deploy import conclusion
from pic.core import logs
from pic.core.errors import PiholeError, TargetError
from pic.engine.outcome.events import DeployResult, Outcome
from pic.model.notices import Held, Verdict
from pic.model.read_failures import ReadFailure, UnresponsiveTarget
from pic.settings.targets import TargetName
from tests.support.deploying import Capture
from tests.support.fakes import unchanged_context
from tests.support.wording import says

UNREACHABLE = PiholeError("Pi-hole does not answer")
OPTIONS = argparse.Namespace(log_format=None, verbose=False)


@pytest.mark.parametrize("outcome", [None, Outcome()], ids=["no engine", "engine"])
def test_a_run_without_an_answer_of_pi_hole_does_the_rest_and_then_fails(
    capsys: Capture, outcome: Outcome | None
) -> None:
    context = unchanged_context()

    with pytest.raises(PiholeError) as caught:
        conclusion.report_result(
            conclusion.Output(OPTIONS, {}),
            context,
            DeployResult(context.changes, outcome, {"pihole": UNREACHABLE}),
        )

    out = capsys.readouterr().out
    assert (caught.value, out == "") == (UNREACHABLE, outcome is None)
    assert says(out)


def test_a_terminal_gets_the_reason_once(capsys: Capture, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("sys.stderr.isatty", lambda: True)
    logs.configure(None, logs.INFO)
    usual = unchanged_context()
    settings = replace(usual.settings, targets=(TargetName.PIHOLE,))
    context = replace(
        usual,
        config=replace(usual.config, settings=settings),
        snapshot=replace(usual.snapshot, unread={"pihole": UnresponsiveTarget("", UNREACHABLE)}),
        plan=replace(usual.plan, unread=(ReadFailure("pihole", UNREACHABLE),)),
    )
    held = Held(
        "a.example.com",
        Verdict.WEAKENED,
        "prod",
        old="login",
        new="public",
        ends_as_public=True,
        reason="why",
        digest="0123abcd",
    )
    result = DeployResult(replace(usual.changes, held=(held,)), None, {"pihole": UNREACHABLE})

    with pytest.raises(TargetError) as caught:
        conclusion.report_result(conclusion.Output(OPTIONS, {}), context, result)

    assert f"{capsys.readouterr().err}{caught.value}".count(str(UNREACHABLE)) == 1
