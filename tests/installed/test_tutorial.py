"""Checks that the tutorial and the first command of the README print what they show."""

import subprocess

from dev.workspace import ROOT
from tests.installed.tutorial import NEXT, STEPS, Typed


def test_each_command_succeeds_and_prints_what_the_page_shows(tutorial: Typed) -> None:
    printed = tutorial.printed

    assert tutorial.code == 0, printed
    outputs = (text.splitlines() for text in printed.split(NEXT)[1:])
    seen = [
        [command, *(line for line in lines if line in shown)]
        for (command, *shown), lines in zip(STEPS, outputs, strict=True)
    ]
    assert seen == STEPS != [], printed


def test_the_first_command_of_the_readme_prints_what_it_shows() -> None:
    block = (ROOT / "README.md").read_text(encoding="utf-8").split("```console\n$ ")[1]
    command, _, shown = block.partition("```")[0].partition("\n")

    assert shown in subprocess.check_output(command.split(), cwd=ROOT, encoding="utf-8")
