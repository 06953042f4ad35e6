"""Tests what becomes of an Ingress from Pomerium, Higress or a tunnel of Cloudflare."""

import pytest

from dev.gateway_api.objects import HOST
from pic.planning.hosts.proxies.software import TABLES
from pic.planning.sources.annotations import PREFIX
from pic.planning.sources.foreign import filters, foreign_annotations, proxies
from pic.planning.sources.foreign.table import Topic
from tests.support.routes import EXPOSED, World, ingress, with_metadata

POMERIUM = "ingress.pomerium.io/"
PUBLIC = f"{POMERIUM}allow_public_unauthenticated_access"
CLOUDFLARE = "cloudflare-tunnel-ingress-controller.strrl.dev/"


def plan_hosts(annotations):
    """Return the hosts of a new Ingress, which a snapshot must plan like the cluster."""
    return World().see(with_metadata(ingress(), annotations=annotations))


@pytest.mark.parametrize("value", ["false", "", "yes", "on", "1", "tRue", "ture", '"true"'])
def test_pomerium_is_closed_unless_it_reads_its_switch_as_true(value):
    assert plan_hosts({PUBLIC: value}) == {}


@pytest.mark.parametrize("value", ["true", "True", "TRUE", "true\n"])
def test_a_public_host_of_pomerium_stays_public(value):
    assert plan_hosts({PUBLIC: value, f"{POMERIUM}timeout": "5s"}) == EXPOSED


@pytest.mark.parametrize("value", ["true", "false"])
@pytest.mark.parametrize("name", ["pass_identity_headers", "health_checks", "name", "novelty"])
def test_any_annotation_of_pomerium_means_a_protected_host(name, value):
    assert plan_hosts({POMERIUM + name: value}) == {}


@pytest.mark.parametrize("name", ["policy", "tls_downstream_client_ca_secret"])
def test_public_access_does_not_overrule_a_policy_or_a_certificate(name):
    assert plan_hosts({PUBLIC: "true", POMERIUM + name: "door"}) == {}


@pytest.mark.parametrize("written", [{PUBLIC: "false"}, {f"{CLOUDFLARE}access": "true"}])
def test_sso_says_what_replaces_the_protection(written):
    assert plan_hosts(written | {f"{PREFIX}sso": "true"}) == {HOST: "login"}
    assert plan_hosts(written | {f"{PREFIX}sso": "false"}) == EXPOSED


def test_the_switch_needs_no_approval_behind_pomerium():
    assert filters.is_applied(PUBLIC, [proxies.POMERIUM])
    assert filters.build_filters({PUBLIC: "false"}, [proxies.POMERIUM]) == ()


@pytest.mark.parametrize(
    ("name", "value", "hosts"),
    [
        ("access", "true", {}),
        ("access-policies", "staff", {}),
        ("cloudflare-access-allowed-group", "staff", {}),
        ("access", "false", EXPOSED),
        ("cloudflare-access-bypass", "true", EXPOSED),
        ("connect-timeout", "5s", EXPOSED),
    ],
)
def test_only_cloudflare_access_keeps_a_host_back(name, value, hosts):
    assert plan_hosts({CLOUDFLARE + name: value}) == hosts


def test_no_proxy_in_the_cluster_applies_cloudflare_access():
    assert not filters.is_applied(f"{CLOUDFLARE}access", TABLES)


@pytest.mark.parametrize(
    ("key", "topic"),
    [
        (f"{CLOUDFLARE}backend-protocol", Topic.SCHEME),
        (f"{CLOUDFLARE}http-host-header", Topic.HOST_HEADER),
        (f"{CLOUDFLARE}origin-server-name", Topic.SERVER_NAME),
        (f"{POMERIUM}ssh_upstream", Topic.PORTS),
        (f"{POMERIUM}mcp_server_upstream_oauth2_secret", Topic.HEADERS),
        ("higress.io/full-path-regex", Topic.REGEX),
        ("higress.io/request-header-control-add", Topic.HEADERS),
        ("higress.io/exact-match-header-team", Topic.CONDITIONS),
        ("higress.io/prefix-match-query-user", Topic.CONDITIONS),
    ],
)
def test_a_lost_feature_gets_the_advice_of_its_topic(key, topic):
    (annotation,) = foreign_annotations.read({key: "https"})

    assert annotation.row.topic is topic
