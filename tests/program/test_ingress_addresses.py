"""Tests what a run and the watcher make of the address of an Ingress whose host is live."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from pic.cluster.listing import CORE, NETWORKING
from pic.engine.declare import stack_resources
from pic.engine.declare.hooks import Hooks
from pic.engine.drive import idle_run
from pic.run import fingerprint
from tests.support import driving, engine
from tests.support.api import Answer, ingress
from tests.support.publishing import HOST, Publisher, publishing
from tests.unit.watch.test_evaluation_pangolin_api import evaluator_of

ADDRESS = "pangolin.example.com"
STATUS = f"{NETWORKING}/namespaces/prod/ingresses/web/status"
OTHER = ingress("other", "other.example.com")
OTHER["status"] = {"loadBalancer": {"ingress": [{"ip": "198.51.100.7"}]}}


def web(manager: str = "pic-status", address: str = ADDRESS, **annotations: str) -> dict[str, Any]:
    body = ingress("web", HOST, **annotations)
    fields: object = {"f:status": {"f:loadBalancer": {"f:ingress": {}}}}
    body["metadata"]["managedFields"] = [{"manager": manager, "fieldsV1": fields}]
    return {**body, "status": {"loadBalancer": {"ingress": [{"hostname": address}]}}}


@pytest.fixture
def publisher(tmp_path: Path) -> Iterator[Publisher]:
    with publishing(tmp_path, ingress_status=ADDRESS) as publisher:
        publisher.api.set_answers(STATUS, Answer({}))
        publisher.ingresses(web(), OTHER)
        publisher.deploy()
        yield publisher


def sent(publisher: Publisher) -> list[object]:
    requests = (it for it in publisher.api.requests if it.path.startswith(STATUS))
    return [json.loads(it.body)["status"] for it in requests]


def declare(publisher: Publisher, fails: str = "", *, may_skip: bool = False) -> None:
    context, checks = publisher.read_context(), stack_resources.Checks(may_skip=may_skip)
    faults = engine.Faults(fails=fails)
    engine.run(
        lambda: stack_resources.declare(driving.whole_pass(context), Hooks(), checks),
        faults=faults,
    )


def test_an_ingress_loses_its_address_with_its_host(publisher: Publisher) -> None:
    publisher.ingresses(web(enabled="false"), OTHER)

    declare(publisher, may_skip=True)
    assert sent(publisher) == []
    declare(publisher)
    assert sent(publisher) == [{}]


def test_a_host_that_becomes_private_keeps_the_address_while_that_fails(
    publisher: Publisher,
) -> None:
    publisher.ingresses(web(visibility="private", sso_roles="Member"), OTHER)

    declare(publisher, HOST)
    assert sent(publisher) == []
    declare(publisher)
    assert sent(publisher) == [{}]


def test_the_address_stays_if_an_update_fails(publisher: Publisher) -> None:
    publisher.ingresses(web(sso="true"), OTHER)

    declare(publisher, HOST)

    assert sent(publisher) == []


def test_the_address_stays_if_pangolin_does_not_answer(publisher: Publisher) -> None:
    publisher.server.forbid("listResources")
    context = publisher.read_context()

    idle_run.write_back_to_ingresses(context, pytest.fail)
    declare(publisher)

    assert context.lacks_hosts
    assert sent(publisher) == []


def test_the_address_stays_while_the_host_is_kept(publisher: Publisher) -> None:
    publisher.api.set_objects(f"{CORE}/services")
    context = publisher.read_context()

    idle_run.write_back_to_ingresses(context, pytest.fail)

    assert [it.kept for it in context.plan.resources] == [True, True]
    assert sent(publisher) == []


def test_the_address_stays_while_the_removal_is_held(publisher: Publisher) -> None:
    policy = {"prod": ("other.example.com",)}
    context = publisher.read_context(max_removals=0, max_removal_ratio=0.0, host_policy=policy)

    idle_run.write_back_to_ingresses(context, pytest.fail)

    assert [it.host for it in context.plan.held] == [HOST]
    assert sent(publisher) == []


def test_the_address_stays_if_the_run_is_refused(publisher: Publisher) -> None:
    publisher.others = {**publisher.others, "ingress_classes": ("mistaken",)}

    declare(publisher)

    assert publisher.read_context().changes.no_host_survives
    assert sent(publisher) == []


@pytest.mark.parametrize(("manager", "in_sync"), [("traefik", True), ("pic-status", False)])
def test_the_watcher_starts_a_run_only_for_its_own_address(
    publisher: Publisher, manager: str, *, in_sync: bool
) -> None:
    publisher.ingresses(web(manager, "old.example.com"), OTHER)
    evaluator = evaluator_of(publisher)
    evaluator.deployed = json.loads(json.dumps(fingerprint.build_outputs(publisher.read_context())))

    assert evaluator.evaluate()[0].result.in_sync is in_sync
