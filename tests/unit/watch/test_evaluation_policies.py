"""Tests that a change of a SecurityPolicy reaches a watcher that is in sync."""

from dev.gateway_api.objects import named
from pic.cluster import listing
from pic.planning.ownership.owner_kinds import Ownership
from pic.run.stack_config import StackConfig
from pic.settings.parse import parse
from pic.watch.evaluation import Evaluator
from pic.watch.inputs.store import ObjectStore
from tests.support.api import Answer, fill_cluster, serving
from tests.support.deployed import STACK

PATH = "/apis/gateway.envoyproxy.io/v1alpha1/securitypolicies"
SETTINGS, _ = parse({"sources": "httproute", "gateways": "*/*"}, {})


def test_a_new_policy_makes_the_next_evaluation_plan(tmp_path):
    policy = named("SecurityPolicy", "apps/guard", {"oidc": {"clientID": "web"}})
    with serving() as api:
        fill_cluster(api, [])
        transport = listing.connect(SETTINGS, {"KUBECONFIG": api.kubeconfig(tmp_path / "config")})
        store = ObjectStore(listing.build_listings(SETTINGS), lambda: 1.0, lambda: None)
        evaluator = Evaluator(StackConfig(SETTINGS, STACK, Ownership(STACK), ()), transport, store)
        evaluator.deployed = evaluator.evaluate()[0].deployment
        assert evaluator.evaluate()[1] is None

        api.set_answers(
            PATH, Answer({"kind": "SecurityPolicyList", "metadata": {}, "items": [policy]})
        )

        assert evaluator.evaluate()[1] is not None
        assert evaluator.evaluate()[1] is None
