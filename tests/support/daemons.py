"""Runs the real servers of tests, and ends them."""

import os
import pwd
import re
import secrets
import signal
import socket
import subprocess
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from dev.harness.workspace import SUPERVISOR
from tests.support.waiting import until


def until_match(pattern: str, log: Path) -> str:
    """Wait for a line in a log, and return the first group of the pattern."""
    until(lambda: log.exists() and re.search(pattern, log.read_text()), f"{pattern} in {log}")
    match = re.search(pattern, log.read_text())
    assert match
    return match[1]


@contextmanager
def running(
    command: Sequence[str], log: Path, stop: signal.Signals, pid_file: Path | None = None
) -> Iterator[None]:
    """Run a server that ends with the block, or with this process, even if SIGKILL ends it."""
    supervisor = [sys.executable, "-I", "-S", str(SUPERVISOR), str(os.getpid())]
    with log.open("ab") as output:
        process = subprocess.Popen(
            [*supervisor, *command],
            cwd=log.parent,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            start_new_session=True,
        )
    with process:
        try:
            yield
        finally:
            if pid_file and pid_file.exists():
                os.kill(int(pid_file.read_text().split()[0]), stop)
                process.wait(timeout=30)
            process.terminate()


def _unprivileged_user() -> pwd.struct_passwd:
    """Return a user other than root, because PostgreSQL and Gitea do not run as root."""
    names = {user.pw_name: user for user in pwd.getpwall()}
    return names.get("postgres") or names["nobody"]


def as_unprivileged_user() -> list[str]:
    if os.getuid() != 0:
        return []
    user = _unprivileged_user()
    return ["setpriv", f"--reuid={user.pw_uid}", f"--regid={user.pw_gid}", "--clear-groups", "--"]


def give(folder: Path) -> None:
    if os.getuid() == 0:
        for path in (folder, *folder.iterdir()):
            os.chown(path, _unprivileged_user().pw_uid, _unprivileged_user().pw_gid)


def free_port() -> int:
    """Return a port below those that the kernel hands out.

    A server takes seconds to start, and the server of another test could get such a port first.
    """
    while True:
        port = 20_000 + secrets.randbelow(12_000)
        with socket.socket() as listener, suppress(OSError):
            listener.bind(("127.0.0.1", port))
            return port
