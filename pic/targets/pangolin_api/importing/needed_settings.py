"""Says which settings a stack needs for some proposals, and allows nothing beyond them. No I/O."""

import json
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence

from pic.model import names
from pic.model.ports import Port
from pic.model.published import Published
from pic.model.resources import Resource
from pic.planning.hosts.backends import cluster_addresses
from pic.settings.parse import Settings, Tenants
from pic.settings.proxy_entries import ControllerEntry, GatewayEntry
from pic.targets.pangolin_api.importing.proposals import ProposedMove, join_names


def compute_values(
    proposals: Collection[ProposedMove],
    settings: Settings,
    exposed: Iterable[Resource],
    cluster_sites: Sequence[str] = (),
) -> dict[str, str]:
    """Return the whole new value of each setting that must change, as `--config` takes it.

    Args:
        proposals: The proposals.
        settings: The current settings of the stack.
        exposed: The stack's current hosts, which a first `pic:hostPolicy` must allow too.
        cluster_sites: The result of `list_cluster_sites`.
    """
    values = _build_proxy_settings(proposals, settings)
    # Pairs of a namespace and the host or port that it would expose.
    asked = [
        (edit.about.namespace, proposal.host)
        for proposal in proposals
        for edit in proposal.edits
        if edit.annotations and edit.about.kind != names.GATEWAY
    ]
    hosts = [(namespace, host) for namespace, host in asked if not Port.parse(host)]
    has_controllers = "controllers" in values or settings.controllers
    if settings.host_policy is not None:
        values["hostPolicy"] = _extend_policy(settings.host_policy, hosts)
    elif "gateways" in values or (has_controllers and settings.tenants is Tenants.MANY):
        # If the annotation of a new Gateway is reverted, only this keeps its other routes private.
        for resource in (resource for resource in exposed if not resource.port):
            namespaces = resource.tenants or [resource.namespace]
            hosts += [(namespace, resource.host) for namespace in namespaces]
        values["hostPolicy"] = _extend_policy({}, hosts)
    if ports := [(namespace, host) for namespace, host in asked if Port.parse(host)]:
        values["portPolicy"] = _extend_policy(settings.port_policy, ports)
    if addresses := [address for proposal in proposals for address in proposal.addresses]:
        values["addressPolicy"] = _extend_policy(settings.address_policy, addresses)
    if cluster_sites:
        values["clusterSites"] = join_names(cluster_sites, ",")
    values["takeOver"] = ",".join(
        sorted({*settings.take_over, *(proposal.host for proposal in proposals)})
    )
    return {
        key: value if isinstance(value, str) else json.dumps(value) for key, value in values.items()
    }


def list_cluster_sites(
    published: Published, known: Collection[int], settings: Settings
) -> list[str]:
    """Return `pic:clusterSites` with every site that is `known` to resolve the cluster's names.

    A resource is evidence only until it has moved to pic, so the setting must keep what it shows.
    """
    missing = set(known) - cluster_addresses.find_sites(published, settings.cluster_sites)
    added = [site.reference for site in published.sites if site.id in missing]
    return [*settings.cluster_sites, *added]


def _build_proxy_settings(
    proposals: Collection[ProposedMove], settings: Settings
) -> dict[str, object]:
    """Return the settings that add the ingress controllers and Gateways of the proposals."""
    values: dict[str, object] = {}
    # A proxy can have only one entry, so the most common one wins. A host that reaches the proxy at
    # another port loses its proposal later, when the plan is checked.
    entries: dict[tuple[type, str], ControllerEntry | GatewayEntry] = {}
    for entry, _ in Counter(
        proposal.entry for proposal in proposals if proposal.entry
    ).most_common():
        proxy_name = entry.class_name if isinstance(entry, ControllerEntry) else entry.gateway
        entries.setdefault((type(entry), proxy_name), entry)
    if controllers := [entry for entry in entries.values() if isinstance(entry, ControllerEntry)]:
        values["controllers"] = list(map(_serialise_entry, (*settings.controllers, *controllers)))
    if gateways := [entry for entry in entries.values() if isinstance(entry, GatewayEntry)]:
        values["gateways"] = list(map(_serialise_entry, (*settings.gateways, *gateways)))
        values["sources"] = ",".join(dict.fromkeys((*settings.sources, "httproute")))
    return values


def _serialise_entry(entry: ControllerEntry | GatewayEntry) -> dict[str, object]:
    """Return an entry as the setting spells it: `class` for `class_name`, and no empty field."""
    return {key.removesuffix("_name"): value for key, value in entry._asdict().items() if value}


def _extend_policy(
    policy: Mapping[str, Sequence[str]], allowed: Iterable[tuple[str, str]]
) -> Mapping[str, Sequence[str]]:
    """Return a policy that also allows each namespace its host, port or address."""
    extended = {namespace: list(patterns) for namespace, patterns in policy.items()}
    for namespace, host in allowed:
        if host not in extended.setdefault(namespace, []):
            extended[namespace].append(host)
    return extended
