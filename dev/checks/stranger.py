"""Runs `make test` as a stranger would: with another build of Python, in awkward surroundings.

The copy of the checkout has a space in its path and no `.git`. The user is not root, has only
loopback, and has personal settings for git, the terminal, pic and Pulumi.
"""

import argparse
import os
import pwd
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from dev.runners import network
from dev.toolchain import conda
from dev.toolchain.context import CHECKOUT, Context
from dev.toolchain.errors import ToolchainError
from pic.core.version import PYTHON

GIT_SETTINGS = """\
[commit]
gpgsign = true
[init]
defaultBranch = trunk
[core]
autocrlf = input
[color]
ui = always
"""
VARIABLES = {
    "TZ": "Pacific/Auckland",
    "LANG": "C",
    "COLUMNS": "61",
    "FORCE_COLOR": "1",
    "LOG_LEVEL": "trace",
    "PANGOLIN_ORG": "made-up",
    "PANGOLIN_API_KEY": "made.up",
    "PULUMI_CONFIG_PASSPHRASE": "made up",
    "PULUMI_RUN_PROGRAM": "true",
}
_UMASK = 0o002
_NOT_COPIED = (".git", ".venv", "venv", ".toolchain", ".hypothesis", ".*_cache", "__pycache__")


def install_python(version: str, folder: Path) -> Path:
    """Install the newest patch of a Python, outside the cache, which no other user may read."""
    context = Context(environ=os.environ | {"PIC_CACHE": str(folder)})
    return conda.install(context, [f"python={version}"]) / "python"


def copy_checkout(copy: Path) -> None:
    """Copy the checkout as it would come from an archive: without `.git` and without caches."""
    shutil.copytree(CHECKOUT, copy, symlinks=True, ignore=shutil.ignore_patterns(*_NOT_COPIED))


def set_up_home(home: Path, python: Path) -> Path:
    """Make the stranger's home, and return the copy of the checkout, with its packages."""
    checkout = home / "my projects" / "pic"
    copy_checkout(checkout)
    (home / ".gitconfig").write_text(GIT_SETTINGS)
    # With hard links, the files in uv's cache would get the new owner too.
    environment = os.environ | {"UV_LINK_MODE": "copy", "MAKEFLAGS": ""}
    command = ["make", "--no-print-directory", "setup", f"PYTHON={python}"]
    subprocess.run(command, cwd=checkout, env=environment, check=True)
    return checkout


def run_as_stranger(command: Sequence[str], home: Path, checkout: Path) -> int:
    """Run a command in the copy of the checkout, and return its exit code."""
    if os.geteuid() == 0:
        user = pwd.getpwnam("nobody")
        subprocess.run(["chown", "-R", f"{user.pw_uid}:{user.pw_gid}", home], check=True)
        identity = [f"--reuid={user.pw_uid}", f"--regid={user.pw_gid}", "--clear-groups"]
        command = ["setpriv", *identity, "--", *command]
    environment = {"PATH": os.environ["PATH"], "HOME": str(home), **VARIABLES}
    return subprocess.call(network.isolated(command), cwd=checkout, env=environment)


def main() -> int:
    """Prepare the surroundings, run the tests, and remove everything again."""
    parser = argparse.ArgumentParser(prog="test-stranger", description=__doc__)
    parser.add_argument("--python", default=PYTHON, help="a version that conda-forge has")
    parser.add_argument("--target", default="test", help="another target, such as test-python")
    options = parser.parse_args()
    if obstacle := network.obstacle():
        sys.exit(f"test-stranger: no network namespace ({obstacle}). Run it as root, on Linux")

    os.umask(_UMASK)
    with tempfile.TemporaryDirectory(prefix="pic-stranger-") as name:
        folder = Path(name)
        folder.chmod(0o755)
        try:
            python = install_python(options.python, folder)
            subprocess.run([python, "--version"], check=True)
            checkout = set_up_home(folder / "home", python)
        except (ToolchainError, subprocess.CalledProcessError) as error:
            sys.exit(f"test-stranger: {error}")
        return run_as_stranger(["make", options.target], folder / "home", checkout)


if __name__ == "__main__":
    sys.exit(main())
