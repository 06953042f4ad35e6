"""Makes a Python on Linux look like that of macOS or Windows. `systems.py` installs this file.

It runs as `sitecustomize`, or as `sitecustomize.py SCRIPT ARGUMENT…` where -I -S rules that out.
The kernel stays that of Linux: this shows which names and files a program uses, and no more.
"""

import errno
import importlib
import inspect
import json
import os
import runpy
import selectors
import signal
import socket
import subprocess
import sys
import sysconfig
import tempfile
import traceback
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

# These choose their implementation on import, and that of another system cannot run here.
LOADED_FIRST = ("ctypes", "asyncio", "urllib.request", "uuid", "multiprocessing.connection")
# The C libraries of other systems do not have these.
LINUX_FUNCTIONS = ("prctl", "malloc_trim")


def pretend() -> None:
    facts = json.loads(Path(__file__).with_name("facts.json").read_text())
    for name in LOADED_FIRST:
        importlib.import_module(name)
    # So does psutil, which not every environment has.
    with suppress(ImportError):
        importlib.import_module("psutil")
    sysconfig.get_config_vars()
    # asyncio chooses its kind of loop at the first use.
    importlib.import_module("asyncio").new_event_loop().close()
    # Windows makes a pair without AF_UNIX, which Linux cannot.
    vars(socket).update(socketpair=partial(socket.socketpair, socket.AF_UNIX))
    for name, new, same_as in facts["has"]:
        module = importlib.import_module(name)
        setattr(module, new, getattr(module, same_as))
    for name, lacking in facts["lacks"].items():
        _remove(vars(importlib.import_module(name)), set(lacking))
    # These have chosen epoll and O_TMPFILE.
    importlib.reload(selectors)
    importlib.reload(tempfile)
    # On Linux, this uses a function that was removed above.
    vars(os).update(process_cpu_count=os.cpu_count)
    # With glibc 2.34 or newer, subprocess has chosen a flag that was removed above.
    vars(subprocess).update(_HAVE_POSIX_SPAWN_CLOSEFROM=False)
    for name in facts["missing"]:
        sys.modules[name] = None  # type: ignore[assignment]
    vars(sys).update(platform=facts["platform"], executable=facts["python"])
    vars(os).update(stat=_without_proc(os.stat), readlink=_without_proc(os.readlink))
    if facts["platform"] == "darwin":
        vars(os).update(killpg=_killpg)
    sys.addaudithook(_audit)


def _remove(names: dict[str, Any], lacking: set[str]) -> None:
    for name in lacking:
        names.pop(name, None)
    if "__all__" in names:
        names["__all__"] = sorted(set(names["__all__"]) - lacking)


def _audit(event: str, arguments: tuple[object, ...]) -> None:
    if event in ("open", "os.listdir", "os.scandir"):
        _refuse_proc(arguments[0])
    elif event == "ctypes.dlsym" and arguments[1] in LINUX_FUNCTIONS:
        raise AttributeError(f"dlsym(RTLD_DEFAULT, {arguments[1]}): symbol not found")


def _refuse_proc(path: object) -> None:
    is_proc = isinstance(path, str | bytes | Path) and f"{os.fsdecode(path)}/".startswith("/proc/")
    if is_proc and not _is_called_by_psutil():
        raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), path)


def _is_called_by_psutil() -> bool:
    """Its code for Linux needs /proc, and stands in for the system calls that it makes on macOS."""
    frames = traceback.walk_stack(inspect.currentframe())
    return any(frame.f_globals.get("__package__") == "psutil" for frame, _ in frames)


def _without_proc(function: Callable[..., object]) -> Callable[..., object]:
    def call(path: object, **options: object) -> object:
        _refuse_proc(path)
        return function(path, **options)

    for supporting in (os.supports_dir_fd, os.supports_fd, os.supports_follow_symlinks):
        if function in supporting:
            supporting.add(call)
    return call


def _killpg(group: int, number: signal.Signals) -> None:
    """Refuse a group that has only zombies, as `killpg1` of the kernel of macOS does."""
    table = subprocess.check_output(["/bin/ps", "-A", "-o", "pgid=,stat="], text=True)
    states = {state[0] for pgid, state in map(str.split, table.splitlines()) if int(pgid) == group}
    if states == {"Z"}:
        raise PermissionError(errno.EPERM, os.strerror(errno.EPERM))
    os.kill(-group, number)


if __name__ == "sitecustomize":
    pretend()
elif __name__ == "__main__":
    pretend()
    del sys.argv[0]
    runpy.run_path(sys.argv[0], run_name="__main__")
