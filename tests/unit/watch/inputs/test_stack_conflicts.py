"""Tests that a watcher notices when another stack gives up a host."""

from urllib.parse import parse_qs, urlsplit

import pytest

from pic.model.resource_id import ResourceId
from pic.watch.inputs.stack_conflicts import BUCKETS_A_CHECK, FOLLOW_UPS
from tests.support.api import REGISTER, ingress
from tests.support.hand_made import HandMade
from tests.support.publishing import HOST, publishing
from tests.unit.targets.pangolin_api.test_pangolin_api_stacks import as_theirs, give_away
from tests.unit.watch.test_evaluation_pangolin_api import evaluator_of

CHECKS = max(FOLLOW_UPS)


@pytest.fixture
def publisher(tmp_path):
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST, sso="true"))
        yield publisher


def waiting(publisher):
    """Give the host to another stack, and return an evaluator whose follow-ups are over."""
    ours = publisher.deploy().plan.register
    number = give_away(publisher)
    as_theirs(publisher, ours)
    publisher.remember(None)
    evaluator = evaluator_of(publisher)
    evaluator.evaluate()
    assert sum(evaluator.poll_rival_stacks() for _ in range(CHECKS)) == len(FOLLOW_UPS)
    return evaluator, ours, number


def test_a_lasting_conflict_costs_one_request_a_check_and_no_plan(publisher):
    evaluator, _, _ = waiting(publisher)
    evaluator.evaluate()
    publisher.api.requests.clear()
    publisher.server.log.clear()

    assert (evaluator.awaited_hosts, evaluator.poll_rival_stacks()) == ({HOST}, False)
    assert (len(publisher.api.requests), publisher.server.log) == (1, [])


def test_a_host_is_planned_once_the_other_register_and_then_pangolin_have_let_it_go(publisher):
    evaluator, ours, number = waiting(publisher)
    entry = ours.hosts[HOST]
    as_theirs(publisher, ours, gone="2000-01-01T00:00:00Z", gone_by="acknowledged")
    publisher.remember(None)

    assert evaluator.poll_rival_stacks()
    assert evaluator.evaluate()[1].resources == ()
    publisher.client.delete_resource(ResourceId(number))

    assert evaluator.poll_rival_stacks()
    [resource] = evaluator.evaluate()[1].resources
    assert (resource.key, evaluator.awaited_hosts) == (entry.key, frozenset())


def test_a_register_that_cannot_be_read_has_not_changed(publisher):
    evaluator, _, _ = waiting(publisher)
    publisher.api.refuse(REGISTER, 403, "you may not")

    assert not evaluator.poll_rival_stacks()


def test_no_other_conflict_makes_the_watcher_ask(publisher):
    HandMade.of(publisher.server)
    evaluator = evaluator_of(publisher)

    assert (evaluator.evaluate()[1].resources, evaluator.awaited_hosts) == ((), frozenset())


def test_many_buckets_are_read_in_turns(publisher):
    hosts = [f"h{at}.example.com" for at in range(120)]
    for at, host in enumerate(hosts):
        publisher.server.store.resource("home", name=host, fullDomain=host, niceId=f"pic-b-{at}")
    publisher.ingresses(ingress("web", *hosts))
    evaluator = evaluator_of(publisher)
    evaluator.evaluate()
    publisher.api.requests.clear()

    for _ in range(16 // BUCKETS_A_CHECK):
        evaluator.poll_rival_stacks()

    selectors = [
        parse_qs(urlsplit(it.path).query)["labelSelector"] for it in publisher.api.requests
    ]
    asked = [digit for [it] in selectors for digit in it.partition("(")[2].strip(")").split(",")]
    assert sorted(asked) == sorted("0123456789abcdef")
