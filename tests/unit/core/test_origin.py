"""Tests what pic knows of where it came from."""

import json
import subprocess
from pathlib import Path

import pytest

from pic.core import origin
from pic.core.origin import Origin

COMMIT = "c" * 40


@pytest.mark.parametrize(
    ("address", "url"),
    [
        ("https://ann:s3cret@git.example:8443/a/pic.git", "https://git.example:8443/a/pic.git"),
        ("https://s3cret@git.example/a/pic?token=s3cret#s3cret", "https://git.example/a/pic"),
        ("https://ann:s3@cret@git.example/a/pic", "https://git.example/a/pic"),
        ("https://${USER}:${TOKEN}@git.example/a/pic", "https://git.example/a/pic"),
        ("ssh://git:s3cret@git.example/a/pic", "ssh://git@git.example/a/pic"),
        ("git@git.example:a/pic.git", "ssh://git@git.example/a/pic.git"),
        ("/srv/my pic", "file:///srv/my%20pic"),
        ("../pic", ""),
    ],
)
def test_an_address_loses_its_credentials(address: str, url: str) -> None:
    assert origin.without_credentials(address) == url


def test_an_installation_from_git_is_required_by_its_commit() -> None:
    vcs = {"vcs": "git", "commit_id": COMMIT, "requested_revision": "main"}
    record = {"url": "https://s3cret@git.example/all", "vcs_info": vcs, "subdirectory": "pic"}

    assert origin.parse_direct_url(json.dumps(record)).requirement == (
        f"{origin.DISTRIBUTION} @ git+https://git.example/all@{COMMIT}#subdirectory=pic"
    )


def test_a_local_wheel_has_its_path() -> None:
    found = origin.parse_direct_url('{"url": "file:///my%20dist/pic.whl", "archive_info": {}}')

    assert (found.kind, found.path, found.requirement) == ("wheel", Path("/my dist/pic.whl"), "")


@pytest.mark.parametrize("text", ["", "{}", "[]", '{"url": "file:///pic", "dir_info": {}}'])
def test_any_other_record_is_unknown(text: str) -> None:
    assert origin.parse_direct_url(text) == Origin("unknown")


def test_a_checkout_has_its_remote_and_its_commit(tmp_path: Path) -> None:
    def git(*words: str) -> str:
        return subprocess.check_output(["git", "-C", tmp_path, *words], text=True).strip()

    assert origin.inspect_checkout(tmp_path) == Origin("checkout", path=tmp_path)
    git("init", "-q")
    git("remote", "add", "origin", "https://s3cret@git.example/pic")
    git("-c", "user.name=t", "-c", "user.email=t@example.com", "commit", "--allow-empty", "-m.")

    assert origin.inspect_checkout(tmp_path) == Origin(
        "checkout", "https://git.example/pic", git("rev-parse", "HEAD"), tmp_path
    )
