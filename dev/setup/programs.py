"""Finds the programs that some tests need, or installs them from conda-forge, Debian or npm."""

import base64
import hashlib
import os
import string
import subprocess
import tarfile
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

from dev.toolchain import conda
from dev.toolchain.context import Context
from dev.toolchain.errors import ToolchainError
from dev.toolchain.versions import parse_version


@dataclass(frozen=True)
class Program:
    """A program of conda-forge.

    Attributes:
        without: What happens to the tests without it.
        version_argument: Makes it print its version. With None, one on PATH never counts.
    """

    name: str
    package: str
    without: str
    version_argument: str | None = field(default="--version", kw_only=True)

    def find(self, context: Context) -> Path | None:
        """Return the installed program, or else one on PATH that the tests support, if any."""
        if installed := self._installed(context):
            return installed
        on_path = context.which(self.name)
        if on_path and self._is_supported(context, on_path):
            return on_path
        return None

    def fetch(self, context: Context) -> None:
        """Install the program if it is missing, or print why that failed."""
        if self.find(context):
            return
        try:
            self._install(context)
        except (ToolchainError, OSError, subprocess.SubprocessError) as error:
            context.echo(f"servers: no {self.name}, so {self.without}: {error}")

    def _is_supported(self, context: Context, path: Path) -> bool:
        """Say whether a program has the pinned major and minor version, if one is pinned."""
        if self.version_argument is None:
            return False
        pinned = parse_version(self.package.partition("=")[2])
        return not pinned or context.read_version(path, self.version_argument) == pinned

    def _installed(self, context: Context) -> Path | None:
        folder = conda.installed(context, [self.package])
        return folder / self.name if folder else None

    def _install(self, context: Context) -> None:
        conda.install(context, [self.package])


class MajorVersion(Program):
    """One major version of a program. Its name is that of the program, with that number."""

    def _installed(self, context: Context) -> Path | None:
        folder = conda.installed(context, [self.package])
        return folder / self.name.rstrip(string.digits) if folder else None


class DebianProgram(Program):
    """A program that is taken out of a package of Debian. An installation would start a service."""

    def _installed(self, context: Context) -> Path | None:
        path = context.cache / "debian" / self.name
        return path if path.exists() else None

    def _install(self, context: Context) -> None:
        context.echo(f"servers: unpacking {self.name} from Debian")
        target = context.cache / "debian"
        target.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=target) as folder:
            # A new machine has no lists of packages.
            if os.getuid() == 0:
                _run(context, folder, "apt-get", "update", "-qq")
            try:
                _run(context, folder, "apt-get", "download", "-qq", self.name)
            except ToolchainError:
                # Not every release of Debian gives the program a package of its own.
                _run(context, folder, "apt-get", "download", "-qq", self.package)
            for archive in Path(folder).glob("*.deb"):
                _run(context, folder, "dpkg", "-x", archive.name, ".")
            Path(folder, "usr/bin", self.name).replace(target / self.name)


@dataclass(frozen=True)
class NodeScript(Program):
    """A package of npm whose program is one file, and has no dependencies.

    Attributes:
        file: The path of the program in the package.
        sha512: The digest of the package, as in `npm view PACKAGE dist.integrity`.
    """

    file: str
    sha512: str

    def find(self, context: Context) -> Path | None:
        """Return the installed file, if any. One on PATH need not be a script."""
        path = self._path(context)
        return path if path.exists() else None

    def _path(self, context: Context) -> Path:
        return context.cache / "npm" / f"{self.package}.mjs"

    def _install(self, context: Context) -> None:
        interpreter = node.find(context)
        if interpreter is None:
            raise ToolchainError(f"it needs {node.name}")
        context.echo(f"servers: unpacking {self.package} from npm")
        target = self._path(context)
        target.parent.mkdir(parents=True, exist_ok=True)
        npm = (str(interpreter), str(interpreter.with_name("npm")))
        with tempfile.TemporaryDirectory(dir=target.parent) as folder:
            _run(context, folder, *npm, "pack", "--ignore-scripts", self.package)
            (archive,) = Path(folder).glob("*.tgz")
            digest = hashlib.sha512(archive.read_bytes()).digest()
            if digest != base64.b64decode(self.sha512):
                raise ToolchainError(f"{self.package} does not have the pinned digest")
            with tarfile.open(archive) as files:
                script = files.extractfile(f"package/{self.file}")
                if script is None:
                    raise ToolchainError(f"{self.package} has no file {self.file}")
                Path(folder, "script").write_bytes(script.read())
            Path(folder, "script").replace(target)


def _run(context: Context, folder: str, *command: str) -> None:
    result = subprocess.run(
        command,
        cwd=folder,
        env=context.environ,
        capture_output=True,
        text=True,
        check=False,
        timeout=300,
    )
    if result.returncode:
        reason = result.stderr.strip().rpartition("\n")[2] or f"exit code {result.returncode}"
        raise ToolchainError(f"{command[0]} failed: {reason}")


_SKIPPED = "its tests are skipped, or fail in make ci"
helm = Program(
    "helm",
    "kubernetes-helm=4.2.0",
    "the tests of the chart are skipped",
    version_argument="version",
)
# The chart supports this older line too.
helm3 = MajorVersion("helm3", "kubernetes-helm=3.19.0", _SKIPPED, version_argument="version")
actionlint = Program("actionlint", "actionlint=1.7.12", _SKIPPED)
kustomize = Program("kustomize", "kustomize=5.8.1", _SKIPPED, version_argument="version")
flux = Program("flux", "flux=2.8.8", _SKIPPED)
garage = Program("garage", "garage=2.2.0", _SKIPPED)
gitea = Program("gitea", "gitea=1.25.5", _SKIPPED)
traefik = Program("traefik", "traefik=3.7.1", _SKIPPED, version_argument="version")
# The prometheus of conda-forge lacks it.
promtool = DebianProgram("promtool", "prometheus", _SKIPPED)
lua = DebianProgram("lua5.1", "lua5.1", _SKIPPED)
# Each start of act looks up the outbound address, so it runs only in a network namespace.
act = Program("act", "act=0.2.87", _SKIPPED, version_argument=None)
# gitlab-ci-local runs on Node, and copies files with rsync.
node = MajorVersion("node26", "nodejs=26.10.0", _SKIPPED)
rsync = Program("rsync", "rsync=3.4.4", _SKIPPED)
gitlab_ci_local = NodeScript(
    "gitlab-ci-local",
    "gitlab-ci-local@4.75.1",
    _SKIPPED,
    "dist/index.js",
    "ArmGX576uKqTgs4PMCH3FNPED+JhxDLb2Ocb893+aY88RA2sx9gP6L7GvpuHQJkFJRvA5KSq9fD0yyRLaLEydw==",
)
# It checks that people with disabilities can use a page, and runs in the browser.
axe = NodeScript(
    "axe-core",
    "axe-core@4.14.2",
    _SKIPPED,
    "axe.min.js",
    "POyDiMUcBlYvKLxbdT37keTrHmXPypL5mdSbI3teL1D0hVD4WyRkz/qSZ8xgS+xnHf10W2cd1Ss6VzMWX7cVWA==",
)
# What a user of 0.11.0 may have.
old_python = Program("python3", "python=3.11", _SKIPPED, version_argument=None)
_RENDERERS = (helm, helm3, kustomize, flux)
_RUNNERS = (act, node, rsync, gitlab_ci_local, old_python)

if __name__ == "__main__":
    for program in (*_RENDERERS, traefik, actionlint, garage, gitea, promtool, lua, *_RUNNERS, axe):
        program.fetch(Context())
