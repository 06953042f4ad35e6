"""Tests the files from which `make test-node` builds the image of an earlier release."""

import pytest

from dev.harness.workspace import ROOT
from dev.node import images
from dev.toolchain import ToolchainError
from tests.support.containerfile import copied_paths


def test_the_earlier_release_has_and_lets_through_each_path_that_the_image_copies(tmp_path):
    try:
        images.check_out_earlier(ROOT, tmp_path)
    except ToolchainError:
        pytest.skip("this checkout lacks the history")
    own_lock = (tmp_path / "requirements.txt").read_text()

    images.copy_build_files(ROOT, tmp_path)

    patterns = (tmp_path / "deploy/Containerfile.dockerignore").read_text().splitlines()
    assert [path for path in copied_paths() if not (tmp_path / path).exists()] == []
    assert [path for path in copied_paths() if f"!{path}" not in patterns] == []
    assert (tmp_path / "requirements.txt").read_text() == own_lock
