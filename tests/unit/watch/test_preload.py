"""Tests what a watcher loads at its start, and at a restart after an upgrade."""

import os
import sys
from types import SimpleNamespace

import pytest

from pic.core import lazy_imports, version
from pic.core.errors import SettingsError
from pic.settings.parse import Settings
from pic.settings.targets import TargetName
from pic.targets import registry
from pic.watch import memory, preload
from tests.support.wording import says

POD = {"KUBERNETES_SERVICE_HOST": "10.0.0.1"}


@pytest.fixture(autouse=True)
def resolved(monkeypatch):
    calls = []
    monkeypatch.setattr(lazy_imports, "resolve_names", calls.append)
    monkeypatch.setattr(memory, "drop_annotations", lambda: None)
    return calls


@pytest.mark.parametrize(
    ("environment", "flags", "is_loaded"),
    [({}, 0, True), ({}, os.ST_RDONLY, True), (POD, 0, True), (POD, os.ST_RDONLY, False)],
    ids=["workstation", "hardened service", "writable pod", "read-only pod"],
)
def test_only_a_read_only_pod_leaves_imports_for_later(
    monkeypatch, resolved, environment, flags, is_loaded
):
    monkeypatch.setattr(os, "statvfs", lambda _: SimpleNamespace(f_flag=flags))

    preload.load_code(Settings(), environment)

    assert bool(resolved) == is_loaded


def test_after_an_upgrade_only_a_new_target_ends_the_watcher(monkeypatch):
    preload.load_code(Settings(), {})
    monkeypatch.delitem(sys.modules, registry.ENTRIES[TargetName.PIHOLE].module, raising=False)
    monkeypatch.setattr(version, "is_replaced", lambda: True)

    preload.load_code(Settings(adopt=True), {})
    with pytest.raises(SettingsError) as raised:
        preload.load_code(Settings(targets=(TargetName.PIHOLE,)), {})

    assert says(raised.value, "pic watch")


@pytest.mark.parametrize(
    ("sources", "is_replaced"),
    [(None, False), (["__init__.py"], True), (["gone.py"], True)],
    ids=["same", "other", "deleted"],
)
def test_other_files_count_as_an_upgrade(monkeypatch, sources, is_replaced):
    version.installed_version()
    if sources:
        monkeypatch.setattr(version, "_list_sources", lambda _: sources)

    assert version.is_replaced() == is_replaced
