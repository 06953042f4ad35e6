"""Tests `pic drift` with Pi-hole as the target: lost DNS records, and a Pi-hole without an answer.

An alarm depends on these exit codes, so the tests run the whole verb: only the engine is a fake.
"""

import json
from pathlib import Path

import pytest

from dev.pihole.server import PiHole
from pic.backend.state import StackState, StateRecord
from pic.settings.stack_file import StackFile
from tests.support.command_line import OS_ERRORS, prints
from tests.support.daemons import free_port
from tests.support.deploying import Capture, UseEngine
from tests.support.fakes import FakeEngine, run_pic
from tests.support.wording import says

PASSWORD = "sesame-opens"  # noqa: S105 - only the Pi-hole of these tests has it
STATE = StackState(records={"web.lan/A": StateRecord("urn", "web.lan", "192.0.2.1")})

pytestmark = pytest.mark.usefixtures("api")


@pytest.fixture
def pihole(root: Path, engines: UseEngine) -> PiHole:
    """A Pi-hole without records, for a stack whose last deployment declared one."""
    server = PiHole(password=PASSWORD)
    engines(FakeEngine(root, {}, STATE))
    return server


def drift(capsys: Capture, root: Path, url: str, *words: str) -> tuple[int, str, str]:
    StackFile(root, "prod").write_settings(
        {"targets": "pihole", "piholeUrl": url, "piholeTargetIp": "192.0.2.1"}
    )
    return run_pic(capsys, "drift", *words, PIHOLE_PASSWORD=PASSWORD)


def test_a_lost_dns_record_is_drift(capsys: Capture, root: Path, pihole: PiHole) -> None:
    with pihole:
        text = drift(capsys, root, pihole.url, "--expect-no-changes")
        code, out, _ = drift(capsys, root, pihole.url, "--output", "json")

    assert prints(text, 7, "web.lan", "192.0.2.1")
    assert code == 0
    assert json.loads(out)["records"] == [
        {"host": "web.lan", "kind": "missing", "declared": "192.0.2.1", "live": []}
    ]


@pytest.mark.usefixtures("pihole")
def test_without_an_answer_of_pi_hole_drift_fails_and_says_why(capsys: Capture, root: Path) -> None:
    url = f"http://127.0.0.1:{free_port()}"

    code, out, err = drift(capsys, root, url, "--expect-no-changes")
    _, document, _ = drift(capsys, root, url, "--output", "json")

    assert code == 5
    assert says(out, "pihole")
    assert json.loads(document) == {"version": 1, "drift": [], "notCompared": ["pihole"]}
    assert says(err, url, "pic:piholeUrl", varying=OS_ERRORS)
