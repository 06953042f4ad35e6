"""Tests `pic diff` of DNS records with a snapshot file: without a cluster and without a Pi-hole."""

import re
from pathlib import Path

import pytest

from pic.core.errors import PiholeError
from pic.model.read_failures import UnresponsiveTarget
from pic.model.resources import LiveRecord
from pic.settings.parse import Settings, TargetName
from pic.settings.stack_file import StackFile
from pic.snapshot import snapshot_file
from pic.snapshot.assemble import RawSnapshot
from tests.support.command_line import lines_with
from tests.support.fakes import run_pic
from tests.support.wording import says

URL = "http://192.0.2.53"
SETTINGS = Settings(
    cluster_id="cluster-1",
    targets=(TargetName.PIHOLE,),
    pihole_url=URL,
    pihole_target_ip="192.0.2.1",
)
WEB = {
    "metadata": {"name": "web", "namespace": "lab", "annotations": {"pihole.io/register": "true"}},
    "spec": {"rules": [{"host": "web.lan"}]},
}
Capture = pytest.CaptureFixture[str]


@pytest.fixture(autouse=True)
def root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    raw = {
        "clusterId": "cluster-1",
        "targets": "pihole",
        "piholeUrl": URL,
        "piholeTargetIp": "192.0.2.1",
    }
    StackFile(tmp_path, "prod").write_settings(raw)
    return tmp_path


def diff(capsys: Capture, raw: RawSnapshot, *words: str) -> tuple[int, str]:
    Path("prod.json").write_text(snapshot_file.render(raw, SETTINGS))
    return run_pic(capsys, "diff", "--snapshot", "prod.json", *words)[:2]


def test_a_review_shows_removed_and_changed_records(capsys: Capture) -> None:
    ours = (LiveRecord("web.lan", "192.0.2.9", ours=True), LiveRecord("old.lan", "::1", ours=True))
    raw = RawSnapshot({"Ingress": [WEB]}, "cluster-1", records=ours)

    code, out = diff(capsys, raw, "--expect-no-changes")

    assert code == 7
    assert says(out, "old.lan", "::1", "web.lan", "192.0.2.9", "192.0.2.1")


def test_too_many_removals_are_held(capsys: Capture) -> None:
    hosts = ("web.lan", *(f"h{number}.lan" for number in range(6)))
    ours = tuple(LiveRecord(host, "192.0.2.1", ours=True) for host in hosts)
    raw = RawSnapshot({"Ingress": [WEB]}, "cluster-1", records=ours)

    # A deployment leaves out what is held, so there are no changes.
    code, out = diff(capsys, raw, "--expect-no-changes")

    assert code == 0
    assert says(
        [out.splitlines()[-1], *lines_with(out, "h0.lan"), *lines_with(out, "For now")],
        *("6 held", "h0.lan/A", "192.0.2.1"),
    )


def test_a_review_in_which_no_record_survives_is_refused_after_the_report(capsys: Capture) -> None:
    ours = tuple(LiveRecord(f"h{number}.lan", "192.0.2.9", ours=True) for number in range(2))
    code, out = diff(capsys, RawSnapshot({"Ingress": [WEB]}, "cluster-1", records=ours))

    assert code == 3
    assert says(out, 2, "h0.lan", "h1.lan", "192.0.2.9", "--acknowledge")


def test_the_review_of_a_branch_says_if_records_were_not_compared(
    root: Path, capsys: Capture
) -> None:
    (root / "branch.yaml").write_text("")
    unanswered = UnresponsiveTarget(URL, PiholeError("no answer. Check the network"))
    raw = RawSnapshot({"Ingress": [WEB]}, "cluster-1", unread={"pihole": unanswered})

    code, out = diff(capsys, raw, "--manifests", "branch.yaml")

    assert code == 5
    assert says(out, "pihole", "PiholeUnreadable", URL, "no answer. Check the network")


def test_every_form_says_why_a_record_goes(capsys: Capture) -> None:
    ours = (LiveRecord("web.lan", "192.0.2.1", ours=True), LiveRecord("old.lan", "::1", ours=True))
    raw = RawSnapshot({"Ingress": [WEB]}, "cluster-1", records=ours)

    Path("prod.json").write_text(snapshot_file.render(raw, SETTINGS))
    (why,) = re.findall(r'"why": "(.+)"', diff(capsys, raw, "--output", "json")[1])

    assert says(why)
    for form in ("text", "markdown", "html"):
        assert why[1:] in diff(capsys, raw, "--output", form)[1].replace("`", ""), form
