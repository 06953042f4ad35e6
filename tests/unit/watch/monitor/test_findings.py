"""Tests what the watcher keeps of the state of its hosts."""

import pytest

from pic.model.problems import Risk
from pic.model.register import parse_time
from pic.settings.parse import TargetName
from pic.watch.monitor import findings
from pic.watch.monitor.findings import AuditProgress
from tests.support.api import fill_cluster, ingress, live_object
from tests.support.publishing import HOST, publishing
from tests.support.wording import says


def web(*switches):
    source = ingress("web", HOST)
    source["metadata"]["annotations"] = {f"pangolin.ingress.k8s.io/{it}": "true" for it in switches}
    return source


@pytest.fixture
def publisher(tmp_path):
    with publishing(tmp_path) as publisher:
        yield publisher


def test_a_rule_from_the_dashboard_that_skips_a_login_is_found(publisher):
    publisher.ingresses(web("sso"))
    publisher.deploy()
    path = f"/resource/{publisher.id_of()}"
    rule = {"action": "ACCEPT", "match": "PATH", "value": "/*", "priority": 1}
    publisher.server.ask("PUT", f"{path}/rule", rule)
    publisher.server.ask("POST", path, {"applyRules": True})
    context = publisher.read_context(everything=True)

    read, remembered = findings.collect(context), findings.collect(publisher.read_context())

    finding = read.risks[HOST]
    assert finding.risk is Risk.NOT_IN_FORCE
    assert finding.sources == (context.snapshot.ingresses[0].owner,)
    assert (read.errors, read.changing) == ({HOST}, set())
    assert read.audit == AuditProgress(parse_time(context.snapshot.now).timestamp(), 0)
    assert remembered.audit == AuditProgress(None, 1)
    assert not remembered.have_checked(HOST, finding)


@pytest.mark.parametrize("switch", ["sso", "block-access"])
def test_a_new_protection_is_found_whether_or_not_pangolin_answers(publisher, switch):
    publisher.ingresses(web())
    publisher.deploy()
    publisher.ingresses(web(switch))

    read = findings.collect(publisher.read_context())
    publisher.server.forbid("listResources")
    unread = findings.collect(publisher.read_context())

    assert (read.risks[HOST].risk, read.changing) == (Risk.NOT_IN_FORCE, {HOST})
    assert (unread.risks[HOST].risk, unread.changing) == (Risk.UNVERIFIED, {HOST})
    assert unread.risks[HOST].sources == read.risks[HOST].sources
    assert says(unread.risks[HOST].message, "Pangolin")


@pytest.mark.parametrize("switch", ["sso", "block-access"])
def test_a_silent_pangolin_shows_nothing_of_deployed_or_new_hosts(publisher, switch):
    publisher.ingresses(web(switch))
    publisher.deploy()
    publisher.ingresses(web(switch), ingress("new", "new.example.com"))
    publisher.server.forbid("listResources")

    assert findings.collect(publisher.read_context()) == findings.UNKNOWN


def test_an_object_of_the_operator_that_lacks_its_login_is_found(publisher):
    fill_cluster(publisher.api, [web("sso")], live_object(HOST))

    found = findings.collect(
        publisher.read_context(targets=(TargetName.PANGOLIN,), default_tunnel="default")
    )

    assert (found.risks[HOST].risk, found.audit) == (Risk.NOT_IN_FORCE, None)


@pytest.mark.parametrize(("phase", "risks"), [("Error", [Risk.UNVERIFIED]), ("", [])])
def test_an_operators_error_raises_the_alarm_but_a_pending_answer_does_not(publisher, phase, risks):
    protected = live_object(HOST) | {"status": {"status": phase}}
    protected["spec"]["httpConfig"]["sso"] = True
    fill_cluster(publisher.api, [web("sso")], protected)

    found = findings.collect(
        publisher.read_context(targets=(TargetName.PANGOLIN,), default_tunnel="default")
    )

    assert [fault.risk for fault in found.risks.values()] == risks
