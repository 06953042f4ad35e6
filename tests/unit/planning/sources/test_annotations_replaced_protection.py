"""Tests which annotations of ours replace the login of another controller."""

import pytest

from pic.planning.sources import annotations
from pic.planning.sources.annotations import PREFIX
from pic.settings.parse import ForeignProtection
from tests.support.api import ingress
from tests.support.publishing import HOST, publishing

FOREIGN = {"nginx.ingress.kubernetes.io/auth-url": "https://login.example.com"}


@pytest.mark.parametrize(
    ("ours", "is_exposed"),
    [
        ({"rules": "[allow cidr 10.0.0.0/8, deny path /*]"}, True),
        ({"rules": "[deny path /admin/*, allow cidr 10.0.0.0/8, deny path /*]"}, True),
        ({"rules": "[allow path /app/*, deny path /*]"}, False),
        ({"rules": "[pass path /app/*, deny path /*]"}, False),
        ({"rules": "[allow path /health]", "sso": "true"}, False),
        ({"rules": "[allow cidr 10.0.0.0/8]", "sso": "true"}, True),
        ({"rules": "[allow path /*]", "sso": "true"}, False),
        ({"rules": "[allow path /*]", "whitelist_emails": "ann@example.com"}, False),
        ({"rules": "[allow path /*]", "sso": "false"}, True),
    ],
)
def test_only_what_keeps_strangers_out_or_a_plain_no_replaces_a_login(ours, is_exposed, tmp_path):
    body = ingress("web", HOST, **ours)
    body["metadata"]["annotations"] |= FOREIGN
    with publishing(tmp_path) as publisher:
        publisher.ingresses(body)

        plan = publisher.read_context(foreign_protection=ForeignProtection.HOLD).plan

    assert bool(plan.resources) == is_exposed
    assert ("ForeignProtection" in {it.reason for it in plan.notices}) != is_exposed


@pytest.mark.parametrize("name", ["sso-role", "sso-user"])
def test_a_slip_in_who_may_log_in_asks_a_live_host_for_a_login(name):
    options = annotations.read({f"{PREFIX}{name}": "Dev"})

    assert (options.sso, options.is_kept) == (True, True)
