"""Tests the demo's toolchain, with a stand-in for curl that serves an archive of envtest."""

import hashlib
import subprocess
import tarfile

import pytest

from dev.toolchain import envtest
from dev.toolchain.choice import resolve_controlplane, resolve_for_demo
from dev.toolchain.errors import ToolchainError

PROGRAMS = ["etcd", "kube-apiserver", "kubectl"]
NO_ROUTE = "echo 'curl: (7) no route' >&2; exit 7"


@pytest.fixture(autouse=True)
def archive(machine, monkeypatch):
    for name in PROGRAMS:
        machine.program(name, f"echo {name}", "packed")
    path = machine.root / "envtest.tar.gz"
    with tarfile.open(path, "w:gz") as members:
        members.add(machine.root / "packed", "controller-tools/envtest")
    digest = hashlib.sha512(path.read_bytes()).hexdigest()
    monkeypatch.setitem(envtest.SHA512, envtest.name_platform(), digest)
    machine.program("curl", f'while [ "$1" != --output ]; do shift; done; cp {path} "$2"')
    machine.official()
    machine.plugin()
    return path


def read_refusal(machine):
    with pytest.raises(ToolchainError) as raised:
        resolve_for_demo(machine.context())
    return str(raised.value)


def test_the_archive_comes_before_conda_and_go_and_is_downloaded_once(machine):
    machine.conda()
    machine.go()

    plane = resolve_for_demo(machine.context()).controlplane

    commands = (plane.etcd, plane.apiserver, plane.kubectl)
    assert [subprocess.check_output(words, text=True).strip() for words in commands] == PROGRAMS
    assert plane.controller_manager is None
    (machine.root / "path" / "curl").unlink()
    assert resolve_for_demo(machine.context()).controlplane == plane


def test_only_the_demo_takes_the_archive_and_it_prefers_a_whole_control_plane(machine):
    resolve_for_demo(machine.context())
    with pytest.raises(ToolchainError):
        resolve_controlplane(context=machine.context())
    machine.conda()

    whole = resolve_controlplane(context=machine.context())

    assert whole.controller_manager
    assert resolve_for_demo(machine.context()).controlplane == whole


def test_an_archive_with_another_digest_is_refused_and_nothing_of_it_stays(machine, archive):
    archive.write_bytes(archive.read_bytes() + b"\0")

    assert "SHA-512" in read_refusal(machine)
    assert [path.name for path in machine.root.glob("cache/envtest-*/*")] == [".lock"]


@pytest.mark.parametrize("fallback", ["conda", "go"])
def test_a_failed_download_gives_its_reason_and_the_next_source_serves(machine, fallback):
    machine.program("curl", NO_ROUTE)
    getattr(machine, fallback)()

    assert resolve_for_demo(machine.context()).controlplane.controller_manager
    assert any("(7) no route" in line for line in machine.lines)


@pytest.mark.parametrize("program", ["curl", "tar", "gzip"])
def test_a_missing_program_is_named_before_any_download(machine, program):
    (machine.root / "path" / program).unlink()
    (machine.root / "path" / "pulumi").unlink()

    assert f"no {program} on PATH" in read_refusal(machine)
    assert not any("downloading" in line for line in machine.lines)


def test_no_control_plane_is_installed_if_pulumi_cannot_be_had(machine):
    machine.conda()
    (machine.root / "path" / "curl").unlink()
    (machine.root / "path" / "pulumi").unlink()

    assert "no go on PATH" in read_refusal(machine)
    assert not (machine.root / "installs").exists()
