"""Ends the wait for a registration that the engine will never answer.

With `--continue-on-error`, the engine forgets a registration if the delete fails that it has put
before a replacement. pic asks for that order only where a resource is replaced under its own name,
as for `pulumi up --replace`. The engine tells a program nothing of the failure, so time has to.
"""

import asyncio
import time
from collections.abc import Awaitable, Callable
from typing import Any

import grpc

from pic.engine.declare import engine_log

# A step may wait long for its turn, so what counts is whether the engine answers any call.
_last_response_time = 0.0


def send_registration(register: Callable[[Any], Any], request: Any, patience: float) -> Any:
    """Send a registration, and return the engine's response.

    Raises:
        pulumi.RunError: The engine has answered no registration for `patience` seconds.
        grpc.RpcError: The call failed.
    """
    global _last_response_time  # noqa: PLW0603 - the threads of all targets and components share it
    if not isinstance(register, grpc.UnaryUnaryMultiCallable):
        return register(request)  # Pulumi's mocks answer at once
    pending = register.future(request)
    began = time.monotonic()
    while (left := max(began, _last_response_time) + patience - time.monotonic()) > 0:
        try:
            response = pending.result(left)
        except grpc.FutureTimeoutError:
            continue
        _last_response_time = time.monotonic()
        return response
    pending.cancel()
    raise engine_log.make_error(_describe_stall(request.name, patience))


async def wait_for_registration(
    registration: Awaitable[object], name: str, patience: float
) -> None:
    """Wait for a registration of the SDK, and report it if it stalls. The SDK cannot cancel one."""
    global _last_response_time  # noqa: PLW0603 - as in `send_registration`
    pending = asyncio.ensure_future(registration)
    began = time.monotonic()
    while (
        not pending.done()
        and (left := max(began, _last_response_time) + patience - time.monotonic()) > 0
    ):
        await asyncio.wait([pending], timeout=left)
    if not pending.done():
        engine_log.warn(
            f"{_describe_stall(name, patience)}. This run will not end until you interrupt it"
        )
    await pending
    _last_response_time = time.monotonic()


def _describe_stall(name: str, patience: float) -> str:
    return (
        f"the engine has not finished {name}, nor any other step, for {patience:g} s. With"
        " --continue-on-error, Pulumi hangs if it cannot delete a resource that it replaces. Fix"
        " the cause that its error names, and run again"
    )
