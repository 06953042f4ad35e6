"""Which settings a component asks for when a program names an HTTPRoute."""

import pytest

from pic.component.given import Object
from pic.component.planning import check_route_settings
from pic.model.names import DNS_REGISTER
from pic.model.notices import Ref
from pic.settings.parse import parse


@pytest.mark.parametrize(("annotations", "count"), [({DNS_REGISTER: "true"}, 0), ({}, 1)])
def test_a_route_that_requests_a_record_needs_no_listed_gateway(annotations, count):
    settings, _ = parse({"targets": "pangolin,pihole", "sources": "httproute"}, {})
    body = {"metadata": {"annotations": annotations}}
    route = Object("urn", Ref("HTTPRoute", "apps", "web"), body, "", is_alone=True)

    assert len(list(check_route_settings([route], settings))) == count
