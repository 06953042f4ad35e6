"""Runs a program, and ends every process that it leaves behind. A script: others use only its path.

    python -I -S supervisor.py PARENT_PID PROGRAM ARGUMENT…

The plugins of a Pulumi engine outlive an engine that is killed, and each has a process group of
its own. This process is their subreaper (see prctl(2), Linux only), so the kernel makes it their
parent. It ends them when the program ends, when it receives SIGTERM, and when its own parent dies,
even by SIGKILL. They have a few seconds for that, because a plugin may hold a session of Pi-hole.
SIGINT is left to the program: a terminal sends it to the whole process group.

Other systems, such as macOS, have no subreaper. There it looks for the processes below it and in
its session, so its caller must start it in a session of its own.

If the variable PIC_RUN_RECORD names a file, the program adds a line with its pid and its start to
that file before it begins: whoever finds a lock of this program later can tell whether it runs.

If the variable PIC_SHIELDED is set, the program starts with SIGINT ignored. It then reacts to that
signal only while it has a handler of its own, and never dies of it.
"""

import contextlib
import ctypes
import os
import signal
import sys
import time
lazy import subprocess

PR_SET_PDEATHSIG = 1
PR_SET_CHILD_SUBREAPER = 36
# The time between SIGTERM and SIGKILL, and between one SIGKILL and the next.
GRACE_SECONDS = 3.0
REPEAT_SECONDS = 0.1
# Blocked, so that `wait_for_child` can wait for both. A handler alone would miss a SIGTERM that
# arrives just before a blocking waitpid: Python runs handlers only between its own instructions.
WAITED_FOR = (signal.SIGCHLD, signal.SIGTERM)
type Mask = tuple[int, ...]
# The parent and the session of each process.
type Table = dict[int, tuple[int, int]]
RECORD = "PIC_RUN_RECORD"
SHIELDED = "PIC_SHIELDED"
# How late a supervisor that is no subreaper notices an end, at worst.
POLL_SECONDS = 0.02
PS = "/bin/ps"


def main(arguments: list[str], calls: SystemCalls) -> None:
    """Run the program and exit with its exit code, or with 128 and the number of its signal."""
    parent = int(arguments[0])
    program = arguments[1:]
    # A program inherits ignored signals, but no handlers.
    is_shielded = os.environ.pop(SHIELDED, "")
    signal.signal(signal.SIGINT, signal.SIG_IGN if is_shielded else lambda *_: None)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(128 + signal.SIGTERM))
    # Without this, a parent that ignores SIGCHLD would keep it from ever arriving.
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    inherited = calls.set_mask(WAITED_FOR)
    calls.set_option(PR_SET_CHILD_SUBREAPER, 1)
    calls.set_option(PR_SET_PDEATHSIG, signal.SIGTERM)
    if calls.parent() != parent:  # The parent died before the line above.
        sys.exit("the parent process has ended")
    # The program does not inherit the variable, so it cannot record its own children by mistake.
    child = start_program(program, calls, inherited, os.environ.pop(RECORD, ""))
    try:
        code = os.waitstatus_to_exitcode(wait_for_program(child, calls))
    finally:
        # A second SIGTERM must not interrupt the end of the children.
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        calls.end_processes(child)
    sys.exit(code if code >= 0 else 128 - code)


def start_program(program: list[str], calls: SystemCalls, mask: Mask, record: str = "") -> int:
    """Start the program with a signal mask, and return its pid."""
    child = calls.fork()
    if child == 0:
        calls.set_mask(mask)
        if record:
            record_process(record)
        try:
            os.execvp(program[0], program)  # noqa: S606 - a shell is not needed
        except OSError as error:
            os.write(2, f"cannot run {program[0]}: {error.strerror}\n".encode())
            # 127 is what shells return for a program that does not exist.
            calls.leave(127)
    return child


def record_process(record: str) -> None:
    """Add this process to a record; running a program changes neither its pid nor its start."""
    with contextlib.suppress(OSError):
        fields = read_stat_fields(os.getpid())
        with open(record, "a") as file:  # noqa: PTH123 - pathlib is slow to import
            file.write(f'{{"pid": {os.getpid()}, "start": {fields[19]}}}\n')


def wait_for_program(child: int, calls: SystemCalls) -> int:
    """Wait for the program and return its wait status; reap other children on the way."""
    while True:
        pid, status = calls.wait_for_child()
        if pid == child:
            return status


def end_children(program: int, calls: SystemCalls) -> None:
    """End the remaining children, then theirs, and so on: orphans become our children.

    The program itself gets SIGKILL at once. Callers ask it to stop with SIGINT before they end this
    process.
    """
    signal.signal(signal.SIGALRM, lambda *_: kill_children(calls))
    signal.setitimer(signal.ITIMER_REAL, GRACE_SECONDS, REPEAT_SECONDS)
    signalled: set[int] = set()
    with contextlib.suppress(ChildProcessError):
        while True:
            for pid in set(calls.list_children()) - signalled:
                calls.kill(pid, signal.SIGKILL if pid == program else signal.SIGTERM)
                signalled.add(pid)
            calls.wait(-1, 0)
    # Without its handler, which ends with the interpreter, the next alarm would kill this process.
    signal.setitimer(signal.ITIMER_REAL, 0)


def kill_children(calls: SystemCalls) -> None:
    """Kill the children that have not ended in time."""
    for pid in calls.list_children():
        calls.kill(pid, signal.SIGKILL)


