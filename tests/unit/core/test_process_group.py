"""Tests signals to a process group, on the systems that differ in them."""

import pytest

from tests.support.systems import System


@pytest.mark.parametrize("function", ["interrupt", "kill"])
def test_on_macos_a_group_that_has_just_ended_is_no_error(macos: System, function: str) -> None:
    code = f"""
import subprocess
from pic.core import process_group
from tests.support.waiting import until
with subprocess.Popen(["true"], process_group=0) as child:
    state = ["/bin/ps", "-o", "stat=", "-p", str(child.pid)]
    until(lambda: subprocess.check_output(state).startswith(b"Z"), "the child has ended")
    process_group.{function}(child)
print(child.returncode)
"""

    assert macos.output(code) == "0"


def test_on_windows_the_leader_is_killed(windows: System) -> None:
    code = """
import types
from pic.core import process_group
process_group.kill(types.SimpleNamespace(kill=lambda: print("killed")))
"""

    assert windows.output(code) == "killed"
