"""Tests that no signal is lost while pic starts as process 1 of a container."""

import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.installed import require_namespace

ROOT = Path(__file__).parents[2]
UNSHARE = ("unshare", "--map-root-user", "--pid", "--fork", "--kill-child")
MOMENTS = {
    # Python imports this module while it starts, before any line of pic.
    "python starts": "sitecustomize.py",
    # The command line is the first to import this one.
    "pic imports": "argparse.py",
}


@pytest.mark.linux
@pytest.mark.parametrize("moment", MOMENTS)
@pytest.mark.parametrize("number", ["SIGTERM", "SIGINT"])
def test_a_signal_during_the_start_ends_process_1(tmp_path, moment, number):
    require_namespace(*UNSHARE, "true")
    number = signal.Signals[number].value
    (tmp_path / MOMENTS[moment]).write_text(f"import os; os.kill(os.getpid(), {number})")
    environment = {
        "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
        "PULUMI_HOME": str(tmp_path),
        "PYTHONPATH": str(tmp_path),
    }
    command = [*UNSHARE, "sh", "deploy/image/entrypoint.sh", "--version"]

    ended = subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, check=False)

    assert (ended.returncode, ended.stdout, ended.stderr) == (128 + number, b"", b"")
