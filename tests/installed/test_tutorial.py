"""Checks that the tutorials print what they show."""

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
