"""Lets another process download or build the engine, while the caller does what needs none."""

import contextlib
import subprocess
from collections.abc import Callable, Iterator

from dev.toolchain import choice
from dev.toolchain.context import Context
from dev.toolchain.errors import ToolchainError
from dev.toolchain.model import Engine


@contextlib.contextmanager
def engine(context: Context) -> Iterator[Callable[[], Engine]]:
    """Yield a function that waits for the engine, and shows the progress from its beginning.

    The other process ends with the block at the latest. Go keeps what it has compiled.
    """
    process = subprocess.Popen(
        ["nice", context.python, "-u", "-m", "dev.toolchain", "--engine"],
        cwd=context.checkout,
        env=context.environ,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        process_group=0,  # Ctrl-C and our SIGTERM together would interrupt its cleanup
    )

    def wait() -> Engine:
        for line in process.stdout or ():
            context.echo(line.rstrip())
        if process.wait():
            raise ToolchainError("there is no Pulumi engine, so nothing was deployed")
        return choice.resolve_engine(context.silent)

    with process:
        try:
            yield wait
        finally:
            process.terminate()
