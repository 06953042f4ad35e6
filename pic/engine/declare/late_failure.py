"""Lets a program fail after the engine has deleted what the program no longer declares.

The engine deletes nothing once a program has failed. But a program may tell it that all resources
are declared, and wait for its end, as the SDK does for hooks. An error after that still fails the
update.
"""

import asyncio

from google.protobuf.empty_pb2 import Empty
from pulumi.runtime import get_root_resource
from pulumi.runtime.settings import get_monitor
from pulumi.runtime.stack import Stack, wait_for_rpcs


async def wait_for_deletions() -> None:
    """Store the stack's outputs, and return when the engine has taken all of its steps."""
    stack = get_root_resource()
    monitor = get_monitor()
    if isinstance(stack, Stack) and monitor:
        stack._finish()  # noqa: SLF001 - `sdk_internals` lists it
        await wait_for_rpcs()
        await asyncio.to_thread(monitor.SignalAndWaitForShutdown, Empty())
