"""Tests what a test, and a program that it starts, inherit from the user."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from dev.harness.environment import SET_ASIDE, make_environment, read_installer_variables
from dev.harness.workspace import ROOT
from dev.setup import programs
from dev.toolchain.context import Context
from pic.cluster import connection
from pic.core.errors import ClusterError
from pic.settings.parse import Settings
from tests.support.helm import HelmError, helm
from tests.support.installed import MISSING, end_without


def test_pic_finds_no_cluster():
    with pytest.raises(ClusterError, match="this-test-has-no-cluster"):
        connection.connect(Settings(), os.environ)


@pytest.mark.parametrize("program", [programs.helm, programs.helm3], ids=["helm", "helm3"])
def test_helm_finds_no_cluster(program):
    with pytest.raises(HelmError, match="this-test-has-no-cluster"):
        helm("list", program=program)


PERSONAL = {
    "FORCE_COLOR": "1",
    "LC_ALL": "C",
    "LOG_LEVEL": "trace",
    "PANGOLIN_API_KEY": "made.up",
    "PIC_FAST_REGISTRATION": "false",
    "PULUMI_RUN_PROGRAM": "true",
    "GIT_DIR": "/of/a/hook",
    "HELM_NAMESPACE": "mine",
    "NOBODY_HAS_THOUGHT_OF_THIS": "1",
}
REGISTRY = {"PIP_INDEX_URL": "https://mirror.example", "https_proxy": "http://proxy.example"}
PROBE = """
import json, os, pathlib, subprocess, time

def test_probe(tmp_path):
    seen = {
        "variables": dict(os.environ),
        "git": subprocess.check_output(["git", "config", "--list"], cwd=tmp_path, text=True),
        "home": os.listdir(pathlib.Path.home()),
        "zone": time.localtime().tm_gmtoff,
        "umask": os.umask(0o022),
    }
    pathlib.Path("seen.json").write_text(json.dumps(seen))
    os.environ["LEFT_BEHIND"] = "1"

def test_next():
    assert "LEFT_BEHIND" not in os.environ
"""


@pytest.mark.parametrize("workers", ["0", "1"])
def test_a_test_sees_only_the_variables_that_may_pass(tmp_path, workers):
    if "git" in MISSING:
        end_without("git", "apt-get install git")
    (tmp_path / ".gitconfig").write_text("[commit]\ngpgsign = true\n")
    (tmp_path / "test_probe.py").write_text(PROBE)
    outer = {"PATH": os.environ["PATH"], "HOME": str(tmp_path), "PYTHONPATH": str(ROOT)}
    outer |= {**PERSONAL, **REGISTRY, "TZ": "NZST-12", "COLUMNS": "61", "PIC_SEED": "7"}
    command = [sys.executable, "-m", "pytest", "-p", "tests.support.surroundings", "-n", workers]
    command += [f"--basetemp={tmp_path / 'base'}", "--setenv=WANTED=a=b"]

    subprocess.run(command, cwd=tmp_path, env=outer, umask=0o077, check=True)

    seen = json.loads((tmp_path / "seen.json").read_text())
    variables = seen.pop("variables")
    assert seen == {"git": "", "home": [], "zone": 0, "umask": 0o022}
    assert variables.keys() & {*PERSONAL, *REGISTRY} == set()
    assert [variables[name] for name in ("COLUMNS", "PIC_SEED", "WANTED")] == ["80", "7", "a=b"]
    assert read_installer_variables(variables) == {**REGISTRY, "HOME": str(tmp_path)}


def test_the_toolchain_keeps_the_cache_and_the_registry_of_the_user(monkeypatch):
    known = make_environment({**PERSONAL, **REGISTRY, "HOME": "/home/user"})
    monkeypatch.setenv(SET_ASIDE, known[SET_ASIDE])
    monkeypatch.delenv("PIC_CACHE", raising=False)

    context = Context()

    assert context.cache == Path("/home/user/.cache/pic")
    assert REGISTRY.items() <= context.environ.items()
