"""Tests the commands that messages propose."""

import argparse

from pic.cli import exits


def test_a_proposed_command_keeps_the_id_of_a_stack_that_a_flag_gave() -> None:
    options = argparse.Namespace(stack="old", config=["maxRemovals=9", "stackId=0a0a0a0a"])

    assert exits.with_stack("pic destroy --acknowledge 12", options) == (
        "pic destroy --stack old --config stackId=0a0a0a0a --acknowledge 12"
    )
