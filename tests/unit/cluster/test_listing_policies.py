"""Tests that SecurityPolicies are read where pic may, and that no other failure reads as none."""

import pytest

from pic.cluster import listing
from pic.core.errors import ClusterError
from pic.settings.parse import parse
from tests.support.api import Answer, serving

PATH = "/apis/gateway.envoyproxy.io/v1alpha1/securitypolicies"
SETTINGS, _ = parse({"sources": "httproute", "gateways": "*/*"}, {})
POLICY = {"metadata": {"namespace": "apps", "name": "guard"}, "spec": {}}


def read(answer, tmp_path):
    with serving() as api:
        api.set_answers(PATH, answer)
        transport = listing.connect(SETTINGS, {"KUBECONFIG": api.kubeconfig(tmp_path / "config")})
        return listing.read_policies(transport, SETTINGS)["SecurityPolicy"]


def test_a_policy_is_read(tmp_path):
    answer = Answer({"kind": "SecurityPolicyList", "metadata": {}, "items": [POLICY]})

    assert [it["metadata"] for it in read(answer, tmp_path)] == [POLICY["metadata"]]


@pytest.mark.parametrize("status", [403, 404])
def test_a_cluster_without_the_kind_or_the_permission_has_none(status, tmp_path):
    assert read(Answer({"kind": "Status", "message": "no"}, status), tmp_path) == []


def test_another_answer_is_an_error(tmp_path):
    with pytest.raises(ClusterError):
        read(Answer(b"<html>"), tmp_path)
