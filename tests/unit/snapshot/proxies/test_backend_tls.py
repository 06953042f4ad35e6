"""Tests which Services have a BackendTLSPolicy."""

import pytest

from dev.gateway_api.objects import named
from tests.support.proxy_objects import custom, parsed


@pytest.mark.parametrize(
    ("targets", "sections"),
    [
        ([{"kind": "Service", "name": "web", "sectionName": "https"}], [["https"], [], []]),
        ([{"kind": "Backend", "name": "web"}], [[], [], []]),
        ("illegible", [[""], [""], []]),
    ],
)
def test_a_policy_marks_the_services_that_it_may_name(targets, sections):
    services = (named("Service", key, {}) for key in ("apps/web", "apps/b", "other/web"))

    snapshot = parsed(*services, custom("BackendTLSPolicy", targetRefs=targets))

    assert [[port for _, port in it.tls_policies] for it in snapshot.services] == sections
