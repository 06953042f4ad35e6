"""Runs the whole demo as `make demo` does, and interrupts it."""

import os
import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.engine.processes import read_command_lines
from tests.support.waiting import until

ROOT = Path(__file__).parents[2]


@contextmanager
def demo(tmp_path: Path) -> Iterator[subprocess.Popen[str]]:
    process = subprocess.Popen(
        [sys.executable, "-m", "dev.demos.demo"],
        cwd=ROOT,
        env={**os.environ, "TMPDIR": str(tmp_path)},
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        start_new_session=True,
    )
    with process:
        try:
            yield process
        finally:
            process.kill()


def processes(tmp_path: Path) -> list[str]:
    """Return the command lines that name a folder."""
    return [line for line in map(os.fsdecode, read_command_lines()) if str(tmp_path) in line]


@pytest.mark.weekly
def test_the_demo_proves_its_claims_and_leaves_nothing(tmp_path: Path) -> None:
    # The project, its state and the kubeconfig are below this folder.
    folder = tmp_path / "with space"
    folder.mkdir()
    with demo(folder) as process:
        printed, errors = process.communicate(timeout=360)

    assert process.returncode == 0, printed + errors
    assert len(printed.splitlines()) <= 100, printed
    assert re.findall(r"(?m)^  ([-+~]) +\S+:(\w+Resource) ", printed) == [
        *((sign, "PublicResource") for sign in "++~-~"),
        *((sign, "PangolinResource") for sign in "++-"),
    ]
    story = ["simulated", "gets 200", "pic diff --offline", "gets 404", "Held", "gets 302"]
    assert sorted(story, key=printed.index) == story
    assert "--skip-preview" not in printed
    assert (list(folder.iterdir()), processes(tmp_path)) == ([], [])


@pytest.mark.weekly
def test_an_interrupted_demo_leaves_nothing(tmp_path: Path) -> None:
    with demo(tmp_path) as process:
        assert process.stdout
        command = "$ pulumi up --yes\n"
        assert any(line == command for line in process.stdout), "it prints the command"
        process.send_signal(signal.SIGINT)
        _, errors = process.communicate(timeout=60)

    assert (process.returncode, errors.splitlines()[-1]) == (
        130,
        "demo: interrupted; everything that it started is removed",
    )
    until(lambda: not processes(tmp_path), "every process of the demo has ended")
    assert list(tmp_path.iterdir()) == []
