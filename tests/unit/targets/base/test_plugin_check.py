"""Tests how the doctor examines the provider of the Pi-hole."""

from pathlib import Path

import pytest

from dev.workspace import ROOT
from pic.report.findings import failed, passed
from pic.targets.base import plugin_check
from tests.support.doctor_contexts import FakeCheckout

PLUGIN = "plugins/pihole/pulumi-resource-pihole"
CHECK = ("pihole", "pihole plugin")


@pytest.fixture
def checkout(tmp_path: Path) -> FakeCheckout:
    return FakeCheckout(tmp_path)


def test_the_provider_starts_on_this_python(checkout: FakeCheckout) -> None:
    context = checkout.context(root=ROOT, seconds=60.0)

    assert list(plugin_check.examine(context, *CHECK)) == [
        passed("pihole plugin", f"{PLUGIN} starts")
    ]


@pytest.mark.parametrize(
    ("script", "seconds", "problem"),
    [
        ("echo no module named pulumi >&2; exit 1", 60.0, "no module named pulumi"),
        ("exec sleep 600", 0.1, "it does not print its port"),
        ("echo hello", 60.0, "it does not print its port"),
    ],
)
def test_a_provider_that_does_not_start_is_a_failure_and_is_killed(
    checkout: FakeCheckout, script: str, seconds: float, problem: str
) -> None:
    checkout.write(PLUGIN, f"#!/bin/sh\n{script}\n")
    (checkout.root / PLUGIN).chmod(0o755)

    assert list(plugin_check.examine(checkout.context(seconds=seconds), *CHECK)) == [
        failed(
            "pihole plugin",
            f"{PLUGIN} does not start: {problem}",
            "install requirements.txt for this Python",
        )
    ]


def test_a_provider_must_be_executable(checkout: FakeCheckout) -> None:
    checkout.write(PLUGIN, "")

    assert list(plugin_check.examine(checkout.context(), *CHECK)) == [
        failed("pihole plugin", f"{PLUGIN} is not executable", f"chmod +x {PLUGIN}", 2)
    ]
