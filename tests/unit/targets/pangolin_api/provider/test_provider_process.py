"""Tests how the provider of Pangolin starts, is cancelled and ends."""

import asyncio
import os
import runpy
import signal
import threading

import pytest
from google.protobuf import empty_pb2
from pulumi.provider.experimental import provider as sdk
from pulumi.runtime.proto import provider_pb2 as proto

from dev.pangolin_api import Pangolin
from pic.core.errors import PangolinError
from pic.pangolin_api import plugin
from pic.targets.base import INTERRUPTED, values
from pic.targets.pangolin_api.client.client import ApiServer, Client
from pic.targets.pangolin_api.client.connection import KEY
from pic.targets.pangolin_api.provider.provider import PangolinProvider as Provider
from tests.support.pangolin_provider import URN, properties, with_provider
from tests.support.provider import Calls, failure, talk
from tests.support.waiting import until
from tests.support.wording import says


def test_a_cancel_refuses_what_comes_later() -> None:
    async def act(calls: Calls) -> str:
        await calls.stub.Cancel(empty_pb2.Empty())
        return await failure(calls.create(properties()))

    with Pangolin() as server:
        message = with_provider(server, act)
        assert server.log == []
        assert says(message, INTERRUPTED, "[temporary]")


def test_a_cancel_refuses_what_waits_and_finishes_what_has_begun(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("pic.targets.pangolin_api.provider.provider._CALLS", 32)
    begun, release = threading.Event(), threading.Event()

    def connect(_: ApiServer) -> Client:
        begun.set()
        release.wait()
        raise PangolinError("it was tried")

    async def act() -> list[BaseException | sdk.ReadResponse]:
        provider = Provider(connect)
        args = values.wrap_values({"url": "http://127.0.0.1:9", "org": "home"})
        await provider.configure(
            sdk.ConfigureRequest({}, args, accept_secrets=True, accept_resources=True)
        )
        reads = [
            asyncio.ensure_future(provider.read(sdk.ReadRequest(URN, "1", {}, {})))
            for _ in range(40)
        ]
        await asyncio.to_thread(begun.wait)
        ending = asyncio.ensure_future(provider.cancel())
        await asyncio.sleep(0)
        release.set()
        await ending
        return await asyncio.gather(*reads, return_exceptions=True)

    messages = [str(error) for error in asyncio.run(act())]

    assert set(messages) == {"it was tried", INTERRUPTED}
    assert messages.count(INTERRUPTED) >= 8, "no more than 32 have begun"


def test_the_provider_returns_its_schema() -> None:
    async def act(calls: Calls) -> str:
        schema: str = (await calls.stub.GetSchema(proto.GetSchemaRequest())).schema
        return schema

    assert talk(Provider(lambda _: pytest.fail("connects")), URN, act).startswith(
        '{"name": "pangolin",'
    )


def test_the_key_comes_from_the_environment() -> None:
    with Pangolin() as server:
        connected = plugin.make_connector({KEY: server.key})(ApiServer(server.url, "home"))
        assert connected.reader.fetch_resources() == ()


def test_the_plugin_prints_its_port_and_ends_at_a_signal(
    capfd: pytest.CaptureFixture[str],
) -> None:
    def end() -> None:
        until(lambda: signal.getsignal(signal.SIGHUP) is not signal.SIG_DFL, "the plugin serves")
        os.kill(os.getpid(), signal.SIGHUP)

    ending = threading.Thread(target=end)
    ending.start()
    runpy.run_path(plugin.__file__, run_name="__main__")
    ending.join()

    assert int(capfd.readouterr().out) > 0
