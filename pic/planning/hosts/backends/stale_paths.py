"""Finds the requests of a live host that a mistake keeps from going where its sources say. No I/O.

Such an edit may be a typo, so the path keeps its backend. But it may also be meant to hide the
path, or the old Service may go, so no run is green meanwhile.
"""

from collections.abc import Iterator, Mapping, Sequence
from itertools import takewhile

from pic.core import wording
from pic.model.access_control import stranger_paths
from pic.model.access_control.access import DENY
from pic.model.access_control.policy import AccessPolicy
from pic.model.backends import Backend
from pic.model.ingress import Key, Service, ServiceBackend
from pic.model.notices import Reason
from pic.model.spec import Spec
from pic.model.troubles import Cause
from pic.planning.desired import StalePath
from pic.planning.hosts.backends.cluster_addresses import parse_service_address, shorten_address
from pic.planning.hosts.backends.routes import Routes, WrittenPath
from pic.planning.sources import paths
lazy from pic.planning.sources import path_patterns

_HIDE = "To hide the whole path, add a deny rule"


def find_stale_paths(routing: Routes, planned: Sequence[Backend]) -> Iterator[StalePath]:
    """Yield each path that keeps other backends than it names, and each that fails to hide."""
    serving = paths.index_serving_backends(planned)
    services = routing.resolver.services or {}
    for written in routing.written:
        kept = serving.get(written.key, ())
        named = list(_list_named_services(written))
        if kept and named and not any(_is_named(backend, written, services) for backend in kept):
            wanted = ", ".join(f"{name}:{port}" for (_, name), port in named)
            actual = f"{shorten_address(kept[0].ip)}:{kept[0].port}"
            text = f"names {wanted}, but still leads to {actual}"
            fix = f"Correct the mistake that {wording.format_command('diff')} warns of. {_HIDE}"
            yield _make_stale_path(written, text, fix, f"{wanted} {actual}")
    for written in routing.unserved:
        if written.path.is_conditional and written.path.backend is None:
            text = "should hide some methods, headers or queries, and those reach a backend"
            fix = f"Pangolin cannot tell them from the path's other requests. {_HIDE}"
            yield _make_stale_path(written, text, fix, written.path.where)


def _make_stale_path(written: WrittenPath, text: str, fix: str, fact: str) -> StalePath:
    facts = (f"{written.key} {fact}",)
    cause = Cause(
        Reason.STALE_PATH, f"{paths.describe_path(written.path)} {text}", fix, facts=facts
    )
    return StalePath(written.closed, cause.with_source(written.claim.ingress.about.title))


def _list_named_services(written: WrittenPath) -> Iterator[tuple[Key, int | str | None]]:
    for named in (written.path.backend, *written.path.others):
        if isinstance(named, ServiceBackend):
            yield (named.namespace or written.claim.ingress.namespace, named.service), named.port


def _is_named(backend: Backend, written: WrittenPath, services: Mapping[Key, Service]) -> bool:
    """Say whether a path names a backend. A Service or a port that is merely deleted is no edit."""
    if any((named.ip, named.port) == (backend.ip, backend.port) for named in written.named):
        return True
    ports = dict(_list_named_services(written))
    address = parse_service_address(backend.ip)
    if address is None:
        # Only its Service tells by which name a path has led to a machine outside the cluster.
        owners = {key for key, service in services.items() if service.external_name == backend.ip}
        return not written.named and (not owners or not owners.isdisjoint(ports))
    existing = services[address].ports if address in services else ()
    in_use = [port for port in existing if backend.port in (port.port, port.target)]
    return address in ports and (
        not in_use or any(ports[address] in (port.name, port.port) for port in in_use)
    )


def is_answered(stale: StalePath, declared: Spec) -> bool:
    """Say whether any visitor of a declared host gets a request for such a path to a backend."""
    policy = declared.policy
    # A rule that admits some addresses may admit every path.
    rules = takewhile(lambda rule: rule.match == "path" or rule.action == DENY, policy.rules)
    open_to_all = AccessPolicy(rules=tuple(rules), blocked=policy.blocked, enabled=policy.enabled)
    outline = path_patterns.outline_requests(stale.closed)
    return stranger_paths.can_reach(open_to_all, outline) and bool(
        path_patterns.find_answering_addresses(declared.targets, [stale.closed])
    )
