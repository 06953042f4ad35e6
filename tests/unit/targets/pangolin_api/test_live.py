"""Tests which live resources planning sees in Pangolin itself, and how it finds sites."""

from dataclasses import replace

import pytest

from pic.model import serialise
from pic.model.backends import Backend, HealthCheck
from pic.model.ingress import Ingress, Rule
from pic.model.published import PublicResource, Published, Site
from pic.model.resource_id import ResourceId
from pic.model.snapshot import Snapshot
from pic.model.spec import Spec, TunnelRef
from pic.planning.hosts.rules import ResolvedTunnel
from pic.targets.pangolin_api import live as publishing
from pic.targets.pangolin_api.live import Markers
from pic.targets.pangolin_api.rules import ApiRules
from pic.targets.pangolin_api.sites import merge_across_sites
from tests.support.memories import OURS, forgetful

HOST = "a.example.com"
MARKERS = Markers("pic-prod-0a0a0a0a-")
ROW = PublicResource(ResourceId(7), "pic-prod-0a0a0a0a-1", HOST, host=HOST)


def test_an_ingress_with_an_impossible_host_has_no_resource() -> None:
    odd = Ingress("prod", "odd", "uid-1", rules=(Rule("not a host"), Rule(HOST)))
    odd = replace(odd, class_name="pangolin")
    snapshot = Snapshot(ingresses=(odd,), published=Published(resources=(ROW,)))

    [live] = publishing.with_live_hosts(snapshot, forgetful(OURS), MARKERS).live

    assert (live.namespace, live.host) == ("prod", HOST)


def test_what_was_not_read_leaves_no_resource_behind() -> None:
    snapshot = Snapshot(published=Published(resources=(ROW,)))
    read = publishing.with_live_hosts(snapshot, forgetful(OURS), MARKERS)

    silent = publishing.with_live_hosts(replace(read, published=None), forgetful(OURS), MARKERS)

    assert (len(read.live), silent.live) == (1, ())


def test_a_resource_without_a_base_domain_in_the_organisation_is_its_own() -> None:
    snapshot = Snapshot(published=Published(resources=(ROW,)))

    [live] = publishing.with_live_hosts(snapshot, forgetful(OURS), MARKERS).live

    assert (live.spec.http.domain_name, live.spec.http.subdomain) == (HOST, None)


def test_the_form_of_targets_does_not_depend_on_their_order() -> None:
    targets = (Backend("a", 80), Backend("b", 80, path="/x", match="exact", priority=7))
    changed = (targets[0], replace(targets[1], path="/y"))

    assert serialise.hash_spec(Spec(targets=targets)) == serialise.hash_spec(
        Spec(targets=targets[::-1])
    )
    assert serialise.hash_spec(Spec(targets=targets)) != serialise.hash_spec(Spec(targets=changed))


@pytest.mark.parametrize(
    ("reference", "sites"),
    [("b, Office", ("a", "b")), ("a,Office", ("a",)), ("Rome, Italy", ("b",)), ("a,", None)],
)
def test_a_list_names_sites_unless_it_is_the_name_of_one(reference, sites) -> None:
    published = Published(sites=(Site(1, "a", "Office"), Site(2, "b", "Rome, Italy")))

    found = ApiRules(Snapshot(published=published), {}).find_tunnel(reference, "prod")

    assert (found.ref.sites if isinstance(found, ResolvedTunnel) else None) == sites


def test_a_check_on_one_site_alone_does_not_part_the_sites() -> None:
    published = Published(sites=(Site(1, "a", "a"), Site(2, "b", "b")))
    plain = Backend("web", 80)

    tunnel, [target] = merge_across_sites(
        published, [(1, plain), (2, replace(plain, health=HealthCheck()))]
    )

    assert (tunnel, replace(target, health=None)) == (TunnelRef("a,b"), plain)
    assert target.health not in (None, HealthCheck())


def test_no_host_keeps_a_site() -> None:
    sites = ApiRules(Snapshot(), {})

    assert sites.keeps_live_tunnels is False
    sites.find_kept_tunnel("home", "prod", TunnelRef("home"))
