"""Tests that a host which a killed run left half-way, and which is held then, stops no other."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.api import ingress
from tests.support.pangolin_api import Caller
from tests.support.publishing import HOST, Publisher, publishing

OTHER = "other.example.com"


@pytest.fixture
def publisher(tmp_path: Path) -> Iterator[Publisher]:
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))
        publisher.deploy()
        held = ingress("web", HOST, rules="nonsense", sso="true")
        publisher.ingresses(held, ingress("other", OTHER))
        yield publisher


def test_a_held_host_without_a_target_stays_without_one(publisher: Publisher) -> None:
    server = publisher.server
    server.ask("DELETE", f"/target/{min(server.store.targets)}")

    publisher.deploy()

    assert (server.reach(HOST), server.reach(OTHER)) == ("nothing", "open")
    assert not publisher.read_context().changes.needs_run


def test_a_held_host_between_two_sites_keeps_its_targets_at_both(publisher: Publisher) -> None:
    server, number = publisher.server, publisher.id_of()
    [first] = server.store.targets_of(number)
    site = server.store.site("home", "Second")
    Caller(server).target(number, siteId=site, ip=first["ip"], port=first["port"])
    before = [dict(row) for row in server.store.targets_of(number)]

    publisher.deploy()

    assert (server.reach(HOST), server.reach(OTHER)) == ("login", "open")
    assert list(server.store.targets_of(number)) == before
    assert not publisher.read_context().changes.needs_run
