"""Tests the evaluation of the watcher where pic changes Pangolin itself."""

import json
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from pic.cluster import listing
from pic.cluster.listing import CORE, PANGOLIN
from pic.core.errors import ClusterError
from pic.model.writes import Writes
from pic.run import fingerprint
from pic.snapshot import failures
from pic.targets.base.interface import ReadTimeouts
from pic.watch.evaluation import Evaluator
from pic.watch.inputs.store import ObjectStore
from tests.support.api import REGISTER, SHORT_TIMEOUTS, ingress, service
from tests.support.evaluators import refill
from tests.support.publishing import HOST, LABEL, LISTS, Publisher, publishing
from tests.unit.targets.pangolin_api.test_state_kinds import LOCKED, deploy

RESOURCES = f"{PANGOLIN}/pangolinresources"
QUICK = ReadTimeouts(1.0, 1.0, 1.0)


@pytest.fixture
def publisher(tmp_path: Path) -> Iterator[Publisher]:
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))
        yield publisher


def evaluator_of(publisher: Publisher) -> Evaluator:
    config = publisher.config()
    transport = listing.connect(config.settings, publisher.environment, SHORT_TIMEOUTS)
    store = ObjectStore(listing.build_listings(config.settings), lambda: 1.0, lambda: None)
    evaluator = Evaluator(config, transport, store, publisher.environment, QUICK)
    refill(evaluator)
    return evaluator


def test_what_is_published_is_in_sync_until_someone_changes_it(publisher: Publisher) -> None:
    publisher.deploy()
    evaluator = evaluator_of(publisher)
    evaluator.deployed = json.loads(json.dumps(fingerprint.build_outputs(publisher.read_context())))

    assert evaluator.evaluate()[0].result.in_sync
    evaluator.evaluate()  # this one learns the time of the deep read from the register
    assert evaluator.evaluate()[1] is None

    publisher.server.ask("POST", f"/resource/{publisher.id_of()}", {"enabled": False})

    assert evaluator.evaluate(read_targets=False)[0].result.in_sync
    assert not evaluator.evaluate()[0].result.in_sync


def test_an_evaluation_without_a_change_reads_only_the_lists(publisher: Publisher) -> None:
    publisher.deploy()
    evaluator = evaluator_of(publisher)
    evaluator.deployed = json.loads(json.dumps(fingerprint.build_outputs(publisher.read_context())))
    evaluator.evaluate()
    publisher.server.log.clear()

    assert evaluator.evaluate()[0].result.in_sync
    assert list(map(str, publisher.server.log)) == LISTS


def test_what_is_due_is_left_to_a_run(publisher: Publisher) -> None:
    publisher.deploy()
    context = publisher.read_context()
    publisher.others = {"deep_read_hours": 0}
    evaluator = evaluator_of(publisher)
    evaluator.deployed = json.loads(json.dumps(fingerprint.build_outputs(context)))
    evaluator.evaluate()
    register = context.plan.register
    assert register is not None
    assert register.known is not None
    old = replace(register.known, read="2020-01-01T00:00:00Z")
    publisher.remember(replace(register, known=old))
    publisher.server.log.clear()

    assert not [evaluator.evaluate() for _ in range(2)][1][0].result.in_sync
    paths = {str(entry).partition("?")[0] for entry in publisher.server.log}
    assert not any(path.startswith("GET /resource/") for path in paths), paths


def test_a_pangolin_that_does_not_answer_is_a_reason_for_a_run(publisher: Publisher) -> None:
    publisher.deploy()
    evaluator = evaluator_of(publisher)
    evaluator.deployed = json.loads(json.dumps(fingerprint.build_outputs(publisher.read_context())))
    publisher.server.die("a test")

    assert not evaluator.evaluate()[0].result.in_sync


def test_an_object_of_an_operator_is_seen_with_a_refresh(publisher: Publisher) -> None:
    evaluator = evaluator_of(publisher)
    plan = evaluator.evaluate()[1]
    publisher.api.set_objects(
        RESOURCES,
        {
            "metadata": {"namespace": "prod", "name": "theirs", "uid": "1"},
            "spec": {"httpConfig": {"domainName": "example.com", "subdomain": "web"}},
        },
    )
    evaluator.refresh_unwatched()
    after = evaluator.evaluate()[1]

    assert plan is not None
    assert after is not None
    assert (len(plan.resources), len(after.resources)) == (1, 0)


def test_objects_of_an_operator_that_cannot_be_read_are_an_error(publisher: Publisher) -> None:
    publisher.api.refuse(RESOURCES, 500, "broken")
    settings = replace(publisher.config().settings)
    transport = listing.connect(settings, publisher.environment, SHORT_TIMEOUTS)

    with pytest.raises(ClusterError):
        listing.read_objects_of_operator(transport, settings)


def test_the_ports_of_a_service_are_followed_and_then_in_sync(publisher):
    publisher.others = {"port_policy": {"prod": ("tcp:15432",)}}
    publisher.deploy()
    evaluator = evaluator_of(publisher)
    evaluator.deployed = json.loads(json.dumps(fingerprint.build_outputs(publisher.read_context())))
    assert evaluator.evaluate()[0].result.in_sync

    body = service()
    annotations = {"pangolin.ingress.k8s.io/tcp-ports": "15432:80, 15433:80"}
    body["metadata"] |= {"uid": "uid-service", "annotations": annotations}
    publisher.api.set_objects(f"{CORE}/services", body)
    refill(evaluator)
    assert not evaluator.evaluate()[0].result.in_sync

    publisher.deploy()
    evaluator.deployed = json.loads(json.dumps(fingerprint.build_outputs(publisher.read_context())))
    evaluation, _ = evaluator.evaluate()
    assert evaluation.deployment == evaluator.deployed
    assert evaluation.result.in_sync


def in_sync(publisher):
    evaluator = evaluator_of(publisher)
    evaluator.deployed = json.loads(json.dumps(fingerprint.build_outputs(publisher.read_context())))
    assert evaluator.evaluate()[0].result.in_sync
    return evaluator


def test_a_password_from_the_dashboard_is_a_reason_for_a_run(publisher):
    publisher.others = {"read_secrets": True}
    state = deploy(publisher, ingress("web", HOST, **LOCKED))
    writes = Writes(credential_ids={publisher.id_of(): state.resources[HOST].credential_ids})
    publisher.api.notes[f"{REGISTER}/failed"] = failures.build_config_map(
        "failed", LABEL, {}, writes
    )
    evaluator = in_sync(publisher)

    publisher.server.ask("POST", f"/resource/{publisher.id_of()}/password", {"password": "mine"})

    assert not evaluator.evaluate()[0].result.in_sync


def test_a_blocked_host_is_read_again_for_a_resync_and_not_for_each_change(publisher):
    blocked = ingress("web", HOST, block_access="true")
    publisher.ingresses(blocked)
    publisher.deploy()
    evaluator = in_sync(publisher)
    publisher.server.ask("POST", f"/resource/{publisher.id_of()}", {"blockAccess": False})
    publisher.ingresses(blocked, ingress("idle"))
    refill(evaluator)
    publisher.server.log.clear()

    assert evaluator.evaluate()[1] is not None
    assert list(map(str, publisher.server.log)) == [
        *LISTS,
        "GET /org/home/site-resources?page=1&pageSize=1000",
    ]

    publisher.ingresses(blocked)
    refill(evaluator)
    assert evaluator.evaluate()[0].result.in_sync
    evaluator.audit.begin_turn()
    evaluator.advance_audit()
    assert not evaluator.evaluate()[0].result.in_sync
