"""Tests programs that fail, are interrupted, or lose their engine."""

import signal

import pytest

from tests.support.waiting import end, is_gone, pid_in, until
from tests.toolchain.projects import Project, diagnostics

pytestmark = pytest.mark.engine
WAITS = """
import os, pathlib, threading
import pulumi
try:
    pathlib.Path("started").write_text(f"{os.getpid()}\\n")
    while True:
        threading.Event().wait(0.05)
except KeyboardInterrupt:
    pathlib.Path("interrupted").touch()
    raise
"""


def test_the_runner_reports_a_crash_and_the_host_adds_nothing(project: Project) -> None:
    code, printed = project.up({"__main__.py": "raise ValueError('boom')\n"})

    assert (code, diagnostics(printed).count("error:")) == (1, 1)
    assert diagnostics(printed).endswith("ValueError: boom")


def test_the_error_names_the_exit_code_of_a_program(project: Project) -> None:
    code, printed = project.up({"__main__.py": "import sys\nsys.exit(3)\n"})

    assert code == 1
    assert diagnostics(printed) == (
        "pulumi:pulumi:Stack (tried-dev):\n"
        "  error: an unhandled error occurred: program exited with non-zero exit code: 3"
    )


def test_an_interrupt_reaches_the_program_and_leaves_no_process(project):
    project.write({"__main__.py": WAITS})
    project.pulumi("stack", "init", "dev")
    process = project.start("up", "--yes", "--skip-preview")
    pid_in(project.root / "started")

    process.send_signal(signal.SIGINT)
    _, errors = process.communicate(timeout=60)

    assert (process.returncode != 0, errors) == (True, "")
    # The output may lack the interrupt, if the SDK finds that the engine has stopped answering.
    assert (project.root / "interrupted").exists()
    assert project.processes() == []


def test_the_program_ends_with_a_killed_engine_and_the_host_stays(project):
    project.write({"__main__.py": WAITS})
    project.pulumi("stack", "init", "dev")
    process = project.start("up", "--yes", "--skip-preview")
    program = pid_in(project.root / "started")

    process.kill()
    process.communicate(timeout=60)

    until(lambda: is_gone(program), "the program ends")
    (host,) = project.processes()
    end(host)
    until(lambda: is_gone(host), "the host ends")
