"""Hosts move from the objects of an operator to Pangolin itself, and stay reachable and closed."""

import random
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from dev.controlplane import ControlPlane
from dev.pangolin_api import Fault, Moment, Pangolin
from dev.toolchain import Toolchain
from tests.engine.killing import KILLS, LATEST_KILL, Victim, after_seconds, kill_run
from tests.engine.published import PublicStage, after_writes, public_stage
from tests.support.waiting import until

NOTHING = "Nothing to do: everything is as it was deployed.\n"
SSO = {"pangolin.ingress.k8s.io/sso": "true"}
DEPLOYMENTS = "/apis/apps/v1/namespaces/{}/deployments"
LABELS = {"app.kubernetes.io/name": "pangolin-operator"}
# A stack migrates once, so each kill needs its own. The suite has time for one.
TURNS = KILLS if KILLS >= 20 else 1
HOSTS = 12
VICTIMS: tuple[Victim, ...] = ("pic", "engine", "plugin")


@pytest.fixture
def public(plane: ControlPlane, tools: Toolchain) -> Iterator[PublicStage]:
    with Pangolin() as pangolin, public_stage(plane, tools, pangolin) as public:
        public.stage.settings(targets=["pangolin"], defaultTunnel="default")
        yield public
        plane.kubectl(
            "delete",
            "deployment",
            "operator",
            "--namespace",
            public.stage.name,
            "--ignore-not-found",
        )


def run_operator(public: PublicStage) -> None:
    """Run an operator that makes in Pangolin what our objects say, as far as operators do."""
    name = public.stage.name
    pod = {"containers": [{"name": "manager", "image": "example.com/operator"}]}
    spec = {
        "replicas": 1,
        "selector": {"matchLabels": LABELS},
        "template": {"metadata": {"labels": LABELS}, "spec": pod},
    }
    metadata = {"name": "operator", "labels": LABELS}
    public.stage.cluster.api.request(
        "POST", DEPLOYMENTS.format(name), {"metadata": metadata, "spec": spec}
    )
    for live in public.stage.objects():
        _publish(public, live["spec"])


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


def stop_operator(public: PublicStage) -> None:
    words = ("--namespace", public.stage.name, "--replicas=0")
    public.stage.plane.kubectl("scale", "deployment", "operator", *words)
    path = f"{DEPLOYMENTS.format(public.stage.name)}/operator"

    def is_down() -> bool:
        status = public.stage.cluster.api.request("GET", path)["status"]
        return not status.get("replicas")

    until(is_down, "the operator has no pod")


def test_hosts_move_without_a_moment_open_or_unreachable(public: PublicStage) -> None:
    stage, before = public.stage, _begun(public)
    objects = stage.objects()

    _refused_while_the_operator_runs(public)

    stop_operator(public)
    seen = set[tuple[str, str]]()

    def watch(moment: Moment) -> None:
        seen.update((word, moment.reach(stage.host(word))) for word in ("www", "shop"))

    public.pangolin.watch = watch
    # The engine has forgotten the objects, and then Pangolin refuses every change.
    fault = Fault("answer", method="POST", times=99, status=400, body={"message": "no"})
    public.pangolin.inject(fault)
    failed = stage.pic("up")
    public.pangolin.heal()
    moved = stage.pic("up")

    assert (failed.code, moved.code) == (6, 0), (failed, moved)
    assert seen == {("www", "login"), ("shop", "open")}
    assert stage.objects() == objects, "the objects stay as they are"
    assert public.resources.keys() == before.keys()
    assert [number for number, _ in public.resources.values()] == [it for it, _ in before.values()]
    assert all(nice.startswith("pic-") for _, nice in public.resources.values())
    assert (stage.remembered, len(public.remembered)) == ([], 2)
    assert stage.pic("up").out == NOTHING
    _ended(public)


def _begun(public: PublicStage) -> dict[str, tuple[int, str]]:
    """Let an operator publish two hosts, then ask for the migration."""
    public.stage.ingress("web", "www", annotations=SSO)
    public.stage.ingress("shop", "shop")
    assert public.stage.pic("up").code == 0
    run_operator(public)
    public.stage.settings(targets=["pangolin", "pangolin-api"], defaultTunnel="home")
    return public.resources


def _refused_while_the_operator_runs(public: PublicStage) -> None:
    stage, before = public.stage, public.resources
    review = stage.pic("diff")
    refused = stage.pic("up")

    assert f"spec.name: of an operator → {stage.host('www')}" in review.out, review
    assert "which an operator made for" in review.out
    assert (refused.code, "--replicas=0" in refused.err) == (3, True), refused
    assert (public.pangolin.writes, public.resources) == ([], before)
    assert [stage.pic(verb).code for verb in ("destroy", "preview")] == [3, 3]


def _ended(public: PublicStage) -> None:
    """Go on without the target of the operator."""
    stage = public.stage
    stage.settings(targets=["pangolin-api"])
    public.pangolin.log.clear()
    assert stage.pic("up").code == 0
    assert public.pangolin.writes == []
    stage.delete_ingress("shop")
    assert stage.pic("up").code == 0
    assert (public.reach("www"), public.reach("shop")) == ("login", "nothing")

    # The way back is by hand, so pic removes nothing from Pangolin.
    stage.settings(targets=["pangolin"], defaultTunnel="default")
    back = stage.pic("up")
    assert (back.code, public.reach("www")) == (6, "login"), back
    assert "pic:targets does not have pangolin-api" in back.err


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
    assert stage.pic("up").out == NOTHING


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
    rng = random.Random(turn)  # noqa: S311 - nothing secret
    if turn % 2 == 0:
        return after_writes(public, rng.randint(1, 2 * HOSTS))
    if turn % 4 == 1:
        return lambda: ":PangolinResource" not in public.stage.state_file.read_text()
    return after_seconds(rng.uniform(0.2, LATEST_KILL / 2))
