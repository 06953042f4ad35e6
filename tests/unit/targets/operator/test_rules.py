"""Tests how the tunnel of a host is found."""

import pytest

from pic.model.notices import Problem, Reason
from pic.model.operators import Organization, Schema, Tunnel
from pic.model.snapshot import Snapshot
from pic.model.spec import Spec, TunnelRef
from pic.planning.hosts.rules import ResolvedTunnel
from pic.settings.parse import Settings
from pic.snapshot.operator_object import OperatorObject
from pic.targets.operator.rules import OperatorRules
from tests.support.wording import says

ACME = Organization("net", "acme", ("example.com",))
HERE = Tunnel("prod", "edge", ("net", "acme"), "Ready")
FAR = Tunnel("net", "far", None, "")
SNAPSHOT = Snapshot(tunnels=(HERE, FAR), organizations=(ACME,))


def not_found(result: object) -> str:
    """Return the message of a search that found no tunnel."""
    assert isinstance(result, Problem)
    assert result == Problem(Reason.TUNNEL_NOT_FOUND, result.message)
    return result.message


def test_a_tunnel_is_found_with_its_organisation_and_its_status() -> None:
    tunnels = OperatorRules(SNAPSHOT, Settings())

    assert tunnels.find_tunnel("edge", "prod") == ResolvedTunnel(TunnelRef("edge"), ACME)
    assert tunnels.find_tunnel("far", "prod") == ResolvedTunnel(
        TunnelRef("far", "net"), None, "none"
    )


def test_a_missing_tunnel_names_the_targets_only_if_the_organisation_is_set() -> None:
    meant_api = OperatorRules(SNAPSHOT, Settings(tunnel_namespace="net", pangolin_org="home"))
    plain = OperatorRules(SNAPSHOT, Settings(tunnel_namespace="net"))

    assert says(
        not_found(meant_api.find_tunnel("gone", "prod")), "gone", "pic:targets", "pangolin-api"
    )
    assert "pic:targets" not in not_found(plain.find_tunnel("gone", "prod"))


def test_answers_are_remembered() -> None:
    tunnels = OperatorRules(SNAPSHOT, Settings())

    assert tunnels.find_tunnel("edge", "prod") is tunnels.find_tunnel("edge", "prod")
    assert tunnels.find_tunnel("gone", "prod") is tunnels.find_tunnel("gone", "prod")


def test_organisations_that_were_not_read_are_not_required() -> None:
    tunnels = OperatorRules(Snapshot(tunnels=(HERE,)), Settings())

    assert tunnels.find_tunnel("edge", "prod") == ResolvedTunnel(TunnelRef("edge"))


def test_tunnels_that_were_not_read_count_as_existing_where_the_search_begins() -> None:
    tunnels = OperatorRules(Snapshot(), Settings(tunnel_namespace="net"))
    listed = OperatorRules(Snapshot(), Settings(tunnel_namespaces=("net", ".")))

    assert OperatorRules(Snapshot(), Settings()).find_tunnel("edge", "prod") == ResolvedTunnel(
        TunnelRef("edge")
    )
    assert listed.find_tunnel("edge", "prod") == ResolvedTunnel(TunnelRef("edge", "net"))

    assert tunnels.find_tunnel("edge", "prod") == ResolvedTunnel(TunnelRef("edge", "net"))
    assert tunnels.find_tunnel("net/edge", "prod") == ResolvedTunnel(TunnelRef("edge", "net"))


LIVE = Snapshot("cluster-1", tunnels=(HERE, FAR), organizations=(ACME,))


def test_on_a_cluster_no_tunnel_is_the_only_one_anywhere() -> None:
    missing = OperatorRules(LIVE, Settings()).find_tunnel("far", "prod")

    assert says(
        not_found(missing),
        "far",
        "pic:tunnelNamespace",
        "pic init --tunnel-namespace",
        "pic:tunnelNamespaces",
    )


def test_a_name_is_looked_for_in_the_listed_namespaces_only() -> None:
    tunnels = OperatorRules(LIVE, Settings(tunnel_namespace="a", tunnel_namespaces=("net", ".")))

    assert tunnels.find_tunnel("far", "prod") == ResolvedTunnel(
        TunnelRef("far", "net"), None, "none"
    )
    assert tunnels.find_tunnel("edge", "prod") == ResolvedTunnel(TunnelRef("edge", "prod"), ACME)
    assert says(not_found(tunnels.find_tunnel("edge", "test")), "edge", "a, net, test")


