"""Tests that a simulated system lacks what the real one lacks, however its Python is started."""

from pathlib import Path

import pytest

from tests.support.systems import System

PROBE = """
import ctypes, os, socket, sys, time
print(
    sys.platform,
    hasattr(socket, "TCP_KEEPIDLE"), hasattr(time, "CLOCK_BOOTTIME"), hasattr(os, "pidfd_open"),
    hasattr(ctypes.CDLL(None), "prctl"), os.path.exists("/proc/self"),
    hasattr(socket, "TCP_KEEPALIVE"),
)
open("/proc/self/stat")
"""


@pytest.mark.slow
@pytest.mark.parametrize("flags", [[], ["-I", "-S"]])
def test_a_child_of_a_python_on_macos_has_nothing_of_linux(
    macos: System, tmp_path: Path, flags: list[str]
) -> None:
    (probe := tmp_path / "probe.py").write_text(PROBE)
    words = [*flags, str(probe)]

    done = macos.run("-c", f"import subprocess, sys; subprocess.run([sys.executable, *{words}])")

    assert done.stdout == "darwin False False False False False True\n"
    assert done.stderr.endswith("No such file or directory: '/proc/self/stat'\n")


@pytest.mark.slow
@pytest.mark.parametrize(
    "code", ["import fcntl", "import pwd", "from os import getuid", "from signal import SIGHUP"]
)
def test_windows_has_nothing_of_unix(windows: System, code: str) -> None:
    error = windows.run("-c", code).stderr.splitlines()[-1]

    assert error.startswith(("ImportError", "ModuleNotFoundError"))
