"""Gives each test, and each program that it starts, the same surroundings on every machine.

They have the variables of dev/harness/environment.py, an empty home and no cluster.
"""

import locale
import os
import resource
import shlex
import signal
import sys
import tempfile
import time
from contextlib import suppress
from functools import partial
from pathlib import Path

import pytest

from dev.harness.environment import make_environment
from pic.core import private_folder
from tests.support.packages import ROOT, is_checkout_installed

OWN_VARIABLES = (
    *("PYTEST_*", "COVERAGE_*", "HYPOTHESIS_*", "PYTHONBREAKPOINT"),
    *("PIC_CACHE", "PIC_TOOLCHAIN", "KUBEBUILDER_ASSETS", "PIC_NEEDS_PROGRAMS"),
    *("PIC_SEED", "PIC_EXAMPLES", "PIC_HISTORIES", "PIC_KILLS", "PIC_STACKS", "PIC_CHANGES"),
    *("PIC_ALL_INSTALLS", "PIC_TUTORIAL_*", "PANGOLIN_TEST_*"),
)
# With an empty kubeconfig, Helm and kubectl would try localhost:8080. With a context that does
# not exist, they fail before they connect.
KUBECONFIG = "apiVersion: v1\nkind: Config\ncurrent-context: this-test-has-no-cluster\n"
OPEN_FILES = 10_000


def pytest_addoption(parser):
    parser.addoption(
        "--setenv",
        action="append",
        default=[],
        metavar="NAME=VALUE",
        help="give the tests this variable too",
    )


# By now pytest has chosen the colours of its own output, and has not yet started its workers.
@pytest.hookimpl(tryfirst=True)
def pytest_sessionstart(session):
    config = session.config
    if config.pluginmanager.has_plugin("terminalreporter"):
        # pytest would read its width from COLUMNS again for each line.
        writer = config.get_terminal_writer()
        writer.fullwidth = writer.fullwidth
    config.add_cleanup(partial(_replace_environment, dict(os.environ)))

    environment = make_environment(os.environ, OWN_VARIABLES)
    environment["TMPDIR"] = tempfile.tempdir = _choose_temporary_folder()
    # That folder may lie in a repository, such as one for the user's dotfiles.
    environment["GIT_CEILING_DIRECTORIES"] = environment["TMPDIR"]
    folder = tempfile.TemporaryDirectory(prefix="pic-tests-", ignore_cleanup_errors=True)
    config.add_cleanup(folder.cleanup)
    environment |= _furnish_folder(Path(folder.name))
    if not is_checkout_installed():
        environment["PYTHONPATH"] = str(ROOT)
    for assignment in config.getoption("setenv"):
        name, _, value = assignment.partition("=")
        environment[name] = value
    _replace_environment(environment)
    _reset_process()


def pytest_runtest_setup(item):
    if item.get_closest_marker("linux") and sys.platform != "linux":
        pytest.skip("needs Linux")


@pytest.fixture(autouse=True)
def _restore_environment():
    """Keep the variables that the code under test sets from reaching the next test."""
    before = dict(os.environ)
    yield
    _replace_environment(before)


def _choose_temporary_folder():
    """Return the user's folder, unless messages and scripts would have to quote its path."""
    folder = os.path.realpath(tempfile.gettempdir())
    if shlex.quote(folder) == folder:
        return folder
    return os.path.realpath("/tmp")  # noqa: S108 - only new folders with random names go there


def _furnish_folder(folder):
    """Make a home, a kubeconfig and a folder for pic's locks, and return their variables."""
    folder.chmod(0o711)  # servers that refuse root run as another user, and look into the home
    for name in ("home", "runtime", "bin"):
        (folder / name).mkdir()
    (folder / "kubeconfig").touch(0o600)
    (folder / "kubeconfig").write_text(KUBECONFIG)
    # The python3 on PATH may be too old, or a version manager's script that needs the real home.
    (folder / "bin" / "python3").symlink_to(Path(sys.executable).resolve())
    # With a folder on PATH that cannot be entered, a missing program is a PermissionError.
    path = [entry for entry in os.get_exec_path() if os.access(entry, os.X_OK)]
    return {
        "HOME": str(folder / "home"),
        "KUBECONFIG": str(folder / "kubeconfig"),
        private_folder.VARIABLE: str(folder / "runtime"),
        "PATH": os.pathsep.join([str(folder / "bin"), *path]),
    }


def _replace_environment(environment):
    for name in os.environ.keys() - environment.keys():
        del os.environ[name]
    os.environ.update(environment)


def _reset_process():
    """Reset what this process has inherited, or has derived from its variables at its start."""
    os.umask(0o022)
    time.tzset()
    with suppress(locale.Error):
        locale.setlocale(locale.LC_CTYPE, "")
    # A Pulumi program keeps its connections until its process ends, and one process of the tests
    # runs hundreds of programs. Many systems allow only 1,024 open files by default.
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    if 0 <= soft < OPEN_FILES:
        allowed = OPEN_FILES if hard == resource.RLIM_INFINITY else min(OPEN_FILES, hard)
        resource.setrlimit(resource.RLIMIT_NOFILE, (allowed, hard))
    # A shell's background job ignores SIGINT, and nohup SIGHUP. Every child would inherit that.
    if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
        signal.signal(signal.SIGINT, signal.default_int_handler)
    if signal.getsignal(signal.SIGHUP) is signal.SIG_IGN:
        signal.signal(signal.SIGHUP, lambda *_: None)
