"""Checks that a reader can paste a block of commands into zsh.

By default, zsh passes a # and the following words to the command. After an apostrophe among them it
waits for more, and so shows the API key that the reader pastes next.
"""

import re

import pytest
from markdown_it import MarkdownIt

from dev.harness.workspace import ROOT
from dev.releasing import draft

# A reader types only one command of these lists, so their comments may stay.
LISTS = ("make demo ", "pic status -o json ", "pic admission --stack prod --action warn ")
RELEASE = {
    "GITHUB_REF": "refs/tags/v1.2.3",
    "GITHUB_REPOSITORY": "acme/pic",
    "GITHUB_SERVER_URL": "https://git.example",
    "CHARTS": "images.example/acme/charts",
}


def find_commented_commands(text):
    commands = []
    for token in MarkdownIt("commonmark").parse(text):
        lines = token.content.splitlines()
        if token.info == "sh" and not token.content.startswith(LISTS):
            commands += lines
        elif token.info == "console":
            commands += [line for line in lines if line.startswith("$ ")]
    return [command for command in commands if re.search(r"(^|\s)#", command)]


@pytest.mark.parametrize(
    "page", [ROOT / "README.md", *sorted(ROOT.glob("docs/*.md"))], ids=lambda page: page.name
)
def test_the_commands_of_a_page_have_no_comment(page):
    assert find_commented_commands(page.read_text(encoding="utf-8")) == []


def test_the_commands_of_the_draft_have_no_comment():
    assert find_commented_commands(draft.render_text(RELEASE)) == []


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("```sh\npic diff   # it's quick\npic up\n```", ["pic diff   # it's quick"]),
        ("1. Run:\n\n    ```sh\n    # first\n    pic up\n    ```", ["# first"]),
        ("```console\n$ pic up # asks\n# output\n```", ["$ pic up # asks"]),
        ("```sh\npic help access#rules\n```\n```yaml\nkey: 1  # one\n```", []),
    ],
)
def test_only_a_comment_in_a_command_is_found(text, expected):
    assert find_commented_commands(text) == expected
