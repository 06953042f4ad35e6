"""Tests that one run at a time works with a Pi-hole on this machine."""

import os
import stat
import subprocess
import sys
import uuid
from collections.abc import Iterator
from pathlib import Path

import pytest

from pic.core import private_folder
from pic.core.errors import FailureClass
from pic.targets.pihole.client.lock import LockTimeouts, build_lock_path, hold_lock
from tests.support.pihole_fakes import is_error, refused
from tests.support.waiting import end


@pytest.fixture
def url() -> Iterator[str]:
    name = f"http://pi.hole/{uuid.uuid4()}"
    yield name
    build_lock_path(name).unlink(missing_ok=True)


HOLD_LOCK = """
import sys
from pic.targets.pihole.client.lock import hold_lock
with hold_lock(sys.argv[1]):
    print()
    input()
"""


def lock_once(url: str, timeouts: LockTimeouts | None = None) -> None:
    with hold_lock(url, timeouts):
        pass


def test_the_lock_is_in_the_folder_that_all_users_share(url: str) -> None:
    assert build_lock_path(url).parent == private_folder.locate_parent()


def test_the_lock_is_released_whatever_happens(url: str) -> None:
    for _ in range(2):
        with pytest.raises(KeyboardInterrupt), hold_lock(url):
            raise KeyboardInterrupt
    lock_once(url)


def test_the_lock_is_an_empty_file_that_all_users_can_lock(url: str) -> None:
    before = os.umask(0o077)
    try:
        lock_once(url)
    finally:
        os.umask(before)

    status = build_lock_path(url).stat()
    assert (stat.S_IMODE(status.st_mode), status.st_size) == (0o644, 0)


def test_pic_waits_for_the_lock_until_a_deadline(url: str) -> None:
    pauses: list[float] = []
    timeouts = LockTimeouts(60.0, 20.0, pauses.append, lambda: sum(pauses))

    with hold_lock(url):
        error = refused(lambda: lock_once(url, timeouts))

    assert pauses == [20.0] * 3
    assert is_error(error, FailureClass.TEMPORARY, url, 60, retry_after=60, varying={url: "<url>"})


def test_the_lock_of_a_killed_process_is_free(url: str) -> None:
    with subprocess.Popen(
        [sys.executable, "-c", HOLD_LOCK, url], stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as other:
        try:
            assert other.stdout is not None
            other.stdout.readline()
            error = refused(lambda: lock_once(url, LockTimeouts(0.0)))
        finally:
            end(other.pid)

    assert error[:2] == (FailureClass.TEMPORARY, 0)
    lock_once(url)


def test_a_link_at_the_path_of_the_lock_is_refused(url: str, tmp_path: Path) -> None:
    build_lock_path(url).symlink_to(tmp_path / "elsewhere")

    error, path = refused(lambda: lock_once(url)), str(build_lock_path(url))

    assert is_error(error, FailureClass.TEMPORARY, path, varying={r"\S+\.lock": "<lock>"})
    assert not (tmp_path / "elsewhere").exists()
