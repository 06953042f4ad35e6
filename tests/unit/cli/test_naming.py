"""Tests the second name of the command."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from dev.harness.workspace import ROOT
from pic.cli import main
from pic.cli.verbs import SUMMARIES

Capture = pytest.CaptureFixture[str]
FIRST_NAME = re.compile(rf"(?<![\w./-])pic ({'|'.join(SUMMARIES)})\b")


@pytest.fixture(autouse=True)
def picctl(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("sys.argv", ["/usr/local/bin/picctl"])


@pytest.mark.parametrize("verb", ["--help", *SUMMARIES])
def test_help_names_it(verb: str, capsys: Capture) -> None:
    with pytest.raises(SystemExit):
        main.main([verb, "--help"], {})

    text = capsys.readouterr().out
    assert (text.startswith("usage: picctl "), FIRST_NAME.findall(text)) == (True, [])


def test_an_error_proposes_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: Capture
) -> None:
    monkeypatch.chdir(tmp_path)

    assert main.main(["diff"], {}) == 2
    assert "picctl init" in capsys.readouterr().err


@pytest.mark.parametrize("word", ["apply", "ls", "describe", "delete", "approve", "xyz"])
def test_the_hint_for_an_unknown_verb_proposes_it(word: str, capsys: Capture) -> None:
    assert main.main([word], {}) == 2

    hint = capsys.readouterr().err.splitlines()[-1]
    assert ("un picctl " in hint, FIRST_NAME.findall(hint)) == (True, [])


def test_a_text_of_the_user_is_not_renamed(
    monkeypatch: pytest.MonkeyPatch, capsys: Capture
) -> None:
    monkeypatch.chdir(ROOT / "tests/releases/5202fa0c")

    main.main(["plan", "--snapshot=pic up", "--log-format=json"], {})

    assert "pic up" in json.loads(capsys.readouterr().err.splitlines()[-1])["msg"]


@pytest.mark.parametrize("shell", ["bash", "zsh", "fish"])
def test_completion_is_for_it(shell: str, capsys: Capture) -> None:
    assert main.main(["completion", shell], {}) == 0
    assert re.search(r"(?m)^(complete .*|#compdef) picctl\b", capsys.readouterr().out)


@pytest.mark.usefixtures("needs_installed_pic")
def test_it_is_installed_and_in_the_image(tmp_path: Path) -> None:
    installed, in_image = Path(sys.executable).with_name("picctl"), tmp_path / "picctl"
    in_image.symlink_to(ROOT / "deploy/image/command.py")
    environment = {**os.environ, "PATH": str(installed.parent)}

    for command in (installed, in_image):
        said = subprocess.check_output([command, "--help"], env=environment, cwd="/", text=True)
        assert said.startswith("usage: picctl ")
    assert "command.py /usr/local/bin/picctl" in (ROOT / "deploy/Containerfile").read_text()
