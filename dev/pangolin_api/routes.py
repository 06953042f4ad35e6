"""Computes what the proxy of Pangolin serves.

Traefik gets one router for each resource, path, match and rewrite. A text in a rule is not escaped,
so a backtick in a path can add another host. Badger then looks the access up by the host alone.
A port is the host `tcp:15432` or `udp:15353`, and has no gate. A private resource has no router,
but counts as one that only its members' clients find.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from urllib.parse import unquote

from dev.pangolin_api.messages import Row
from dev.pangolin_api.profiles import Version
from dev.pangolin_api.store import PORTS, Store
from dev.pangolin_api.visitors import Access, Gate, Reach, Visitor

KEY_LENGTH = 50
# Nothing listens on this port of a site, so the proxy answers with 502.
_DEAD_END = "//127.0.0.1:1"
_PORT_NAMES = ("tcp:", "udp:")
_MATCHERS = {"exact": "Path", "prefix": "PathPrefix", "regex": "PathRegexp"}
_PRIORITIES = {"exact": 115, "prefix": 113, "regex": 112}
_TERM = re.compile(r"(Host|PathRegexp|PathPrefix|Path)\(`([^`]*)`\)|(\|\|)")
# Go's named groups and its flags for a whole expression.
_NOT_JAVASCRIPT = re.compile(r"(?<!\\)\(\?(P<|[-imsU]+\))")


@dataclass(frozen=True)
class Route:
    """A router of Traefik.

    Attributes:
        host: The host of its resource.
        rule: The rule of Traefik, such as ``Host(`a.example.com`) && PathPrefix(`/x`)``.
        backends: Method, address and port of each target in the pool, sorted; none is a 503.
        gate: The access of its host.
        resource_id: The resource; private ones count separately.
        is_private: Whether it is a private resource.
    """

    host: str
    rule: str
    priority: int
    backends: tuple[str, ...]
    gate: Gate
    resource_id: int = 0
    is_private: bool = False

    @property
    def access(self) -> Access:
        """What Badger asks a visitor whom no rule concerns."""
        return self.gate.access

    def serves(self, host: str, path: str) -> bool:
        """Say whether the rule matches a request; Traefik decodes its path first."""
        return any(
            all(_matches(kind, value, host.lower(), unquote(path)) for kind, value in terms)
            for terms in _alternatives(self.rule)
        )

    def reach(self, path: str, visitor: Visitor) -> Reach:
        """Say how far a visitor of its host gets."""
        if self.is_private:
            names = {visitor.user, *visitor.roles, f"client-{visitor.client}"}
            is_member = visitor.client and self.gate.members & names
            return "open" if is_member and self.backends else "nothing"
        return self.reach_behind(self.gate, path, visitor)

    def reach_behind(self, gate: Gate, path: str, visitor: Visitor) -> Reach:
        """Say how far a visitor gets if a gate stands before its backends."""
        if not self.backends:
            return "nothing"
        passed = gate.reach(path, visitor)
        is_dead = all(backend.endswith(_DEAD_END) for backend in self.backends)
        return "nothing" if passed == "open" and is_dead else passed


def reach(routes: Sequence[Route], host: str, path: str, visitor: Visitor | None) -> Reach:
    """Say how far a visitor gets at a host and a path."""
    visitor = visitor or Visitor()
    matching = [route for route in routes if route.serves(host, path)]
    if any(route.is_private and route.reach(path, visitor) == "open" for route in matching):
        return "open"
    matching = [route for route in matching if not route.is_private]
    first = max(matching, key=lambda route: (route.priority, len(route.rule)), default=None)
    if first is None:
        return "nothing"
    gates = (route.gate for route in routes if route.host == host.lower() and not route.is_private)
    return first.reach_behind(next(gates, Gate("blocked")), path, visitor)


def _alternatives(rule: str) -> Iterator[list[tuple[str, str]]]:
    terms: list[tuple[str, str]] = []
    for match in _TERM.finditer(rule):
        if match[3]:
            yield terms
            terms = []
        else:
            terms.append((match[1], match[2]))
    yield terms


def _matches(kind: str, value: str, host: str, path: str) -> bool:
    match kind:
        case "Host":
            return value.lower() == host
        case "Path":
            return value == path
        case "PathPrefix":
            return path.startswith(value)
        case _:
            return re.search(value, path) is not None


def routes_of(store: Store, version: Version) -> tuple[Route, ...]:
    """Return the routers of all resources, sorted by host, priority and rule."""
    resources, sites = store.resources, store.sites
    pools: dict[int, list[Row]] = {}
    for target in store.targets.values():
        if target["enabled"] and target["siteId"] in sites:
            pools.setdefault(target["resourceId"], []).append(target)
    gates: dict[str, Gate] = {}
    routers: list[Route] = []
    for number, resource in resources.items():
        host = resource["fullDomain"]
        if resource["mode"] in PORTS:
            routers += _port(resource, pools.get(number, ()), sites)
        elif host not in gates:  # of two resources of one host, Badger finds the older one
            links = [row["accessToken"] for row in store.links_of(number)]
            policy = store.in_force(number)
            gate = Gate.of(policy, is_blocked=resource["blockAccess"], links=links)
            gates[host] = replace(gate, version=version)
        if resource["enabled"] and host and resource["mode"] == "http":
            routers += [
                Route(
                    host,
                    _rule(host, it[0]),
                    _priority(it[0]),
                    _pool(it, sites),
                    gates[host],
                    number,
                )
                for it in _groups(number, pools.get(number, ()))
            ]
    if any(row["mode"] == "tcp" and row["stickySession"] for row in resources.values()):
        # Traefik cannot decode such a service, and keeps all that it had. Badger still asks.
        gates |= {it.host: it.gate for it in store.served if it.host.startswith(_PORT_NAMES)}
        routers = [
            replace(it, gate=gates.get(it.host, Gate("blocked")))
            for it in store.served
            if not it.is_private
        ]
    routers += [_private(row, sites) for row in store.private.values() if row["enabled"]]
    return tuple(sorted(routers, key=lambda route: (route.host, -route.priority, route.rule)))


def _port(resource: Row, targets: Sequence[Row], sites: Mapping[int, Row]) -> list[Route]:
    """Return the router of a raw resource, which ignores health and every protection."""
    mode, name = resource["mode"], f"{resource['mode']}:{resource['proxyPort']}"
    pool = tuple(sorted(f"{mode}://{it['ip']}:{it['port']}" for it in _online(targets, sites)))
    route = Route(name, f"Host(`{name}`)", 100, pool, Gate("open"), resource["resourceId"])
    return [route] if resource["enabled"] and pool else []


def _private(row: Row, sites: Mapping[int, Row]) -> Route:
    host = row["fullDomain"] or row["alias"] or row["destination"]
    backend = row["destination"]
    if row["mode"] == "http":
        backend = f"{row['scheme']}://{backend}:{row['destinationPort']}"
    members = [*row["roleIds"], *row["userIds"], *(f"client-{it}" for it in row["clientIds"])]
    pool = tuple(backend for site in row["siteIds"] if site in sites)
    gate = Gate("login", members=frozenset(members))
    return Route(host, f"Host(`{host}`)", 100, pool, gate, row["siteResourceId"], is_private=True)


def _groups(resource: int, targets: Sequence[Row]) -> list[list[Row]]:
    groups: dict[str, list[Row]] = {}
    # The target with the highest priority decides for all that share its path.
    for target in sorted(targets, key=lambda row: -(row["priority"] or 100)):
        if _is_routed(target):
            groups.setdefault(_key(resource, target), []).append(target)
    # Of two routers whose names are equal after the cut, the later one replaces the earlier.
    named = {
        re.sub("[^a-zA-Z0-9]+", "-", key[:KEY_LENGTH]).strip("-"): it for key, it in groups.items()
    }
    return list(named.values())


def _is_routed(target: Row) -> bool:
    rewrite, kind = target["rewritePath"], target["rewritePathType"]
    if not (target["path"] and target["pathMatchType"]):
        return not (rewrite or kind)
    if not (rewrite and kind):
        return kind == "stripPrefix" or not (rewrite or kind)
    # With a rewrite, Pangolin tries the expression in JavaScript, though Traefik runs it in Go.
    return target["pathMatchType"] != "regex" or not _NOT_JAVASCRIPT.search(target["path"])


def _key(resource: int, target: Row) -> str:
    path = re.sub("[^a-zA-Z0-9]", lambda it: f"{ord(it[0]):x}", target["path"] or "")
    others = (target[name] for name in ("pathMatchType", "rewritePath", "rewritePathType"))
    return "-".join(filter(None, (str(resource), path, *others)))


def _rule(host: str, target: Row) -> str:
    path, match = target["path"], target["pathMatchType"]
    if not (path and match):
        return f"Host(`{host}`)"
    slash = "" if match == "regex" or path.startswith("/") else "/"
    return f"Host(`{host}`) && {_MATCHERS[match]}(`{slash}{path}`)"


def _priority(target: Row) -> int:
    sent, path, match = target["priority"] or 100, target["path"], target["pathMatchType"]
    if sent != 100 or not path or not match:
        return int(sent)
    return 1 if path == "/" else _PRIORITIES[match]


def _online(group: Sequence[Row], sites: Mapping[int, Row]) -> Sequence[Row]:
    # Sites that are offline leave the pool only while another one is online.
    return [it for it in group if sites[it["siteId"]].get("online")] or group


def _pool(group: Sequence[Row], sites: Mapping[int, Row]) -> tuple[str, ...]:
    online = _online(group, sites)
    serving = [it for it in online if it["hcHealth"] != "unhealthy" and it["method"]]
    return tuple(sorted(f"{it['method']}://{it['ip']}:{it['port']}" for it in serving))
