"""Connects our client to a simulated Pangolin, and builds what it should publish."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from typing import Any

import pytest

from dev.pangolin_api import Pangolin, Version
from pic.core.errors import FailureClass, PangolinError
from pic.model.backends import Backend
from pic.targets.pangolin_api.client import naming
from pic.targets.pangolin_api.client.client import ApiServer, Client, connect
from pic.targets.pangolin_api.client.connection import KEY, PangolinTimeouts
from pic.targets.pangolin_api.client.model import Wanted
from pic.targets.pangolin_api.client.openapi import Dialect
from tests.support.pangolin_api import HOST
from tests.support.pangolin_server import serve
from tests.support.wording import says

STACK, STACK_ID = "prod", "0123456789abcdef"
QUICK = PangolinTimeouts(backoff=0.001, retries=2, health=2.0)
# For a server that never answers.
IMPATIENT = replace(QUICK, read=0.2)
TARGET = Backend("10.0.0.1", 80, "http", site=1)
OTHER = Backend("10.0.0.2", 80, "http", site=1)


def wanted(host: str = HOST, **fields: Any) -> Wanted:
    subdomain = host.removesuffix("example.com").rstrip(".") or None
    nice = naming.format_nice_id(STACK, STACK_ID, host)
    return replace(
        Wanted(host, nice, domain_id="domain1", subdomain=subdomain, targets=(TARGET,)), **fields
    )


def client_of(
    server: Pangolin, timeouts: PangolinTimeouts = QUICK, dialect: Dialect | None = None
) -> Client:
    client = connect(ApiServer(server.url, "home"), {KEY: server.key}, timeouts, dialect)
    client.sleep = lambda _: None
    return client


@contextmanager
def pangolin(version: Version | None = None) -> Iterator[tuple[Pangolin, Client]]:
    with serve(version=version) as server:
        client = client_of(server)
        server.log.clear()
        yield server, client


@contextmanager
def raising[E: Exception](
    error: type[E], *facts: object, varying: Mapping[str, str] | None = None
) -> Iterator[pytest.ExceptionInfo[E]]:
    """Expect an error whose message has these facts and the expected wording."""
    with pytest.raises(error) as caught:
        yield caught
    assert says(caught.value, *facts, varying=varying)


@contextmanager
def fails(
    kind: FailureClass, *facts: object, varying: Mapping[str, str] | None = None
) -> Iterator[None]:
    """Expect an error of Pangolin of a class, as `raising` does."""
    with raising(PangolinError, *facts, varying=varying) as caught:
        yield
    assert caught.value.kind is kind, caught.value
