"""Runs two stacks by namespaces through a contested host."""

import re
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import replace

import pytest

from dev.pangolin_api import Pangolin
from pic.model.names import STACK_LABEL
from pic.targets.pangolin_api.client.naming import parse_stack_name
from tests.engine.destroying import destroy, register
from tests.engine.published import public_stage
from tests.engine.stage import SECONDS, open_stage
from tests.engine.watcher import watching
from tests.support.facts import mentions
from tests.support.waiting import until

pytestmark = pytest.mark.weekly

LOGIN = {"pangolin.ingress.k8s.io/sso": "true"}


def test_a_host_with_a_login_goes_to_another_stack_only_by_a_digest(plane, tools, stage):
    with open_stage(plane, tools) as other:
        other.settings(registerNamespace=stage.name, tunnelNamespace=stage.name)
        spec = stage.ingress("web", "www", annotations=LOGIN)["spec"]
        assert stage.pic("up").code == 0
        stage.delete_ingress("web")
        stage.ingress("web", "www", namespace=other.name)

        early = other.pic("up")
        assert (early.code, other.objects()) == (0, []), early
        assert mentions(early.err, "HostConflict", stage.label)
        assert stage.pic("up").code == 0
        held = other.pic("up")

        assert (held.code, other.objects()) == (8, []), held
        [digest] = set(re.findall(r"--acknowledge\s+(\w{16})", held.out + held.err))
        assert (other.pic("up", "--acknowledge", digest).code, len(other.objects())) == (0, 1)
        stage.cluster.apply("Ingress", stage.name, "web", spec, LOGIN)
        back = stage.pic("up")
        assert (back.code, stage.objects(), "HostConflict" in back.err) == (0, [], True), back


def race(one, other, owners):
    """Start both stacks at once for one new host. Either may win, but only one, and for good."""
    other.settings(registerNamespace=one.name, tunnelNamespace=one.name)
    one.ingress("web", "www", annotations=LOGIN)
    one.ingress("web", "www", annotations=LOGIN, namespace=other.name)
    with ThreadPoolExecutor(2) as pool:
        runs = list(pool.map(lambda it: it.pic("up"), (one, other)))
    assert owners(), runs

    settling = [it.pic("up") for it in (other, one)]
    [owner] = owners()

    assert [it.code for it in settling] == [0, 0], settling
    assert any("HostConflict" in it.err for it in (*runs, *settling))
    assert ([it.pic("up").code for it in (other, one)], owners()) == ([0, 0], [owner])


def test_two_stacks_that_create_one_object_at_once_settle_on_one(plane, tools, stage):
    with open_stage(plane, tools) as other:
        race(stage, other, lambda: [it.name for it in (stage, other) if it.objects()])


def test_two_stacks_that_create_one_host_in_pangolin_at_once_settle_on_one(plane, tools):
    with (
        Pangolin() as pangolin,
        public_stage(plane, tools, pangolin) as one,
        public_stage(plane, tools, pangolin) as other,
    ):
        rows = pangolin.store.resources
        race(one.stage, other.stage, lambda: [it["niceId"] for it in rows.values()])


@pytest.fixture
def pair(request, plane, tools):
    """Yield two stacks with one register namespace, and a function that lists what is live."""
    with Pangolin() as pangolin, ExitStack() as stack:
        if request.param == "pangolin":
            old, new = (stack.enter_context(open_stage(plane, tools)) for _ in range(2))
        else:
            old, new = (
                stack.enter_context(public_stage(plane, tools, pangolin)).stage for _ in range(2)
            )
        new.settings(registerNamespace=old.name, tunnelNamespace=old.name)

        def live():
            """Return the identity, the maker and the login of each host."""
            found = {
                it["spec"]["name"]: (
                    it["metadata"]["uid"],
                    it["metadata"]["labels"][STACK_LABEL].removeprefix("pic."),
                    it["spec"]["httpConfig"]["sso"],
                )
                for namespace in old.namespaces
                for it in old.objects(namespace)
            }
            for row in list(pangolin.store.resources.values()):
                host = row["fullDomain"]
                if (reach := pangolin.reach(host)) in ("open", "login"):
                    found[host] = (
                        row["resourceId"],
                        parse_stack_name(row["niceId"]),
                        reach == "login",
                    )
            return found

        yield old, new, live


