"""Checks a provider of pic: can the engine find it, and does it start with this Python?"""

import os
import selectors
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import IO, cast

from pic.core import process_group, temporary
from pic.report.findings import USAGE, Finding, make_failure, make_pass
from pic.targets.base.doctor_context import DoctorContext


def check_provider_starts(context: DoctorContext, package: str, name: str) -> Iterator[Finding]:
    """Start the provider as the engine does, wait for its port, and stop it.

    Args:
        context: The folder of the project, and how long to wait.
        package: The Pulumi package of the provider, such as `pihole`.
        name: The name of the check.
    """
    path = f"plugins/{package}/pulumi-resource-{package}"
    file = context.root / path
    if not file.is_file():
        remedy = "copy it from pic's repository; Pulumi.yaml lists it under plugins"
        yield make_failure(name, f"{path} is missing", remedy, USAGE)
    elif not os.access(file, os.X_OK):
        yield make_failure(name, f"{path} is not executable", f"chmod +x {path}", USAGE)
    elif problem := _try_starting_provider(file, context):
        remedy = "install requirements.txt for this Python"
        yield make_failure(name, f"{path} does not start: {problem}", remedy)
    else:
        yield make_pass(name, f"{path} starts")


def _try_starting_provider(file: Path, context: DoctorContext) -> str:
    """Return why the provider does not start; empty if it starts."""
    with tempfile.TemporaryFile(dir=temporary.choose_folder()) as errors:
        process = subprocess.Popen(  # noqa: S603 - the file of the project, without a shell
            [file],
            cwd=file.parent,
            env={"PIC_PYTHON": sys.executable, **context.environment},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=errors,
            # Killing the process group ends the provider with its own child processes.
            start_new_session=True,
        )
        with process, selectors.DefaultSelector() as selector:
            pipe = selector.register(cast(IO[bytes], process.stdout), selectors.EVENT_READ)
            # The output is empty if the process ends, or if the time is over.
            output = os.read(pipe.fd, 64) if selector.select(context.seconds) else b""
            # It has no work to finish, because no request was sent to it.
            process_group.kill(process)
        errors.seek(0)
        error_lines = errors.read().decode(errors="replace").strip().splitlines()
    # A provider prints the port that it listens on. The engine waits for that.
    if output.strip().isdigit():
        return ""
    return error_lines[-1] if error_lines else "it does not print its port"
