"""Tests what pic says about the annotations of a Gateway."""

from dev.gateway_api.objects import gateway, route
from tests.support.routes import World, annotated, with_metadata


def test_a_login_that_goes_from_a_gateway_names_the_gateway():
    world = World().deploy(annotated(gateway(), sso="true"), route())

    world.see(gateway(), route())

    [held] = world.plan.held
    assert held.reason.endswith("has no annotation sso, and inherits none from Gateway edge/public")


def test_annotations_for_pi_hole_on_a_gateway_get_a_notice():
    world = World(targets="pangolin,pihole", piholeUrl="http://pi.hole", piholeTargetIp="192.0.2.1")

    world.see(with_metadata(gateway(), annotations={"pihole.io/target-ip": "192.0.2.2"}), route())

    assert (
        "UnknownAnnotation: pihole.io/target-ip has no effect on a Gateway: put it on each route"
    ) in world.notices
