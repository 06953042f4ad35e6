"""What each release deployed works unedited with today's package, on the real engine."""

import json
import re

import pytest

from pic.backend import checkpoint
from tests.engine.deployments import RELEASES, World, restore
from tests.engine.records import MANUAL
from tests.support.json_keys import keys
from tests.support.weekly import NEWEST_RELEASE, weekly

DEPLOYMENTS = sorted(path.parent for path in RELEASES.glob("*/*/state.json"))
# After two runs the state is today's, so only the oldest marks of each target matter to a destroy.
DESTROYED = ("r4dd666e-pangolin", "r3025fc0-pangolin-api")
# Each change is tested against the oldest and the newest release, with each target.
CASES = [
    it if it.name in DESTROYED or it.parent.name == NEWEST_RELEASE else weekly(it)
    for it in DEPLOYMENTS
]


def live(world: World):
    """Return all that an upgrade must leave as it is."""
    objects = {}
    for body in world.stage.objects():
        body["spec"]["httpConfig"].pop("domainId", None)
        objects[body["metadata"]["uid"]] = body["spec"]
    routes = {
        number: (row["niceId"], world.pangolin.reach(row["fullDomain"]))
        for number, row in world.pangolin.store.resources.items()
    }
    return objects, routes, set(world.pihole.lines)


def is_kept(before, world: World) -> bool:
    objects, routes, lines = live(world)
    return (
        before[0].items() <= objects.items()
        and before[1].items() <= routes.items()
        and before[2] <= lines
    )


@pytest.mark.parametrize("folder", CASES, ids=lambda path: path.name)
def test_nothing_live_is_replaced_and_all_can_be_destroyed(plane, tools, folder) -> None:
    with restore(plane, tools, folder) as world:
        stage, before = world.stage, live(world)
        assert (len(before[0]) + len(before[1]), len(before[2])) == (3, len(MANUAL) + 2)

        writes = len(world.pangolin.writes)
        plain = stage.up()
        assert (plain.code, is_kept(before, world), world.pihole.writes) == (0, True, 0), plain
        assert {op for op, _ in plain.steps} <= {"update"}
        assert world.pangolin.writes[writes:] == []
        assert checkpoint.parse_outputs(stage.state_file.read_bytes())["held"] == []

        stage.ingress("wiki", "wiki")
        stage.ingress("admin", "admin", annotations={"pihole.io/register": "true"})
        held = stage.pic("up")
        assert (held.code, is_kept(before, world)) == (8, True), "the old login is remembered"
        assert sum(map(len, live(world)[:2])) == 4
        old, new = json.loads((folder / "up.json").read_text()), held.report
        # The keys of these two are the operations that a run happened to need.
        assert set(keys(old | {"changed": {}, "bookkeeping": {}})) <= set(keys(new))

        if folder.name not in DESTROYED:
            return
        digest = re.findall(r"--acknowledge ([0-9a-f]+)", stage.pic("destroy").err)[-1]
        assert stage.pic("destroy", "--acknowledge", digest).code == 0
        assert live(world) == ({}, {}, set(MANUAL))
        assert stage.cluster.all("ConfigMap", stage.name) == []