class SystemCalls:
    """The calls to the operating system that a test replaces."""

    fork = staticmethod(os.fork)
    kill = staticmethod(os.kill)
    leave = staticmethod(os._exit)
    parent = staticmethod(os.getppid)
    wait = staticmethod(os.waitpid)

    def set_mask(self, signals: Mask) -> Mask:
        """Block some signals and no others, and return the previous mask."""
        return tuple(signal.pthread_sigmask(signal.SIG_SETMASK, signals))

    def wait_for_child(self) -> tuple[int, int]:
        """Wait until a child ends, and return its pid and wait status; exit on SIGTERM."""
        while True:
            pid, status = self.wait(-1, os.WNOHANG)
            if pid:
                return pid, status
            if signal.sigwait(WAITED_FOR) == signal.SIGTERM:
                sys.exit(128 + signal.SIGTERM)

    def set_option(self, option: int, value: int) -> None:
        """Set an option of this process by prctl, or exit."""
        if ctypes.CDLL(None, use_errno=True).prctl(option, value, 0, 0, 0) != 0:
            sys.exit(f"prctl: {os.strerror(ctypes.get_errno())}")

    def list_children(self) -> list[int]:
        """Return the pids of the child processes."""
        pids = [int(name) for name in os.listdir("/proc") if name.isdigit()]  # noqa: PTH208 - pathlib is slow to import
        return [pid for pid in pids if read_parent_pid(pid) == os.getpid()]

    def end_processes(self, program: int) -> None:
        """End the program and every process that it has left."""
        end_children(program, self)


class PortableCalls(SystemCalls):
    """Does without prctl and /proc, by asking again and again."""

    def __init__(self) -> None:
        self._parent = self.parent()

    def set_option(self, option: int, value: int) -> None:
        """Set nothing: the other methods make up for the options."""

    def wait_for_child(self) -> tuple[int, int]:
        """Wait until a child ends; exit on SIGTERM, and when the parent has ended."""
        while True:
            pid, status = self.wait(-1, os.WNOHANG)
            if pid:
                return pid, status
            if signal.SIGTERM in signal.sigpending() or self.parent() != self._parent:
                sys.exit(128 + signal.SIGTERM)
            time.sleep(POLL_SECONDS)

    def end_processes(self, program: int) -> None:
        """End the same processes as `end_children`, with the same signals in the same order."""
        family = ProcessTree(os.getpid())
        asked = {program}
        # Before the program ends: nothing else ties a child in another session to it.
        living = family.track_members(read_process_table())
        with contextlib.suppress(ChildProcessError):
            if self.wait(program, os.WNOHANG) == (0, 0):
                self.kill(program, signal.SIGKILL)
                self.wait(program, 0)
        deadline = time.monotonic() + GRACE_SECONDS
        while living and time.monotonic() < deadline:
            orphans = {pid for pid, parent in living.items() if parent not in living}
            self._send_signal(orphans - asked, signal.SIGTERM)
            asked |= orphans
            time.sleep(POLL_SECONDS)
            living = family.track_members(read_process_table())
        killed: set[int] = set()
        # Once each, or a process of another user would keep this one here for ever.
        while stubborn := living.keys() - killed:
            self._send_signal(stubborn, signal.SIGKILL)
            killed |= stubborn
            living = family.track_members(read_process_table())

    def _send_signal(self, pids: set[int], number: signal.Signals) -> None:
        for pid in sorted(pids):
            with contextlib.suppress(ProcessLookupError, PermissionError):
                self.kill(pid, number)


class ProcessTree:
    """The descendants of one process, and the processes in a session that one of them has begun.

    An orphan loses its parent, but keeps its session, which has the pid of its first process.
    """

    def __init__(self, root: int) -> None:
        self._root = root
        self._known = {root}

    def track_members(self, table: Table) -> dict[int, int]:
        """Return the members in a table, each with its parent, and remember them."""
        while new := {pid for pid in table.keys() - self._known if self._known & {*table[pid]}}:
            self._known |= new
        return {pid: table[pid][0] for pid in (self._known & table.keys()) - {self._root}}


def read_process_table() -> Table:
    """Return the running processes of this machine; none if ps cannot run."""
    table: Table = {}
    with contextlib.suppress(OSError):
        # In a group of its own, so that a SIGINT for the program does not cut the list short.
        command = [PS, "-A", "-o", "pid=", "-o", "ppid=", "-o", "stat="]
        listed = subprocess.run(command, capture_output=True, process_group=0, check=False)  # noqa: S603 - a fixed command
        for pid, parent, state in map(bytes.split, listed.stdout.splitlines()):
            # The column for the session shows 0 on macOS. ps itself has ended, so it is left out.
            with contextlib.suppress(OSError):
                if not state.startswith(b"Z"):
                    table[int(pid)] = (int(parent), os.getsid(int(pid)))
    return table


def read_parent_pid(pid: int) -> int:
    """Return the pid of the parent of a process; 0 if the process has ended."""
    try:
        return int(read_stat_fields(pid)[1])
    except OSError:
        return 0


def read_stat_fields(pid: int) -> list[str]:
    """Return the fields of a process's `stat` file, from its state on."""
    with open(f"/proc/{pid}/stat") as stat:  # noqa: PTH123 - pathlib is slow to import
        # The second field is the name of the program, in parentheses. It may contain spaces and
        # parentheses itself, so the rest begins after the last one.
        return stat.read().rpartition(")")[2].split()


if __name__ == "__main__":
    main(sys.argv[1:], SystemCalls() if sys.platform == "linux" else PortableCalls())
