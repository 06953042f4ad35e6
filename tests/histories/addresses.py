"""Says what the address of a target means in a cluster, by the manual's rules for a move."""

from typing import NamedTuple

# The address of the cluster's node. On k3s, every load balancer has it too.
NODE = "192.168.1.10"


class Service(NamedTuple):
    """One Service of the cluster.

    Attributes:
        ports: Each is a protocol and a number, as are the `node_ports`.
        addresses: Its cluster IP, and those of its load balancer.
    """

    namespace: str
    name: str
    ports: frozenset
    node_ports: frozenset
    addresses: frozenset

    @property
    def short_name(self):
        return f"{self.name}.{self.namespace}"

    @property
    def full_name(self):
        return f"{self.short_name}.svc.cluster.local"

    def is_named(self, address):
        """Say whether an address is `NAME.NAMESPACE.svc…`."""
        return address.split(".")[:3] == [self.name, self.namespace, "svc"]

    def is_at(self, address, port):
        """Say whether an address with its port means this Service at a site that is known."""
        is_own = self.is_named(address) or address in (self.short_name, *self.addresses)
        return is_own and port in self.ports

    def answers(self, address, port):
        """Say whether a connection may end at it, also by way of the node."""
        return self.is_at(address, port) or (address == NODE and port in self.node_ports)


def services(cluster):
    """Return the Services that lead to pods."""
    found = []
    for body in cluster.all("Service"):
        metadata, spec = body["metadata"], body["spec"]
        if spec.get("type") == "ExternalName":
            continue
        ports, node_ports = set(), set()
        for port in spec["ports"]:
            protocol = port.get("protocol", "TCP").lower()
            ports.add((protocol, port["port"]))
            if "nodePort" in port:
                node_ports.add((protocol, port["nodePort"]))
        balancers = body.get("status", {}).get("loadBalancer", {}).get("ingress", ())
        addresses = {spec["clusterIP"], *(it["ip"] for it in balancers)}
        sets = map(frozenset, (ports, node_ports, addresses))
        found.append(Service(metadata["namespace"], metadata["name"], *sets))
    return found


def known_sites(store, existing, named):
    """Return the ids of the sites that are `named`, or have an enabled target with a full name.

    A resource of pic is no evidence. `existing` has the namespace and the name of each Service.
    """
    known = {number for number, it in store.sites.items() if it["niceId"] in named}
    for target in store.targets.values():
        if store.resources[target["resourceId"]]["niceId"].startswith("pic-"):
            continue
        labels = target["ip"].split(".")
        if target["enabled"] and labels[2:3] == ["svc"] and (labels[1], labels[0]) in existing:
            known.add(target["siteId"])
    return known
