"""Tests the kinds that a run and the watcher read only if RBAC allows."""

import pytest

from dev.gateway_api.objects import gateway
from pic.cluster import listing
from pic.cluster.listing import Listing
from pic.run import stack_config
from pic.settings.kinds import BY_NAME
from pic.settings.parse import parse
from pic.watch.evaluation import Evaluator
from pic.watch.inputs.store import ObjectStore
from tests.support.api import SHORT_TIMEOUTS, Answer, fill_cluster, serving
from tests.support.evaluators import refill
from tests.support.proxy_objects import CONTROLLERS, custom
from tests.support.routes import THROUGH, World

CONFIG = World(sources="ingress", gateways=[], controllers=CONTROLLERS).config
TRAEFIK = BY_NAME["Middleware"].path


@pytest.fixture
def api():
    with serving() as server:
        fill_cluster(server, [])
        yield server


@pytest.fixture
def transport(api, tmp_path):
    environment = {"KUBECONFIG": api.kubeconfig(tmp_path / "config")}
    return listing.connect(CONFIG.settings, environment, SHORT_TIMEOUTS)


def serve(api, kind, *bodies):
    api.set_answers(
        Listing(BY_NAME[kind]).path,
        Answer({"kind": f"{kind}List", "metadata": {}, "items": bodies}),
    )


def test_the_groups_that_a_cluster_lacks_cost_one_request(api, transport):
    api.set_answers("/apis", Answer({"groups": [{"name": "networking.k8s.io"}]}))

    assert not any(listing.read_optional_objects(transport, CONFIG.settings).values())
    assert [it.path.partition("?")[0].rpartition("/")[2] for it in api.requests] == [
        "apis",
        "ingressclasses",
    ]


def test_a_forbidden_kind_is_unread_if_discovery_is_forbidden_too(api, transport):
    for path in ("/apis", TRAEFIK, f"{TRAEFIK}/middlewares"):
        api.refuse(path, 403, "no")

    (body,) = listing.read_optional_objects(transport, CONFIG.settings)["Middleware"]

    assert body["metadata"] == {"name": "*"}


def test_the_gateways_that_a_run_needs_are_not_added_again(api, transport):
    serve(api, "Gateway", gateway(), gateway(key="lan/internal"))

    found = listing.read_optional_objects(transport, World(gateways=[THROUGH]).config.settings)

    assert found["Gateway"] == [gateway(key="lan/internal")]


@pytest.mark.parametrize(
    ("kind", "spec"),
    [
        ("Middleware", {"ipAllowList": {}}),
        ("IngressRoute", {"routes": [{"match": "Host(`a`)"}]}),
        ("EnvoyExtensionPolicy", {"lua": ["a"]}),
        ("IngressClass", {"controller": "a"}),
    ],
)
def test_the_watcher_plans_again_after_a_change(api, transport, kind, spec):
    config = stack_config.build("prod", parse({"controllers": CONTROLLERS}, {})[0])
    store = ObjectStore(listing.build_listings(config.settings), lambda: 1.0, lambda: None)
    evaluator = Evaluator(config, transport, store)
    serve(api, kind, custom(kind))
    refill(evaluator)
    evaluator.deployed = evaluator.evaluate()[0].deployment
    assert evaluator.evaluate()[1] is None

    serve(api, kind, custom(kind, **spec))

    assert evaluator.evaluate()[1] is not None
