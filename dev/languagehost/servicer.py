"""Answers the calls of the engine: the LanguageRuntime service for programs in Python.

It finds a Python, lists packages, starts a plugin and cancels a program as Pulumi's own host does,
so that a test fails here if it fails there. It refuses every toolchain but pip, and generates no
code.
"""
# ruff: noqa: N802, D102 - the gRPC protocol defines the methods and what they mean

import json
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from importlib import metadata
from pathlib import Path

import grpc
from google.protobuf.empty_pb2 import Empty
from google.protobuf.json_format import MessageToDict
from pulumi.runtime.proto import language_pb2 as proto
from pulumi.runtime.proto.language_pb2_grpc import LanguageRuntimeServicer
from pulumi.runtime.proto.plugin_pb2 import PackageDependency, PluginInfo

from dev.languagehost import streams, virtualenvs
from dev.languagehost.children import Programs, run_after_call
from dev.languagehost.interpreters import Interpreter, InterpreterError

_BAIL = 32  # the runner's exit code for a program whose error it has reported
_SIGNALLED = -1  # the exit code that Go reports for any signal


class LanguageHost(LanguageRuntimeServicer):
    """Implements the service. Each call names its program; the only state is the running ones."""

    def __init__(self, engine: str, runner: str) -> None:
        self._engine = engine
        self._runner = runner
        self._programs = Programs()

    def Handshake(
        self, request: proto.LanguageHandshakeRequest, _context: grpc.ServicerContext
    ) -> proto.LanguageHandshakeResponse:
        self._engine = request.engine_address or self._engine
        return proto.LanguageHandshakeResponse()

    def GetPluginInfo(self, _request: Empty, _context: grpc.ServicerContext) -> PluginInfo:
        return PluginInfo(version=metadata.version("pulumi"))

    def GetRequiredPackages(
        self, request: proto.GetRequiredPackagesRequest, context: grpc.ServicerContext
    ) -> proto.GetRequiredPackagesResponse:
        with _use_python(request.info, context) as python:
            virtualenvs.ensure(python, Path(request.info.program_directory))
            plugins = list(python.list_plugins())
        return proto.GetRequiredPackagesResponse(
            packages=[
                PackageDependency(name=p.name, kind="resource", version=p.version, server=p.server)
                for p in plugins
            ]
        )

    def GetProgramDependencies(
        self, request: proto.GetProgramDependenciesRequest, context: grpc.ServicerContext
    ) -> proto.GetProgramDependenciesResponse:
        with _use_python(request.info, context) as python:
            versions = python.list_packages(transitive=request.transitiveDependencies)
        return proto.GetProgramDependenciesResponse(
            dependencies=[
                proto.DependencyInfo(name=name, version=version)
                for name, version in versions.items()
            ]
        )

    def About(
        self, request: proto.AboutRequest, context: grpc.ServicerContext
    ) -> proto.AboutResponse:
        with _use_python(request.info, context) as python:
            version = python.run("--version").split()[1]
        return proto.AboutResponse(executable=python.command, version=version)

    def InstallDependencies(
        self, request: proto.InstallDependenciesRequest, context: grpc.ServicerContext
    ) -> Iterator[proto.InstallDependenciesResponse]:
        with _use_python(request.info, context, is_plugin=request.is_plugin) as python:
            virtualenvs.install(python, Path(request.info.program_directory))
        yield proto.InstallDependenciesResponse(stdout=b"Finished installing dependencies\n")

    def Run(self, request: proto.RunRequest, context: grpc.ServicerContext) -> proto.RunResponse:
        config = {
            "PULUMI_CONFIG": json.dumps(dict(request.config)),
            "PULUMI_CONFIG_SECRET_KEYS": json.dumps(list(request.configSecretKeys)),
        }
        arguments = [self._runner, *self._flags(request), request.info.entry_point, *request.args]
        with _use_python(request.info, context) as python:
            program = _start(python, arguments, config)
        code = self._programs.wait(program, context)
        if code is None:
            return proto.RunResponse(error="problem executing program: context canceled")
        if code in (0, _BAIL):
            return proto.RunResponse(bail=code == _BAIL)
        code = max(code, _SIGNALLED)
        return proto.RunResponse(error=f"program exited with non-zero exit code: {code}")

    def RunPlugin(
        self, request: proto.RunPluginRequest, context: grpc.ServicerContext
    ) -> Iterator[proto.RunPluginResponse]:
        folder = request.info.program_directory
        # The engine passes its whole environment, whose PATH then lacks the virtual environment.
        variables = dict(pair.split("=", 1) for pair in request.env)
        with _use_python(request.info, context, is_plugin=True) as python:
            if not Path(folder, "__main__.py").exists():
                raise InterpreterError(f"{folder} has no __main__.py")
            plugin = _start(
                python, [folder, *request.args], variables, cwd=request.pwd, output=subprocess.PIPE
            )
        # A plugin gets no warning, and a cancel does not end it.
        run_after_call(context, plugin.kill)
        for stream, chunk in streams.chunks(plugin):
            if stream == "stdout":
                yield proto.RunPluginResponse(stdout=chunk)
            else:
                yield proto.RunPluginResponse(stderr=chunk)
        if code := plugin.wait():
            yield proto.RunPluginResponse(exitcode=max(code, _SIGNALLED))

    def Cancel(self, _request: Empty, _context: grpc.ServicerContext) -> Empty:
        self._programs.cancel()
        return Empty()

    def _flags(self, request: proto.RunRequest) -> Iterator[str]:
        values = {
            "monitor": request.monitor_address,
            "engine": self._engine,
            "project": request.project,
            "root_directory": request.info.root_directory,
            "stack": request.stack,
            "pwd": request.pwd,
            "dry_run": str(request.dryRun).lower(),
            "parallel": str(request.parallel),
            "organization": request.organization,
        }
        for name, value in values.items():
            if value:
                yield from (f"--{name}", value)


@contextmanager
def _use_python(
    info: proto.ProgramInfo, context: grpc.ServicerContext, *, is_plugin: bool = False
) -> Iterator[Interpreter]:
    """Yield the Python of a call, and fail the call if that Python cannot be used."""
    options = MessageToDict(info.options)
    try:
        yield Interpreter.of(
            options, info.root_directory, info.program_directory, is_plugin=is_plugin
        )
    except InterpreterError as error:
        context.abort(grpc.StatusCode.UNKNOWN, str(error))
        raise


def _start(
    python: Interpreter,
    arguments: Sequence[str],
    variables: Mapping[str, str],
    *,
    cwd: str | None = None,
    output: int | None = None,
) -> subprocess.Popen[bytes]:
    """Start a child in the process group of this host, which the engine interrupts at its end."""
    try:
        return subprocess.Popen(
            [python.command, *arguments],
            cwd=cwd,
            env={**python.environment(), **variables},
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
        )
    except OSError as error:
        raise InterpreterError(f"{python.command}: {error.strerror}") from None
