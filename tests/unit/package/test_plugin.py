"""Tests how Pulumi starts the package."""

import runpy
import sys

import pytest

from dev.harness.workspace import ROOT
from pic.package import plugin
from pic.targets.base import serving
from tests.support.wording import says


def test_an_old_python_gets_one_sentence(monkeypatch):
    monkeypatch.setattr("platform.python_version", lambda: "3.9.2")
    with monkeypatch.context() as patch, pytest.raises(SystemExit) as caught:  # noqa: PT012
        patch.setattr(sys, "version_info", (3, 9, 2))
        runpy.run_path(str(ROOT / "package" / "__main__.py"))

    assert says(caught.value.code, "3.15", "3.9.2", "PULUMI_PYTHON_CMD")


def test_the_address_of_the_engine_is_found_among_its_flags(monkeypatch):
    served = []
    monkeypatch.setattr(serving, "run_servicer", lambda servicer, _: served.append(servicer))

    plugin.main(["--logtostderr", "-v=9", "--tracing", "file:trace", "127.0.0.1:1"])

    assert [it.engine_address for it in served] == ["127.0.0.1:1"]
