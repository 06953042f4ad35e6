"""Tests collections that a cluster serves in an earlier version, or not at all."""

from pathlib import Path

import pytest

from pic.cluster import listing
from pic.cluster.listing import Listing
from pic.settings.kinds import BY_NAME, GRANT
from pic.settings.parse import Settings
from pic.watch.inputs.follower import FollowerTimes, follow_collections
from pic.watch.inputs.store import ObjectStore
from tests.support.api import GATEWAY_API, Answer, serving
from tests.support.waiting import until
from tests.support.wording import says

GRANTS, OLD = Listing(BY_NAME[GRANT]), f"{GATEWAY_API}beta1/referencegrants"
BODY = {"metadata": {"name": "g"}}


def test_a_kind_that_is_not_served_is_empty_and_a_forbidden_one_is_an_error(tmp_path: Path) -> None:
    with serving() as api:
        transport = listing.connect(Settings(), {"KUBECONFIG": api.kubeconfig(tmp_path / "config")})
        api.refuse(OLD, 404, "not served")
        assert listing.list_objects(transport, GRANTS) == []
        api.set_objects(OLD, BODY)
        assert listing.list_objects(transport, GRANTS) == [BODY]
        api.refuse(GRANTS.path, 403, "forbidden")
        with pytest.raises(listing.ForbiddenError) as raised:
            listing.list_objects(transport, GRANTS)
        assert says(raised.value, "httproute", "pic:sources")


def test_a_watcher_finds_a_kind_that_is_installed_later(tmp_path: Path) -> None:
    store = ObjectStore([GRANTS], lambda: 1.0, lambda: None)
    times = FollowerTimes(lambda: 0.0, first_pause=0.01, longest_pause=0.02)
    page = {"kind": "ReferenceGrantList", "metadata": {"resourceVersion": "1"}, "items": [BODY]}
    with serving() as api:
        transport = listing.connect(Settings(), {"KUBECONFIG": api.kubeconfig(tmp_path / "config")})
        api.refuse(OLD, 404, "not served")
        with follow_collections([GRANTS], transport, store, print, times):
            until(lambda: store.take_updates().complete, "the store is complete without the kind")
            api.set_answers(OLD, Answer(page))
            until(lambda: any(f"{OLD}?watch" in it.path for it in api.requests), "it is watched")

    assert list(store.list_objects()[1][GRANT]) == [BODY]
