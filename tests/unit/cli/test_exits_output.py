"""Tests the exit code of a process whose buffered output cannot be written."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from dev.harness.workspace import ROOT

COMMAND = [sys.executable, "-m", "pic", "version"]


@pytest.mark.linux
def test_a_full_disk_is_an_unexpected_error():
    with Path("/dev/full").open("w") as output:
        assert subprocess.call(COMMAND, cwd=ROOT, stdout=output) == 1


def test_a_reader_that_has_left_is_no_error():
    reader, writer = os.pipe()
    os.close(reader)

    with os.fdopen(writer, "w") as output:
        assert subprocess.call(COMMAND, cwd=ROOT, stdout=output) == 0
