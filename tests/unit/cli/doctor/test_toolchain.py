"""Tests what the doctor finds in the toolchain: the CLI, its plugin, and Python packages."""

import os
import re
from importlib import metadata
from pathlib import Path

import pytest

from pic.backend import installation
from pic.backend.command import CommandResult
from pic.cli.doctor import toolchain
from pic.core.errors import EngineError
from pic.report.findings import Finding
from tests.support.deployed import write_executable
from tests.support.doctor_contexts import FakeCheckout
from tests.support.doctor_findings import fails, passes, skips
from tests.support.wording import says

WANTED = metadata.version("pulumi-kubernetes")
OLDEST = "3.227.0"
ANY_PLUGIN = {re.escape(WANTED): "<wanted>"}


@pytest.fixture
def checkout(tmp_path: Path) -> FakeCheckout:
    return FakeCheckout(tmp_path)


def findings(checkout: FakeCheckout, **environment: str) -> dict[str, Finding]:
    return {finding.name: finding for finding in toolchain.examine(checkout.context(environment))}


def plugin(checkout: FakeCheckout, *folders: str, home: str = ".pulumi") -> None:
    for folder in folders:
        name = f"{home}/plugins/resource-kubernetes-{folder}/pulumi-resource-kubernetes"
        checkout.write(name, "")


def test_a_missing_cli_is_a_failure(checkout: FakeCheckout) -> None:
    assert fails(
        findings(checkout)["pulumi"], "pulumi", "PATH", OLDEST, "pic init --install-pulumi"
    )


@pytest.mark.parametrize("output", ["v3.274.1\n", "3.227.0-dev.0+x"], ids=["release", "dev"])
def test_a_new_enough_cli_passes(checkout: FakeCheckout, output: str) -> None:
    checkout.answer("version", output)
    number = output.strip().removeprefix("v").partition("-")[0]

    assert passes(findings(checkout)["pulumi"], "pulumi", number, checkout.cli)
    assert checkout.commands == ["version --non-interactive"]


def test_a_cli_that_is_too_old_is_a_failure(checkout: FakeCheckout) -> None:
    checkout.answer("version", "v3.199.0\n")

    assert fails(findings(checkout)["pulumi"], "pulumi", "3.199.0", checkout.cli, OLDEST)


def test_a_cli_without_a_version_is_a_failure(checkout: FakeCheckout) -> None:
    checkout.answer("version", "\n")

    assert fails(findings(checkout)["pulumi"], "pulumi", checkout.cli, OLDEST)


def test_a_cli_that_hangs_is_killed_and_does_not_stop_the_other_checks(
    checkout: FakeCheckout,
) -> None:
    checkout.hang("version")

    results = list(toolchain.examine(checkout.context(seconds=0.2)))

    assert fails(results[0], "pulumi", "pulumi version", "0.2")
    assert [finding.name for finding in results] == ["pulumi", "plugin", "packages"]


def test_without_a_cli_a_command_is_an_error(checkout: FakeCheckout) -> None:
    with pytest.raises(EngineError) as raised:
        checkout.context().run_pulumi("version")

    assert says(raised.value, "pulumi", "PATH")


def test_the_last_line_of_an_error_is_its_reason() -> None:
    errors = "warning: x\nerror: incorrect passphrase\n\n"

    assert CommandResult(1, "", errors).reason == "incorrect passphrase"
    assert says(CommandResult(3, "", "\n").reason, 3)


def test_the_plugin_in_the_version_of_the_python_package_passes(checkout: FakeCheckout) -> None:
    plugin(checkout, f"v{WANTED}", "v4.1.0")

    assert passes(findings(checkout)["plugin"], "plugin", WANTED, varying=ANY_PLUGIN)


def test_the_plugin_is_looked_up_in_pulumi_home(checkout: FakeCheckout) -> None:
    plugin(checkout, f"v{WANTED}", home="home")

    home = str(checkout.root / "home")
    found = findings(checkout, PULUMI_HOME=home)["plugin"]
    assert passes(found, "plugin", WANTED, varying=ANY_PLUGIN)


