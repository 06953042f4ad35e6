"""Upgrades a stack of e820930e whose hosts lead through ingress controllers and Gateways.

That release missed some address lists, and took every plugin for one.
`tests/engine/proxy_deployments.py` has the history of the stack.
"""

import json

import pytest

from dev.workspace import ROOT
from pic.model.notices import Reason
from tests.support.fakes import run_pic, use_engine
from tests.support.released import PROXY_COLLECTIONS, Recording, effect, released

RELEASE = ROOT / "tests" / "releases" / "e820930e"
MISSED_LISTS = {
    "class-list",
    "envoy-list",
    "gateway-list",
    "ingressroute-list",
    "service-list",
    "snippet-list",
}


@pytest.fixture(params=["pangolin", "pangolin-api"])
def world(request, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with released(RELEASE / f"proxies-{request.param}", tmp_path) as world:
        yield world


@pytest.fixture
def diff(world, capsys):
    def diff(*flags):
        code, out, err = run_pic(capsys, "diff", *flags, "--output", "json", **world.variables)
        assert code == 0, err
        return json.loads(out)

    return diff


def label(host):
    return host.partition(".")[0]


def blocked(report):
    """Return the hosts that a run would block, and fail if it would do anything else."""
    assert effect(report).keys() <= {"updated"}
    assert report["refusal"] is None
    for row in report["updated"]:
        fields = [(it["path"], it["new"]) for it in row["fields"]]
        assert fields == [("spec.httpConfig.blockAccess", True)], row["host"]
    return {label(it["host"]) for it in report["updated"]}


def unapproved(report):
    notices = report["notices"]
    return {label(it["host"]) for it in notices if it["reason"] == Reason.SHARED_UNAPPROVED}


def test_only_hosts_with_an_address_list_get_blocked(diff):
    assert blocked(diff()) == MISSED_LISTS


def test_hosts_that_were_closed_for_something_unknown_wait_for_approval(diff):
    held = {label(it["host"]) for it in diff()["held"]}

    assert held == {"later-plugin", "later-unread", "refused-plugin", "waiting"}


def test_the_roles_of_the_release_block_the_lists_that_they_can_read(world, diff):
    for kind in ("IngressClass", "GatewayClass", "IngressRoute"):
        world.api.refuse("/".join(PROXY_COLLECTIONS[kind]), 403, "forbidden")

    assert blocked(diff()) == MISSED_LISTS - {"ingressroute-list"}


def test_a_snapshot_of_the_release_blocks_no_other_host(world, diff, tmp_path):
    (tmp_path / "old.json").write_text(world.text("snapshot.json"))

    assert blocked(diff("--snapshot", "old.json")) <= MISSED_LISTS


def test_approvals_and_waiting_digests_keep_their_meaning(world, diff):
    digests = ",".join(world.json("acknowledged.json"))

    before, after = diff(), diff("--config", f"acknowledge={digests}")

    assert "approved" not in unapproved(before)
    assert unapproved(before) - unapproved(after) == {"later-shared"}
    assert effect(after) == {**effect(before), "created": [f"waiting.{world.stack}.example"]}


def test_a_run_replaces_nothing_and_its_register_asks_for_no_more(
    world, diff, monkeypatch, tmp_path, capsys
):
    state, before = world.state, diff()
    engine = Recording(tmp_path, state.outputs, state)
    use_engine(monkeypatch, engine)

    code, _, err = run_pic(capsys, "up", "--full", **world.variables)

    assert code == 8, err
    declared = {it["name"]: it.get("object") for it in engine.declared.resources}
    for host, stored in state.resources.items():
        # To the provider, an empty list is the same as none.
        inputs = {key: it for key, it in stored.inputs.items() if key[:2] != "__" and it != []}
        if label(host) in MISSED_LISTS:
            assert inputs.get("metadata") == declared[host].get("metadata"), host
        else:
            assert inputs.items() <= declared[host].items(), host
    world.serve("ConfigMap", [it["object"] for it in engine.declared.register])
    after = diff()
    assert (blocked(after), after["held"]) == (MISSED_LISTS, before["held"])