def test_an_ingress_may_name_its_own_namespace_where_the_settings_have_a_dot() -> None:
    tunnels = OperatorRules(LIVE, Settings(tunnel_namespaces=(".",)))

    assert tunnels.find_tunnel("prod/edge", "prod") == ResolvedTunnel(TunnelRef("edge"), ACME)
    assert says(
        not_found(tunnels.find_tunnel("prod/edge", "test")), "prod/edge", "pic:tunnelNamespaces"
    )


@pytest.mark.parametrize(
    ("snapshot", "settings", "keeps"),
    [
        (LIVE, Settings(), True),
        (LIVE, Settings(tunnel_namespaces=("net",)), True),
        (LIVE, Settings(tunnel_namespace="net"), False),
        (SNAPSHOT, Settings(), False),
        (Snapshot("cluster-1"), Settings(), False),
    ],
)
def test_live_hosts_keep_their_tunnels_while_a_cluster_has_no_namespace_of_tunnels(
    snapshot: Snapshot,
    settings: Settings,
    keeps: bool,  # noqa: FBT001
) -> None:
    assert OperatorRules(snapshot, settings).keeps_live_tunnels is keeps


def test_a_live_host_keeps_the_reference_that_it_has() -> None:
    tunnels = OperatorRules(LIVE, Settings())
    own, gone = TunnelRef("edge", "prod"), TunnelRef("edge", "net")

    assert tunnels.find_kept_tunnel("edge", "prod", own) == ResolvedTunnel(own, ACME)
    assert tunnels.find_kept_tunnel("far", "prod", own) is None
    assert tunnels.find_kept_tunnel("prod/edge", "prod", own) is None
    assert says(
        not_found(tunnels.find_kept_tunnel("edge", "prod", gone)),
        "edge",
        "net",
        "pic:tunnelNamespace",
    )


REF = TunnelRef("edge", "net")


@pytest.mark.parametrize(
    ("owned", "expected"),
    [
        (None, REF),
        (frozenset(), REF),
        (frozenset({"tunnelRef", "tunnelRef.name", "tunnelRef.namespace"}), REF),
        (frozenset({"tunnelRef", "tunnelRef.name"}), TunnelRef("edge")),
        (frozenset({"targets"}), None),
    ],
)
def test_the_tunnel_of_a_live_object_is_the_one_that_pic_has_declared(
    owned: frozenset[str] | None, expected: TunnelRef | None
) -> None:
    live = OperatorObject("prod", "x", "u", host="a.example", spec=Spec(tunnel=REF), owned=owned)

    assert live.declared_tunnel == expected


def test_a_live_object_may_have_no_tunnel() -> None:
    live = OperatorObject("prod", "x", "u", host="a.example", owned=frozenset({"tunnelRef"}))

    assert live.declared_tunnel is None


@pytest.mark.parametrize(
    "reference",
    ["", "/", "/edge", "a/b/edge", "Edge", "net/", "a b", pytest.param("x" * 300, id="long")],
)
def test_an_invalid_name_is_refused(reference: str) -> None:
    tunnel = OperatorRules(Snapshot(), Settings(tunnel_namespaces=("a", "net"))).find_tunnel(
        reference, "prod"
    )

    assert says(not_found(tunnel), repr(reference[:80]))


def test_a_reference_may_name_the_one_namespace_of_all_tunnels() -> None:
    tunnels = OperatorRules(SNAPSHOT, Settings(tunnel_namespace="net"))

    assert tunnels.find_tunnel("net/far", "prod") == tunnels.find_tunnel("far", "prod")
    assert says(
        not_found(tunnels.find_tunnel("prod/edge", "prod")), "prod/edge", "pic:tunnelNamespaces"
    )


def test_the_namespace_is_left_out_where_the_crd_has_no_field_for_it() -> None:
    legacy = Snapshot(tunnels=(HERE,), schema=Schema(tunnel_namespace=False))

    tunnel = OperatorRules(legacy, Settings(tunnel_namespace="prod")).find_tunnel("edge", "prod")

    assert tunnel == ResolvedTunnel(TunnelRef("edge"))
