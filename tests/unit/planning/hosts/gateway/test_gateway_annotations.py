"""Tests what pic says about the annotations of a Gateway."""

from dev.gateway_api.objects import gateway, route
from tests.support.routes import World, annotated, with_metadata
from tests.support.unworded import sentences
from tests.support.wording import says


def test_a_login_that_goes_from_a_gateway_names_the_gateway():
    world = World().deploy(annotated(gateway(), sso="true"), route())

    world.see(gateway(), route())

    [held] = world.plan.held
    assert says(held.reason, "sso", "edge/public")


def test_annotations_for_pi_hole_on_a_gateway_get_a_notice():
    world = World(targets="pangolin,pihole", piholeUrl="http://pi.hole", piholeTargetIp="192.0.2.1")

    world.see(with_metadata(gateway(), annotations={"pihole.io/target-ip": "192.0.2.2"}), route())

    notices = [it for it in world.plan.notices if it.reason == "UnknownAnnotation"]
    assert says(sentences(notices), "pihole.io/target-ip")


def test_a_route_that_cannot_have_the_provider_of_its_gateway_still_has_the_login():
    world = World()

    world.see(annotated(gateway(), sso_provider="Keycloak"), annotated(route(), sso="false"))

    [planned] = world.plan.resources
    assert (planned.spec.http.sso, planned.spec.access.pass_through.provider) == (True, "")
