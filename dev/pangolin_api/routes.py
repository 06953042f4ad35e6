"""Computes what the proxy of Pangolin serves.

Traefik gets one router for each resource, path, match and rewrite. A text in a rule is not escaped,
so a backtick in a path can add another host. Badger then looks the access up by the host alone.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from urllib.parse import unquote

from dev.pangolin_api.messages import Row
from dev.pangolin_api.store import Store
from dev.pangolin_api.visitors import Access, Gate, Reach, Visitor

KEY_LENGTH = 50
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
        resource_id: The resource.
    """

    host: str
    rule: str
    priority: int
    backends: tuple[str, ...]
    gate: Gate
    resource_id: int = 0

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
        return self.gate.reach(path, visitor) if self.backends else "nothing"


def reach(routes: Sequence[Route], host: str, path: str, visitor: Visitor | None) -> Reach:
    """Say how far a visitor gets at a host and a path."""
    matching = [route for route in routes if route.serves(host, path)]
    first = max(matching, key=lambda route: (route.priority, len(route.rule)), default=None)
    if first is None or not first.backends:
        return "nothing"
    gates = (route.gate for route in routes if route.host == host.lower())
    return next(gates, Gate("blocked")).reach(path, visitor or Visitor())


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


def routes_of(store: Store) -> tuple[Route, ...]:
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
        if host not in gates:  # of two resources of one host, Badger finds the older one
            gates[host] = Gate.of(store.in_force(number), is_blocked=resource["blockAccess"])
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
    return tuple(sorted(routers, key=lambda route: (route.host, -route.priority, route.rule)))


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


def _pool(group: Sequence[Row], sites: Mapping[int, Row]) -> tuple[str, ...]:
    # Sites that are offline leave the pool only while another one is online.
    online = [it for it in group if sites[it["siteId"]].get("online")] or group
    serving = [it for it in online if it["hcHealth"] != "unhealthy" and it["method"]]
    return tuple(sorted(f"{it['method']}://{it['ip']}:{it['port']}" for it in serving))
