"""Judges what an import and its move do to the stored targets of an organisation.

It compares rows of the simulated Pangolin, and takes only the words of the report from pic.
"""

import json
from collections import Counter
from copy import deepcopy
from typing import NamedTuple

from dev.pangolin_api.store import PORTS
from tests.histories import addresses, reach, routers
from tests.histories.organisations import PROXIES

# Beside those of the histories, the paths at which the organisations' matches differ.
PROBES = (
    *reach.PROBES,
    *("/hookx", "/adminx", "/admin/", "/x", "/x/admin", "/it", "/it/", "/it/x", "/login"),
    *("/x/logout", "/v1.0", "/v1x0", "/v2/x", "/index.php", "/hook/index.php"),
)
# The columns that a move may set, each with the words that must name the change.
NAMES = {"setHostHeader": "Host header", "tlsServerName": "TLS server name"}


class Stored(NamedTuple):
    """The rows of one public host or port."""

    row: dict
    targets: list

    @property
    def routers(self):
        return routers.of(self.targets)

    @property
    def served(self):
        """The targets that have a router."""
        return [target for it in self.routers for target in it.targets]

    def port_of(self, target):
        return "udp" if self.row["mode"] == "udp" else "tcp", target["port"]


def stored(store):
    """Return a copy of the rows of every public host and port."""
    found = {}
    for row in store.resources.values():
        host = f"{row['mode']}:{row['proxyPort']}" if row["mode"] in PORTS else row["fullDomain"]
        found[host] = deepcopy(Stored(row, store.targets_of(row["resourceId"])))
    return found


