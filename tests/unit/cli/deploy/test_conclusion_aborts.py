"""A run that ends early counts a change as done only if the engine has taken its last step."""

import json

import pytest

from pic.engine.outcome.events import AbortedError, DeployResult, Outcome
from pic.planning.changes import Changes
from pic.watch.runner import faults, run_report
from tests.histories import adapter, dashboard
from tests.histories.applier import NOT_REPLACEABLE, StepError
from tests.histories.luck import Luck
from tests.histories.steps import Fail
from tests.support.deployed import A, B, make_live, urn, wanted
from tests.support.events import failure_event, message_event, step_event, taken_events
from tests.support.fake_cli import CliAnswer, FakeCli, empty_program, make_engine
from tests.support.rebuilding import host, new_lab
from tests.support.wording import says

ABORT = message_event("error", "the engine gives up")
END = message_event("error", "update failed")
WRITE = Changes("prod", "cluster", created=(wanted(A), wanted(B)))
REMOVAL = Changes("prod", "cluster", created=(wanted(A),), removed=(make_live(wanted(B)),))


@pytest.mark.parametrize("cause", ["is invalid", 'namespaces "prod" not found'])
@pytest.mark.parametrize(
    ("changes", "events", "unfinished"),
    [
        (WRITE, [], {B}),
        (WRITE, [step_event("update", urn(B))], {B}),
        (WRITE, [*taken_events("import", urn(B)), ABORT], {B}),
        (WRITE, [*taken_events("delete-replaced", urn(B)), ABORT], {B}),
        (WRITE, [*taken_events("update", urn(B)), ABORT], set()),
        (WRITE, [*taken_events("import", urn(B)), END], set()),
        (WRITE, [*taken_events("same", urn(B)), END], set()),
        (REMOVAL, [*taken_events("import", urn(B)), END], {B}),
        (REMOVAL, [*taken_events("delete", urn(B)), END], set()),
    ],
)
def test_after_a_failure_each_change_needs_its_last_step(cause, changes, events, unfinished):
    outcome = Outcome()
    for line in (failure_event(A), message_event("error", cause, urn(A)), *events):
        outcome.add_line(line)

    result = DeployResult(changes, outcome)

    assert result.unfinished == unfinished
    assert result.is_whole == (bool(outcome.pardoned) and not unfinished)


def test_an_aborted_engine_hands_over_what_it_has_done():
    events = "\n".join([*taken_events("create", urn(A)), ABORT])

    with pytest.raises(AbortedError) as raised:
        make_engine(FakeCli(CliAnswer(events, code=255))).up(empty_program)

    assert raised.value.outcome.done == {A}


@pytest.mark.parametrize(("has_failure", "code"), [(False, 5), (True, 6)])
def test_an_aborted_run_names_what_it_has_left(monkeypatch, has_failure, code):
    class Replacing(adapter._Provider):  # noqa: SLF001 - a part of the tests
        """No plan asks for the replacement of an import, so this provider does."""

        def diff(self, old, inputs):
            return "replace" if inputs["host"] == host("b") else super().diff(old, inputs)

        def create(self, urn, inputs):
            if has_failure:
                raise StepError("the host is invalid")
            return super().create(urn, inputs)

    with new_lab() as lab:
        for word in "bcd":
            lab.expose(word, sso="true")
        lab.up()
        dashboard.edit(lab.server, "c", "password", value=True)
        lab.expose("a", namespace="blue")
        lab.expose("b", sso="true", block_access="true")
        lab.delete("c")
        lab.delete("d")
        with monkeypatch.context() as patch:
            patch.setattr(adapter, "_Provider", Replacing)
            run = lab.up()
        next_run = lab.up()

    left = [host(word) for word in "bcd"]
    assert (run.code, run.report["unfinished"]) == (code, left)
    assert run.report["changed"] == ({} if has_failure else {"create": 1})
    assert says(run.out + run.err, NOT_REPLACEABLE, *left)
    watched = run_report.parse(json.dumps(run.report), run.code)
    assert watched.temporary
    assert watched.failed_hosts.issuperset(left)
    assert faults.RUN in faults.find_run_faults(run.report, [])
    assert (next_run.code, next_run.report.get("unfinished")) == (8, None)


def test_a_run_that_goes_on_after_a_failure_has_done_the_others():
    with new_lab() as lab:
        lab.expose("c", dns=True)
        lab.expose("d", dns=True)
        lab.up()
        lab.expose("a")
        lab.expose("b", dns=True)
        lab.delete("d")
        lab.server.luck = Luck(Fail(after=0, status=400))
        run = lab.up()

    assert (run.code, run.report.get("unfinished")) == (6, None)
    assert says(run.err, host("a"))
