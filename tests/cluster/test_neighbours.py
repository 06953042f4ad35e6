"""Tests what a stack by namespaces reads of other stacks, with the selectors of a real server."""

from dataclasses import replace

import pytest

from pic.cluster import listing
from pic.cluster.listing import Listing
from pic.settings.kinds import BY_NAME, RESOURCE
from pic.settings.parse import TargetName
from pic.watch.inputs.follower import FollowerTimes, follow_collections
from pic.watch.inputs.store import ObjectStore
from tests.support.admin_api import api_of
from tests.support.neighbours import ID, LABEL, OURS, resource, whole_register
from tests.support.waiting import until

RESOURCES = Listing(BY_NAME[RESOURCE])
SEEN = {"inside", "no-id", "namesake", "copy", "by-hand"}


class Stacks:
    """Our stack in one namespace, with the registers; all other objects are in a second one."""

    def __init__(self, plane, namespace):
        self.api, self.own, self.other = api_of(plane), namespace, f"{namespace}-team"
        self.settings = replace(OURS, namespaces=(namespace,), register_namespace=namespace)
        self.transport = listing.connect(self.settings, {"KUBECONFIG": str(plane.kubeconfig)})
        self.register = f"/api/v1/namespaces/{namespace}/configmaps"

    def create(self, name, namespace, *labels):
        head = {"apiVersion": listing.PANGOLIN.removeprefix("/apis/"), "kind": RESOURCE}
        spec = {"httpConfig": {"domainName": "example.com", "subdomain": name}}
        body = {**head, **resource(name, namespace, *labels), "spec": spec}
        self.api.request("POST", replace(RESOURCES, namespace=namespace).path, body)

    def names(self, objects):
        metadata = [it["metadata"] for it in objects[RESOURCE]]
        return sorted(it["name"] for it in metadata if it["namespace"] in (self.own, self.other))

    def lose_a_bucket(self):
        self.api.request("DELETE", f"{self.register}/{LABEL}-0")


@pytest.fixture
def stacks(control_plane, namespace):
    it = Stacks(control_plane, namespace)
    it.api.request("POST", "/api/v1/namespaces", {"metadata": {"name": it.other}})
    for body in whole_register():
        it.api.request("POST", it.register, body)
    it.create("theirs", it.other, LABEL, ID)
    it.create("inside", it.own, LABEL, ID)
    it.create("no-id", it.other, LABEL)
    it.create("namesake", it.other, LABEL, "0c0c0c0c")
    it.create("copy", it.other, "pic.copy", ID)
    it.create("by-hand", it.other)
    yield it
    for place in (it.own, it.other):
        it.api.request("DELETE", replace(RESOURCES, namespace=place).path)
    it.api.request("DELETE", f"/api/v1/namespaces/{it.other}")


@pytest.mark.parametrize("target", [TargetName.PANGOLIN, TargetName.PANGOLIN_API])
def test_a_run_leaves_out_only_what_a_whole_register_stands_for(stacks, target):
    settings = replace(stacks.settings, targets=(target,))

    def read():
        return listing.read_snapshot(stacks.transport, settings)

    assert stacks.names(read().objects) == sorted(SEEN)
    assert read().neighbours == {LABEL}

    stacks.lose_a_bucket()
    raw = read()
    assert (stacks.names(raw.objects), raw.neighbours) == (sorted({*SEEN, "theirs"}), set())


def test_a_namespace_in_which_objects_of_ours_remain_is_read_whole(stacks):
    stacks.create("ours", stacks.other, "pic.prod", OURS.stack_id)

    def names():
        return stacks.names({RESOURCE: listing.read_resources(stacks.transport, stacks.settings)})

    assert names() == sorted({*SEEN, "ours", "theirs"})


def test_the_watcher_stores_what_a_run_reads(stacks):
    store = ObjectStore([RESOURCES], lambda: 1.0, lambda: None)
    times = FollowerTimes(lambda: 1.0, first_pause=0.01, longest_pause=0.02, watch=1.0)

    def until_stored(*more):
        wanted = sorted({*SEEN, *more})
        until(lambda: stacks.names(store.list_objects()[1]) == wanted, f"{wanted} are stored")

    with follow_collections(
        [RESOURCES], stacks.transport, store, lambda *_: None, times, settings=stacks.settings
    ):
        until_stored()
        before = store.change_count
        stacks.create("new", stacks.other, LABEL, ID)
        stacks.create("later", stacks.other)
        until_stored("later")
        assert store.change_count == before + 1

        stacks.lose_a_bucket()
        until_stored("later", "theirs", "new")
