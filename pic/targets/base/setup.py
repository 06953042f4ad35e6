"""Defines how `pic init` asks the user, and the result that a target gives it."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from pic.core import wording
from pic.settings.parse import TargetName, find_value_problems

# Asks the user a question; the answer is empty without a terminal.
type Ask = Callable[[str], str]
NEEDED = "This question has no default. Without an answer, pic cannot expose a host."


def ask_until_valid(
    ask: Ask, question: str, problem: Callable[[str], str], *, needed: str = ""
) -> str:
    """Ask until an answer can be used. An empty answer leaves the question open.

    Args:
        ask: Asks the user.
        question: Its last line is repeated after a bad answer.
        problem: Says what is wrong with an answer; empty if nothing is.
        needed: What it costs to leave the question open. With it, a first empty answer is asked
            again. A second one counts, because the end of the input looks the same.
    """
    answer = ask(question)
    again = question.rpartition("\n")[2]
    while said := problem(answer) if answer else needed:
        needed = needed if answer else ""
        answer = ask(f"{said}\n{again}")
    return answer


def ask_for_setting(ask: Ask, question: str, key: str, *, needed: str = "") -> str:
    """Ask for the value of a setting, as `ask_until_valid` does."""
    # Only with this target may a site have any name.
    known = {"targets": TargetName.PANGOLIN_API.value}
    return ask_until_valid(
        ask,
        question,
        lambda answer: "\n".join(find_value_problems({**known, key: answer})),
        needed=needed,
    )


@dataclass(frozen=True, slots=True)
class Rerun:
    """A line that ends with `pic init`. It is worded last, since the command may carry answers.

    Attributes:
        lead: The text before the command.
        flags: The flags that the user has to add.
    """

    lead: str
    flags: str = ""

    def __str__(self) -> str:
        return self.lead + wording.format_stack_command("init", self.flags)


type Line = str | Rerun


@dataclass(frozen=True, slots=True)
class SetupResult:
    """The findings of `pic init` about a target.

    Attributes:
        site: The site that was chosen; empty if the settings stay as they are.
        url: The URL of the API, if pic has found it from the dashboard's; else empty.
        problems: What would stop a run, with the remedies.
        notes: What was checked.
        is_open: A question has no answer, without which the stack exposes no host.
        is_unread: The target could not be read with these settings.
        unchecked: Why pic has not tried to read the target, with the remedy.
    """

    site: str = ""
    problems: Sequence[Line] = ()
    notes: Sequence[str] = ()
    is_open: bool = False
    is_unread: bool = False
    unchecked: Sequence[Line] = ()
    url: str = ""
