"""The supervisor on a system without a subreaper and without /proc."""

import os
import shlex
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from pic.core import supervisor
from pic.core.supervisor import PortableCalls, ProcessTree, read_process_table
from tests.support.systems import System
from tests.support.waiting import end, is_gone, pid_in, until

# As a plugin of the engine does, it leaves the process group, and stays in the session.
PLUGIN = """
import os, signal, sys, time
os.setpgid(0, 0)
signal.signal(signal.SIGTERM, {on_sigterm})
print(os.getpid(), file=open("pid", "w"), flush=True)
time.sleep(60)
"""
POLITE, STUBBORN = 'lambda *_: sys.exit(open("asked", "w").close())', "signal.SIG_IGN"
STARTED = "until [ -s pid ]; do sleep 0.01; done"


def supervised(system: System, parent: str) -> str:
    return f"{system.python} -I -S {shlex.quote(supervisor.__file__)} {parent}"


@contextmanager
def running(
    folder: Path, script: str, on_sigterm: str = POLITE
) -> Iterator[tuple[subprocess.Popen[bytes], int]]:
    """Run a shell in a session of its own; yield it, and the pid of the plugin that it starts."""
    (folder / "plugin.py").write_text(PLUGIN.format(on_sigterm=on_sigterm))
    with subprocess.Popen(["sh", "-c", script], cwd=folder, start_new_session=True) as process:
        plugin = pid_in(folder / "pid")
        try:
            yield process, plugin
        finally:
            process.kill()
            if not is_gone(plugin):
                end(plugin)


@pytest.mark.slow
@pytest.mark.parametrize(("last", "code"), [("exit 3", 3), ("kill -9 $$", 137)])
def test_what_a_program_leaves_behind_is_asked_to_end(
    macos: System, tmp_path: Path, last: str, code: int
) -> None:
    program = f"sh -c '{macos.python} plugin.py & {STARTED}; {last}'"

    with running(tmp_path, f"exec {supervised(macos, '$PPID')} {program}") as (process, plugin):
        assert (process.wait(), is_gone(plugin)) == (code, True)

    assert (tmp_path / "asked").exists()


@pytest.mark.slow
def test_a_process_that_ignores_sigterm_is_killed(macos: System, tmp_path: Path) -> None:
    program = f"sh -c '{macos.python} plugin.py & {STARTED}'"
    script = f"exec {supervised(macos, '$PPID')} {program}"

    with running(tmp_path, script, STUBBORN) as (process, plugin):
        assert process.wait() == 0
        until(lambda: is_gone(plugin), "the plugin has ended")


def test_sigterm_also_ends_an_orphan_in_a_session_that_the_program_has_begun(
    macos: System, tmp_path: Path
) -> None:
    engine = f"({macos.python} plugin.py &); exec sleep 60"
    program = f"""sh -c 'setsid sh -c "{engine}" & wait'"""

    with running(tmp_path, f"exec {supervised(macos, '$PPID')} {program}") as (process, plugin):
        leader = os.getsid(plugin)
        process.terminate()

        assert (process.wait(), is_gone(leader), is_gone(plugin)) == (143, True, True)


def test_the_death_of_the_parent_ends_every_process(macos: System, tmp_path: Path) -> None:
    program = f"sh -c '{macos.python} plugin.py; true'"

    with running(tmp_path, f"setsid {supervised(macos, '$$')} {program}; true") as (parent, plugin):
        parent.kill()

        until(lambda: is_gone(plugin), "the plugin has ended")


def test_in_the_session_of_its_parent_it_ends_no_other_process(
    macos: System, tmp_path: Path
) -> None:
    script = f"{macos.python} plugin.py & {STARTED}; {supervised(macos, '$$')} true"

    with running(tmp_path, script) as (process, bystander):
        assert (process.wait(), is_gone(bystander)) == (0, False)


def test_a_family_has_descendants_and_their_sessions_and_keeps_orphans() -> None:
    family, strangers = ProcessTree(10), {1: (0, 1), 9: (1, 9), 20: (9, 9)}

    first = family.track_members({**strangers, 10: (9, 10), 11: (1, 10), 12: (11, 12), 13: (1, 12)})
    later = family.track_members({**strangers, 10: (9, 10), 13: (1, 12), 14: (1, 12)})

    assert (first, later) == ({11: 1, 12: 11, 13: 1}, {13: 1, 14: 1})


@pytest.mark.linux
@pytest.mark.usefixtures("needs_ps")
def test_the_table_has_the_parent_and_the_session_of_a_process_and_no_zombie() -> None:
    with subprocess.Popen(["sleep", "60"], start_new_session=True) as child:
        row = read_process_table()[child.pid]
        os.kill(child.pid, signal.SIGKILL)
        until(lambda: is_gone(child.pid), "the child has ended")

        assert (row, child.pid in read_process_table()) == ((os.getpid(), child.pid), False)


@pytest.mark.linux
def test_without_ps_the_program_is_still_ended(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(supervisor, "PS", "/no/such/ps")
    program = os.posix_spawnp("sleep", ["sleep", "60"], os.environ)

    PortableCalls().end_processes(program)

    assert is_gone(program)
