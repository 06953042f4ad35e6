"""Tests when pic reads a state itself, and when it asks the CLI."""

import json
from pathlib import Path

import pytest

from pic.backend import checkpoint
from pic.backend.state import STACK_TYPE
from pic.engine.drive.engine import Engine
from tests.support.fake_cli import CliAnswer, FakeCli, make_engine

STACK = {"urn": "stack", "type": STACK_TYPE, "outputs": {"digest": "file"}}
PLAIN = json.dumps({"version": 3, "checkpoint": {"latest": {"resources": [STACK]}}})


def engine_with(root: Path, files: dict[str, str], *answers: CliAnswer) -> Engine:
    folder = root / ".pulumi" / "stacks" / "pic"
    folder.mkdir(parents=True)
    for name, content in files.items():
        (folder / name).write_text(content)
    return make_engine(FakeCli(*answers), {"PULUMI_BACKEND_URL": f"file://{root}"})


def test_a_plain_state_takes_no_cli(tmp_path: Path) -> None:
    engine = engine_with(tmp_path, {"prod.json": PLAIN})

    assert engine.read_outputs() == engine.read_state().outputs == {"digest": "file"}


@pytest.mark.parametrize(
    "files",
    [
        {"prod.json.gz": ""},
        {"../prod.json": PLAIN},
        {"prod.json": PLAIN, "prod.json.gz": ""},
        {"prod.json": PLAIN.replace("3", "5")},
        {"prod.json": PLAIN[:-3]},
        {"prod.json": PLAIN.replace("}]", "}, no JSON]")},
        {"prod.json": '{"version": 3, "checkpoint": {}}'},
    ],
)
def test_the_cli_reads_any_other(tmp_path: Path, files: dict[str, str]) -> None:
    exported = {"deployment": {"resources": [{**STACK, "outputs": {"digest": "cli"}}]}}
    engine = engine_with(tmp_path, files, CliAnswer(json.dumps(exported)))

    assert engine.read_outputs() == {"digest": "cli"}


@pytest.mark.parametrize("url", ["s3://bucket", "https://pulumi.example"])
def test_the_cli_reads_a_backend_for_which_pic_has_no_credentials(url: str) -> None:
    assert checkpoint.read(url, "prod", {}) is None


def test_the_cli_reports_a_state_that_cannot_be_read(tmp_path: Path) -> None:
    (tmp_path / ".pulumi" / "stacks" / "pic" / "prod.json").mkdir(parents=True)

    assert checkpoint.read(f"file://{tmp_path}", "prod", {}) is None


def test_a_new_stack_in_a_folder_takes_no_cli(tmp_path: Path) -> None:
    assert engine_with(tmp_path, {"prod-2.json": PLAIN}).read_outputs() is None


def test_only_a_folder_that_pic_can_list_shows_that_a_stack_is_absent(tmp_path: Path) -> None:
    assert checkpoint.is_absent(f"file://{tmp_path}", "prod")
    assert not checkpoint.is_absent(f"file://{tmp_path}", "acme/prod")
    assert not checkpoint.is_absent(f"file://{tmp_path}/gone", "prod")
    assert not checkpoint.is_absent("https://pulumi.example", "prod")
    (tmp_path / ".pulumi").touch()
    assert not checkpoint.is_absent(f"file://{tmp_path}", "prod")
