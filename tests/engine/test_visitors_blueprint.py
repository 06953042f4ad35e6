"""Moves a host from a blueprint of a real Pangolin to pic and back, by the manual's steps.

tests/README.md says what this test needs.
"""

import base64
import json

import pytest

from dev.pangolin_api.real import listing
from tests.engine.visited_site import catch_up, gets, needs_proxy, open_site
from tests.engine.visiting import LOGIN

pytestmark = needs_proxy


@pytest.fixture
def site(plane, tools, tmp_path):
    with open_site(plane, tools, tmp_path) as site:
        yield site


def apply_blueprint(site, *words):
    """Apply a blueprint of hosts with a login. The key of each entry is its niceId."""
    target = {"site": site.real.rows("sites")[0]["niceId"], "hostname": "localhost"}
    target |= {"port": site.port_of("a"), "method": "http"}
    shared = {"protocol": "http", "auth": {"sso-enabled": True}, "targets": [target]}
    entries = {it: {"name": it, "full-domain": site.host(it), **shared} for it in words}
    encoded = base64.b64encode(json.dumps({"public-resources": entries}).encode()).decode()
    site.api("PUT", f"/org/{site.real.org}/blueprint", {"blueprint": encoded})


def resources(site):
    rows = site.api("GET", listing(site.real.org, "resources"))["resources"]
    return sorted((it["resourceId"], it["niceId"]) for it in rows)


def test_a_host_keeps_its_one_resource_on_the_way_to_pic_and_back(site):
    apply_blueprint(site, "wiki", "shop")
    before, wiki = resources(site), site.id_of("wiki")
    listed = {it["host"]: it["niceId"] for it in site.stage.query("import")["resources"]}

    apply_blueprint(site, "shop")
    assert resources(site) == before
    site.ingress("wiki", {"sso": "true"})
    run = site.stage.pic("up", "--config", f"takeOver={site.host('wiki')}")
    assert run.code == 0, run
    apply_blueprint(site, "shop")

    assert [it for it, _ in resources(site)] == [it for it, _ in before]
    assert dict(resources(site))[wiki].startswith("pic-")

    site.api("POST", f"/resource/{wiki}", {"niceId": listed[site.host("wiki")]})
    site.stage.delete_ingress("wiki")
    assert site.stage.pic("up").code == 0
    apply_blueprint(site, "wiki", "shop")

    assert resources(site) == before
    catch_up(site)
    gets(site, wiki=LOGIN, shop=LOGIN)
