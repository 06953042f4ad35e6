"""Tests what the history of a stack says each deployment did."""

import json
from dataclasses import replace
from pathlib import Path

import pytest

from pic.engine.outcome import history as past
from pic.model import names
from pic.model.access_control.access import Access
from pic.model.names import BUCKET_TYPE as CONFIG_MAP
from pic.model.register import GoneBy, HostEntry
from pic.model.resource_types import PUBLIC_TYPE
from pic.model.resources import FieldChange
from pic.model.serialise import UNSETTLED
from pic.planning.explain.past import (
    ADOPTED,
    AFTER_GAP,
    LEFT,
    REASONS,
    Deployment,
    Happening,
    What,
    build_history,
    describe_uncreated_host,
)
from pic.report.explain.history import build_row, describe_horizon
from pic.snapshot import register as stored
from pic.targets.pangolin_api.provider.access_inputs import ROLES
from pic.targets.pangolin_api.provider.backend_inputs import HEALTH
from tests.support import histories
from tests.support.deployed import A, B, wanted
from tests.support.memories import entry, register
from tests.support.wording import says

FIRST = {"create": 3}


def read(root: Path, most: int = 50) -> past.ReadHistory:
    return past.read(f"file://{root}", "pic", "prod", most)


def made(number: int, **fields: str) -> Deployment:
    """Return a deployment, by default of the committer that git names."""
    told = {"actor": "carol", "commit": "0123456789abcdef", **fields}
    return Deployment(
        number, f"2026-01-01T00:0{number}:00Z", "succeeded", **told, inferred="actor" not in fields
    )


def test_each_deployment_says_what_it_exposed_changed_moved_and_removed(tmp_path: Path) -> None:
    message = "pic\n\nActor: alice\nPipeline: https://ci/1\nAcknowledged: 3f1c"
    histories.write(tmp_path, 1, wanted(A), counts=FIRST)
    histories.write(tmp_path, 2, wanted(A, sso=True), wanted(B), message=message)
    histories.write(tmp_path, 3, wanted(A, sso=True), wanted(B, "team"), zipped=True)
    histories.write(tmp_path, 4, wanted(B, "team"))

    reading = read(tmp_path)

    alice = made(2, actor="alice", pipeline="https://ci/1", acknowledged="3f1c")
    login = (FieldChange("spec.httpConfig.sso", old=False, new=True),)
    assert reading.remarks == []
    assert reading.deployments == [made(1), alice, made(3), made(4)]
    assert reading.happenings == [
        Happening(made(1).time, A, What.EXPOSED, "prod/pic-a", "public", deployment=made(1)),
        Happening(alice.time, A, What.CHANGED, "prod/pic-a", "login", login, alice),
        Happening(alice.time, B, What.EXPOSED, "prod/pic-b", "public", deployment=alice),
        Happening(
            *(made(3).time, B, What.MOVED, "prod/pic-b → team/pic-b", "public"), deployment=made(3)
        ),
        Happening(made(4).time, A, What.REMOVED, "prod/pic-a", deployment=made(4)),
    ]


def test_records_come_change_and_go(tmp_path: Path) -> None:
    histories.write(tmp_path, 1, records={"a.lan/A": "192.0.2.1"}, counts=FIRST)
    histories.write(tmp_path, 2, records={"a.lan/A": "192.0.2.2"})
    histories.write(tmp_path, 3, records={"a.lan/A": "192.0.2.2"})
    histories.write(tmp_path, 4)
    (tmp_path / histories.FOLDER / "prod-5.history.json.attrs").write_text("{}")

    told = [(it.what, it.host, it.place, it.is_record) for it in read(tmp_path).happenings]

    assert told == [
        (What.EXPOSED, "a.lan", "192.0.2.1", True),
        (What.CHANGED, "a.lan", "192.0.2.2", True),
        (What.REMOVED, "a.lan", "192.0.2.2", True),
    ]


def test_what_is_older_than_the_history_has_no_time(tmp_path: Path) -> None:
    for number in (1, 2, 3):
        records = {"a.lan/A": "192.0.2.1"}
        histories.write(tmp_path, number, wanted(A), records=records, counts=FIRST)
    histories.write(tmp_path, 4, wanted(A), records={"a.lan/A": "192.0.2.1"})

    reading = read(tmp_path, most=1)

    assert [it.number for it in reading.deployments] == [4]
    assert reading.happenings == [
        Happening("", A, What.EXPOSED, "prod/pic-a", "public"),
        Happening("", "a.lan", What.EXPOSED, "192.0.2.1", is_record=True),
    ]


