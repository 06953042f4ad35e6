"""Builds the control plane at the same time as the engine, on a machine with room for both.

Go uses all cores while it compiles, but not while it downloads and links. The CLI and the plugin
stay in order: the second build reuses packages of the first.
"""

import contextlib
import os
import subprocess
from collections.abc import Iterator

from dev.toolchain import build, commands
from dev.toolchain.context import Context
from dev.toolchain.errors import ToolchainError
from dev.toolchain.parts import CONTROLPLANE

CORES, MEMORY = 8, 16 * 10**9


def capacity() -> tuple[int, int]:
    """Return the cores that this process may use, and the bytes of memory of the machine."""
    cores = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count()
    return cores or 1, os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES")


@contextlib.contextmanager
def head_start(context: Context, cores: int, memory: int) -> Iterator[None]:
    """Let another process build the control plane, until the block ends at the latest.

    The block waits for it at the lock of the cache. If the process fails, the block repeats the
    build and reports the error.
    """
    if cores < CORES or memory < MEMORY or not _is_missing(context):
        yield
        return
    context.echo(
        f"{CONTROLPLANE.binary}: building in the background, since there are {cores} cores"
    )
    with commands.terminable(), _start(context) as process:
        try:
            yield
        finally:
            process.terminate()


def _is_missing(context: Context) -> bool:
    if context.environ.get("KUBEBUILDER_ASSETS"):
        return False
    try:
        return build.cached(context, CONTROLPLANE) is None
    except ToolchainError:  # the build in the foreground reports it
        return False


def _start(context: Context) -> subprocess.Popen[bytes]:
    return subprocess.Popen(
        [context.python, "-m", "dev.toolchain", "--controlplane"],
        cwd=context.checkout,
        env=context.environ,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        process_group=0,  # Ctrl-C and our SIGTERM together would interrupt its cleanup
    )
