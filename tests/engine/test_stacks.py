"""Runs two stacks by namespaces through a contested host."""

import re
from concurrent.futures import ThreadPoolExecutor

import pytest

from dev.pangolin_api import Pangolin
from tests.engine.published import public_stage
from tests.engine.stage import open_stage

LOGIN = {"pangolin.ingress.k8s.io/sso": "true"}


@pytest.mark.parametrize("owner_first", [True, False], ids=["owner first", "claimant first"])
def test_a_host_with_a_login_goes_to_another_stack_only_by_a_digest(
    plane, tools, stage, owner_first
):
    with open_stage(plane, tools) as other:
        other.settings(registerNamespace=stage.name, tunnelNamespace=stage.name)
        spec = stage.ingress("web", "www", annotations=LOGIN)["spec"]
        assert stage.pic("up").code == 0
        stage.delete_ingress("web")
        stage.ingress("web", "www", namespace=other.name)

        if not owner_first:
            early = other.pic("up")
            assert (early.code, other.objects()) == (0, []), early
            assert f"stack {stage.label} exposes" in " ".join(early.err.split()), early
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
