"""Types the README's test command and its install line as an ordinary user of a stock Debian.

The system has Debian's smallest set of packages and those that the README names. So a test that
starts any other program fails here, unless it skips. mmdebstrap builds the system in a folder.

Debian's Python is too old, so the user follows the manual's steps for such a system. Only the
interpreter comes from conda-forge, in place of uv's download.
"""

import argparse
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

from dev.checks.stranger import copy_checkout
from dev.setup import conda_python
from dev.toolchain.context import CHECKOUT
from pic.core.version import PYTHON

SUITE = "trixie"  # Debian 13
# apt installs the certificates together with curl, but mmdebstrap leaves out what is recommended.
PACKAGES = ("make", "curl", "ca-certificates", "pipx")
USER = "reader"
HOME = Path("/home", USER)
COPY = HOME / "my projects" / "pic"
# With these, pip and uv reach this machine's package index, also through a proxy that inspects TLS.
_FILES_FOR_PIP = ("/etc/pip.conf", "/etc/ssl/certs/ca-certificates.crt")
_VARIABLES_FOR_PIP = re.compile(r"(?i)(https?|all|no)_proxy|PIP_INDEX_URL|UV_DEFAULT_INDEX")
# A plain chroot would forbid user namespaces, which Debian allows and some tests use.
_ENTER = """\
mount --rbind "$1" "$1" && cd "$1" && shift
mount --types proc proc proc && mount --rbind /dev dev && mount --rbind /sys sys
mount --move . / && exec chroot . "$@"
"""


def read_install_line(readme: str) -> str:
    """Return the README's command that installs pic."""
    (line,) = re.findall(r"(?m)^uv tool install .*$", readme)
    return str(line)


def read_python_lines(manual: str) -> list[str]:
    """Return the manual's commands that give a system uv and a Python for pic."""
    (block,) = re.findall(r"(?m)^```sh\n([^`]*^uv python install [^`]*)```", manual)
    # uv puts a link of this name there too.
    link = f"ln -s {conda_python.INTERPRETER} ~/.local/bin/"
    return [link if line == f"uv python install {PYTHON}" else line for line in block.splitlines()]


def select_variables(outer: Mapping[str, str]) -> dict[str, str]:
    """Return the user's environment. It lacks `PIC_NEEDS_PROGRAMS`, so that tests may skip."""
    for_pip = {name: value for name, value in outer.items() if _VARIABLES_FOR_PIP.fullmatch(name)}
    of_user = {"PATH": "/usr/bin:/bin", "HOME": str(HOME), "USER": USER, "LANG": "C.UTF-8"}
    return {**of_user, **for_pip, "UV_SYSTEM_CERTS": "true"}


def build_system(root: Path, suite: str, packages: Sequence[str], mirrors: Sequence[str]) -> None:
    """Install Debian into a folder, with a user who has a copy of the checkout."""
    command = ["mmdebstrap", "--quiet", "--variant=minbase", f"--include={','.join(packages)}"]
    subprocess.run([*command, suite, root, *mirrors], check=True)
    conda_python.install_python(root)
    for name in _FILES_FOR_PIP:
        if Path(name).exists():
            shutil.copy(name, root / name.lstrip("/"))
    # Debian's installer writes this file, and mmdebstrap does not.
    (root / "etc/hosts").write_text("127.0.0.1 localhost\n::1 localhost\n")
    subprocess.run(["chroot", root, "useradd", "--create-home", USER], check=True)
    copy_checkout(root / COPY.relative_to("/"))
    subprocess.run(["chroot", root, "chown", "--recursive", f"{USER}:", HOME], check=True)


def type_commands(root: Path, commands: Sequence[str]) -> int:
    """Type commands into the user's shell until one fails, and return the exit code."""
    script = "\n".join([f"cd {shlex.quote(str(COPY))}", *commands])
    as_user = ["setpriv", f"--reuid={USER}", f"--regid={USER}", "--init-groups", "--"]
    # The mounts end with their namespace, so removing the folder cannot reach this machine's /dev.
    enter = ["unshare", "--mount", "--", "sh", "-ec", _ENTER, "sh", str(root)]
    variables = select_variables(os.environ)
    # Only root's PATH has chroot.
    shell = ["env", f"PATH={variables['PATH']}", "bash", "-exc", script]
    return subprocess.call([*enter, *as_user, *shell], env=variables | {"PATH": os.environ["PATH"]})


def main() -> int:
    """Build the system, type the commands, and remove the system again."""
    parser = argparse.ArgumentParser(prog="test-stock", description=__doc__)
    parser.add_argument("--suite", default=SUITE, help="another Debian, such as bookworm")
    parser.add_argument("--include", action="append", default=[], help="another package")
    parser.add_argument("--mirror", action="append", default=[], help="a mirror of Debian")
    parser.add_argument("--target", default="test", help="other arguments of make")
    options = parser.parse_args()
    if os.geteuid() != 0 or not all(map(shutil.which, ("mmdebstrap", "micromamba"))):
        sys.exit("test-stock: this needs root, micromamba, and Debian's package mmdebstrap")

    install = read_install_line((CHECKOUT / "README.md").read_text(encoding="utf-8"))
    get_python = read_python_lines((CHECKOUT / "docs/install.md").read_text(encoding="utf-8"))
    commands = [*get_python, install, "pic --version", f"make {options.target}"]
    with tempfile.TemporaryDirectory(prefix="pic-stock-") as folder:
        root = Path(folder, "debian")
        print(f"test-stock: installing Debian {options.suite}", flush=True)
        try:
            build_system(root, options.suite, [*PACKAGES, *options.include], options.mirror)
        except subprocess.CalledProcessError as error:
            sys.exit(f"test-stock: {error}")
        return type_commands(root, commands)


if __name__ == "__main__":
    sys.exit(main())
