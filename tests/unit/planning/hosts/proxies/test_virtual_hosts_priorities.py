"""Tests when a catch-all route of Traefik can answer for a host that has the path `/`."""

import pytest


@pytest.mark.parametrize(
    ("priority", "is_held"),
    [("", False), ("11", False), ("10", True), ("-1", True), ("high", True)],
)
def test_a_catch_all_holds_a_host_unless_its_priority_is_lower(stack, priority, is_held):
    theirs = {"traefik.ingress.kubernetes.io/router.priority": priority} if priority else {}
    stack.exposed(theirs=theirs)
    stack.ingress_route("blue/errors", "HostRegexp(`.+`)", priority=10)

    assert ("shared" in stack.held()) is is_held
