"""Hosts move from the objects of an operator to Pangolin itself, and stay reachable and closed.

The demo of Pangolin shows a migration that nothing disturbs, and its refusal beside an operator.
"""

import random
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from dev.controlplane import ControlPlane
from dev.pangolin_api import Pangolin
from dev.toolchain import Toolchain
from tests.engine.killing import KILLS, LATEST_KILL, SEED, Victim, after_seconds, kill_run
from tests.engine.published import PublicStage, after_writes, public_stage
from tests.support.waiting import until

pytestmark = pytest.mark.weekly

SSO = {"pangolin.ingress.k8s.io/sso": "true"}
# A stack migrates once, so each kill needs its own. The suite has time for one.
TURNS, HOSTS = (KILLS, 12) if KILLS >= 20 else (1, 4)
VICTIMS: tuple[Victim, ...] = ("pic", "engine", "plugin")


@pytest.fixture
def public(plane: ControlPlane, tools: Toolchain) -> Iterator[PublicStage]:
    with Pangolin() as pangolin, public_stage(plane, tools, pangolin) as public:
        public.stage.settings(targets=["pangolin"], defaultTunnel="default")
        yield public


def _publish(public: PublicStage, spec: dict[str, Any]) -> None:
    pangolin, http = public.pangolin, spec["httpConfig"]
    domains = pangolin.store.domains.values()
    place = {
        "domainId": next(
            it["domainId"] for it in domains if it["baseDomain"] == http["domainName"]
        ),
        "subdomain": http["subdomain"],
    }
    body = {"name": "of an operator", "http": True, "protocol": "tcp", **place}
    pangolin.ask("PUT", "/org/home/resource", body)
    path = f"/resource/{max(pangolin.store.resources)}"
    pangolin.ask("POST", path, {"sso": http["sso"]})
    target = {"siteId": pangolin.site_id, "method": "http"}
    for it in spec["targets"]:
        pangolin.ask("PUT", f"{path}/target", {**target, "ip": it["ip"], "port": it["port"]})


@pytest.mark.parametrize("turn", range(TURNS))
def test_one_run_finishes_a_migration_that_was_killed(public: PublicStage, turn: int) -> None:
    stage, wanted = public.stage, _operated(public)
    objects, before = stage.objects(), public.resources
    seen = set[tuple[str, str]]()
    public.pangolin.watch = lambda moment: seen.update(
        (host, moment.reach(host, path)) for host in wanted for path in ("/", "/api")
    )

    kill_run(stage, _moment(public, turn), VICTIMS[turn % len(VICTIMS)])
    until(lambda: stage.workspace.processes() == [], "what the killed run has left ends")
    healed = stage.pic("up")

    assert healed.code == 0, healed
    assert seen == set(wanted.items())
    assert stage.objects() == objects, "the objects stay as they are"
    assert sorted(public.pangolin.store.resources) == sorted(it for it, _ in before.values())
    assert all(nice.startswith("pic-") for _, nice in public.resources.values())
    assert [len(route.backends) for route in public.pangolin.routes] == [1] * 2 * HOSTS
    assert (stage.remembered, public.remembered) == ([], sorted(wanted))
    assert stage.pic("up").is_idle

    # The stack goes on without the target of the operator.
    stage.settings(targets=["pangolin-api"])
    public.pangolin.log.clear()
    assert (stage.pic("up").code, public.pangolin.writes, stage.objects()) == (0, [], objects)


def _operated(public: PublicStage) -> dict[str, str]:
    """Let an operator publish hosts without their paths, and return how far visitors get."""
    stage, wanted = public.stage, {}
    for reach, annotations in (("login", SSO), ("open", None)):
        words = [f"{reach}-{number}" for number in range(HOSTS // 2)]
        stage.ingress(reach, *words, paths=("/", "/api"), annotations=annotations)
        wanted.update(dict.fromkeys(map(stage.host, words), reach))
    assert stage.pic("up").code == 0
    for live in stage.objects():
        _publish(public, live["spec"])
    stage.settings(targets=["pangolin", "pangolin-api"], defaultTunnel="home")
    return wanted


def _moment(public: PublicStage, turn: int) -> Callable[[], bool]:
    """Return when to kill: among the writes, once the objects are forgotten, or at any time."""
    rng = random.Random(SEED + turn)  # noqa: S311 - nothing secret
    if turn % 2 == 0:
        return after_writes(public, rng.randint(1, 2 * HOSTS))
    if turn % 4 == 1:
        return lambda: ":PangolinResource" not in public.stage.state_file.read_text()
    return after_seconds(rng.uniform(0.2, LATEST_KILL / 2))
