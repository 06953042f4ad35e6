"""Tests the language host as the engine calls it: over gRPC, in its own process."""

import contextlib
import os
import shlex
import signal
import subprocess
import sys
import venv
from collections.abc import Iterator
from dataclasses import dataclass
from importlib import metadata
from importlib.util import find_spec
from pathlib import Path

import grpc
import pytest
from google.protobuf.empty_pb2 import Empty
from google.protobuf.struct_pb2 import Struct
from pulumi.runtime.proto import language_pb2 as proto
from pulumi.runtime.proto.language_pb2_grpc import LanguageRuntimeStub
from pulumi.runtime.proto.plugin_pb2 import PackageDependency

from dev.toolchain import layout
from dev.toolchain.context import Context
from tests.support.waiting import is_gone, pid_in, until

NO_ENGINE = "127.0.0.1:1"


@dataclass(frozen=True)
class Host:
    process: subprocess.Popen[str]
    calls: LanguageRuntimeStub


@contextlib.contextmanager
def serving(script: Path) -> Iterator[Host]:
    variables = {"PULUMI_PYTHON_CMD": sys.executable, "PIP_DISABLE_PIP_VERSION_CHECK": "1"}
    process = subprocess.Popen(
        [script, NO_ENGINE],
        env={**os.environ, **variables, "PIP_NO_INDEX": "1"},
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )
    try:
        assert process.stdout
        with grpc.insecure_channel(f"127.0.0.1:{int(process.stdout.readline())}") as channel:
            yield Host(process, LanguageRuntimeStub(channel))
    finally:
        process.send_signal(signal.SIGINT)
        process.communicate(timeout=30)


@pytest.fixture(scope="module")
def script(tmp_path_factory: pytest.TempPathFactory) -> Path:
    path = tmp_path_factory.mktemp("bin") / "pulumi-language-python"
    layout.write_host(Context(), path)
    return path


@pytest.fixture(scope="module")
def host(script: Path) -> Iterator[Host]:
    with serving(script) as host:
        yield host


def info(directory: Path, **options: str) -> proto.ProgramInfo:
    struct = Struct()
    struct.update(options)
    return proto.ProgramInfo(
        root_directory=str(directory),
        program_directory=str(directory),
        entry_point=".",
        options=struct,
    )


def package(site: Path, name: str, plugin: str, *more: str) -> None:
    """Install the files of a package that the language host reads."""
    module = site / name.replace("-", "_")
    module.mkdir()
    if plugin:
        (module / "pulumi-plugin.json").write_text(plugin)
    dist_info = site / f"{module.name}-1.2.3.dist-info"
    dist_info.mkdir()
    lines = (f"Name: {name}", "Version: 1.2.3", *more)
    (dist_info / "METADATA").write_text("\n".join(("Metadata-Version: 2.1", *lines, "")))


@pytest.fixture
def project(tmp_path: Path) -> Path:
    """Make a project with a virtual environment that has five packages."""
    venv.create(tmp_path / "env", with_pip=False)
    (site,) = (tmp_path / "env" / "lib").glob("python3.*/site-packages")
    (site / "pip").symlink_to(Path(find_spec("pip").origin).parent)
    package(site, "pulumi-own", '{"resource": true}', "Requires-Dist: pulumi-needed (>=1)")
    package(
        site,
        "pulumi-needed",
        '{"resource": true, "name": "far", "version": "v7.0.0", "server": "s"}',
    )
    package(site, "pulumi-none", '{"resource": false}')
    package(site, "pulumi-bare", "")
    package(site, "other", "{}", 'Requires-Dist: pulumi-none; extra == "dev"')
    return tmp_path


def test_required_packages_are_the_installed_ones(host: Host, tmp_path: Path) -> None:
    answer = host.calls.GetRequiredPackages(proto.GetRequiredPackagesRequest(info=info(tmp_path)))

    assert list(answer.packages) == [
        PackageDependency(name="kubernetes", kind="resource", version="v4.25.0")
    ]


def test_required_packages_come_from_the_virtual_environment_of_the_project(
    host: Host, project: Path
) -> None:
    answer = host.calls.GetRequiredPackages(
        proto.GetRequiredPackagesRequest(info=info(project, virtualenv="env"))
    )

    assert list(answer.packages) == [
        PackageDependency(name="bare", kind="resource", version="v1.2.3"),
        PackageDependency(name="far", kind="resource", version="v7.0.0", server="s"),
        PackageDependency(name="own", kind="resource", version="v1.2.3"),
    ]


