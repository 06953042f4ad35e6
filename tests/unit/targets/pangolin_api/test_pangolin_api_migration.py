"""Tests the plan for hosts that move from the objects of an operator to Pangolin itself."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from pic.cluster.listing import NETWORKING
from pic.core.errors import FailureClass
from pic.model.names import STACK_LABEL
from pic.model.notices import Reason, Verdict
from pic.settings.parse import TargetName
from pic.targets import registry as targets
from pic.targets.pangolin_api.target import PangolinApi
from tests.support.api import deselected_ingress, ingress, live_object
from tests.support.pangolin_api import Caller
from tests.support.pangolin_client import fails, wanted
from tests.support.publishing import HOST, LABEL, RESOURCES, Publisher, publishing
from tests.support.wording import says

INGRESSES = f"{NETWORKING}/ingresses"
BOTH = (TargetName.PANGOLIN, TargetName.PANGOLIN_API)


@pytest.fixture
def publisher(tmp_path: Path) -> Iterator[Publisher]:
    """A stack with an object of an operator, which has published its host."""
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))
        publisher.deploy()
        theirs = {"niceId": "dusty-mole", "name": "of an operator"}
        publisher.server.ask("POST", f"/resource/{publisher.id_of()}", theirs)
        register = publisher.read_context().plan.register
        assert register is not None
        entry = register.hosts[HOST]
        hosts = {HOST: replace(entry, spec_hash="", tunnel="prod/default")}
        publisher.remember(replace(register, hosts=hosts, known=None))
        made = live_object(HOST, entry.namespace, entry.name)
        made["metadata"]["labels"][STACK_LABEL] = LABEL
        publisher.api.set_objects(RESOURCES, made)
        yield publisher


def messages(notices: Any, reason: Reason) -> list[str]:
    return [notice.message for notice in notices if notice.reason is reason]


def test_a_host_is_taken_over_and_its_deviations_are_told(publisher: Publisher) -> None:
    number = Caller(publisher.server)("GET", "/org/home/resources")[1]["resources"][0]["resourceId"]

    moved = publisher.deploy(targets=BOTH)

    assert publisher.server.store.resources[number]["name"] == "of an operator"
    assert publisher.server.store.resources[number]["niceId"] != "dusty-mole"
    [message] = messages(moved.plan.notices, Reason.RESOURCE_TAKEN_OVER)
    assert says(message, "dusty-mole", "of an operator", HOST)
    assert publisher.id_of() == number
    after = publisher.read_context(targets=BOTH)
    assert (after.changes.needs_run, after.plan.notices) == (False, ())
    assert not publisher.read_context().changes.needs_run


def test_a_login_of_pangolin_stays_until_its_loss_is_acknowledged(publisher: Publisher) -> None:
    publisher.server.ask("POST", "/resource/1", {"sso": True})

    moved = publisher.deploy(targets=BOTH)

    [row] = publisher.server.store.resources.values()
    assert [it.verdict for it in moved.plan.held] == [Verdict.WEAKENED]
    assert (publisher.server.reach(HOST), row["niceId"][:4]) == ("login", "pic-")


def test_a_host_that_no_ingress_asks_for_is_a_removal(publisher: Publisher) -> None:
    publisher.api.set_objects(INGRESSES, deselected_ingress(HOST))
    made = publisher.read_context(targets=BOTH)

    assert [it.host for it in made.changes.removed] == [HOST]
    assert made.changes.no_host_survives


def test_without_the_target_of_the_operator_no_host_moves(publisher: Publisher) -> None:
    made = publisher.read_context()

    assert (made.plan.resources, made.changes.removed) == ((), ())
    [message] = messages(made.plan.notices, Reason.HOST_CONFLICT)
    assert says(message, "pic:targets")


def test_in_a_migration_nothing_is_declared_for_the_operator(publisher: Publisher) -> None:
    settings = publisher.config(targets=BOTH).settings
    permissions = [(it.resource, it.verb) for it in PangolinApi().list_permissions(settings)]

    assert [str(it.name) for it in targets.load_active_targets(settings)] == ["pangolin-api"]
    assert ("deployments", "list") in permissions


def test_a_create_leaves_the_resource_of_an_operator_to_a_migration(
    publisher: Publisher,
) -> None:
    [number] = publisher.server.store.resources
    with fails(FailureClass.INVALID, "dusty-mole", "pic diff"):
        publisher.client.create_resource(wanted(HOST))

    publisher.deploy(targets=BOTH)

    assert publisher.id_of() == number
