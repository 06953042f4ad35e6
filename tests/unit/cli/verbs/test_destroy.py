"""Tests what `pic destroy` lists, and what approves the deletion."""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from dev.pihole import PiHole
from pic.engine.outcome.events import Outcome
from pic.model.register import RecordEntry
from pic.planning.ownership import live_entries
from pic.settings.stack_file import StackFile
from pic.snapshot import pangolin
from tests.support import memories
from tests.support.api import (
    CLUSTER,
    REGISTER,
    STACK_ID,
    Answer,
    Api,
    config_maps_of,
    fill_cluster,
    ingress,
    live_object,
)
from tests.support.deployed import urn
from tests.support.deploying import Capture, UseEngine
from tests.support.fakes import HOST, FakeEngine, Terminal, run_pic
from tests.support.wording import says

PASSWORD = "sesame-opens"  # noqa: S105 - only the Pi-hole of these tests has it
RECORD, TARGET = "web.lan", "192.0.2.1"
FOREIGN = "printer.lan"


@pytest.fixture
def engine(root: Path, api: Api, engines: UseEngine) -> FakeEngine:
    """An engine that can delete the only host of the cluster."""
    fill_cluster(api, [ingress("web", HOST)], live_object(HOST))
    imported = Outcome(steps={"import": [urn(HOST)], "update": [urn(HOST)]})
    made = FakeEngine(root, None, None, imported, Outcome(steps={"delete": [urn(HOST)]}), Outcome())
    engines(made)
    return made


@pytest.fixture
def pihole(root: Path, api: Api, engine: FakeEngine) -> Iterator[PiHole]:
    """A Pi-hole with one record of the stack, and one of someone else."""
    del engine  # It fills the cluster, which must happen before the register is replaced.
    host = live_entries.make_entry_from_live(pangolin.parse_live_resource(live_object(HOST)))
    record = RecordEntry(f"{RECORD}/A", TARGET, "prod", source="Ingress/web")
    register = memories.register([host], [record], stack_id=STACK_ID, cluster_id=CLUSTER)
    api.set_objects(REGISTER, *config_maps_of(register))
    marker = f"k8s:{CLUSTER[:8]}.{STACK_ID}"
    records = [f"{TARGET} {RECORD} # {marker}", f"192.0.2.9 {FOREIGN}"]
    with PiHole(password=PASSWORD, records=records) as server:
        settings = {"targets": "pangolin,pihole", "piholeUrl": server.url, "piholeTargetIp": TARGET}
        StackFile(root, "prod").write_settings(settings)
        yield server


def at_terminal(monkeypatch: pytest.MonkeyPatch, typed: str) -> Terminal:
    monkeypatch.setattr("sys.stdin", Terminal(typed))
    monkeypatch.setattr("sys.stderr", terminal := Terminal())
    return terminal


@pytest.mark.parametrize("flag", ["-y", "--yes"])
def test_yes_skips_the_question_and_only_the_digest_deletes(
    capsys: Capture, monkeypatch: pytest.MonkeyPatch, engine: FakeEngine, flag: str
) -> None:
    terminal = at_terminal(monkeypatch, "y\n")

    code, _, _ = run_pic(capsys, "destroy", flag)

    refusal = terminal.getvalue().rpartition("\r")[2]
    assert (code, engine.log, "[y/N]" in terminal.getvalue()) == (3, [], False)
    assert says(refusal, HOST, "--yes", "pic destroy --acknowledge")
    (digest,) = re.findall(r"--acknowledge (\w+)", refusal)
    assert run_pic(capsys, "destroy", flag, "--acknowledge", "0" * 16)[0] == 3
    assert engine.log == []
    assert run_pic(capsys, "destroy", flag, "--acknowledge", digest)[0] == 0
    assert engine.log


@pytest.mark.usefixtures("pihole")
def test_the_plan_above_the_question_has_the_hosts_and_our_dns_records(
    capsys: Capture, monkeypatch: pytest.MonkeyPatch, engine: FakeEngine
) -> None:
    terminal = at_terminal(monkeypatch, "\n")

    code, _, _ = run_pic(capsys, "destroy", NO_COLOR="1", PIHOLE_PASSWORD=PASSWORD)

    plan, question, _ = terminal.getvalue().rpartition("\r")[2].partition("[y/N]")
    assert (code, engine.log, bool(question)) == (3, [], True)
    assert says(plan, f"- {HOST}", f"- {RECORD}", TARGET)
    assert FOREIGN not in plan


@pytest.mark.usefixtures("pihole")
def test_a_script_gets_the_dns_records_with_the_digest(capsys: Capture, engine: FakeEngine) -> None:
    code, _, err = run_pic(capsys, "destroy", PIHOLE_PASSWORD=PASSWORD)

    assert (code, engine.log) == (3, [])
    assert says(err, HOST, RECORD, "pic destroy --acknowledge")
    assert (FOREIGN in err, "--yes" in err) == (False, False)


@pytest.mark.usefixtures("engine")
@pytest.mark.parametrize("status", [200, 404, 403])
def test_the_published_status_goes_with_the_stack_and_never_fails_the_run(capsys, api, status):
    published = f"{REGISTER}/pic-prod-status"
    api.set_answers(published, Answer({}, status))

    def list_methods():
        return [request.method for request in api.requests if request.path == published]

    (digest,) = re.findall(r"--acknowledge (\w+)", run_pic(capsys, "destroy")[2])
    assert list_methods() == []

    code, _, _ = run_pic(capsys, "destroy", "--acknowledge", digest)

    assert (code, list_methods()) == (0, ["DELETE"])