@pytest.mark.parametrize(
    ("transitive", "hidden"), [(False, {"pulumi-needed"}), (True, set())], ids=["direct", "all"]
)
def test_dependencies_are_listed_with_or_without_transitive_ones(
    host: Host, project: Path, *, transitive: bool, hidden: set[str]
) -> None:
    answer = host.calls.GetProgramDependencies(
        proto.GetProgramDependenciesRequest(
            info=info(project, virtualenv="env"), transitiveDependencies=transitive
        )
    )

    installed = ("other", "pulumi-bare", "pulumi-needed", "pulumi-none", "pulumi-own")
    assert [(package.name, package.version) for package in answer.dependencies] == [
        (name, "1.2.3") for name in installed if name not in hidden
    ]


def test_about_names_the_python_of_the_project(host: Host, project: Path) -> None:
    answer = host.calls.About(proto.AboutRequest(info=info(project, virtualenv="env")))

    assert answer == proto.AboutResponse(
        executable=str(project / "env" / "bin" / "python"), version=sys.version.split()[0]
    )


def test_a_missing_virtual_environment_is_an_error(host: Host, tmp_path: Path) -> None:
    with pytest.raises(grpc.RpcError, match="env/bin/python: No such file"):
        host.calls.About(proto.AboutRequest(info=info(tmp_path, virtualenv="env")))


@pytest.mark.parametrize(("options", "lock"), [({"toolchain": "uv"}, "other"), ({}, "uv.lock")])
def test_another_toolchain_is_refused_and_not_taken_for_pip(host, tmp_path, options, lock):
    (tmp_path / lock).touch()

    with pytest.raises(grpc.RpcError, match="only the toolchain pip"):
        host.calls.About(proto.AboutRequest(info=info(tmp_path, **options)))


def test_the_host_reports_its_version_and_answers_a_handshake(host: Host) -> None:
    assert host.calls.GetPluginInfo(Empty()).version == metadata.version("pulumi")
    answer = host.calls.Handshake(proto.LanguageHandshakeRequest(engine_address=NO_ENGINE))
    assert answer == proto.LanguageHandshakeResponse()


def test_an_installation_refuses_a_link(host: Host, tmp_path: Path) -> None:
    (tmp_path / "elsewhere").mkdir()
    (tmp_path / "env").symlink_to("elsewhere")
    request = proto.InstallDependenciesRequest(info=info(tmp_path, virtualenv="env"))

    with pytest.raises(grpc.RpcError, match="Unable to create directory"):
        list(host.calls.InstallDependencies(request))


@pytest.mark.slow
def test_an_installation_first_upgrades_pip_setuptools_and_wheel(host, tmp_path):
    request = proto.InstallDependenciesRequest(info=info(tmp_path, virtualenv=".venv"))

    # This host has no index.
    with pytest.raises(grpc.RpcError, match="install --upgrade pip setuptools wheel failed"):
        list(host.calls.InstallDependencies(request))

    assert (tmp_path / ".venv/bin/python").exists()


def test_an_environment_without_pip_cannot_list_its_packages(host: Host, tmp_path: Path) -> None:
    venv.create(tmp_path / "env", with_pip=False)
    request = proto.GetRequiredPackagesRequest(info=info(tmp_path, virtualenv="env"))

    with pytest.raises(grpc.RpcError, match="No module named pip"):
        host.calls.GetRequiredPackages(request)


def test_a_pip_that_crashes_fails_the_list(host, tmp_path):
    venv.create(tmp_path / "env", with_pip=False)
    (site,) = tmp_path.glob("env/lib/python3.*/site-packages")
    (site / "pip").mkdir()
    (site / "pip/__main__.py").write_text("raise KeyError('LOCALAPPDATA')")
    request = proto.GetRequiredPackagesRequest(info=info(tmp_path, virtualenv="env"))

    with pytest.raises(grpc.RpcError, match="LOCALAPPDATA"):
        host.calls.GetRequiredPackages(request)


@pytest.mark.slow
def test_a_missing_environment_is_built_before_its_packages_are_listed(host, tmp_path):
    request = proto.GetRequiredPackagesRequest(info=info(tmp_path, virtualenv="env"))

    with pytest.raises(grpc.RpcError, match="env/bin/python -m pip install"):
        host.calls.GetRequiredPackages(request)


def test_a_provider_runs_only_in_its_own_environment(host, tmp_path):
    (tmp_path / "__main__.py").touch()
    request = proto.RunPluginRequest(pwd=str(tmp_path), info=info(tmp_path), kind="resource")

    with pytest.raises(grpc.RpcError, match="venv/bin/python: No such file"):
        list(host.calls.RunPlugin(request))


def run_plugin(host: Host, directory: Path, *args: str) -> tuple[bytes, bytes, list[int]]:
    """Run a provider, and return its output on each stream and the reported exit codes."""
    (directory / "venv").symlink_to(sys.prefix)
    request = proto.RunPluginRequest(
        pwd=str(directory), args=args, env=["WORD=hello"], info=info(directory), kind="resource"
    )
    parts = list(host.calls.RunPlugin(request))
    return (
        b"".join(part.stdout for part in parts),
        b"".join(part.stderr for part in parts),
        [part.exitcode for part in parts if part.WhichOneof("output") == "exitcode"],
    )


