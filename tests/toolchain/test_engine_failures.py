"""Tests programs that fail, are interrupted, or lose their engine."""

import signal

import pytest

from tests.support.waiting import until
from tests.toolchain.projects import Project, diagnostics

pytestmark = pytest.mark.engine
WAITS = """
import os, pathlib, subprocess, sys
import pulumi
child = subprocess.Popen(["sleep", "600"])
pathlib.Path("started").write_text("yes\\n")
child.wait()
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
        "  error: an unhandled error occurred: the program ended with exit code 3"
    )


def test_an_interrupt_ends_the_run_without_a_traceback_and_leaves_no_process(
    project: Project,
) -> None:
    project.write({"__main__.py": WAITS})
    project.pulumi("stack", "init", "dev")
    process = project.start("up", "--yes", "--skip-preview")
    until((project.root / "started").exists, "the program runs")

    process.send_signal(signal.SIGINT)
    printed, errors = process.communicate(timeout=60)

    assert (process.returncode, errors) == (1, "")
    assert diagnostics(printed) == "pulumi:pulumi:Stack (tried-dev):\n  error: update canceled"
    assert project.processes() == []


def test_nothing_outlives_an_engine_that_is_killed(project: Project) -> None:
    project.write({"__main__.py": WAITS})
    project.pulumi("stack", "init", "dev")
    process = project.start("up", "--yes", "--skip-preview")
    until((project.root / "started").exists, "the program runs")
    assert len(project.processes()) == 4, "the engine, the host, the program and its child"

    process.kill()
    process.communicate(timeout=60)

    until(lambda: project.processes() == [], "the host and the program end")
