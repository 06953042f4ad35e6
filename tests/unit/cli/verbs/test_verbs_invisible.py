"""Tests that the warning about an invisible character reaches each report, and the value none."""

import json
from pathlib import Path

import pytest

from pic.model.notices import Reason
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, REMEMBERING, ingress
from tests.support.facts import mentions
from tests.support.fakes import run_pic
from tests.support.publishing import HOST, publishing
from tests.support.secrets import put, secret

VALUE = "\ufeffsesame"
FACTS = ("prod/door", "key password", "byte order mark")


@pytest.fixture
def publisher(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("Pulumi.yaml").write_text("name: pic\n")
    with publishing(tmp_path, read_secrets=True) as publisher:
        target = {"targets": "pangolin-api", "pangolinUrl": publisher.server.url}
        values = {"pangolinOrg": "home", "defaultTunnel": "home", "readSecrets": True}
        StackFile(tmp_path, "prod").write_settings(
            {"clusterId": CLUSTER, **REMEMBERING, **target, **values}
        )
        publisher.ingresses(ingress("web", HOST, password_secret_ref="door"))  # noqa: S106 - a name
        put(publisher.api, secret(password=VALUE))
        yield publisher


@pytest.mark.parametrize(
    "command", ["diff", "status", f"explain {HOST}", "diff --snapshot file.json"]
)
def test_a_report_has_the_warning(publisher, capsys, command):
    run_pic(capsys, "snapshot", "--out", "file.json", **publisher.environment)

    code, out, _ = run_pic(capsys, *command.split(), **publisher.environment)

    assert code == (6 if command == "status" else 0)  # nothing is deployed yet
    assert mentions(out, *FACTS)
    assert "sesame" not in out + Path("file.json").read_text()


def test_the_host_is_deployed_with_its_stamp_and_gets_an_event(publisher):
    context = publisher.read_context()

    [resource] = context.plan.resources
    assert resource.spec.access.credentials == {"password": "prod/door uid-door 1"}
    assert [it.reason for it in context.warnings] == [Reason.INVISIBLE_CHARACTER]


def test_a_snapshot_with_damaged_warnings_is_refused(publisher, capsys):
    content = json.loads(run_pic(capsys, "snapshot", **publisher.environment)[1])
    Path("file.json").write_text(json.dumps({**content, "secretWarnings": {"prod/door": 1}}))

    code, _, err = run_pic(capsys, "diff", "--snapshot", "file.json")

    assert code == 2
    assert mentions(err, "secretWarnings")