def test_the_host_passes_on_the_output_and_exit_code_of_a_provider(
    host: Host, tmp_path: Path
) -> None:
    (tmp_path / "helper.py").write_text("CODE = 3\n")
    (tmp_path / "__main__.py").write_text(
        "import os, sys, helper\n"
        "print(os.environ['WORD'], sys.argv[1:], __name__, os.getcwd())\n"
        "print('trouble', file=sys.stderr)\n"
        "sys.exit(helper.CODE)\n"
    )

    assert run_plugin(host, tmp_path, "127.0.0.1:2") == (
        f"hello ['127.0.0.1:2'] __main__ {tmp_path}\n".encode(),
        b"trouble\n",
        [3],
    )


def test_a_provider_may_print_more_than_fits_into_one_message(host: Host, tmp_path: Path) -> None:
    (tmp_path / "__main__.py").write_text("print('x' * (5 << 20))\n")

    printed, trouble, codes = run_plugin(host, tmp_path)

    assert (len(printed), trouble, codes) == ((5 << 20) + 1, b"", [])


def test_a_directory_without_a_provider_is_an_error_that_names_it(
    host: Host, tmp_path: Path
) -> None:
    with pytest.raises(grpc.RpcError) as raised:
        run_plugin(host, tmp_path)

    assert raised.value.details() == f"{tmp_path} has no __main__.py"


WAITS = """
import os, pathlib, signal, sys, threading
signal.signal(signal.SIGINT, {handler})
pathlib.Path({folder!r}, "own").write_text(f"{{os.getpid()}}\\n")
while True:
    threading.Event().wait(0.05)
"""


@pytest.fixture
def waiting_provider(tmp_path: Path) -> proto.RunPluginRequest:
    """Make a provider that writes its process id, and then waits and ignores SIGINT."""
    program = WAITS.format(handler="signal.SIG_IGN", folder=str(tmp_path))
    (tmp_path / "__main__.py").write_text(program)
    (tmp_path / "venv").symlink_to(sys.prefix)
    return proto.RunPluginRequest(pwd=str(tmp_path), info=info(tmp_path))


def test_a_provider_ends_with_its_call(
    host: Host, waiting_provider: proto.RunPluginRequest
) -> None:
    call = host.calls.RunPlugin(waiting_provider)
    pid = pid_in(Path(waiting_provider.pwd, "own"))

    call.cancel()

    until(lambda: is_gone(pid), "the provider ends")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("handler", "error"),
    [
        ("lambda *_: sys.exit(32)", ""),
        ("lambda *_: sys.exit(7)", "program exited with non-zero exit code: 7"),
        ("lambda *_: sys.exit(0)", "problem executing program: context canceled"),
        ("signal.SIG_IGN", "program exited with non-zero exit code: -1"),
    ],
    ids=["bails", "fails", "succeeds", "is killed"],
)
def test_a_cancel_interrupts_the_program_and_leaves_a_provider_running(
    tmp_path, waiting_provider, handler, error
):
    script = tmp_path / "bin/pulumi-language-python"
    layout.write_host(Context(), script)
    runner = WAITS.format(handler=handler, folder=str(script.parent))
    script.with_name(layout.RUNNER).write_text(runner)
    with serving(script) as host:
        provider = host.calls.RunPlugin(waiting_provider)
        run = host.calls.Run.future(proto.RunRequest(info=info(tmp_path)))
        program_pid, provider_pid = pid_in(script.with_name("own")), pid_in(tmp_path / "own")

        host.calls.Cancel(Empty())

        assert run.result() == proto.RunResponse(error=error, bail=not error)
        assert (is_gone(program_pid), is_gone(provider_pid)) == (True, False)
        provider.cancel()


@pytest.mark.slow
def test_an_interrupt_ends_the_host_quietly_with_its_children(script, waiting_provider):
    with serving(script) as host:
        call = host.calls.RunPlugin(waiting_provider)
        pid = pid_in(Path(waiting_provider.pwd, "own"))

        host.process.send_signal(signal.SIGINT)
        printed, errors = host.process.communicate(timeout=30)
        call.cancel()

    assert (host.process.returncode, printed, errors) == (0, "", "")
    until(lambda: is_gone(pid), "the provider ends")


@pytest.mark.slow
def test_a_host_ends_at_once_if_its_engine_has_already_ended(script: Path) -> None:
    program = shlex.split(script.read_text().split(" -P ")[1])[0]

    process = subprocess.run(
        [sys.executable, "-P", program, "--runner=none", "--parent", "1", NO_ENGINE],
        capture_output=True,
        text=True,
        check=False,
    )

    assert (process.returncode, process.stderr) == (0, "")
