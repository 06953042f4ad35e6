"""Tests which login methods the narrowing finds at a host, and whose it accepts."""

from dataclasses import replace

import pytest

from pic.model.access_control.policy import AccessPolicy, Part
from pic.planning.hosts.claims import Claim
from pic.planning.hosts.narrowing import _list_methods, _without_foreign_ways_in
from pic.planning.sources import annotations
from tests.support.memories import entry
from tests.support.tenants import ingress

HOST = "a.example.com"


@pytest.mark.parametrize(
    ("emails", "methods"),
    [(None, set()), ((), {Part.EMAILS}), (("ann@example.com",), {Part.EMAILS})],
)
def test_a_whitelist_is_a_login_method_even_if_it_is_empty(emails, methods):
    policy = AccessPolicy(emails=emails)

    assert (_list_methods(policy), policy.has_login) == (methods, bool(methods))


@pytest.mark.parametrize(
    ("kind", "namespace", "emails"),
    [
        ("HTTPRoute", "prod", ("ann@example.com",)),
        ("Gateway", "edge", ("ann@example.com",)),
        ("HTTPRoute", "edge", None),
    ],
)
def test_only_the_owner_and_a_gateway_may_supply_a_first_login(kind, namespace, emails):
    source = replace(ingress(HOST, namespace=namespace), kind=kind)
    options = annotations.read({f"{annotations.PREFIX}whitelist-emails": "ann@example.com"})
    claim = Claim(host=HOST, ingress=source, options=options)

    assert _without_foreign_ways_in(claim, entry(HOST)).options.access.emails == emails
