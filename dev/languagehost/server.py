"""Serves one language host until SIGINT arrives, or until it notices that the engine has ended."""

import argparse
import os
import select
import signal
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor

import grpc
from pulumi.runtime.proto.language_pb2_grpc import add_LanguageRuntimeServicer_to_server

from dev.languagehost.servicer import LanguageHost

_CALLS_AT_ONCE = 64  # a provider in Python occupies one call for as long as it runs
_CHECK_SECONDS = 300.0  # Pulumi's own host also outlives a killed engine for up to this long
_MESSAGE_BYTES = 400 << 20  # the limit of the engine and the SDK
_OPTIONS = (
    ("grpc.max_receive_message_length", _MESSAGE_BYTES),
    ("grpc.max_send_message_length", _MESSAGE_BYTES),
)


def main(arguments: Sequence[str] | None = None) -> None:
    """Print the port, and serve."""
    parser = argparse.ArgumentParser(prog="pulumi-language-python", description=__doc__)
    parser.add_argument("engine", nargs="?", default="", help="address of the engine, HOST:PORT")
    parser.add_argument("--parent", type=int, default=os.getppid(), help="process id of the engine")
    parser.add_argument("--runner", required=True, help="path of pulumi-language-python-exec")
    # The engine may pass flags that only its own language hosts know.
    options, _ = parser.parse_known_args(arguments)
    interrupts = _catch_interrupts()
    calls = ThreadPoolExecutor(_CALLS_AT_ONCE)
    server = grpc.server(calls, options=_OPTIONS)
    add_LanguageRuntimeServicer_to_server(LanguageHost(options.engine, options.runner), server)
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    print(port, flush=True)
    while os.getppid() == options.parent:
        if select.select([interrupts], [], [], _CHECK_SECONDS)[0]:
            break
    # This cancels the calls, and each of them ends its child.
    server.stop(grace=None).wait()
    calls.shutdown()


def _catch_interrupts() -> int:
    """Return a pipe that becomes readable with SIGINT. A wait for a lock could miss the signal."""
    read_end, write_end = os.pipe()
    os.set_blocking(write_end, False)
    signal.set_wakeup_fd(write_end, warn_on_full_buffer=False)
    signal.signal(signal.SIGINT, lambda *_: None)
    return read_end
