"""Tests which ports pic:portPolicy allows."""

import pytest

from pic.model.ports import Port
from pic.settings import ports
from pic.settings.parse import parse


@pytest.mark.parametrize(
    ("namespace", "protocol", "allowed"),
    [("db", "tcp", [1, 65535]), ("db", "udp", [5000, 5010]), ("web", "tcp", []), ("x", "udp", [])],
)
def test_a_namespace_has_only_its_own_ports_and_protocols(namespace, protocol, allowed):
    settings, _ = parse({"portPolicy": {"db": "tcp:1, tcp:65535, udp:5000-5010", "web": []}}, {})
    tried = (0, 1, 2, 4999, 5000, 5010, 5011, 65535)

    policy = settings.port_policy
    assert [it for it in tried if ports.allows(policy, namespace, Port(protocol, it))] == allowed
