"""Checks that a job that runs pic's own action deploys with the plugin of the project."""

import os
import subprocess

import pytest

from dev.harness.workspace import ROOT
from dev.toolchain.versions import KUBERNETES_PLUGIN
from tests.support.deployed import write_executable
from tests.support.forge import commit


@pytest.mark.parametrize(
    ("verb", "version", "installed"),
    [
        ("up", "4.99.0", ["pulumi-kubernetes==4.99.0"]),
        ("up", KUBERNETES_PLUGIN, []),
        ("preview", "4.99.0", ["pulumi-kubernetes==4.98.0"]),
        ("diff", "4.99.0", []),
    ],
)
def test_the_pin_counts_once_it_is_merged(tmp_path, verb, version, installed):
    for pinned in ("4.98.0", version):
        (tmp_path / "requirements.txt").write_text(f"pulumi-kubernetes=={pinned}\n")
        commit(tmp_path, ".")
    venv = tmp_path / "venv"
    (venv / "lib/python3/site-packages").mkdir(parents=True)
    write_executable(venv / "bin/python", '#!/bin/sh\necho "$@"\n')
    path = f"{venv}/bin:{os.environ['PATH']}"

    printed = subprocess.check_output(
        ["sh", ROOT / "deploy/ci/install.sh", venv],
        cwd=tmp_path,
        env={"PATH": path, "PIC_INPUT_VERB": verb, "PIC_INPUT_BASE": "HEAD^1"},
        text=True,
    )

    assert [word for word in printed.split() if "==" in word] == installed
