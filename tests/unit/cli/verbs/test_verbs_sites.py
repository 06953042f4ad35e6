"""Tests that every report for the Integration API says site, and that JSON keeps its names."""

import json
import re

import pytest

from tests.histories import objects
from tests.support.rebuilding import host, new_lab

# The word alone. Names such as tunnel-name, defaultTunnel and TunnelNotFound stay.
TUNNEL = re.compile(r"\btunnels?\b(?!-name).{0,80}", re.IGNORECASE)
MARKUP = re.compile(r"<style.*?</style>|<script>.*?</script>|<[^>]*>", re.DOTALL)
WORDS = ("missing", "offline", "changed", "namespaced", "empty", "shared")


@pytest.fixture(scope="module")
def lab():
    """Provide deployed hosts whose Ingresses now have each kind of trouble with a site."""
    with new_lab() as lab:
        lab.server.store.site("home", "attic", online=False)
        lab.server.store.site("home", "cellar")
        for word in WORDS:
            lab.expose(word)
        lab.expose("offline", tunnel_name="attic")
        assert lab.up().code == 0
        lab.expose("missing", tunnel_name="nowhere")
        lab.expose("changed", tunnel_name="cellar")
        lab.expose("namespaced", tunnel_name="edge/cellar")
        lab.expose("empty", tunnel_name="")
        rival = objects.ingress("a", {"tunnel-name": "cellar"}, 80, "pangolin")
        rival["spec"]["rules"][0]["host"] = host("shared")
        lab.site.put("Ingress", "red", "younger", rival)
        yield lab


@pytest.mark.parametrize(
    ("line", "fact"),
    [
        ("plan --verbose", "SITE"),
        ("plan -o markdown", "| Site |"),
        ("diff", "site: home → cellar"),
        ("diff -o markdown", "cellar"),
        ("diff -o html", "Site"),
        ("diff --verbose", "disagree on site"),
        ("status --verbose", "attic"),
        ("page", "Site"),
        *((f"explain {host(word)}", "site") for word in WORDS),
    ],
)
def test_a_report_says_site(lab, line, fact):
    result = lab.pic(*line.split())

    text = MARKUP.sub("\n", result.out + result.err)
    assert TUNNEL.findall(text) == []
    assert fact in text


def test_json_still_names_the_setting_tunnel(lab):
    report = json.loads(lab.pic("explain", host("changed"), "-o", "json").out)

    assert '{"name": "tunnel", "value": "cellar"' in json.dumps(report)


def test_a_held_change_of_many_sites_says_site():
    with new_lab() as lab:
        for site in ("home", "office"):
            for word in ("a", "b"):
                lab.expose(word, tunnel_name=site)
            result = lab.up(maxRetargeted=0)

    assert TUNNEL.findall(result.out + result.err) == []
    assert "backend or site" in result.out


def test_a_site_that_was_changed_in_the_dashboard_is_drift_of_the_site():
    with new_lab() as lab:
        lab.expose("a")
        lab.up()
        (target,) = lab.server.store.targets.values()
        target["siteId"] = lab.server.store.site("home", "cellar")

        report = lab.pic("drift").out

    assert TUNNEL.findall(report) == []
    assert "site was deployed as home" in report
