"""Makes pic's providers known to the engine of a project that has no line for them in Pulumi.yaml.

Each is a short script in Pulumi's cache of plugins, which starts the provider of the installed pic.
"""

import contextlib
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Collection, Mapping
from pathlib import Path

from pic.backend import installation
from pic.core import temporary
from pic.core.errors import EngineError

# States have this version, so it never changes. Other packages have the same names, and the engine
# takes the exact version or else the highest: this one is below all of theirs. It is also below the
# one that the provider reports, as the engine demands.
VERSION = "0.0.0-pic"
MODULES = {"pangolin": "pic.pangolin_api.plugin", "pihole": "pic.pihole.plugin"}

# All projects of a user share the script, so it prefers the Python of the one that the engine runs
# in. -P keeps the modules of that project from hiding those of pic and of Python.
_LAUNCHER = """\
#!/bin/sh
# pic wrote this file. It starts {module} with the first Python that has pic.
root=$PWD
until [ -z "$root" ] || [ -f "$root/Pulumi.yaml" ] || [ -f "$root/Pulumi.yml" ]; do
    root=${{root%/*}}
done
venv=$PULUMI_RUNTIME_VIRTUALENV
[ -z "$venv" ] && [ "$PULUMI_RUNTIME_TOOLCHAIN" = uv ] && venv=.venv
for python in "$PIC_PYTHON" "${{venv:+$venv/bin/python}}" "${{venv:+$root/$venv/bin/python}}" \\
    {python} "${{PULUMI_PYTHON_CMD:-python3}}"; do
    if [ -n "$python" ] && "$python" -P -c 'import pic.component' > /dev/null 2>&1; then
        exec "$python" -P -u -m {module} "$@"
    fi
done
echo "no Python here has pic: install it in the virtual environment of the project" >&2
exit 1
"""


def install(
    packages: Collection[str], environment: Mapping[str, str], python: str = sys.executable
) -> str:
    """Install the plugins that are missing or outdated, and return the version for the providers.

    Args:
        packages: Names of Pulumi packages. Those that are not pic's are left out.
        environment: Says where the CLI and its cache are.
        python: Starts the providers in a project whose own Python is unknown or lacks pic.

    Raises:
        EngineError: A plugin is missing and cannot be installed.
    """
    for package in sorted(MODULES.keys() & packages):
        script = _LAUNCHER.format(module=MODULES[package], python=shlex.quote(python))
        path = get_launcher_path(package, environment)
        # Pulumi creates this file while it installs a plugin, and deletes it at the end.
        if not path.parent.is_dir() or Path(f"{path.parent}.partial").exists():
            _install_launcher(package, script, environment)
        else:
            _replace_launcher(path, script)
    return VERSION


def get_launcher_path(package: str, environment: Mapping[str, str]) -> Path:
    """Return the place of the script of a package."""
    folder = (
        installation.get_pulumi_home(environment) / "plugins" / f"resource-{package}-v{VERSION}"
    )
    return folder / f"pulumi-resource-{package}"


def _install_launcher(package: str, script: str, environment: Mapping[str, str]) -> None:
    """Have the CLI install a script. It takes a lock, so that several runs can do so at once."""
    failure = f"cannot install pic's plugin {package}"
    cli = installation.find_cli(environment)
    if not cli:
        raise EngineError(f"{failure}: there is no pulumi on PATH")
    arguments = ["plugin", "install", "resource", package, VERSION, "--exact", "--non-interactive"]
    try:
        with tempfile.TemporaryDirectory(dir=temporary.choose_folder()) as folder:
            command = [cli, *arguments, "--file", str(_write_launcher(Path(folder), script))]
            reason = installation.try_command(command, environment, timeout=120)
    except (OSError, subprocess.TimeoutExpired) as error:
        raise EngineError(f"{failure}: {error}") from error
    if reason is not None:
        raise EngineError(f"{failure}: {reason or 'Pulumi gave no reason'}")


def _replace_launcher(path: Path, script: str) -> None:
    """Replace a script in one step: `--reinstall` would delete it under another run's engine."""
    with contextlib.suppress(OSError):
        if path.read_bytes() == script.encode():
            return
    try:
        with tempfile.TemporaryDirectory(dir=path.parent) as folder:
            _write_launcher(Path(folder), script).replace(path)
    except OSError as error:
        # The cache of an image may be read-only. Its script finds the project's Python too.
        if not path.is_file():
            raise EngineError(f"cannot write {path}: {error.strerror}") from error


def _write_launcher(folder: Path, script: str) -> Path:
    path = folder / "launcher"
    path.write_bytes(script.encode())
    path.chmod(0o755)
    return path