def test_a_history_of_another_tool_and_no_history_are_empty(tmp_path: Path) -> None:
    assert read(tmp_path) == past.ReadHistory()

    histories.write(tmp_path, 1, message="Actor: mallory\nchore: update")

    reading = read(tmp_path)
    assert ([it.actor for it in reading.deployments], reading.happenings) == (["carol"], [])


@pytest.mark.parametrize(
    ("name", "content"),
    [
        ("prod-2.history.json", b"{"),
        ("prod-2.history.json", b"[]"),
        ("prod-2.checkpoint.json", b'{"checkpoint": {"latest": {"resources": {"a": 1}}}}'),
        ("prod-2.checkpoint.json", b"\xff\xfe"),
        ("prod-2.checkpoint.json.gz", b"no gzip"),
        ("prod-2.checkpoint.json.gz", b""),
    ],
)
def test_an_entry_that_cannot_be_read_is_counted(tmp_path: Path, name: str, content: bytes) -> None:
    histories.write(tmp_path, 1, wanted(A), counts=FIRST)
    histories.write(tmp_path, 2, wanted(A), wanted(B))
    histories.write(tmp_path, 3, wanted(A), wanted(B))
    folder = tmp_path / histories.FOLDER
    (folder / name.removesuffix(".gz")).unlink()
    (folder / name).write_bytes(content)

    reading = read(tmp_path)

    assert [(it.time[14:16], it.host) for it in reading.happenings] == [("01", A), ("03", B)]
    (remark,) = reading.remarks
    assert says(remark, 1)


def test_entries_that_are_half_gone_and_objects_that_are_none_are_counted(tmp_path: Path) -> None:
    histories.write(tmp_path, 1, wanted(A), counts=FIRST)
    histories.write(tmp_path, 2, wanted(A))
    histories.write(tmp_path, 3, replace(wanted(A), name="No Name"))
    (tmp_path / histories.FOLDER / "prod-2.checkpoint.json").unlink()

    (remark,) = read(tmp_path).remarks
    assert says(remark, 2)


@pytest.mark.parametrize("time", [0, -5, "soon", 10**30])
def test_a_time_that_no_clock_shows_is_unknown(tmp_path: Path, time: object) -> None:
    histories.write(tmp_path, 1, wanted(A), counts=FIRST, time=time)

    assert [it.time for it in read(tmp_path).deployments] == [""]


def test_a_service_and_an_unknown_backend_are_remarks() -> None:
    (service,) = past.read("https://api.example.com", "pic", "prod", 5).remarks
    (unknown,) = past.read("gs://bucket", "pic", "prod", 5).remarks

    assert says(service, "pulumi stack history --stack prod")
    assert says(unknown)


def test_a_host_in_pangolin_itself_changes_as_well(tmp_path: Path) -> None:
    for number, sso in ((1, True), (2, False)):
        histories.write(tmp_path, number, counts=FIRST)
        target = {"siteId": 1, "ip": "web", "port": 80, "method": "http"}
        public = {
            "urn": f"urn:pulumi:prod::pic::{PUBLIC_TYPE}::{A}",
            "type": PUBLIC_TYPE,
            "id": "7",
            "inputs": {"object": "prod/pic-a", "sso": sso, "targets": [target]},
        }
        path = tmp_path / histories.FOLDER / f"prod-{number}.checkpoint.json"
        path.write_text(json.dumps({"checkpoint": {"latest": {"resources": [public]}}}))

    told = [(it.what, it.place, it.access, it.fields) for it in read(tmp_path).happenings]

    assert told == [
        (What.EXPOSED, "prod/pic-a", "login", ()),
        (
            What.CHANGED,
            "prod/pic-a",
            "public",
            (FieldChange("spec.httpConfig.sso", old=True, new=False),),
        ),
    ]


def amend(root: Path, number: int, *hosts: HostEntry, **fields: str) -> None:
    """Give the state after a deployment a register, and each of its resources more fields."""
    path = root / histories.FOLDER / f"prod-{number}.checkpoint.json"
    document = json.loads(path.read_text())
    resources = document["checkpoint"]["latest"]["resources"]
    for resource in resources:
        resource.update(fields)
    for digit, data in stored.serialise_buckets(register(hosts)).items():
        labels = {names.STACK_LABEL: "pic.prod", names.BUCKET_LABEL: digit}
        inputs = {"metadata": {"labels": labels}, "data": data}
        urn = f"urn:pulumi:prod::pic::{CONFIG_MAP}::register-{digit}"
        resources.append({"urn": urn, "type": CONFIG_MAP, "inputs": inputs})
    path.write_text(json.dumps(document))


