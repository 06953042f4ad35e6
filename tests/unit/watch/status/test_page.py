"""Tests that the watcher serves a page that another process makes, and stays itself as it is."""

import os
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from pic.watch.status import page
from pic.watch.status.page import LONGEST_AGE, PageMaker
from tests.support.waiting import is_gone, pid_in, until
from tests.support.wording import says

WRITES = """
import pathlib, sys
runs = pathlib.Path(sys.argv[2])
text = runs.read_text() + "x" if runs.exists() else "x"
runs.write_text(text)
pathlib.Path(sys.argv[1]).write_text(f"<p>{len(text)}</p>")
"""
FAILS = "import sys; sys.exit(5)"
STAYS = """
import os, pathlib, signal, sys
pathlib.Path(sys.argv[2]).write_text(f"{os.getpid()}\\n")
signal.pause()
"""


class Clock:
    """A clock that a test moves."""

    def __init__(self) -> None:
        self.now = 1000.0

    def __call__(self) -> float:
        return self.now


@contextmanager
def making(script: str, told: Path = Path(os.devnull)) -> Iterator[tuple[PageMaker, Clock]]:
    def command(file: Path) -> list[str]:
        return [sys.executable, "-c", script, str(file), str(told)]

    with page.open_page_maker(command, os.environ) as maker:
        maker.clock = clock = Clock()
        yield maker, clock


def made(maker: PageMaker) -> tuple[int, str]:
    """Return status and content of the page, once it is made."""
    until(lambda: maker.serve_page().status != 503, "the page is made")
    answer = maker.serve_page()
    body = answer.body
    return answer.status, body.read_text() if isinstance(body, Path) else body.decode()


def test_a_command_that_cannot_start_lets_the_reader_go_and_is_a_failure(tmp_path):
    started = threading.Event()

    with making(FAILS) as (maker, _):
        maker.command = lambda _: [str(tmp_path / "missing")]
        with suppress(FileNotFoundError):
            maker._write_page(started)  # noqa: SLF001 - serve_page would wait without a deadline

        assert started.is_set(), "the reader still waits, and holds the lock"
        assert maker.serve_page().status == 500


def test_a_reader_waits_for_the_page_and_gets_it(tmp_path: Path) -> None:
    with making(WRITES, tmp_path / "runs") as (maker, _):
        first = maker.serve_page()
        then = made(maker)

    assert (first.status, first.content_type) == (503, page.HTML)
    assert isinstance(first.body, bytes)
    assert b'http-equiv="refresh"' in first.body
    assert then == (200, "<p>1</p>")


def test_the_page_is_made_again_when_it_is_old_and_somebody_asks(tmp_path: Path) -> None:
    with making(WRITES, tmp_path / "runs") as (maker, clock):
        pages = [made(maker), made(maker)]
        clock.now += LONGEST_AGE
        pages.append(made(maker))

    assert pages == [(200, "<p>1</p>"), (200, "<p>1</p>"), (200, "<p>2</p>")]
    assert (tmp_path / "runs").read_text() == "xx"


def test_a_failure_is_told_and_tried_again_later() -> None:
    with making(FAILS) as (maker, clock):
        failed = made(maker)
        clock.now += LONGEST_AGE
        again = maker.serve_page()

    assert failed[0] == 500
    assert says(failed[1])
    assert again.status == 503


def test_the_process_that_makes_a_page_ends_with_the_watcher(tmp_path: Path) -> None:
    with making(STAYS, tmp_path / "pid") as (maker, _):
        maker.serve_page()
        pid = pid_in(tmp_path / "pid")

    assert is_gone(pid)


def test_without_a_reader_no_page_is_made() -> None:
    with making(FAILS) as (maker, _):
        folder = maker.folder

    assert not folder.exists()
