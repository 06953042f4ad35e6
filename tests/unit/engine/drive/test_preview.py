"""Tests how a preview gets a whole answer from an engine that stops at each failure."""

import pytest

from pic.core.errors import EngineError
from pic.engine.drive.preview import ATTEMPTS_WITH_NEW_HOSTS, run_preview
from pic.engine.outcome.events import Outcome
from tests.support.deployed import URN, A, B, C, make_context, make_state, urn, wanted
from tests.support.driving import whole_pass
from tests.support.fakes import FakeEngine, unchanged_context


def rejecting(operation, resource):
    return Outcome(
        steps={operation: [resource]}, failed_urns=[resource], errors={resource: ["denied"]}
    )


def deployed(*hosts):
    return whole_pass(unchanged_context(*hosts), make_state(*map(wanted, hosts)))


def declared(engine):
    return [sorted(it[1]) for it in engine.log if it[0] == "preview"]


def test_a_removal_behind_a_failure_is_found_and_the_failed_host_is_not_removed(tmp_path):
    rest = Outcome(steps={"delete": [urn(A)], "replace": [urn(B)]})
    engine = FakeEngine(tmp_path, {}, None, rejecting("update", urn(A)), rest)

    outcome = run_preview(engine, deployed(A, B)).outcome

    assert declared(engine) == [[A, B], [B]]
    assert outcome.list_hosts("delete", "replace") == (B,)
    assert [(it.host, it.message) for it in outcome.failures] == [(A, "denied")]


@pytest.mark.parametrize("operation", ["create-replacement", "delete"])
def test_a_removal_that_fails_is_still_a_removal(tmp_path, operation):
    engine = FakeEngine(tmp_path, {}, None, rejecting(operation, urn(A)), Outcome())

    assert run_preview(engine, deployed(A, B)).outcome.list_hosts(operation) == (A,)


def test_a_failure_that_cannot_be_left_out_gives_no_answer(tmp_path):
    failure = rejecting("update", f"{URN}pulumi:providers:kubernetes::cluster")
    engine = FakeEngine(tmp_path, {}, None, failure, failure)

    with pytest.raises(EngineError, match="denied"):
        run_preview(engine, deployed(A), [urn(A)])


def test_many_rejected_new_hosts_take_few_attempts(tmp_path):
    new = [f"h{number}.example.com" for number in range(9)]
    context = make_context((), tuple(map(wanted, [A, *new])))
    failures = [rejecting("create", urn(host)) for host in new[:ATTEMPTS_WITH_NEW_HOSTS]]
    engine = FakeEngine(tmp_path, {}, None, *failures)

    answer = run_preview(engine, whole_pass(context, make_state(wanted(A))))

    assert declared(engine)[ATTEMPTS_WITH_NEW_HOSTS:] == [[A]]
    assert answer.skipped == set(new)


def test_only_stale_hosts_are_refreshed_and_one_of_them_fails_alone(tmp_path):
    answers = (
        rejecting("refresh", urn(A)),
        Outcome(steps={"create": [urn(B)]}),
        Outcome(steps={"delete": [urn(A), urn(B)], "update": [urn(C)]}),
    )
    engine = FakeEngine(tmp_path, {}, None, *answers)

    outcome = run_preview(engine, deployed(A, B, C), [urn(A), urn(B)]).outcome

    assert [it[1:] for it in engine.log if it[0] == "refreshed targets"] == [(A, B), (B,)]
    assert declared(engine) == [[A, B], [B], [C]]
    assert (outcome.changed, outcome.failed_urns) == ({"create": 1, "update": 1}, [urn(A)])
