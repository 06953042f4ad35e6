"""A real newt checks backends that answer only to their own name, or that redirect.

tests/README.md says what these tests need.
"""

import secrets

import pytest

from tests.engine.visited_site import gets, needs_proxy, open_site, pic
from tests.engine.visiting import OWN_NAME, backend
from tests.support.waiting import until

pytestmark = needs_proxy

OFTEN = {"health-check-interval": "5"}
# The first label of each host, which is also its backend, with the annotations that it needs.
HOSTS = {
    "named": {"host-header": OWN_NAME},
    "sni": {"backend-scheme": "https", "tls-server-name": OWN_NAME},
    "redirecting": {"health-check-path": "/moved", "health-check-status": "302"},
}
ANSWERS = {"named": f"named / {OWN_NAME}", "sni": "sni /", "redirecting": "redirecting /"}


@pytest.fixture
def site(plane, tools, tmp_path):
    with open_site(plane, tools, tmp_path) as site:
        yield site


def expose(site, word, port, options):
    ports = [{"name": "web", "port": port}]
    spec = {"type": "ExternalName", "externalName": "localhost", "ports": ports}
    site.stage.cluster.apply("Service", site.stage.name, word, spec)
    site.ingress(word, options, (("/", "Prefix", word),))


def fetch_target(site, word):
    [target] = site.api("GET", f"/resource/{site.id_of(word)}/targets")["targets"]
    return target


def wait_for_health(site, health):
    def is_reported():
        return all(fetch_target(site, word)["hcHealth"] == health for word in HOSTS)

    until(is_reported, f"newt reports each backend as {health}", 90, longest_pause=1)


def test_a_health_check_asks_as_visitors_do(site, tmp_path):
    with (
        backend("named", tmp_path) as named,
        backend("named", tmp_path) as successor,
        backend("sni", tmp_path) as sni,
        backend("redirecting", tmp_path) as redirecting,
    ):
        ports = {"named": named, "sni": sni, "redirecting": redirecting}
        for word, options in HOSTS.items():
            expose(site, word, ports[word], OFTEN | options)
        site.up()

        wait_for_health(site, "healthy")
        gets(site, **ANSWERS)
        pic(site, 0, "status")
        pic(site, 0, "drift", "--expect-no-changes")

        # The run ends only once the backend at the new port is healthy.
        expose(site, "named", successor, OFTEN | HOSTS["named"])
        site.up()
        assert fetch_target(site, "named")["port"] == successor

        # Without the fields, these backends fail their checks.
        expose(site, "named", successor, OFTEN)
        expose(site, "sni", sni, OFTEN | {"backend-scheme": "https"})
        expose(site, "redirecting", redirecting, OFTEN | {"health-check-path": "/moved"})
        site.up()

        wait_for_health(site, "unhealthy")
        assert fetch_target(site, "redirecting")["hcFollowRedirects"] is None


def test_a_private_host_is_warned_of_a_site_whose_address_pangolin_chose(site):
    body = {"name": "bare", "type": "newt", "newtId": secrets.token_hex(7)}
    made = site.api("PUT", f"/org/{site.real.org}/site", body | {"secret": secrets.token_hex(24)})
    try:
        if "/" in (made["address"] or "/"):
            pytest.skip("this Pangolin stores no address without a prefix length")
        site.ingress("served", {"visibility": "private"})
        site.ingress("dead", {"visibility": "private", "tunnel-name": "bare"})

        notices = site.stage.query("diff")["notices"]

        warned = [notice["host"] for notice in notices if "prefix length" in notice["message"]]
        assert warned == [site.host("dead")]
    finally:
        site.api("DELETE", f"/site/{made['siteId']}")
