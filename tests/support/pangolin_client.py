"""Connects our client to a simulated Pangolin, and builds what it should publish."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import Any

import pytest

from dev.pangolin_api import Pangolin, Version
from pic.core.errors import FailureClass, PangolinError
from pic.model.backends import Backend
from pic.targets.pangolin_api.client import naming
from pic.targets.pangolin_api.client.client import Client, Server, connect
from pic.targets.pangolin_api.client.connection import KEY, Timeouts
from pic.targets.pangolin_api.client.model import Wanted
from pic.targets.pangolin_api.client.openapi import Dialect
from tests.support.pangolin_api import HOST
from tests.support.pangolin_server import serve

STACK, STACK_ID = "prod", "0123456789abcdef"
QUICK = Timeouts(backoff=0.001, retries=2, health=2.0)
# For a server that never answers.
IMPATIENT = replace(QUICK, read=0.2)
TARGET = Backend("10.0.0.1", 80, "http", site=1)
OTHER = Backend("10.0.0.2", 80, "http", site=1)


def wanted(host: str = HOST, **fields: Any) -> Wanted:
    subdomain = host.removesuffix("example.com").rstrip(".") or None
    nice = naming.nice_id(STACK, STACK_ID, host)
    return replace(Wanted(host, nice, "domain1", subdomain, (TARGET,)), **fields)


def client_of(
    server: Pangolin, timeouts: Timeouts = QUICK, dialect: Dialect | None = None
) -> Client:
    client = connect(Server(server.url, "home"), {KEY: server.key}, timeouts, dialect)
    client.sleep = lambda _: None
    return client


@contextmanager
def pangolin(version: Version | None = None) -> Iterator[tuple[Pangolin, Client]]:
    with serve(version=version) as server:
        client = client_of(server)
        server.log.clear()
        yield server, client


@contextmanager
def fails(kind: FailureClass, *parts: str) -> Iterator[None]:
    """Expect an error of a class whose message has these parts."""
    with pytest.raises(PangolinError) as caught:
        yield
    message = str(caught.value)
    assert caught.value.kind is kind, message
    assert [part for part in parts if part not in message] == [], message
