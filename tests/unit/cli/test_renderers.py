"""Tests which renderer a command line gets."""

from argparse import Namespace

from pic.cli import renderers
from pic.core import wording
from pic.core.remedies import Approve, Deploy, Set
from tests.support.wording import says


def test_a_proposed_command_keeps_the_id_of_a_stack_that_a_flag_gave():
    renderers.choose(Namespace(stack="old", config=["maxRemovals=9", "stackId=0a0a0a0a"]), {})

    assert wording.format_command("destroy", "--acknowledge 12") == (
        "pic destroy --stack old --config stackId=0a0a0a0a --acknowledge 12"
    )


def test_the_approval_of_a_take_over_repeats_the_flag_that_asks_for_it():
    renderers.choose(Namespace(stack=None, config=["takeOver=a.example.com,tcp:5432"]), {})

    flags = "--config takeOver=a.example.com,tcp:5432 --acknowledge 12"
    assert wording.advise_approval("12") == f"pic up {flags}"
    assert (
        wording.get_renderer().with_stack("prod").format_approval("12")
        == f"pic up --stack prod {flags}"
    )


def test_a_run_of_a_watcher_names_its_program_and_the_namespace_of_its_register():
    variables = {"PIC_WATCHER": "true", "PIC_PROGRAM": "picctl"}

    renderers.choose(Namespace(stack="prod"), variables, "edge")

    assert wording.advise_approval("12") == "picctl acknowledge --watcher edge 12"


def test_a_warning_on_a_pull_request_names_no_second_way_to_approve():
    renderers.choose(Namespace(stack="prod"), {"PIC_INPUT_VERB": "diff"})

    assert says(wording.advise(Approve("12")), "digest 12")
    assert wording.advise(Set("maxMoves")) == "set pic:maxMoves"


def test_a_schedule_names_the_job_for_each_deployment():
    renderers.choose(Namespace(stack="prod"), {wording.SCHEDULE_VARIABLE: "true"})

    assert wording.advise(Deploy()) == wording.advise(Deploy("--yes")) == "run the scheduled job"
    assert says(wording.format_stack_command("up", "--full"), "scheduled job", "--full")
    assert wording.format_stack_command("init") == "pic init --stack prod"
    assert wording.name_local_deployer() == "pic up"
