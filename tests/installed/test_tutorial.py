"""Checks that the tutorials print what they show."""

import subprocess
import sys

from dev.harness.workspace import ROOT
from tests.installed.tutorial import COMMANDS, NEXT, Typed
from tests.support.typed_pages import comparable


def test_each_command_succeeds_and_prints_what_the_page_shows(tutorial: Typed) -> None:
    assert tutorial.code == 0, tutorial.printed
    missing = []
    for command, output in zip(COMMANDS, tutorial.printed.split(NEXT)[1:], strict=True):
        # One iterator for all lines that are shown, so that their order counts too.
        lines = map(comparable, output.splitlines())
        missing += [(command.text, it) for it in command.shown if comparable(it) not in lines]

    assert any(command.shown for command in COMMANDS)
    assert missing == [], tutorial.printed


def test_the_tutorial_and_the_guides_never_speak_of_an_operator(tutorial: Typed) -> None:
    outputs = zip(COMMANDS, tutorial.printed.split(NEXT)[1:], strict=True)
    setups = [output for command, output in outputs if command.text.startswith("at_terminal ")]

    assert setups
    assert [output for output in setups if "operator" in output] == []


def test_the_archives_of_a_release_can_be_built() -> None:
    # The python3 on a test's PATH is a temporary link, and the environment of make outlives it.
    command = ["make", "wheel", f"PYTHON={sys.executable}"]

    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)

    assert done.returncode == 0, done.stdout + done.stderr
