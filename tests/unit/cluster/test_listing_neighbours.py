"""Tests how a stack by namespaces asks for PangolinResources; tests/cluster has the selectors."""

from urllib.parse import parse_qs, urlsplit

from pic.cluster import listing
from pic.cluster.listing import PANGOLIN
from tests.support.canned import Canned
from tests.support.neighbours import OURS, resource, whole_register

EVERYWHERE = f"{PANGOLIN}/pangolinresources"


def page(*items, kind="PangolinResourceList"):
    return {"kind": kind, "metadata": {}, "items": list(items)}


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
        assert ("resourceVersion" in parse_qs(url.query)) == (url.path == EVERYWHERE)
