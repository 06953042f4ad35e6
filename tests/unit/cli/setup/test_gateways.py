"""`pic init` finds the Gateways of a cluster, and offers them."""

import pytest

from dev.gateway_api.objects import gateway, listener
from pic.cli.setup import gateways
from pic.cluster import listing
from pic.model.names import GATEWAY_API
from pic.settings.parse import Settings, parse
from tests.support.api import serving
from tests.support.installed_gateways import envoy
from tests.support.routes import with_metadata
from tests.support.wording import says


@pytest.fixture
def transport(tmp_path):
    public, service, _ = envoy()
    with serving() as api:
        api.set_objects(
            f"/apis/{GATEWAY_API}/v1/gateways",
            with_metadata(public, name="internal"),
            public,
            gateway(key="edge/alone"),
            gateway(listener(protocol="TCP"), key="edge/ports"),
        )
        api.set_objects(f"{listing.CORE}/services", service)
        yield listing.connect(Settings(), {"KUBECONFIG": api.kubeconfig(tmp_path / "config")})


def test_a_chosen_gateway_gets_the_target_and_the_source(transport):
    asked, answers = [], iter(["", "y"])

    def ask(question):
        asked.append(question)
        return next(answers)

    values, _ = gateways.offer(transport, Settings(), ask)

    assert values["gateways"] == [{"gateway": "edge/public", "target": "gateway"}]
    assert all(map(parse(values, {})[0].reads_kind, ("Ingress", "HTTPRoute")))
    assert says(asked[1], "envoy-gateway-system/proxy", "local network")


def test_without_an_answer_none_is_chosen_or_put_into_a_command(transport):
    values, lines = gateways.offer(transport, Settings(), lambda _: "")

    assert values == {}
    assert says(lines, "edge/public", "edge/alone", "NAMESPACE/NAME")


def test_an_unknown_service_is_asked_for(transport):
    _, lines = gateways.offer(transport, Settings(), lambda _: "y")

    assert says(lines[0], "edge/internal", "service")


def test_the_gateways_of_other_namespaces_are_not_offered(transport):
    settings = Settings(namespaces=("apps",))

    assert gateways.offer(transport, settings, lambda _: "y") == ({}, [])
