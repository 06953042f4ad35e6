"""No report calls a host blocked before its block is deployed, and each does so afterwards."""

import re

import pytest

from tests.histories.replaying import new_world
from tests.histories.steps import Apply, Delete, Edit, Forbid, Set, Up

pytestmark = pytest.mark.slow

FACT = re.compile(
    r"[Ff]ailed: 1 host is down|is down \(|(is|stays) blocked|is closed to|access true \(live"
)
PLAN = re.compile(
    r"would fail its check|deployment takes it down|is to be (kept )?(blocked|closed)"
    r"|the access to blocked"
)
REPORTS = ("diff", "diff --output markdown", "status", "explain a.example.com", "page")
CAUSES = {
    "an unknown key": [Apply("red/a", {"allowed-emails": "eve@example.org"})],
    "a held deletion": [Edit("a", "link", value=True), Delete("red/a")],
    "a conflict of rules": [
        Apply(name, {"rules": f"- allow ip {ip}\n- deny cidr 0.0.0.0/0\n- deny cidr ::/0"})
        for name, ip in (("red/a", "192.0.2.1"), ("red/a2", "192.0.2.2"))
    ],
}


@pytest.fixture(params=CAUSES)
def world(request):
    with new_world() as world:
        for step in (Set({"events": True}), Apply("red/a"), Apply("red/b"), Up()):
            world.do(step)
        for step in CAUSES[request.param]:
            world.do(step)
        yield world


def read_claim(world, command):
    result = world.ask("prod", *command.split())
    output = result.out + result.err
    return "fact" * bool(FACT.search(output)) + "plan" * bool(PLAN.search(output))


def test_a_block_is_a_plan_until_a_run_has_deployed_it(world):
    before = {command: read_claim(world, command) for command in REPORTS}
    after = {command: read_claim(world, command) for command in ("up --yes", *REPORTS)}

    # The status may name only the protection that the host lacks.
    assert before.pop("status") in ("", "plan")
    assert before == dict.fromkeys(before, "plan")
    # A review always speaks of the state after the next deployment.
    assert {command for command in after if after[command] != "fact"} <= set(REPORTS[:2])


def test_a_block_whose_write_fails_stays_a_plan(world):
    world.do(Forbid("updateResource"))

    assert read_claim(world, "up --yes") in ("", "plan")
    assert read_claim(world, "diff") == "plan"


def test_the_new_wording_of_a_deployed_block_is_no_new_event(world):
    world.do(Up())
    passes = world.site.passes

    world.do(Up())

    assert world.site.passes == passes
