"""Tests that what pic reads only to judge a proxy asks for nothing, and unread is not empty."""

import io
import json

import pytest
import yaml

from dev.gateway_api.objects import gateway, route
from pic.run import plan_steps
from pic.snapshot import assemble, snapshot_file
from pic.snapshot.files import branch
from pic.targets.pangolin_api import needs
from tests.support.proxy_objects import CONTROLLERS, custom, ingress_route
from tests.support.routes import THROUGH, World, annotated, ingress, with_metadata
from tests.support.wording import says

TWINS = ingress_route(), ingress_route("traefik.containo.us", priority=1)


@pytest.fixture
def world():
    return World(sources="ingress", gateways=[], controllers=CONTROLLERS)


def written(path, *bodies):
    path.write_text(yaml.safe_dump_all(bodies))
    return [str(path)]


def test_routes_and_gateways_ask_nothing_of_a_stack_of_ingresses(world):
    world.values |= {"targets": "pangolin,pihole", "piholeTargetIp": "192.0.2.1"}
    keys = {"pihole.io/register": "true", "pangolin.ingress.k8s.io/roles": "Devs"}
    asking = [with_metadata(it, annotations=keys) for it in (gateway(), route())]
    world.see()
    empty = world.plan

    world.see(*asking, route(key="apps/broken", rules=3), gateway(key="edge/broken", listeners=3))

    snapshot = plan_steps.with_ownership(world.config, world.snapshot)
    assert world.plan == empty
    assert [it.name for it in snapshot.unchosen] == ["web"]
    assert {it.kind for it in snapshot.all_unreadable} == {"HTTPRoute", "Gateway"}
    assert (
        needs.find_needs(needs.select_relevant_objects(world.raw(*asking), world.config.settings))
        == needs.NOTHING
    )


def test_an_ingress_asks_nothing_of_a_stack_of_routes():
    world = World(sources="httproute", gateways=[THROUGH])

    assert world.see(gateway(), annotated(ingress(), enabled="true")) == {}
    assert [it.kind for it in plan_steps.with_ownership(world.config, world.snapshot).unchosen] == [
        "Ingress"
    ]


def test_files_have_the_other_kinds_only_for_a_stack_with_proxies(world, tmp_path):
    paths = written(
        tmp_path / "all.yaml",
        gateway(),
        route(),
        *(annotated(it, sso="true") for it in TWINS),
        custom("Middleware"),
    )
    plain = World(sources="ingress", gateways=[])

    for config, counts in ((world.config, [1, 1, 2, 1]), (plain.config, [0, 0, 0, 1])):
        it = plan_steps.with_ownership(config, branch.read_offline_snapshot(paths, config.settings))

        assert [*map(len, (it.unchosen, it.gateways, it.ingress_routes, it.middlewares))] == counts
        assert "IngressRoute" in {
            told.about.kind for told in plan_steps.build_plan(config, it).notices
        }


def test_a_branch_replaces_only_the_twin_of_its_api_group(world, tmp_path):
    paths = written(tmp_path / "new.yaml", ingress_route(middlewares=[{"name": "lan"}]))

    after = branch.read_proposal(
        world.raw(*TWINS), branch.Branch(paths), world.config.settings
    ).after

    assert [
        len(it.rules[0].extensions) for it in assemble.build_snapshot(after).ingress_routes
    ] == [1, 0]


def test_one_warning_names_what_is_forbidden_and_what_a_snapshot_file_lacks(world):
    settings, raw = (
        world.config.settings,
        world.raw({**assemble.make_unlisted_placeholder(), "kind": "HTTPRoute"}),
    )
    content = json.loads(snapshot_file.render(raw, settings))
    del content["objects"]["IngressRoute"], content["objects"]["IngressClass"]

    file = io.BytesIO(json.dumps(content).encode())
    snapshot = assemble.build_snapshot(snapshot_file.read("-", settings, file))

    (notice,) = (
        it for it in plan_steps.build_plan(world.config, snapshot).notices if it.about.name == "*"
    )
    assert (notice.reason, notice.level, snapshot.classes) == ("PoliciesUnread", "Warning", None)
    assert says(
        notice.message, "httproutes.gateway.networking.k8s.io", "ingressroutes", "pic snapshot"
    )
