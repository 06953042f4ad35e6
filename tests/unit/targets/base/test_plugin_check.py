"""Tests how the doctor examines the provider of the Pi-hole."""

from pathlib import Path

import pytest

from dev.harness.workspace import ROOT
from pic.targets.base import plugin_check
from tests.support.check_lines import verdicts, words
from tests.support.doctor_contexts import FakeCheckout
from tests.support.wording import says

PLUGIN = "plugins/pihole/pulumi-resource-pihole"
CHECK = ("pihole", "pihole plugin")


@pytest.fixture
def checkout(tmp_path: Path) -> FakeCheckout:
    return FakeCheckout(tmp_path)


@pytest.mark.slow
def test_the_provider_starts_on_this_python(checkout: FakeCheckout) -> None:
    context = checkout.context(root=ROOT, seconds=60.0)

    found = list(plugin_check.check_provider_starts(context, *CHECK))

    assert verdicts(found) == [("pihole plugin", "pass", 0)]
    assert says(words(*found), PLUGIN)


@pytest.mark.parametrize(
    ("script", "seconds", "facts"),
    [
        ("echo no module named pulumi >&2; exit 1", 60.0, ["no module named pulumi"]),
        ("exec sleep 600", 0.1, []),
        ("echo hello", 60.0, []),
    ],
    ids=["fails", "silent", "no port"],
)
def test_a_provider_that_does_not_start_is_a_failure_and_is_killed(
    checkout: FakeCheckout, script: str, seconds: float, facts: list[str]
) -> None:
    checkout.write(PLUGIN, f"#!/bin/sh\n{script}\n")
    (checkout.root / PLUGIN).chmod(0o755)

    found = list(plugin_check.check_provider_starts(checkout.context(seconds=seconds), *CHECK))

    assert verdicts(found) == [("pihole plugin", "fail", 5)]
    assert says(words(*found), PLUGIN, "requirements.txt", *facts)


def test_a_provider_must_be_executable(checkout: FakeCheckout) -> None:
    checkout.write(PLUGIN, "")

    found = list(plugin_check.check_provider_starts(checkout.context(), *CHECK))

    assert verdicts(found) == [("pihole plugin", "fail", 2)]
    assert says(words(*found), f"chmod +x {PLUGIN}")
