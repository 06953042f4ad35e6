"""Serves the exposure page. Another process makes it, so the watcher itself stays small.

A page is made when a reader asks for it, at most once a minute and one at a time, so that no client
keeps the watcher busy.
"""

import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from http import HTTPStatus
from pathlib import Path

from pic.core import logs, temporary
from pic.core.errors import TargetError
from pic.core.logs import Log
from pic.watch.runner.child_process import ChildProcess
from pic.watch.status.http_server import HttpPage

HTML = "text/html; charset=utf-8"
# How long a page may be shown before it is made again, in seconds.
LONGEST_AGE = 60.0
_WAIT = b"""\
<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="refresh" content="2">
<title>pic</title>
<p>pic is reading the cluster. The page will be here in a moment.</p>
</html>
"""
_FAILED = b"the page cannot be made: the log of the watcher says why\n"

type Command = Callable[[Path], Sequence[str]]


@dataclass
class PageMaker:
    """Makes the page, and answers with it.

    Attributes:
        command: Returns the command that writes the page to a file.
        environment: The environment of that command.
        folder: Where the page is.
        clock: Seconds that never go back.
    """

    command: Command
    environment: Mapping[str, str]
    folder: Path
    log: Log = logs.log
    clock: Callable[[], float] = time.monotonic

    def __post_init__(self) -> None:
        self._lock = threading.Lock()
        self._maker: threading.Thread | None = None
        self._child: ChildProcess | None = None
        self._made_at: float | None = None
        self._exit_code = 1

    def serve_page(self) -> HttpPage:
        """Return the page, or a waiting page. Start a new page if the last one is too old."""
        with self._lock:
            is_making = self._maker is not None and self._maker.is_alive()
            is_old = self._made_at is None or self.clock() - self._made_at >= LONGEST_AGE
            if is_old and not is_making:
                self._start_maker_thread()
            if is_old or is_making:
                return HttpPage(HTTPStatus.SERVICE_UNAVAILABLE, _WAIT, HTML)
            if self._exit_code:
                return HttpPage(HTTPStatus.INTERNAL_SERVER_ERROR, _FAILED)
            return HttpPage(HTTPStatus.OK, self._page, HTML)

    def _start_maker_thread(self) -> None:
        started = threading.Event()
        # The thread that starts a child must live as long as it (`ChildProcess`), which that of a
        # request does not.
        self._maker = threading.Thread(target=self._write_page, args=(started,), name="page")
        self._maker.start()
        started.wait()

    def _write_page(self, started: threading.Event) -> None:
        self._exit_code = 1
        self._made_at = self.clock()
        half = self.folder / "half.html"
        half.unlink(missing_ok=True)
        try:
            command = self.command(half)
            self._child = ChildProcess(command, self.environment, self.log, lambda: None)
        finally:
            started.set()
        code = self._child.wait()
        if code == TargetError.exit_code and half.exists():
            # The page itself names the target that was not read.
            code = 0
        if code == 0:
            # A reader of the page before keeps its file.
            half.replace(self._page)
        with self._lock:
            self._exit_code = code
            self._made_at = self.clock()

    @property
    def _page(self) -> Path:
        return self.folder / "page.html"

    def close(self) -> None:
        """End the process that makes a page."""
        with self._lock:
            maker = self._maker
            child = self._child
        if maker and child:
            child.terminate()
            maker.join()


@contextmanager
def open_page_maker(command: Command, environment: Mapping[str, str]) -> Iterator[PageMaker]:
    """Make pages until the block ends.

    Args:
        command: Returns the command that writes the page to a file.
        environment: The environment of that command.
    """
    with tempfile.TemporaryDirectory(prefix="pic-page-", dir=temporary.choose_folder()) as folder:
        maker = PageMaker(command, environment, Path(folder))
        try:
            yield maker
        finally:
            maker.close()
