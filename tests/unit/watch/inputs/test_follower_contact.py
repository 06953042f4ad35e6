"""Tests that a watcher stays ready while a healthy API server has nothing to say."""

import pytest

from pic.cluster import listing
from pic.cluster.listing import IDENTITY
from pic.settings.parse import Settings
from pic.watch.inputs.follower import FollowerTimes, follow_collections
from pic.watch.inputs.store import ObjectStore
from pic.watch.status.probes import MaxAges
from tests.support.api import serving
from tests.support.waiting import until

TIMES = FollowerTimes(chance=lambda: 0.0, quiet=0.01)
LATER = 1000.0


@pytest.mark.parametrize(("status", "contact"), [(200, LATER), (503, 0.0)])
def test_after_a_silence_only_an_answer_counts_as_contact(tmp_path, status, contact):
    now = [0.0]
    store = ObjectStore([], lambda: now[0], lambda: None)
    store.record_contact()
    with serving() as api:
        transport = listing.connect(Settings(), {"KUBECONFIG": api.kubeconfig(tmp_path / "config")})
        if status != 200:
            api.refuse(IDENTITY, status, "not now")
        with follow_collections([], transport, store, lambda *_: None, TIMES):
            now[0] = LATER
            until(lambda: bool(api.requests), "the watcher asks")
        transport.pool.clear()

    assert store.take_updates().contact_at == contact
    assert status != 200 or len(api.requests) == 1


def test_the_question_comes_before_the_probe_fails():
    assert 2 * FollowerTimes(chance=lambda: 0.0).quiet < MaxAges().contact
