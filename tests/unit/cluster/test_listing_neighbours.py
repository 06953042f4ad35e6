"""Tests how a stack by namespaces asks for PangolinResources; tests/cluster has the selectors."""

from urllib.parse import parse_qs, urlsplit

from pic.cluster import listing
from pic.cluster.listing import PANGOLIN
from tests.support.canned import Canned
from tests.support.neighbours import OURS, resource, whole_register

EVERYWHERE = f"{PANGOLIN}/pangolinresources"


def page(*items, kind="PangolinResourceList"):
    return {"kind": kind, "metadata": {"resourceVersion": "42"}, "items": list(items)}


def test_only_objects_of_others_come_from_the_watch_cache():
    inside, by_hand = resource("inside", "prod"), resource("by-hand", "team")
    stale, current = (resource(it, "former", "pic.prod", OURS.stack_id) for it in ("old", "new"))
    transport = Canned(
        {
            "/api/v1/namespaces/pic/configmaps#": page(*whole_register(), kind="ConfigMapList"),
            f"{EVERYWHERE}#": [page(stale, by_hand), page()],
            f"{PANGOLIN}/namespaces/prod/pangolinresources#": page(inside),
            f"{PANGOLIN}/namespaces/former/pangolinresources#": page(current),
        }
    )

    assert listing.read_resources(transport, OURS) == [inside, current, by_hand]
    for url in map(urlsplit, transport.requests):
        asked = [parse_qs(url.query).get(it) for it in ("resourceVersion", "resourceVersionMatch")]
        assert asked == ([["42"], ["NotOlderThan"]] if url.path == EVERYWHERE else [None, None])


def test_a_watch_cache_that_lags_is_passed_over():
    by_hand = resource("by-hand", "team")

    class Lagging(Canned):
        def get(self, path):
            if "resourceVersion" in path:
                raise listing.StatusError(504, "Timeout: Too large resource version: 42")
            return super().get(path)

    transport = Lagging(
        {
            "/api/v1/namespaces/pic/configmaps#": page(*whole_register(), kind="ConfigMapList"),
            f"{EVERYWHERE}#": [page(by_hand), page()],
            f"{PANGOLIN}/namespaces/prod/pangolinresources#": page(),
        }
    )

    assert listing.read_resources(transport, OURS) == [by_hand]
