"""Tests that an approval reaches one run of the watcher, and no later one."""

import time
from pathlib import Path

import pytest

from pic.cluster import listing
from pic.core.errors import TargetError
from pic.model.read_failures import UnresponsiveTarget
from pic.run import stack_config
from pic.settings.parse import Settings
from pic.watch.evaluation import TargetReading
from pic.watch.inputs.approvals import VALID, PendingApprovals, make_mailbox
from pic.watch.runner.run_report import RunReport
from pic.watch.runner.runs import RunLimits
from pic.watch.schedule import Intervals
from pic.watch.watcher import WatchConfig
from tests.support.api import serving
from tests.support.stored import Stored
from tests.support.wording import says
from tests.unit.watch.test_loop import DIFFERS, DONE, IN_SYNC, Stage, do_nothing

DIGEST, OWN = "3f1c9a5d0e77b2a4", "0" * 16


class Desk:
    def __init__(self, api, folder):
        self.api, self.stored, self.lines = api, Stored(api), []
        api.time = time.time()
        self.config = stack_config.build(
            "prod", Settings(register_namespace="edge", acknowledge=OWN)
        )
        transport = listing.connect(Settings(), {"KUBECONFIG": api.kubeconfig(folder / "config")})
        self.mailbox = make_mailbox(transport, self.config)
        self.other = make_mailbox(transport, stack_config.build("lab", self.config.settings))
        self.approvals = PendingApprovals(
            transport, self.config, lambda _, line: self.lines.append(line)
        )


@pytest.fixture
def desk(tmp_path):
    with serving() as api:
        yield Desk(api, tmp_path)


def test_a_run_gets_the_approvals_of_its_stack_beside_the_setting(desk):
    desk.mailbox.create_approval(DIGEST)
    desk.mailbox.create_approval("--full")
    desk.other.create_approval("1" * 16)

    assert [desk.approvals.refresh(), desk.approvals.refresh()] == [True, False]

    config = WatchConfig(
        config=desk.config,
        arguments=["up"],
        environment={},
        limits=RunLimits(),
        intervals=Intervals(),
        stack_flags="pic up",
    )
    command = config.build_run_command(Path("report"), desk.approvals)
    assert command[3:] == ("up", "--acknowledge", f"{OWN},{DIGEST}", "--report", "report")
    assert says(desk.lines, DIGEST)


def test_a_spent_approval_counts_no_more_even_if_it_cannot_be_deleted(desk):
    desk.mailbox.create_approval(DIGEST)
    desk.approvals.refresh()
    desk.stored.forbidden = {"DELETE"}

    assert [desk.approvals.spend(), desk.approvals.refresh()] == [True, False]
    assert desk.approvals.digests == OWN

    desk.stored.forbidden = set()
    desk.approvals.refresh()
    desk.mailbox.create_approval(DIGEST)
    assert desk.approvals.refresh()


def test_an_approval_that_no_watcher_took_expires(desk):
    desk.mailbox.create_approval(DIGEST)
    desk.api.time += VALID.total_seconds() + 1

    assert not desk.approvals.refresh()
    assert desk.stored.objects == {}
    assert says(desk.lines, DIGEST, "expired")


def test_an_approval_expires_while_the_approvals_cannot_be_read(desk):
    desk.mailbox.create_approval(DIGEST)
    desk.approvals.refresh()
    desk.stored.forbidden = {"GET"}
    assert not desk.approvals.refresh()

    desk.api.time += VALID.total_seconds() + 1

    assert (desk.approvals.refresh(), desk.approvals.digests) == (True, OWN)


def test_unreadable_approvals_are_logged_once_and_stop_nothing(desk):
    desk.stored.forbidden = {"GET"}

    assert [desk.approvals.refresh(), desk.approvals.refresh()] == [False, False]
    assert len(desk.lines) == 1


@pytest.mark.parametrize(
    ("report", "stays"), [(DONE, False), (RunReport(5, temporary=True, raw={"exitCode": 5}), True)]
)
def test_an_approval_starts_a_run_and_lasts_until_one_has_had_its_say(desk, report, stays):
    stage, seen = Stage([IN_SYNC, DIFFERS, IN_SYNC]), []
    stage.loop.approvals = desk.approvals

    def look():
        settings = stage.evaluator.config.settings
        seen.append((stage.runs.running, DIGEST in settings.acknowledge, bool(desk.stored.objects)))

    stage.play(
        *(stage.fill, lambda: desk.mailbox.create_approval(DIGEST), do_nothing, look),
        *(lambda: stage.end(report), look),
    )

    assert seen == [(True, True, True), (False, stays, stays)]


def test_an_approval_outlasts_any_run_while_a_target_is_unread(desk):
    stage = Stage([IN_SYNC, DIFFERS, DIFFERS])
    stage.loop.approvals = desk.approvals
    why = UnresponsiveTarget("http://pi.hole", TargetError("no answer"))
    stage.evaluator._reading = TargetReading(unread={"pihole": why})  # noqa: SLF001 - its script reads nothing
    failed = RunReport(1, raw={"exitCode": 1})

    stage.play(
        *(stage.fill, lambda: desk.mailbox.create_approval(DIGEST), do_nothing),
        *(lambda: stage.end(failed), do_nothing),
    )

    assert DIGEST in desk.approvals.digests


def test_an_approval_of_a_change_that_is_gone_is_dropped(desk):
    stage = Stage([IN_SYNC] * 3)
    stage.loop.approvals = desk.approvals

    stage.play(stage.fill, lambda: desk.mailbox.create_approval(DIGEST), do_nothing, do_nothing)

    assert (desk.stored.objects, desk.approvals.digests) == ({}, OWN)
