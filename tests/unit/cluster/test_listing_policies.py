"""Tests that SecurityPolicies are read where pic may, and that no other failure reads as none."""

import pytest

from dev.gateway_api.objects import gateway, route, rule
from pic.cluster import listing
from pic.core.errors import ClusterError
from pic.settings.parse import parse
from tests.support.api import Answer, serving
from tests.support.routes import EXPOSED, THROUGH, World

PATH = "/apis/gateway.envoyproxy.io/v1alpha1/securitypolicies"
SETTINGS, _ = parse({"sources": "httproute", "gateways": "*/*"}, {})
POLICY = {"metadata": {"namespace": "apps", "name": "guard"}, "spec": {}}


def read(answer, tmp_path, *served):
    with serving() as api:
        if served:
            resources = [{"name": name} for name in served]
            api.set_answers(PATH.rpartition("/")[0], Answer({"resources": resources}))
        api.set_answers(PATH, answer)
        transport = listing.connect(SETTINGS, {"KUBECONFIG": api.kubeconfig(tmp_path / "config")})
        return listing.read_optional_objects(transport, SETTINGS)["SecurityPolicy"]


def test_a_policy_is_read(tmp_path):
    answer = Answer({"kind": "SecurityPolicyList", "metadata": {}, "items": [POLICY]})

    assert [it["metadata"] for it in read(answer, tmp_path)] == [POLICY["metadata"]]


@pytest.mark.parametrize("status", [403, 404])
def test_a_cluster_without_the_kind_has_none(status, tmp_path):
    assert read(Answer({"kind": "Status", "message": "no"}, status), tmp_path) == []


@pytest.mark.parametrize(
    ("served", "settings", "routes", "count"),
    [
        ("securitypolicies", {}, [route(), route(rule(), key="apps/other")], 1),
        ("backends", {}, [route()], 0),
        ("securitypolicies", {}, [], 0),
        ("securitypolicies", {"gateways": [THROUGH]}, [route()], 1),
        ("securitypolicies", {"foreignProtection": "ignore"}, [route()], 0),
    ],
)
def test_forbidden_policies_get_one_warning_where_they_matter(
    served, settings, routes, count, tmp_path
):
    unread = read(Answer({"kind": "Status", "message": "no"}, 403), tmp_path, served)
    world = World(**{"foreignProtection": "warn", **settings})

    hosts = world.see(gateway(), *routes, *({**it, "kind": "SecurityPolicy"} for it in unread))

    told = [it for it in world.plan.notices if it.about.kind == "SecurityPolicy"]
    assert hosts == (EXPOSED if routes else {})
    assert [(it.reason, it.level) for it in told] == [("PoliciesUnread", "Warning")] * count


def test_another_answer_is_an_error(tmp_path):
    with pytest.raises(ClusterError):
        read(Answer(b"<html>"), tmp_path)
