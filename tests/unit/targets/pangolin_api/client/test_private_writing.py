"""Private resources are created as they are wanted, and really deleted."""

import pytest

from dev.pangolin_api import Fault
from pic.core.errors import PangolinError
from pic.targets.pangolin_api.client import private, private_writing
from tests.support.pangolin_client import pangolin, wanted


@pytest.mark.parametrize("host", ["example.com", "app.example.com"])
def test_a_host_is_created_at_a_base_domain_and_below_it(host: str) -> None:
    with pangolin() as (_, client):
        number = private_writing.create_resource(client.reader, wanted(host, private=True))

        assert [(it.id, it.host) for it in private.fetch_resources(client.reader)] == [
            (number, host)
        ]


def test_a_new_host_without_a_backend_is_refused_before_any_request() -> None:
    with pangolin() as (server, client):
        with pytest.raises(PangolinError):
            private_writing.create_resource(client.reader, wanted(private=True, targets=()))

        assert list(server.log) == []


def test_a_create_is_repeated_while_pangolin_is_busy() -> None:
    with pangolin() as (server, client):
        slept: list[float] = []
        server.inject(Fault("answer", method="PUT", status=429, times=2))

        number = private_writing.create_resource(client.reader, wanted(private=True), slept.append)

        assert [row.id for row in private.fetch_resources(client.reader)] == [number]
        backoff = client.reader.connection.timeouts.backoff
        assert slept == [backoff, 2 * backoff]


@pytest.mark.parametrize(("status", "attempts"), [(429, 3), (500, 1), (400, 1)])
def test_only_a_429_is_repeated_and_not_for_ever(status: int, attempts: int) -> None:
    with pangolin() as (server, client):
        server.inject(Fault("answer", method="PUT", status=status, times=9))

        with pytest.raises(PangolinError):
            private_writing.create_resource(client.reader, wanted(private=True), lambda _: None)

        assert len(server.writes) == attempts


def test_a_deletion_counts_only_once_the_resource_is_gone() -> None:
    with pangolin() as (server, client):
        number = private_writing.create_resource(client.reader, wanted(private=True))
        server.inject(Fault("answer", method="DELETE", status=200, body={"data": None}))

        with pytest.raises(PangolinError):
            private_writing.delete_resource(client.reader, number)
        assert [row.id for row in private.fetch_resources(client.reader)] == [number]

        private_writing.delete_resource(client.reader, number)
        assert list(private.fetch_resources(client.reader)) == []
