"""Tests deploy/Containerfile without a build. A stand-in replaces Pulumi."""

import subprocess
from pathlib import Path

import pytest

from tests.support.containerfile import CONTAINERFILE, copied_paths, instructions

ANY, AMD64, ARM64 = (f"KUBERNETES_PLUGIN_SHA256{it}" for it in ("", "_AMD64", "_ARM64"))


@pytest.mark.parametrize(
    ("machine", "arguments", "checked"),
    [
        ("x86_64", {}, None),
        ("x86_64", {ANY: "aa"}, "aa"),
        ("aarch64", {ANY: "aa"}, "aa"),
        ("x86_64", {AMD64: "aa", ARM64: "bb"}, "aa"),
        ("aarch64", {AMD64: "aa", ARM64: "bb"}, "bb"),
        ("aarch64", {ANY: "aa", ARM64: "bb"}, "bb"),
        ("aarch64", {AMD64: "aa"}, None),
    ],
)
def test_the_plugin_is_checked_against_the_digest_of_its_architecture(
    tmp_path: Path, machine: str, arguments: dict[str, str], checked: str | None
) -> None:
    # The failure of `pulumi` ends the instruction, as a wrong digest does.
    for name, body in (("uname", f"echo {machine}"), ("pulumi", 'echo "$@"; exit 7')):
        (tmp_path / name).write_text(f"#!/bin/sh\n{body}\n")
        (tmp_path / name).chmod(0o755)
    lines = CONTAINERFILE.replace("\\\n", "").splitlines()
    (script,) = (it.removeprefix("RUN ") for it in lines if "plugin install" in it)
    environment = {"PATH": str(tmp_path), "KUBERNETES_PLUGIN": "1.2.3", **arguments}

    result = subprocess.run(
        ["/bin/sh", "-c", script], env=environment, capture_output=True, text=True, check=False
    )

    install = ["plugin", "install", "resource", "kubernetes", "1.2.3"]
    check = ["--reinstall", "--checksum", checked] if checked else []
    assert (result.returncode, result.stdout.split()) == (7, [*install, *check])


def test_the_image_has_the_files_that_help_and_init_read() -> None:
    assert {"docs", "CHANGELOG.md", "stacks/Pulumi.example.yaml"} <= set(copied_paths())


def test_all_bytecode_stays_valid_when_a_builder_changes_the_times_of_files() -> None:
    runs = [words for words in instructions() if words[0] == "RUN" and "compileall" in words]

    assert ["checked-hash" in words for words in runs] == [True] * 3
