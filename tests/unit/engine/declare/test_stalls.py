"""Tests the end of a wait for the engine, with a real server that leaves calls unanswered."""

import asyncio
import threading
from concurrent.futures import ThreadPoolExecutor

import grpc
import pulumi
import pytest
from pulumi.runtime.proto import resource_pb2, resource_pb2_grpc

from pic.engine.declare import stalls
from tests.support.wording import says


class Monitor(resource_pb2_grpc.ResourceMonitorServicer):
    def __init__(self):
        self.ended = threading.Event()

    def RegisterResource(self, request, context):  # noqa: N802 - the name in the protocol
        if request.name == "forgotten":
            self.ended.wait()
        if request.name == "refused":
            context.abort(grpc.StatusCode.INVALID_ARGUMENT, "no")
        return resource_pb2.RegisterResourceResponse(id=request.name)


@pytest.fixture
def register():
    server, monitor = grpc.server(ThreadPoolExecutor(2)), Monitor()
    resource_pb2_grpc.add_ResourceMonitorServicer_to_server(monitor, server)
    address = f"127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}"
    server.start()
    with grpc.insecure_channel(address, [("grpc.enable_http_proxy", 0)]) as channel:
        rpc = resource_pb2_grpc.ResourceMonitorStub(channel).RegisterResource
        yield lambda name, patience: stalls.send_registration(
            rpc, resource_pb2.RegisterResourceRequest(name=name), patience
        )
    monitor.ended.set()
    server.stop(None)


def test_a_registration_that_the_engine_forgets_fails_the_program_by_its_name(register):
    with pytest.raises(pulumi.RunError) as caught:
        register("forgotten", 0.05)

    assert says(caught.value, "forgotten")


def test_an_answer_and_an_error_pass_unchanged(register):
    assert register("app.example.com", 300).id == "app.example.com"
    with pytest.raises(grpc.RpcError):
        register("refused", 300)


def test_a_stall_of_the_sdk_is_reported_while_the_run_waits_on(monkeypatch):
    async def stalled():
        answer, warnings = asyncio.Future(), []
        monkeypatch.setattr(pulumi.log, "warn", lambda it: answer.set_result(warnings.append(it)))
        await stalls.wait_for_registration(answer, "forgotten", 0)
        return warnings

    assert says(asyncio.run(stalled()), "forgotten", "interrupt")