@pytest.mark.parametrize("pair", ["pangolin-api"], indirect=True)
def test_a_namespace_moves_between_two_watchers_before_any_resync(pair, record_property):
    old, new, live = pair
    moving, host = old.add_namespace(), old.host("shop")
    old.ingress("stays", "www")
    old.ingress("shop", "shop", namespace=moving, annotations=LOGIN)
    assert old.pic("up").code == 0
    old.settings(namespaces=[old.name], resyncPeriod="1h")
    new.settings(namespaces=[new.name, moving], resyncPeriod="1h")
    seen = []

    def has_moved():
        seen.append((time.monotonic(), live().get(host)))
        return seen[-1][1] and seen[-1][1][1] == new.name

    with watching(old) as giving, watching(new) as taking:
        giving.wait_for("--acknowledge")
        taking.wait_for("HostConflict")
        offer = next(line for line in giving.lines if "--acknowledge" in line)
        assert mentions(offer, host, "outside", f"pic up --stack {old.name}")
        old.settings(acknowledge=re.search(r"--acknowledge (\w+)", offer)[1])
        until(has_moved, "the host has moved", SECONDS)

    assert all(state[2] for _, state in seen if state), "it never lacks its login"
    last = max(at for at, state in seen if state and state[1] == old.name)
    record_property("outage", round(seen[-1][0] - last, 1))


@pytest.mark.parametrize(
    ("pair", "has_register"),
    [
        ("pangolin", False),
        ("pangolin-api", False),
        ("pangolin-api", True),
    ],
    indirect=["pair"],
)
def test_the_hosts_of_an_abandoned_stack_are_adopted_or_destroyed(pair, has_register):
    old, new, live = pair
    rest, wanted = old.add_namespace(), old.host("www")
    old.ingress("web", "www", annotations=LOGIN)
    old.ingress("rest", "rest", namespace=rest)
    assert old.pic("up").code == 0
    before = live()
    for name in () if has_register else [it["metadata"]["name"] for it in config_maps(old)]:
        old.cluster.delete("ConfigMap", old.name, name)
    new.settings(namespaces=[old.name])

    flags = ("--config", f"adoptFrom={old.name}")
    if not has_register and not old.objects():
        flags += ("--config", f"takeOver={wanted}")
    adopted = new.pic("up", *flags)
    assert (adopted.code, live()[wanted]) == (0, (before[wanted][0], new.name, True)), adopted

    # Neither the file nor the state of the old stack is at hand in the project of the new one.
    stacks = new.workspace.path / "stacks"
    shutil.copy(stacks / f"Pulumi.{new.name}.yaml", stacks / f"Pulumi.{old.name}.yaml")
    destroyed = destroy(replace(new, name=old.name), "--config", f"stackId={old.stack_id}")
    assert (destroyed.code, [*live()], register(old)) == (0, [wanted], {}), destroyed

    # The state of the old stack turns up, and still has the host that was adopted.
    again = destroy(old) if has_register else old.pulumi("destroy", "--yes", "--run-program")
    assert [*live()] == [wanted], again
    # For an operator's object, the hook before the delete fails instead.
    assert old.objects() or again.code == 0, again
    assert (new.pic("up").code, live()[wanted][1:]) == (0, (new.name, True))


def config_maps(stage):
    bodies = stage.cluster.all("ConfigMap", stage.name)
    return [it for it in bodies if it["metadata"]["name"].startswith("pic-")]


def test_a_destroy_waits_for_the_watcher_to_stop(stage):
    stage.ingress("web", "www")
    with watching(stage) as watcher:
        watcher.wait_for_runs(1)
        refused = destroy(stage)
        assert (refused.code, len(stage.objects())) == (3, 1)
        assert mentions(refused.err, watcher.pid)
        assert watcher.terminate() == 0

    assert (destroy(stage).code, stage.objects(), config_maps(stage)) == (0, [], [])
