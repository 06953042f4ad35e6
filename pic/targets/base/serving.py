"""Serves a provider to the engine, which starts this process.

The engine runs the script of the package in `plugins`, such as `plugins/pihole`, and that runs the
module `plugin` of the provider. The process prints the port on which it listens, and the engine
then calls it with gRPC until the deployment ends.
"""

import asyncio
import gc
import os
import signal
import sys
from collections.abc import Awaitable, Callable
from functools import cached_property
from importlib.metadata import PackageNotFoundError, version
from typing import Any

import grpc
from pulumi.provider.experimental.provider import Provider
from pulumi.provider.experimental.server import ProviderServicer
from pulumi.runtime.proto import provider_pb2_grpc

from pic.core import component_wording, envelope, lazy_imports, runner_commands, wording
from pic.core.errors import FailureClass, PicError, TargetError
from pic.core.version import spell_for_pulumi
from pic.model.resource_types import COMPONENT_TYPE
from pic.targets.base import partial

DISTRIBUTION = "pangolin-ingress-controller"
# A killed engine does not end its plugins. So this process checks this often whether its parent is
# still the engine.
ORPHAN_SECONDS = 1.0
# Like the SDK's own servers, this one takes large messages, and requests that wait for long.
_OPTIONS = (
    ("grpc.max_receive_message_length", 400 * 1024 * 1024),
    ("grpc.server_max_unrequested_time_in_server", 30 * 60),
)
# A provider of resources prints no table, and asks an `auth-provider` in a process of its own.
UNUSED = (
    "pic.cluster.kubeconfig.client",
    "pic.cluster.kubeconfig.config",
    "pic.core.text.tabulate",
    "pic.snapshot.loose.kinds",
)


def _wrap_with_plain_errors(method: Callable[..., Awaitable[Any]]) -> Any:
    """Return a method of the SDK that answers an expected error with its message."""

    async def call_method(servicer: Any, request: Any, context: Any) -> Any:
        # Each component has its own providers, and the URN names the types of a resource's parents.
        # Nothing names the language of the program, so arguments are spelled as in the schema.
        if f"{COMPONENT_TYPE}$" in getattr(request, "urn", ""):
            wording.set_renderer(component_wording.Package())
        try:
            return await method(servicer, request, context)
        except Exception as error:
            # The SDK raises its own error while it handles ours, so ours is the context.
            cause = error.__context__
            if not isinstance(cause, PicError):
                raise
            trailing: tuple[tuple[str, bytes], ...] = ()
            if isinstance(cause, partial.PartialError):
                trailing = partial.build_error_metadata(cause)
                cause = cause.reason
            if method is ProviderServicer.Read:
                cause = servicer.shorten_repeated_rejection(cause, request.urn)
            message = runner_commands.escape_for_pulumi(envelope.pack_error(cause))
            await context.abort(grpc.StatusCode.UNKNOWN, message, trailing)

    return call_method


class Servicer(ProviderServicer):
    """Returns an expected error as its message; the SDK would append a traceback."""

    Configure = _wrap_with_plain_errors(ProviderServicer.Configure)
    Check = _wrap_with_plain_errors(ProviderServicer.Check)
    Create = _wrap_with_plain_errors(ProviderServicer.Create)
    Read = _wrap_with_plain_errors(ProviderServicer.Read)
    Update = _wrap_with_plain_errors(ProviderServicer.Update)
    Delete = _wrap_with_plain_errors(ProviderServicer.Delete)

    @cached_property
    def _first_rejected(self) -> dict[str, str]:
        """The name of the first resource that could not be read, by the cause."""
        return {}

    def shorten_repeated_rejection(self, error: PicError, urn: str) -> PicError:
        """Return the error of a read. A rejected credential fails each, and is explained once."""
        if not isinstance(error, TargetError) or error.kind is not FailureClass.AUTH:
            return error
        name = urn.rpartition("::")[2]
        first = self._first_rejected.setdefault(str(error), name)
        if first == name:
            return error
        return TargetError(f"not read, for the same reason as {first}", kind=error.kind)


async def serve(
    servicer: Any,
    cancel: Callable[[], Awaitable[None]],
    announce: Callable[[int], None],
    parent: int,
) -> None:
    """Serve until a signal arrives or the engine ends, then cancel the provider.

    Args:
        servicer: Answers the calls of the engine.
        cancel: Lets the provider finish the calls that have begun.
        announce: Receives the port.
        parent: The pid of the engine.
    """
    stopped = asyncio.Event()
    loop = asyncio.get_running_loop()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        loop.add_signal_handler(number, stopped.set)
    server = grpc.aio.server(options=_OPTIONS)
    provider_pb2_grpc.add_ResourceProviderServicer_to_server(servicer, server)
    # The engine speaks plain gRPC with its plugins, so only this machine may connect.
    port = server.add_insecure_port("127.0.0.1:0")
    await server.start()
    announce(port)
    stop = asyncio.ensure_future(stopped.wait())
    while not stop.done() and os.getppid() == parent:
        await asyncio.wait([stop], timeout=ORPHAN_SECONDS)
    stop.cancel()
    # First the provider: the server still sends the responses of the calls that it finishes.
    await cancel()
    await server.stop(None)


def read_provider_version(distribution: str = DISTRIBUTION) -> str:
    """Return the version of the provider, which equals the version of pic."""
    try:
        return spell_for_pulumi(version(distribution))
    except PackageNotFoundError:
        return "0.0.0"


def run_provider(provider: Provider) -> None:
    """Serve a provider of resources as a plugin."""
    lazy_imports.resolve_names(UNUSED)
    run_servicer(Servicer([], read_provider_version(), provider, ""), provider.cancel)


def run_servicer(servicer: Any, cancel: Callable[[], Awaitable[None]]) -> None:
    """Serve as a plugin: the engine reads the port from the first line of stdout."""

    def print_port(port: int) -> None:
        sys.stdout.write(f"{port}\n")
        sys.stdout.flush()

    # The engine waits for this process to end, and Python would first collect all its modules.
    gc.freeze()
    gc.enable()
    asyncio.run(serve(servicer, cancel, print_port, os.getppid()))