@pytest.mark.parametrize(
    ("folders", "versions"),
    [([], []), (["v4.30.0", "v4.9.0", "odd"], ["4.9.0", "4.30.0"]), ([f"v{WANTED}"], [])],
    ids=["none", "others", "partial"],
)
def test_a_plugin_that_the_engine_does_not_accept_is_a_failure(
    checkout: FakeCheckout, folders: list[str], versions: list[str]
) -> None:
    plugin(checkout, *folders)
    checkout.write(f".pulumi/plugins/resource-kubernetes-v{WANTED}.partial", "")
    (checkout.root / ".pulumi/plugins/resource-kubernetes-v4.26.0").mkdir()

    facts = (
        f"{checkout.root}/.pulumi/plugins",
        f"pulumi plugin install resource kubernetes {WANTED}",
    )
    assert fails(findings(checkout)["plugin"], "plugin", *facts, *versions, varying=ANY_PLUGIN)


@pytest.fixture
def distribution(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The metadata of another pulumi-kubernetes, in front of the one installed."""
    folder = tmp_path / "site" / "pulumi_kubernetes-5.0.0.dist-info"
    folder.mkdir(parents=True)
    (folder / "METADATA").write_text("Name: pulumi-kubernetes\nVersion: 5.0.0\n")
    monkeypatch.syspath_prepend(folder.parent)
    return folder


@pytest.mark.usefixtures("distribution")
def test_an_untested_version_of_the_python_package_is_a_failure(checkout: FakeCheckout) -> None:
    remedy = 'pip install "pulumi-kubernetes>=4.25.0,<5.0.0"'
    assert fails(findings(checkout)["plugin"], "plugin", "5.0.0", remedy)


def test_pulumi_gets_a_prerelease_of_the_plugin_in_its_own_spelling(checkout, distribution):
    (distribution / "METADATA").write_text("Name: pulumi-kubernetes\nVersion: 4.35.0a1792\n")
    command = "plugin install resource kubernetes 4.35.0-alpha.1792"
    write_executable(checkout.root / "cli", '#!/bin/sh\necho "$*" > "$0.arguments"\n')

    installation.install_plugin(str(checkout.root / "cli"), {})

    assert (checkout.root / "cli.arguments").read_text() == f"{command} --non-interactive\n"
    assert findings(checkout)["plugin"].remedy == f"pulumi {command}"


def test_a_missing_python_package_is_a_failure(
    checkout: FakeCheckout, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("sys.path", [os.devnull])

    assert fails(findings(checkout)["plugin"], "plugin", "pulumi-kubernetes", "requirements.txt")


def test_without_requirements_no_packages_are_compared(
    checkout: FakeCheckout, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("sys.prefix", str(checkout.root / ".venv"))

    assert skips([findings(checkout)["packages"]], ["packages"], "requirements.txt")


@pytest.mark.parametrize(
    ("pins", "check", "facts"),
    [
        (
            f"pyyaml=={metadata.version('pyyaml')} \\\n    --hash=sha256:1\n"
            "colorama==1.0.0 ; sys_platform == 'win32' \\\n    --hash=sha256:1\n",
            passes,
            [1],
        ),
        ("pyyaml==0.1\ntabulate==0.1\n", passes, [2, "pyyaml", "tabulate", "pip install -r"]),
        ("pyyaml==0.1\nno-such-thing==1\n", fails, ["no-such-thing", "pip install -r"]),
    ],
    ids=["pinned", "other versions", "missing"],
)
def test_packages_are_compared_with_their_pins(
    checkout: FakeCheckout, pins: str, check, facts, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("sys.prefix", str(checkout.root / ".venv"))
    checkout.write("requirements.txt", pins)
    (checkout.root / "pic").mkdir(exist_ok=True)

    assert check(findings(checkout)["packages"], "packages", *facts)


def test_the_pins_are_not_for_a_pic_that_is_installed_elsewhere(checkout: FakeCheckout) -> None:
    checkout.write("requirements.txt", "pyyaml==0.1\nno-such-thing==1\n")

    assert passes(findings(checkout)["packages"], "packages", "requirements.txt")


def test_another_plugin_is_a_warning_wherever_pic_is_installed(checkout):
    checkout.write("requirements.txt", "pulumi-kubernetes==4.99.0\n")

    finding = findings(checkout)["packages"]

    assert finding.level == "warn"
    assert passes(finding, "packages", "pulumi-kubernetes==4.99.0")


@pytest.mark.parametrize("is_clone", [False, True])
def test_other_versions_are_a_warning_only_in_a_clone(
    checkout: FakeCheckout, monkeypatch: pytest.MonkeyPatch, *, is_clone: bool
) -> None:
    monkeypatch.setattr("sys.prefix", str(checkout.root / ".venv"))
    checkout.write("requirements.txt", "pyyaml==0.1\n")
    if is_clone:
        (checkout.root / "pic").mkdir()

    assert findings(checkout)["packages"].level == ("warn" if is_clone else "pass")
