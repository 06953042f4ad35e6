"""Tests when the calls to the engine have to be kept from a proxy."""

import pytest

from pic.engine.drive import loopback

PROXY = "http://proxy.example:3128"


@pytest.mark.parametrize(
    ("environment", "exempt"),
    [
        ({}, None),
        ({"HTTP_PROXY": PROXY}, None),
        ({"https_proxy": PROXY, "no_proxy": "a.example, 127.0.0.1"}, None),
        ({"http_proxy": PROXY}, "127.0.0.1"),
        ({"http_proxy": PROXY, "no_proxy": "localhost"}, "localhost,127.0.0.1"),
        ({"grpc_proxy": PROXY, "no_proxy": "127.0.0.1", "no_grpc_proxy": "a"}, "a,127.0.0.1"),
    ],
)
def test_only_grpc_gets_an_exemption_and_only_if_it_needs_one(environment, exempt) -> None:
    assert loopback.build_proxy_exemption(environment) == (
        {"no_grpc_proxy": exempt} if exempt else {}
    )
