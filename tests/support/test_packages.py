"""Tests what a Python without the packages of the tests gets to read."""

import subprocess
import sys

from tests.support.packages import ROOT


def test_one_line_names_the_file_to_install():
    # With -S, this Python has only its standard library.
    command = [sys.executable, "-S", "-c", "import tests.conftest"]

    result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)

    (line,) = result.stderr.splitlines()
    assert result.returncode == 1
    assert line.endswith("pip install -r requirements-dev.txt")
