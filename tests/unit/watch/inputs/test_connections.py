"""Tests that a watcher notices a silent Pi-hole and a new key, and then tries again at once."""

import pytest

from dev.pihole import PiHole
from pic.settings.parse import Settings, TargetName
from pic.targets.pihole.client.lock import hold_lock
from pic.watch.inputs.connections import Connections
from pic.watch.runner.run_report import RunReport
from tests.unit.watch.test_loop import DIFFERS, Stage, do_nothing

FAILED = RunReport(5, temporary=True, raw={"exitCode": 5})


@pytest.fixture
def pihole():
    with PiHole() as server:
        yield server


def connections_to(pihole):
    return Connections(Settings(targets=(TargetName.PIHOLE,), pihole_url=pihole.url), {})


def starts(stage):
    return [it[1] for it in stage.events if it[0] == "start"]


def test_a_ping_is_no_login(pihole):
    connections = connections_to(pihole)

    assert (connections.ping(), connections.silent) == (False, {})

    assert [(it.method, it.path) for it in pihole.log] == [("GET", "/api/auth")]
    assert pihole.sessions == 0


def test_a_ping_leaves_pi_hole_to_a_run_and_keeps_what_it_knew(pihole):
    connections = connections_to(pihole)
    pihole.die("the test says so")
    connections.ping()
    pihole.restart()

    with hold_lock(pihole.url):
        assert not connections.ping()

    assert (list(connections.silent), list(pihole.log)) == (["pihole"], [])


def test_a_silent_pi_hole_is_a_cause_until_it_is_back_and_then_no_backoff_is_left(pihole):
    stage, causes = Stage([DIFFERS, DIFFERS]), []
    stage.loop.connections = connections_to(pihole)
    stage.fill()
    pihole.die("the test says so")

    def come_back():
        causes.extend(stage.loop.health.causes)
        pihole.restart()

    stage.play(lambda: stage.end(FAILED), come_back, stage.end)

    assert [pihole.url in it for it in causes] == [True]
    assert (stage.loop.health.causes, starts(stage)) == (set(), [100, 120])


@pytest.mark.parametrize("variable", ["PANGOLIN_API_KEY_FILE", "PIHOLE_PASSWORD_FILE"])
@pytest.mark.parametrize(
    ("report", "again"), [(FAILED, 130), (RunReport(5, retry_after=60, raw=FAILED.raw), 180)]
)
def test_a_secret_that_changes_during_a_run_ends_the_backoff_but_no_rate_limit(
    tmp_path, variable, report, again
):
    stage, file = Stage([DIFFERS, DIFFERS]), tmp_path / "secret"
    stage.loop.connections = Connections(Settings(), {variable: str(file)})
    stage.fill()
    is_limited = report.retry_after is not None
    before = [] if is_limited else [do_nothing]
    after = [do_nothing] * 6 if is_limited else []

    stage.play(
        lambda: file.write_text("new"), *before, lambda: stage.end(report), *after, stage.end
    )

    assert starts(stage) == [100, again]
