"""Why a deployed host would lose the login that `pic:defaultLogin` gave it."""

import pytest

from tests.support.api import ingress
from tests.support.publishing import HOST, publishing
from tests.support.wording import says


@pytest.fixture
def publisher(tmp_path):
    with publishing(tmp_path) as publisher:
        publisher.ingresses(ingress("web", HOST))
        publisher.deploy(default_login=True)
        yield publisher


def test_every_run_names_the_setting_while_the_change_is_held(publisher):
    (first,), (second,) = (publisher.deploy().plan.held for _ in range(2))

    assert says(first.reason, "pic:defaultLogin", "prod/web")
    assert second == first


def test_an_annotation_takes_the_place_of_the_setting(publisher):
    publisher.ingresses(ingress("web", HOST, sso="true"))
    publisher.deploy(default_login=True)
    publisher.ingresses(ingress("web", HOST))

    (held,) = publisher.read_context().plan.held

    assert says(held.reason, "prod/web", "sso")
    assert "defaultLogin" not in held.reason
