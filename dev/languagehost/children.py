"""Ends the child processes of a language host, with the signals that Pulumi's own host sends."""

import signal
import subprocess
import threading
from collections.abc import Callable

import grpc

_GRACE_SECONDS = 5.0


class Programs:
    """Tracks the running programs, which a cancel interrupts. It is thread-safe."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._running: set[subprocess.Popen[bytes]] = set()
        self._interrupted: set[subprocess.Popen[bytes]] = set()
        self._is_cancelled = False

    def wait(self, program: subprocess.Popen[bytes], call: grpc.ServicerContext) -> int | None:
        """Return the exit code of a program; None if it was interrupted, and reported success."""
        with self._lock:
            self._running.add(program)
        if self._is_cancelled:
            self._interrupt(program)
        run_after_call(call, lambda: self._interrupt(program))
        code = program.wait()
        with self._lock:
            self._running.remove(program)
            return None if code == 0 and program in self._interrupted else code

    def cancel(self) -> None:
        """Interrupt every program, also those that start later. This does not wait."""
        with self._lock:
            self._is_cancelled = True
            running = tuple(self._running)
        for program in running:
            self._interrupt(program)

    def _interrupt(self, program: subprocess.Popen[bytes]) -> None:
        """Send SIGINT once, and SIGKILL after the grace period. The descendants get neither."""
        with self._lock:
            if program not in self._running or program in self._interrupted:
                return
            self._interrupted.add(program)
        program.send_signal(signal.SIGINT)
        timer = threading.Timer(_GRACE_SECONDS, program.kill)
        timer.daemon = True
        timer.start()


def run_after_call(call: grpc.ServicerContext, action: Callable[[], None]) -> None:
    """Run an action when a call ends, for example because the engine has cancelled it."""
    if not call.add_callback(action):
        action()
