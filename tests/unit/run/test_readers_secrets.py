"""Tests which Secrets a run and the watcher get, and what they make of a refusal."""

# ruff: noqa: S106 - made-up passwords are what this is about

import json
from dataclasses import replace

import pytest

from pic.cluster import listing
from pic.model.notices import Reason
from pic.model.published import DetailLevel
from pic.model.resource_id import ResourceId
from pic.run import readers
from pic.run.readers import ClusterReader, DetailReader, Reading
from pic.run.run_context import gather_context, read_in_detail
from pic.settings.parse import TargetName
from pic.watch.evaluation import SECRETS_A_CHECK, Evaluator
from pic.watch.inputs.store import ObjectStore
from tests.support.api import ingress
from tests.support.evaluators import refill
from tests.support.publishing import HOST, publishing
from tests.support.secrets import asked, path_of, put, secret

OPEN = "open.example.com"


@pytest.fixture
def publisher(tmp_path):
    with publishing(tmp_path, read_secrets=True) as publisher:
        publisher.ingresses(ingress("web", HOST, password_secret_ref="door"), ingress("open", OPEN))
        put(publisher.api, secret(password="sesame"))
        yield publisher


def transport_of(publisher):
    return listing.connect(publisher.config().settings, publisher.environment)


def gathered(publisher, **detail_reader):
    source = ClusterReader(
        transport_of(publisher), DetailReader(publisher.environment, **detail_reader)
    )
    return gather_context(publisher.config(), source)


def passwords(plan):
    return {it.host: it.spec.access and it.spec.access.password for it in plan.resources}


def reasons(plan):
    return {it.reason for it in plan.notices}


def test_a_run_gets_each_secret_of_its_own_sources_once(publisher):
    foreign = ingress("foreign", "d.example.com", password_secret_ref="other")
    foreign["spec"]["ingressClassName"] = "nginx"
    publisher.ingresses(
        ingress("web", HOST, password_secret_ref="door"),
        ingress("twin", "b.example.com", password_secret_ref="prod/door"),
        ingress("thief", "c.example.com", namespace="team", password_secret_ref="prod/vault"),
        foreign,
    )

    context = read_in_detail(publisher.read_context(), [ResourceId(1)], DetailLevel.WHOLE)

    assert asked(publisher.api) == ["prod/door"]
    assert passwords(context.plan) == dict.fromkeys((HOST, "b.example.com"), "prod/door uid-door 1")
    assert "sesame" not in repr(context.snapshot)


@pytest.mark.parametrize("others", [{"read_secrets": False}, {"targets": (TargetName.PANGOLIN,)}])
def test_without_the_setting_or_the_target_none_is_read(publisher, others):
    publisher.read_context(**others)

    assert asked(publisher.api) == []


def test_a_snapshot_reads_none_and_shows_the_host_as_protected(publisher):
    config = publisher.config()
    raw = readers.read_raw_snapshot(transport_of(publisher), config.settings, publisher.environment)

    plan = gather_context(config, Reading(readers.assemble_snapshot(raw))).plan

    assert asked(publisher.api) == []
    assert passwords(plan)[HOST] == "prod/door"


def test_a_refusal_stops_a_deployment_of_the_host_but_not_its_review(publisher):
    publisher.api.refuse(path_of(), 403, "forbidden")

    review, deployment = gathered(publisher).plan, publisher.read_context().plan

    assert passwords(review)[HOST] == "prod/door"
    assert Reason.SECRET_UNUSABLE not in reasons(review)
    assert list(passwords(deployment)) == [OPEN]
    assert Reason.SECRET_UNUSABLE in reasons(deployment)


def test_a_secret_that_is_coming_may_be_missing_but_not_forbidden(publisher):
    coming = frozenset({("prod", "door")})
    publisher.api.refuse(path_of(), 404, "not found")
    assert HOST in passwords(gathered(publisher, deploys=True, future_secrets=coming).plan)

    publisher.api.refuse(path_of(), 403, "forbidden")
    assert HOST not in passwords(gathered(publisher, deploys=True, future_secrets=coming).plan)


def evaluator_of(publisher):
    """Return one that has planned, and takes its plan for deployed."""
    config = publisher.config()
    store = ObjectStore(listing.build_listings(config.settings), lambda: 1.0, lambda: None)
    evaluator = Evaluator(config, transport_of(publisher), store, publisher.environment)
    refill(evaluator)
    evaluation, _ = evaluator.evaluate()
    evaluator.deployed = json.loads(json.dumps(evaluation.deployment))
    evaluator._evaluation = replace(evaluation, result=replace(evaluation.result, in_sync=True))  # noqa: SLF001
    publisher.api.requests.clear()
    return evaluator


def test_the_watcher_sees_a_rotation_at_its_resync(publisher):
    evaluator = evaluator_of(publisher)
    evaluator.refresh_unwatched()
    assert evaluator.evaluate()[1] is None

    put(publisher.api, secret(version="2", password="simsim"))
    assert evaluator.awaited_secrets == []
    evaluator.refresh_unwatched()
    evaluation, plan = evaluator.evaluate()

    assert not evaluation.result.in_sync
    assert passwords(plan)[HOST] == "prod/door uid-door 2"


@pytest.mark.parametrize("before", [secret(label=""), secret(password="sesame\n")])
def test_the_watcher_sees_an_awaited_secret_at_its_next_check(publisher, before):
    put(publisher.api, before)
    evaluator = evaluator_of(publisher)
    assert not evaluator.poll_secrets()
    assert [it.path for it in publisher.api.requests] == [path_of()]

    put(publisher.api, secret(version="2", password="sesame"))

    assert evaluator.poll_secrets()
    assert passwords(evaluator.evaluate()[1])[HOST] == "prod/door uid-door 2"


def test_many_awaited_secrets_take_turns(publisher):
    names = [f"door{number:02}" for number in range(2 * SECRETS_A_CHECK)]
    publisher.ingresses(*(ingress(it, f"{it}.example.com", password_secret_ref=it) for it in names))
    evaluator = evaluator_of(publisher)

    evaluator.poll_secrets()
    assert len(asked(publisher.api)) == SECRETS_A_CHECK
    evaluator.poll_secrets()
    assert asked(publisher.api) == [f"prod/{it}" for it in names]
