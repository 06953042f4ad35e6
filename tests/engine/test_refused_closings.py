"""Tests that a run that is refused for removing everything closes hosts, and does nothing else."""

import re

import pytest

from tests.engine.component_project import open_project
from tests.support.facts import mentions

pytestmark = pytest.mark.weekly

BLOCK = {"pangolin.ingress.k8s.io/block-access": "true"}
LOGIN = {"pangolin.ingress.k8s.io/sso": "true"}


def test_pic_and_plain_pulumi_close_hosts_while_a_wrong_class_would_remove_all(registry):
    stage = registry.stage
    registry.targets("pangolin", "pihole")
    registry.register("web", "www")
    stage.ingress("shop", "shop")
    stage.ingress("wiki", "wiki")
    assert stage.pic("up").code == 0
    records, www = registry.ours, stage.object("www")["spec"]
    stage.ingress("web", "www", "new", paths=["/other"])
    stage.settings(ingressClasses=["typo"])

    stage.ingress("shop", "shop", annotations=BLOCK)
    refused = stage.pic("up")
    assert (refused.code, refused.report["exitCode"], refused.changed) == (3, 3, {"update": 1})
    assert "deployed" not in refused.report
    assert stage.object("shop")["spec"]["httpConfig"]["blockAccess"]
    again = stage.pic("up")
    assert (again.code, again.has_deployed) == (3, False)

    # With its preview, which must not end the run.
    stage.ingress("wiki", "wiki", annotations=LOGIN)
    plain = stage.workspace.run(*stage.workspace.pulumi_command("up", "--yes"), check=False)
    assert plain.returncode != 0
    assert stage.object("wiki")["spec"]["httpConfig"]["sso"]
    assert (registry.ours, stage.object("www")["spec"], len(stage.objects())) == (records, www, 3)

    (digest,) = re.findall(r"--acknowledge (\w+)", refused.report["error"])
    assert mentions(plain.stdout, f"PIC_ACKNOWLEDGE={digest}")
    assert stage.pic("up", "--acknowledge", digest).code == 0
    assert (registry.ours, len(stage.objects())) == ([], 0)


def test_a_component_closes_a_host_and_then_fails(plane, tools):
    expose = "expose(opts=ResourceOptions(depends_on=[web]))"
    with open_project(plane, tools, ("pangolin-api", "pihole")) as project:
        project.write('web = ingress("web", "www")', expose)
        assert project.up().code == 0
        off = {"pihole.io/register": "false"}
        expose = expose.replace("opts=", 'ingress_classes=["typo"], opts=')
        project.write(f'web = ingress("web", "www", "new", login=True, annotations={off})', expose)

        refused = project.up("--continue-on-error")

        assert refused.code != 0
        assert (project.published, project.records) == ({"www": "login"}, ["www"])
        assert mentions(refused.complaints[0], project.stage.host("www"), "acknowledge=")
