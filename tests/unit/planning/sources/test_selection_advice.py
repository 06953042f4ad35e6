"""pic speaks up about a misspelt opt-in, and about a former controller's address."""

import json

import pytest

from pic.planning.sources.annotations import PREFIX
from tests.support.controllers import HOST, stack_with_traefik
from tests.support.wording import says

FORMER = "192.0.2.7"


@pytest.fixture
def stack():
    with stack_with_traefik() as stack:
        yield stack


def with_address(stack, class_name):
    stack.exposed(spec={"ingressClassName": class_name})
    body = stack.site.cluster.objects["Ingress", "red", "web"]
    body["status"] = {"loadBalancer": {"ingress": [{"ip": FORMER}]}}


@pytest.mark.parametrize("key", [f"{PREFIX}expose", f"{PREFIX}Enabled", "pangolin.io/enabled"])
def test_a_misspelt_opt_in_is_told_and_exposes_nothing(stack, key):
    stack.ingress("red/web", theirs={key: "true"})

    assert says(stack.notices()["UnknownAnnotation"], key, f"{PREFIX}enabled")
    assert stack.diff()["created"] == []


def test_an_ingress_that_stays_local_on_purpose_gets_no_notice(stack):
    stack.ingress("red/web", sso="true")
    stack.ingress("blue/web", "b.example.com", enabled="false", expose="true")

    assert "UnknownAnnotation" not in stack.notices()


@pytest.mark.parametrize("setting", [None, "pangolin.example.com"])
def test_a_former_controllers_address_is_reported(stack, setting):
    stack.settings["ingressStatus"] = setting
    with_address(stack, "pangolin")

    for words in (("up", "--yes"), ("status",), ("explain", HOST)):
        result = stack.pic(*words)
        assert result.code == 0
        assert FORMER in result.out + result.err

    [warning] = json.loads(stack.pic("status", "--output", "json").out)["warnings"]
    assert says(warning["message"], FORMER, "kubectl patch ingress web --namespace red")
    assert FORMER not in stack.pic("status", "--namespace", "blue").out
    assert says(stack.pic("up", "--yes").out, 1)


@pytest.mark.parametrize(
    ("class_name", "settings"),
    [
        ("traefik", {"ingressStatus": "pangolin.example.com"}),
        ("nginx", {"ingressClasses": ["nginx"]}),
        ("pangolin", {"ingressStatus": FORMER}),
    ],
)
def test_the_address_of_a_serving_controller_or_of_pangolin_is_not_stale(
    stack, class_name, settings
):
    with_address(stack, class_name)

    assert "StaleAddress" not in stack.notices(**settings)
