"""Runs the parts of the development servers that touch the system, on a simulated macOS."""

import subprocess
from pathlib import Path

import pytest

from dev.harness.workspace import ROOT
from tests.support.systems import System
from tests.support.waiting import is_gone, until


def test_a_server_ends_with_an_owner_that_is_killed(macos: System, tmp_path: Path) -> None:
    code = f"""
import pathlib, sys
from dev.controlplane.processes import Spawner
spawner = Spawner()
print(spawner.start("idle", ["sleep", "60"], pathlib.Path("{tmp_path}/log")).pid, flush=True)
sys.stdin.read()
"""
    with subprocess.Popen(
        [macos.python, "-c", code], cwd=ROOT, stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as owner:
        assert owner.stdout
        server = int(owner.stdout.readline())
        assert not is_gone(server)
        owner.kill()

    until(lambda: is_gone(server), "the server has ended")


def test_a_server_has_its_port_alone(macos: System) -> None:
    code = """
import socket
from dev.controlplane.ports import ReservedPort
port = ReservedPort()
with socket.socket() as server:
    server.bind(("127.0.0.1", port.number))
    print(server.getsockname()[1] == port.number)
port.release()
"""

    assert macos.output(code) == "True"


def test_a_workspace_ends_its_processes_and_no_others(macos: System, tmp_path: Path) -> None:
    code = f"""
import pathlib, subprocess
from dev.harness.workspace import Workspace
project = Workspace(pathlib.Path("{tmp_path}/my project"), None, None)
ours, other = (
    subprocess.Popen(["/bin/sleep", "60"], env={{"PULUMI_BACKEND_URL": f"file://{{state}}"}})
    for state in (project.state, f"{{project.state}}2")
)
project.end()
other.terminate()
print(ours.wait(), other.wait())
"""

    assert macos.output(code) == "-9 -15"


@pytest.mark.usefixtures("needs_dnsmasq")
def test_the_resolver_takes_new_lines_without_inotify(macos: System, tmp_path: Path) -> None:
    code = f"""
import contextlib, pathlib
from dev.pihole.dns import Resolver
from tests.support.waiting import until
with contextlib.closing(Resolver(pathlib.Path("{tmp_path}"))) as resolver:
    resolver.start(["192.0.2.1 a.example"])
    resolver.serve(["192.0.2.2 b.example"])
    until(lambda: resolver.ask("b.example", "A", 10), "the new name resolves")
    print(resolver.ask("a.example", "A", 10), resolver.ask("b.example", "A", 10))
"""

    assert macos.output(code) == "[] ['192.0.2.2']"
