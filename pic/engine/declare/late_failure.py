"""Lets a program fail after the engine has deleted what the program no longer declares.

The engine deletes nothing once a program has failed. But a program may tell it that all resources
are declared, and wait for its end, as the SDK does for hooks. An error after that still fails the
update.
"""

import asyncio

import pulumi
from google.protobuf.empty_pb2 import Empty
from pulumi.runtime import get_root_resource
from pulumi.runtime.settings import get_monitor
from pulumi.runtime.stack import Stack, wait_for_rpcs

from pic.engine.declare import engine_log


async def wait_for_deletions() -> None:
    """Store the stack's outputs, and return when the engine has taken all of its steps."""
    stack = get_root_resource()
    monitor = get_monitor()
    if isinstance(stack, Stack) and monitor:
        stack._finish()  # noqa: SLF001 - `sdk_internals` lists it
        await wait_for_rpcs()
        await asyncio.to_thread(monitor.SignalAndWaitForShutdown, Empty())


def fail_after_program(message: str) -> bool:
    """Let another's program fail once the engine has taken all steps, and say whether it will.

    The SDK waits for the engine after the program's last resource, so the error comes out of that
    call. A program in another language makes the call in a process of its own.
    """
    monitor = get_monitor()
    if not (isinstance(get_root_resource(), Stack) and monitor):
        return False
    wait_for_engine = monitor.SignalAndWaitForShutdown

    def wait_and_fail(request: Empty) -> None:
        try:
            wait_for_engine(request)
        except pulumi.RunError as of_other_component:
            raise pulumi.RunError(f"{of_other_component}\n{error}") from None
        raise error

    error = engine_log.make_error(message)
    monitor.SignalAndWaitForShutdown = wait_and_fail
    return True