class Move:
    """Remembers an organisation before its move.

    Attributes:
        met: How many moved hosts have had each of the cases that are judged.
    """

    def __init__(self, organisation):
        self._organisation, lab = organisation, organisation.lab
        self._before, self._services = stored(lab.server.store), addresses.services(lab.cluster)
        existing = {(it.namespace, it.name) for it in self._services}
        self._known = addresses.known_sites(lab.server.store, existing, organisation.sites)
        self._namespaces = {it["metadata"]["name"] for it in lab.cluster.all("Namespace")}
        self.met = Counter()

    def _service(self, old, target):
        """Return the Service that a target must become; None if it must keep its address."""
        if not {it["siteId"] for it in old.served} <= self._known:
            return None
        found = [it for it in self._services if it.is_at(target["ip"], old.port_of(target))]
        return found[0] if len(found) == 1 else None

    def _due(self, old):
        """Return a host with the addresses that it must have after its move."""
        targets = deepcopy(old.targets)
        for target in targets:
            if service := self._service(old, target):
                if target["hcHostname"] == target["ip"]:
                    target["hcHostname"] = service.full_name
                target["ip"] = service.full_name
        return old._replace(targets=targets)

    def check_proposal(self, document, moved):
        """Check the settings and the manifests that an import prints for some hosts."""
        settings, manifests = document["settings"], document["manifests"]
        assert "allowExternalName" not in settings
        sites = self._organisation.lab.server.store.sites
        known = {sites[number]["niceId"] for number in self._known if moved}
        assert {*settings.get("clusterSites", "").split(",")} - {""} == known
        for manifest in manifests:
            assert manifest.get("spec", {}).get("clusterIP", "None") == "None"

        needed = self._external(moved)
        allowed = {(key, it) for key, listed in self._organisation.allowed.items() for it in listed}
        printed = json.loads(settings.get("addressPolicy", "{}"))
        entries = sorted((key, it) for key, listed in printed.items() for it in listed)
        assert entries == sorted(needed | allowed if needed else ())

        external = {
            (it["metadata"]["namespace"], it["spec"]["externalName"])
            for it in manifests
            if it.get("spec", {}).get("type") == "ExternalName"
        }
        assert external == {(key, it.rpartition(":")[0]) for key, it in needed}
        used = {it["metadata"]["namespace"] for it in manifests if it["kind"] != "Namespace"}
        made = [it["metadata"]["name"] for it in manifests if it["kind"] == "Namespace"]
        assert made == sorted(used - self._namespaces)

    def _external(self, moved):
        """Return the namespace and `ADDRESS:PORT` of each target that needs an ExternalName."""
        needed, proxies = set(), [it for it in self._services if it.short_name in PROXIES]
        for host in moved:
            old = self._before[host]
            services = [it for target in old.served if (it := self._service(old, target))]
            namespaces = {it.namespace for it in services} or {self._organisation.namespace}
            assert len(namespaces) == 1, host
            for target in old.served:
                if not self._service(old, target):
                    address, port = target["ip"], old.port_of(target)
                    assert not any(it.answers(address, port) for it in proxies), host
                    needed.update((*namespaces, f"{address}:{it}") for it in _dialled(target))
        return needed

    def check_host(self, entry, new):
        """Check the rows of a host after the move against its entry in the report."""
        old = self._before[entry["host"]]
        if entry["outcome"] not in ("equal", "differs"):
            assert new.targets == old.targets
            return
        due = self._due(old)
        assert _connections(new.served) == _connections(due.served)
        assert _fragile_checks(due) <= _fragile_checks(new)
        self._check_named(entry, old, new)
        self._check_requests(entry, due, new)
        if entry["outcome"] == "equal":
            assert _routes(new.routers) == _routes(due.routers)
            for path in PROBES:
                now, before = _winning(new, path), _winning(due, path)
                # Among routers of one priority, any may have won. They must all act alike.
                assert now <= before, path
                assert {it[1:] for it in now} == {it[1:] for it in before}, path
        cases = set()
        for target in old.served:
            cases.update(self._address_cases(old, target), _path_cases(target))
        self.met.update(cases)

    def _check_named(self, entry, old, new):
        changes = " ".join(entry["changes"])
        for target in old.served:
            service = self._service(old, target)
            if service and target["ip"] != service.full_name:
                assert target["ip"] in changes
        for column, words in NAMES.items():
            if (new.row[column] or None) != (old.row[column] or None):
                assert words in " ".join([changes, *entry["differences"]])

    def _check_requests(self, entry, due, new):
        """Check that no path is dropped, and that all is named which a backend gets otherwise."""
        said, used, kept = " ".join(entry["differences"]), set(), set()
        for path in PROBES:
            now = routers.winners(new.routers, path)
            for old in routers.winners(due.routers, path):
                used.add(old.rule)
                same = [it for it in now if _connections(it.targets) & _connections(old.targets)]
                before, stripped = old.forwarded(path)
                # The request goes elsewhere, or arrives at another path.
                if before not in [it.forwarded(path)[0] for it in same]:
                    assert old.rule[1] in said, path
                for router in same:
                    kept.add(old.rule)
                    if stripped not in ("", router.forwarded(path)[1]):
                        assert "X-Forwarded-Prefix" in said
        assert kept == used

    def _address_cases(self, old, target):
        """Yield the kind of a target's address, with what has become of it."""
        address, port = target["ip"], old.port_of(target)
        fate = "becomes a Service" if self._service(old, target) else "stays"
        owners = [it for it in self._services if address in it.addresses]
        if address == addresses.NODE and any(port in it.node_ports for it in self._services):
            yield f"a node's port {fate}"
        elif len(owners) > 1:
            yield f"a shared address {fate}"
        elif owners:
            yield f"an IP address of a Service {fate}"
        elif any(address == it.short_name for it in self._services):
            yield f"NAME.NAMESPACE {fate}"
        elif any(address == it.name for it in self._services):
            yield f"a bare name {fate}"
        elif ".svc" not in address:
            yield f"a machine {fate}"


def _path_cases(target):
    path, match = target["path"], target["pathMatchType"]
    if match == "regex":
        yield "an anchored expression" if path.startswith("^") else "an unanchored expression"
    if match == "prefix" and path[1:].endswith("/"):
        yield "a prefix with a final slash"
    if target["rewritePathType"] == "stripPrefix":
        yield "stripPrefix"


def _dialled(target):
    """Return the ports of a target's address to which a site connects, also for its check."""
    if target["hcEnabled"] and target["hcHostname"] == target["ip"]:
        return {target["port"], target["hcPort"]}
    return {target["port"]}


def _connections(targets):
    return {(it["siteId"], it["ip"], it["port"], it["method"]) for it in targets}


def _routes(some_routers):
    return {(it.rule, it.middlewares, to) for it in some_routers for to in _connections(it.targets)}


def _winning(host, path):
    return _routes(routers.winners(host.routers, path))


def _fragile_checks(host):
    """Return the parts of each health check without which it may fail, and take its host down."""
    found = set()
    for target in host.served:
        if not target["hcEnabled"]:
            continue
        parts = {"host name": target["hcHostname"]}
        if target["hcMode"] != "tcp":
            parts["scheme"] = target["hcScheme"] or "http"
            if target["hcHeaders"]:
                parts["headers"] = json.dumps(target["hcHeaders"])
        found.update((target["siteId"], target["ip"], target["port"], *it) for it in parts.items())
    return found
