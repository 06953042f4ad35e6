"""Makes a machine for jobs, with a folder of wheels and a mirror of Pulumi's plugin."""

import io
import os
import shlex
import subprocess
import sys
import sysconfig
import tarfile
import tempfile
import threading
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from dev.harness.workspace import SECONDS, SUPERVISOR
from dev.runners import wheels
from dev.toolchain import Toolchain, versions
from dev.toolchain.context import Context
from dev.toolchain.model import plugin_binary
from tests.support.deployed import write_executable

# A whole install takes 25 seconds. So a new environment usually sees the packages of the tests. pip
# then installs pic itself, and of a lock file it only matters that it exists.
_PYTHON = """#!/bin/sh
if [ "$2 $3" != "-m venv" ] || [ -z "$HAS_PACKAGES" ]; then exec {python} "$@"; fi
{python} "$@" --without-pip && cd "$4" || exit
printf '#!/bin/sh\\nexec "%s/bin/python" -I -m pip "$@"\\n' "$PWD" > bin/pip && chmod +x bin/pip
cd lib/python*/site-packages && echo {packages} > tests.pth
"""
# It answers only for Pulumi's installer, with a script that links the toolchain's CLI.
_CURL = """#!/bin/sh
[ "$*" = "-fsSL https://get.pulumi.com" ] || exit 6
cat <<'END'
[ "$*" = "--no-edit-path --version {version}" ] && mkdir -p ~/.pulumi && ln -sfn {bin} ~/.pulumi/bin
END
"""
_SITECUSTOMIZE = """import os, sys
if "--require-hashes" in sys.orig_argv and os.path.isfile(sys.orig_argv[-1]):
    os._exit(0)
"""
_WITH_PACKAGES = {
    "HAS_PACKAGES": "true",
    "PIP_NO_DEPS": "true",
    "PIP_NO_BUILD_ISOLATION": "false",  # pip reads this as "no isolation"
}


@dataclass(frozen=True)
class Result:
    """The exit code of a command or a job, and all that it has printed."""

    code: int
    log: str

    def __repr__(self) -> str:
        return f"exit code {self.code}"


@dataclass
class Machine:
    """Runs commands with nothing of the user's environment but PATH."""

    tools: Toolchain
    folder: Path
    variables: dict[str, str]

    def new_folder(self) -> Path:
        return Path(tempfile.mkdtemp(dir=self.folder))

    @contextmanager
    def without_packages(self) -> Iterator[None]:
        """Let pip install every package, as on a hosted runner."""
        for name in _WITH_PACKAGES:
            del self.variables[name]
        try:
            yield
        finally:
            self.variables |= _WITH_PACKAGES

    def run(
        self, command: Sequence[str | Path], cwd: Path, variables: Mapping[str, str] | None = None
    ) -> Result:
        """Run a command. Whatever it leaves running ends with it."""
        supervisor = [sys.executable, "-I", "-S", SUPERVISOR, str(os.getpid())]
        with subprocess.Popen(
            [*supervisor, *command],
            cwd=cwd,
            env={**self.variables, **(variables or {})},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        ) as process:
            try:
                log, _ = process.communicate(timeout=SECONDS)
            finally:
                process.terminate()
        # pytest shows it if the test fails.
        print(log)  # noqa: T201
        return Result(process.returncode, log)


@contextmanager
def open_machine(tools: Toolchain, folder: Path) -> Iterator[Machine]:
    for name in ("home", "tmp", "packages"):
        (folder / name).mkdir()
    for package in Path(sysconfig.get_path("purelib")).iterdir():
        if not package.name.startswith(("pic", "pangolin_ingress_controller", "sitecustomize")):
            (folder / "packages" / package.name).symlink_to(package)
    (folder / "packages/sitecustomize.py").write_text(_SITECUSTOMIZE)
    paths = {"python": sys.executable, "packages": str(folder / "packages")}
    script = _PYTHON.format_map({name: shlex.quote(it) for name, it in paths.items()})
    for name in ("python", "python3"):
        write_executable(folder / "bin" / name, script)
    curl = _CURL.format(version=versions.PULUMI, bin=shlex.quote(str(tools.bin)))
    write_executable(folder / "bin/curl", curl)
    with _mirror(tools) as mirror:
        variables = {
            # This turns off the engine's own download, so only a step of the job gets the plugin.
            **tools.environment(),
            "PULUMI_HOME": str(folder / "home/.pulumi"),
            "PULUMI_PLUGIN_DOWNLOAD_URL_OVERRIDES": f".*={mirror}",
            "PATH": f"{folder / 'bin'}{os.pathsep}{os.environ['PATH']}",
            "HOME": str(folder / "home"),
            "TMPDIR": str(folder / "tmp"),
            "LANG": "C.UTF-8",
            "PIP_CONFIG_FILE": os.devnull,
            **_WITH_PACKAGES,
            "PIP_COMPILE": "false",
            "PIP_NO_CACHE_DIR": "true",
            "PIP_NO_INDEX": "true",
            "PIP_FIND_LINKS": str(wheels.find(Context())),
            # No job looks for credentials or repositories elsewhere.
            "AWS_EC2_METADATA_DISABLED": "true",
            "GIT_ALLOW_PROTOCOL": "file",
        }
        yield Machine(tools, folder, variables)


@contextmanager
def _mirror(tools: Toolchain) -> Iterator[str]:
    """Serve the pinned version of the plugin. Its archive has a script that starts the real one."""
    binary, archive = plugin_binary(tools.pulumi_home), io.BytesIO()
    script = f'#!/bin/sh\nexec {shlex.quote(str(binary))} "$@"\n'.encode()
    entry = tarfile.TarInfo(binary.name)
    entry.size, entry.mode = len(script), 0o755
    with tarfile.open(fileobj=archive, mode="w:gz") as files:
        files.addfile(entry, io.BytesIO(script))

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            if not self.path.startswith(f"/{binary.name}-v{versions.KUBERNETES_PLUGIN}-"):
                self.send_error(404)
                return
            self.send_response(200)
            self.send_header("Content-Length", str(len(archive.getvalue())))
            self.end_headers()
            self.wfile.write(archive.getvalue())

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
