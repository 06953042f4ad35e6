"""Tests that Pangolin itself gets what the filters of a route ask for."""

from pathlib import Path

from dev.gateway_api.objects import HOST, Object, filtered, gateway, route
from pic.settings.proxy_entries import GatewayEntry
from tests.support.api import GATEWAY_API
from tests.support.publishing import Publisher, publishing

TEAM = [{"name": "X-Team", "value": "blue"}]


def deploy(publisher: Publisher, *rules: Object) -> tuple[object, object]:
    publisher.api.set_objects(f"{GATEWAY_API}/httproutes", route(*rules, key="prod/web"))
    publisher.deploy()
    assert not publisher.read_context(everything=True).changes
    row = publisher.server.store.resources[publisher.id_of(HOST)]
    return row["headers"] or None, row["setHostHeader"]


def test_headers_come_and_go_with_their_filters(tmp_path: Path) -> None:
    with publishing(tmp_path, sources=("httproute",), gateways=(GatewayEntry("*/*"),)) as publisher:
        publisher.ingresses()
        publisher.api.set_objects(f"{GATEWAY_API}/gateways", gateway())

        assert deploy(publisher, filtered("RequestHeaderModifier", set=TEAM)) == (TEAM, None)
        assert deploy(publisher, filtered("URLRewrite", hostname="a.internal")) == (
            None,
            "a.internal",
        )
        assert deploy(publisher) == (None, None)