def test_a_collected_host_has_its_reason_and_one_that_never_existed_no_row(tmp_path: Path) -> None:
    gone = [entry(it, gone=made(2).time, gone_by=GoneBy.KUBERNETES) for it in (A, B)]
    histories.write(tmp_path, 1, wanted(A), counts=FIRST)
    amend(tmp_path, 1, entry(A), entry(B))
    histories.write(tmp_path, 2, message="pic\n\nActor: alice")
    amend(tmp_path, 2, *gone)

    reading = read(tmp_path)
    told = build_history(
        reading.deployments, reading.happenings, register(gone), (), reading.unmade
    )

    assert [(it.host, it.what) for it in told.happenings] == [(A, What.REMOVED), (A, What.EXPOSED)]
    assert told.happenings[0].remark == REASONS[GoneBy.KUBERNETES]
    assert says(build_row(told.happenings[0]).values(), A, "alice")
    assert told.remarks == (describe_uncreated_host(B),)


def test_a_host_that_was_taken_back_is_not_said_to_be_deleted(tmp_path: Path) -> None:
    gone = entry(A, gone=made(2).time, gone_by=GoneBy.KUBERNETES, spec_hash=UNSETTLED)
    histories.write(tmp_path, 1, wanted(A), counts=FIRST)
    histories.write(tmp_path, 2, message="pic\n\nActor: alice")
    amend(tmp_path, 2, gone)

    last = read(tmp_path).happenings[-1]

    assert (last.what, last.remark, last.gone_by) == (What.REMOVED, LEFT, None)
    assert says(build_row(last).values(), A, "alice")


def test_who_adopts_a_host_has_not_exposed_it(tmp_path: Path) -> None:
    histories.write(tmp_path, 1, wanted(A), counts=FIRST)
    amend(tmp_path, 1, importID="prod/pic-a")

    told = [(it.what, it.deployment, it.remark) for it in read(tmp_path).happenings]

    assert told == [(What.EXPOSED, None, ""), (What.CHANGED, made(1), ADOPTED)]
    assert build_row(read(tmp_path).happenings[-1])["WHAT"] == "adopted (public)"


def test_zstd_is_named_and_the_next_deployment_is_not_credited_for_sure(tmp_path: Path) -> None:
    histories.write(tmp_path, 1, counts=FIRST)
    for kind in ("history", "checkpoint"):
        (tmp_path / histories.FOLDER / f"prod-2.{kind}.json.zst").write_bytes(b"\x28\xb5\x2f\xfd")
    histories.write(tmp_path, 3, wanted(A))

    reading = read(tmp_path)

    assert says(reading.remarks[0], "zstd", "PULUMI_DIY_BACKEND_GZIP")
    assert [it.remark for it in reading.happenings] == [AFTER_GAP]
    assert [read(tmp_path, most).older for most in (1, 2, 3)] == [2, 2, 0]


@pytest.mark.parametrize("unread", [(1, 2), (1, 2, 3), (3,)], ids=["oldest", "all", "newest"])
def test_deployments_in_zstd_are_counted_as_unread(tmp_path: Path, unread: tuple[int, ...]) -> None:
    for number in (1, 2, 3):
        histories.write(tmp_path, number, wanted(A))
    for number in unread:
        for path in list((tmp_path / histories.FOLDER).glob(f"prod-{number}.*")):
            path.rename(f"{path}.zst").write_bytes(b"\x28\xb5\x2f\xfd")

    reading = read(tmp_path)

    told = build_history(reading.deployments, reading.happenings, register(()), (), reading.unmade)
    assert reading.older == (0 if unread == (3,) else len(unread))
    assert says(describe_horizon(replace(told, older=reading.older)))
    assert says(reading.remarks[0], "zstd")


def test_the_legacy_layout_is_read(tmp_path: Path) -> None:
    histories.write(tmp_path, 1, wanted(A), counts=FIRST)
    (tmp_path / histories.FOLDER).rename(tmp_path / ".pulumi/history/prod")
    (tmp_path / ".pulumi/stacks").mkdir(exist_ok=True)
    (tmp_path / ".pulumi/stacks/prod.json").touch()

    assert read(tmp_path).deployments == [made(1)]


