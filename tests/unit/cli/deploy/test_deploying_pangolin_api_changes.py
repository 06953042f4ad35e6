"""Tests that a run with the Integration API reports only what happened, in that target's words."""

import json

import pytest

from pic.engine.outcome.events import Outcome
from pic.model.resource_types import PUBLIC_TYPE
from pic.settings.parse import TargetName
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, REMEMBERING, ingress
from tests.support.command_line import lines_with
from tests.support.fakes import FakeEngine, run_pic, use_engine
from tests.support.publishing import HOST, publishing
from tests.support.wording import says

OTHER = "other.example.com"


def urn(host):
    return f"urn:pulumi:prod::pic::{PUBLIC_TYPE}::{host}"


@pytest.fixture
def publisher(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "Pulumi.yaml").write_text("name: pic\n")
    with publishing(tmp_path) as publisher:
        place = {
            "pangolinUrl": publisher.server.url,
            "pangolinOrg": "home",
            "defaultTunnel": "home",
        }
        settings = {"clusterId": CLUSTER, "targets": ["pangolin-api"], **place, **REMEMBERING}
        StackFile(tmp_path, "prod").write_settings(settings)
        publisher.ingresses(ingress("web", HOST), ingress("other", OTHER, sso_roles="Member"))
        publisher.deploy()
        yield publisher


@pytest.fixture
def up(publisher, tmp_path, monkeypatch, capsys):
    def up(steps):
        use_engine(monkeypatch, FakeEngine(tmp_path, {}, None, *[Outcome(steps=steps)] * 2))
        code, out, err = run_pic(capsys, "up", "--report", "up.json", **publisher.environment)
        assert code == 0, err
        return out, json.loads((tmp_path / "up.json").read_text())

    return up


def test_an_update_of_the_state_alone_is_no_change(publisher, up):
    publisher.ingresses(
        ingress("web", HOST, sticky_session="true"), ingress("other", OTHER, sso_roles="Member")
    )

    out, report = up({"update": [urn(HOST), urn(OTHER)]})

    assert OTHER not in out
    assert says(out.splitlines()[-1], 1)
    assert (report["changed"], report["bookkeeping"]) == ({"update": 1}, {"update": 1})


def test_a_host_without_a_resource_goes_without_a_word_of_kubernetes(publisher, up, capsys):
    publisher.client.delete_resource(publisher.id_of(OTHER))
    publisher.ingresses(ingress("web", HOST))

    diff = run_pic(capsys, "diff", **publisher.environment)[1]
    out, _ = up({"delete": [urn(OTHER)]})

    assert says(lines_with(out, OTHER), OTHER)
    assert [it for it in ("Kubernetes", "operator", "object") if it in diff + out] == []


def test_after_a_switch_to_the_operator_no_object_is_said_to_be_deleted(publisher):
    context = publisher.read_context(
        targets=(TargetName.PANGOLIN,), default_tunnel="default", tunnel_namespaces=(".",)
    )

    assert [it.host for it in context.plan.resources] == [HOST]
    assert context.changes.collected == ()
