"""Tests that a health check does not take down a host that leads through its Gateway."""

import pytest

from dev.gateway_api.objects import gateway, named, route
from pic.model.notices import Reason
from pic.settings.parse import parse
from tests.support.api import CORE, GATEWAY_API
from tests.support.publishing import publishing
from tests.support.routes import THROUGH, annotated

PATH = {"health_check_path": "/up"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("on_route", "on_gateway", "expected", "warns"),
    [
        (PATH, {}, ("tcp", None, 80, 30), True),
        ({}, PATH, ("tcp", None, 80, 30), True),
        ({"health_check_status": "204"}, {}, ("tcp", None, 80, 30), True),
        ({"health_check_interval": "7"}, {}, ("tcp", None, 80, 7), True),
        ({**PATH, "health_check_port": "80"}, {}, ("tcp", None, 80, 30), True),
        ({"health_check_mode": "tcp"}, {}, ("tcp", None, 80, 30), False),
        ({**PATH, "health_check_port": "9000"}, {}, ("http", "/up", 9000, 30), False),
        ({**PATH, "health_check_port": "9001"}, {}, ("http", "/up", 9001, 30), True),
    ],
)
def test_a_listener_gets_no_http_check(tmp_path, on_route, on_gateway, expected, warns):
    gateways = parse({"gateways": [{**THROUGH, "gateway": "*/*"}]}, {})[0].gateways
    with publishing(tmp_path, sources=("httproute",), gateways=gateways) as publisher:
        api = publisher.api
        publisher.ingresses()
        api.set_objects(
            f"{CORE}/services",
            named("Service", "edge/proxy", {"ports": [{"port": 80}, {"port": 9000}]}),
        )
        api.set_objects(f"{GATEWAY_API}/gateways", annotated(gateway(), **on_gateway))
        api.set_objects(f"{GATEWAY_API}/httproutes", annotated(route(), **on_route))

        notices = publisher.deploy().plan.notices

        [row] = publisher.server.store.targets.values()
        assert (row["hcMode"], row["hcPath"], row["hcPort"], row["hcInterval"]) == expected
        assert [it.reason for it in notices] == [Reason.TARGET_CANNOT] * warns
        assert not publisher.read_context(everything=True).changes