def declare(root: Path, number: int, *hosts: HostEntry, site: int = 1, **inputs: object) -> None:
    """Write a deployment of one host with a login through the Integration API."""
    histories.write(root, number, counts=FIRST)
    target = {"siteId": site, "ip": "web", "port": 80, "method": "http"}
    public = {
        "urn": f"urn:pulumi:prod::pic::{PUBLIC_TYPE}::{A}",
        "type": PUBLIC_TYPE,
        "id": "7",
        "inputs": {"object": "prod/pic-a", "sso": True, "targets": [target], **inputs},
    }
    path = root / histories.FOLDER / f"prod-{number}.checkpoint.json"
    path.write_text(json.dumps({"checkpoint": {"latest": {"resources": [public]}}}))
    amend(root, number, *hosts)


def test_a_row_names_each_change_and_roles_by_their_names(tmp_path: Path) -> None:
    members = replace(entry(A), access=Access(roles=("Member",)), role_ids=(2,))
    declare(tmp_path, 1)
    declare(tmp_path, 2, members, **{ROLES: [2]})
    declare(tmp_path, 3)
    declare(tmp_path, 4, **{ROLES: [3]})
    declare(tmp_path, 5, **{ROLES: []})
    declare(tmp_path, 6)
    declare(tmp_path, 7, site=2)

    changed = read(tmp_path).happenings[1:]

    assert [build_row(it)["DETAILS"].partition("; ")[2] for it in changed] == [
        "roles: (absent) → Member",
        "roles: Member → (absent)",
        "roles: (absent) → id 3",
        "roles: id 3 → (absent)",
        "site id: 1 → 2",
    ]
    # The JSON and the CSV are made of these.
    assert changed[0].fields == (FieldChange("spec.access.roles", None, ["#2"]),)


WEB = {"siteId": 1, "ip": "web", "port": 80, "method": "http"}


@pytest.mark.parametrize(
    "inputs",
    [
        {"endsBlock": True},
        {"keepsLocks": True},
        {"wasPrivate": True},
        {"repairs": "1"},
        {"emails": [], "rules": [], ROLES: [], "setHostHeader": ""},
        {"locks": {"password": ""}},
        {"domainId": "none"},
        {"object": "prod/pic-renamed"},
        {"unread": "no answer", "targets": []},
        {"targets": [{**WEB, "priority": 100, "enabled": True}]},
        {"targets": [{**WEB, HEALTH: {"enabled": False}}]},
    ],
    ids=repr,
)
def test_inputs_that_leave_the_host_as_it_is_are_no_change(tmp_path, inputs):
    declare(tmp_path, 1)
    declare(tmp_path, 2, **inputs)
    declare(tmp_path, 3)

    reading = read(tmp_path)

    assert ([row.what for row in reading.happenings], reading.remarks) == ([What.EXPOSED], [])


def test_a_repair_is_one_change(tmp_path):
    declare(tmp_path, 1)
    for number in (2, 3):
        declare(tmp_path, number)
        amend(tmp_path, number, outputs={"repairs": "1"})
    declare(tmp_path, 4)

    _, repair = read(tmp_path).happenings

    assert (repair.what, repair.deployment.number) == (What.CHANGED, 2)


@pytest.mark.parametrize(
    ("kind", "step", "what"),
    [
        ("update", "same", "no longer managed"),
        ("refresh", "delete", "no longer managed"),
        ("destroy", "delete", "removed"),
    ],
)
def test_only_a_run_that_deletes_has_removed_a_host(tmp_path, kind, step, what):
    declare(tmp_path, 1, entry(A))
    histories.write(tmp_path, 2, counts={step: 1}, kind=kind)
    amend(tmp_path, 2, entry(A))

    assert build_row(read(tmp_path).happenings[-1])["WHAT"] == what


def test_a_refresh_only_notices_a_change(tmp_path):
    histories.write(tmp_path, 1, records={f"{A}/A": "10.0.0.1"}, counts=FIRST)
    histories.write(tmp_path, 2, records={f"{A}/A": "10.0.0.2"}, kind="refresh")

    assert says(build_row(read(tmp_path).happenings[-1]).values(), "noticed by", "10.0.0.2")


def test_a_changed_path_reads_as_in_a_diff(tmp_path):
    admin = {**WEB, "ip": "api", "path": "/admin", "pathMatchType": "prefix", "priority": 200}
    declare(tmp_path, 1)
    declare(tmp_path, 2, targets=[admin, WEB])
    declare(tmp_path, 3, targets=[{**admin, "port": 81}, WEB])
    declare(tmp_path, 4)

    changed = read(tmp_path).happenings[1:]

    assert [build_row(happening)["DETAILS"].partition("; ")[2] for happening in changed] == [
        "added: /admin → api:80",
        "backend of /admin: api:80 → api:81",
        "removed: /admin → api:81",
    ]
