"""Serves the provider of Pangolin against the server for tests."""

from collections.abc import Awaitable, Callable
from typing import Any

from dev.pangolin_api import Pangolin
from pic.model.resource_types import PUBLIC_TYPE
from pic.targets.pangolin_api.client import client
from pic.targets.pangolin_api.client.client import ApiServer, Client
from pic.targets.pangolin_api.client.connection import KEY
from pic.targets.pangolin_api.client.model import Wanted
from pic.targets.pangolin_api.provider import inputs
from pic.targets.pangolin_api.provider.provider import PangolinProvider as Provider
from tests.support.pangolin_api import HOST
from tests.support.pangolin_client import QUICK, wanted
from tests.support.provider import Calls, talk

URN = f"urn:pulumi:prod::pic::{PUBLIC_TYPE}::{HOST}"
Act = Callable[[Calls], Awaitable[Any]]


def properties(want: Wanted | None = None) -> dict[str, object]:
    """Return the properties of a resource as the engine sends them."""
    return {**inputs.encode(want or wanted()), "object": "apps/web"}


def with_provider(server: Pangolin, act: Act, key: str | None = None) -> Any:
    """Serve a configured provider while `act` runs."""

    def connect(where: ApiServer) -> Client:
        environment = {KEY: server.key if key is None else key}
        connected = client.connect(where, environment, QUICK)
        connected.sleep = lambda _: None
        return connected

    async def configured(calls: Calls) -> Any:
        await calls.configure({"url": server.url, "org": "home"})
        return await act(calls)

    return talk(Provider(connect), URN, configured)
