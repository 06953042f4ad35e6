"""Tests that a verb that only shows a plan makes the one that a deployment makes."""

import json

from pic.model import serialise
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, REMEMBERING, ingress
from tests.support.fakes import run_pic
from tests.support.publishing import HOST, SITE, publishing


def test_plan_shows_a_held_host_with_the_paths_that_pangolin_has(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "Pulumi.yaml").write_text("name: pic\n")
    with publishing(tmp_path) as publisher:
        values = {"pangolinUrl": publisher.server.url, "pangolinOrg": "home", "defaultTunnel": SITE}
        StackFile(tmp_path, "prod").write_settings(
            {"clusterId": CLUSTER, "targets": "pangolin-api", **REMEMBERING, **values}
        )
        web = ingress("web", HOST)
        web["spec"]["rules"][0]["http"]["paths"][0]["path"] = "/api"
        publisher.ingresses(web)
        publisher.deploy()
        # The list of Pangolin shows no paths, and this Ingress cannot be read any more.
        publisher.ingresses({**web, "spec": {**web["spec"], "rules": "broken"}})

        code, out, _ = run_pic(capsys, "plan", "--output", "json", **publisher.environment)
        deployed = publisher.read_context().plan

    [held] = deployed.resources
    assert (held.kept, [it.path for it in held.spec.targets]) == (True, ["^/api(/|$)"])
    expected = json.loads(json.dumps(serialise.dump_plan(deployed)))
    assert (code, json.loads(out)["resources"]) == (0, expected["resources"])
