"""Tests that comments stay at their keys and items when pic writes the stack file."""

import pytest

from pic.settings.stack_file import StackFile
from pic.settings.yaml_comments import copy_comments

COMMENTED = """# Production
config:
  pic:context: 'a # b'  # at home

  # From the dashboard
  pic:takeOver: # sorted
    # The wiki
    - b.example.com # Ann's
# pic:adopt: true
"""


@pytest.mark.parametrize(("encoding", "newline"), [("utf-8", "\n"), ("utf-8-sig", "\r\n")])
def test_a_list_that_grows_keeps_its_comments(tmp_path, encoding, newline):
    file = StackFile(tmp_path, "prod")
    file.path.parent.mkdir()
    file.path.write_text(COMMENTED, encoding=encoding, newline=newline)

    file.write_settings({"takeOver": "a.example.com,b.example.com"})

    assert file.path.read_text() == COMMENTED.replace("sorted\n", "sorted\n    - a.example.com\n")


@pytest.mark.parametrize(
    ("old", "new", "merged"),
    [
        ("# alone", "a: 1\n", "a: 1\n# alone\n"),
        ("a: [x, z] # both\n", "a:\n- x\n- z\n", "a: # both\n- x\n- z\n"),
        ("a:\n- x # gone\n- z\n", "a:\n- z\n", "a:\n- z\n"),
        ("a: |\n  # text\nb: 1 # one\n", "a: x\nb: 1\n", "a: x\nb: 1 # one\n"),
        ("a: &x [1] # one\nb: *x\n", "a: 1\nb: 1\n", "a: 1 # one\nb: 1\n"),
    ],
)
def test_a_comment_follows_its_entry(old, new, merged):
    assert copy_comments(old, new) == merged


@pytest.mark.parametrize("comment", ["mine", "Ann's"])
def test_a_comment_never_changes_a_value(comment):
    new = "a: 'x\n\n  z'\n"

    assert copy_comments(f"a: x # {comment}\n", new) == new
