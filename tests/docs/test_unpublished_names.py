"""Checks that no file sends a user to a repository or a package that others could register."""

import subprocess

import pytest

from dev.harness.workspace import ROOT
from pic.core.origin import DISTRIBUTION, REPOSITORY


@pytest.mark.parametrize(
    "pattern",
    [f"{DISTRIBUTION}/pic", rf"\binstall( -\S+)* ['\"]?{DISTRIBUTION}(\[[a-z0-9,]+\])?(['\"`=]|$)"],
    ids=["repository", "index"],
)
def test_no_tracked_file_has_a_name_that_is_not_published(pattern: str) -> None:
    words = ["git", "grep", "-nIE", pattern, "--", ".", ":!tests/releases"]

    found = subprocess.run(words, cwd=ROOT, capture_output=True, text=True, check=False)

    if found.returncode > 1:
        pytest.skip(f"this is no git checkout: {found.stderr}")
    assert [it for it in found.stdout.splitlines() if not (REPOSITORY and REPOSITORY in it)] == []
