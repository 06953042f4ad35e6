"""Describes a host and its changes in the terms of its Ingress, and not in Pangolin's."""

from collections.abc import Iterator, Sequence

from pic.core.text import make_visible
from pic.model import field_paths
from pic.model.access_control.access import CREDENTIALS
from pic.model.access_control.policy import AccessLevel
from pic.model.backends import CLOSED, UNKNOWN_PORT, Backend, MatchType
from pic.model.host_kinds import OF_OPERATOR, HostKind
from pic.model.ingress import Owner, parse_service_addresses
from pic.model.pass_through import OPTIONS
from pic.model.resources import UNKNOWN_ACCESS, FieldChange, LiveResource, Resource
from pic.planning.changes import Update
from pic.planning.sources.paths import format_as_written, is_written_as_regex
from pic.planning.spec_comparison import align_backends
from pic.report.layout import groups
from pic.report.plans import tables

ABSENT = "(absent)"

_ROUTING = frozenset({"ip", "port", "method", "path", "pathMatchType", "priority"})
_NAMES = {
    field_paths.BLOCK_ACCESS: "block-access",
    field_paths.DOMAIN: "domain",
    field_paths.SITE_NAMESPACE: "namespace of the tunnel",
    field_paths.make_access_path("emails"): "whitelist",
    field_paths.make_access_path("responseHeaders"): "response headers",
    field_paths.make_access_path("healthChecks"): "health checks",
    field_paths.MADE_BY: "managed by",
    **{
        field_paths.make_credential_path(credential): label
        for credential, label in CREDENTIALS.items()
    },
    **{field_paths.make_access_path(option.key): option.annotation for option in OPTIONS},
}
_BACKEND_FIELD_NAMES = {
    "ip": "backend address",
    "port": "backend port",
    "method": "backend-scheme",
    "pathMatchType": "path type",
    "priority": "path priority",
    "siteId": "site id",
    "rewritePath": "rewrite",
    "rewritePathType": "kind of rewrite",
}


def describe_source(host: Resource | LiveResource) -> str:
    """Return the sources of a host, such as `Ingress apps/shop`; else its namespace."""
    owners = host.owners or Owner.from_labels(host.namespace, host.labels)
    return describe_owners(owners) or (host.namespace and f"namespace {host.namespace}")


def describe_owners(owners: Sequence[Owner]) -> str:
    """Return the first owners, and how many more there are."""
    return groups.format_first_names([owner.about.title for owner in owners])


def format_path(backend: Backend) -> str:
    """Return the path of a backend as an Ingress writes it, with its type unless it is a Prefix."""
    return format_as_written(backend.path, backend.match)


def format_address(backend: Backend, namespace: str) -> str:
    """Return the Service and the port of a backend, as seen from a namespace."""
    if backend.is_closed:
        return CLOSED
    name = backend.ip
    for service in parse_service_addresses([name]):
        name = (
            service.service
            if service.namespace == namespace
            else f"{service.service}.{service.namespace}"
        )
    scheme = "" if backend.method == "http" else tables.format_scheme(backend)
    port = "?" if backend.port == UNKNOWN_PORT else backend.port
    return f"{scheme}{name}:{port}"


def format_routes(host: Resource) -> list[str]:
    """Return each path of a host with its backend, such as `/ → shop:80`."""
    return [_format_route(backend, host) for backend in host.shown_backends]


def _format_route(backend: Backend, host: Resource) -> str:
    line = (
        f"{'' if host.port else f'{format_path(backend)} '}→"
        f" {format_address(backend, host.namespace)}"
    )
    if backend.rewrite or backend.rewrite_type:
        new = backend.rewrite or "/"
        # For a Prefix, pic itself has added the group that keeps the rest of the path.
        if not is_written_as_regex(backend.path, backend.match):
            new = new.removesuffix("$1") or "/"
        line += f", rewritten to {new}"
    if (check := backend.health) and check.enabled:
        line += f", health check {check.path if check.mode == 'http' else check.mode}"
    return line


def describe_ways_in(host: Resource) -> Iterator[str]:
    """Yield how visitors log in at a host, and who may, where its access alone does not say it."""
    access = host.spec.access
    if host.port:
        yield "A port has no login."
    if access.credentials:
        # Any one method lets a visitor in, so a password must not look like the only one.
        methods = [
            *(["sso"] if host.spec.http.sso else []),
            *(CREDENTIALS[credential] for credential in access.credentials),
        ]
        yield f"login with: {' or '.join(methods)}"
    for title, values in (
        ("roles", access.roles),
        ("users", access.users),
        ("whitelist", access.emails),
    ):
        if values:
            yield f"{title}: {groups.format_first_names(values)}"
    if access.rules:
        yield f"rules: {groups.format_first_names([str(rule) for rule in access.rules])}"


def format_field_name(path: str, kind: HostKind = OF_OPERATOR) -> str:
    """Return the path of a field as the author of an Ingress knows it, such as `block-access`."""
    if path == field_paths.SITE_NAME:
        return kind.tunnel
    backend = field_paths.parse_backend_field(path)
    if backend is None:
        return _NAMES.get(path) or field_paths.strip_section(path)
    if backend.key is None:
        return "backends"
    if backend.position:
        return f"{_format_backend_field(backend.key)} (backend {backend.position + 1})"
    return _format_backend_field(backend.key)


def _format_backend_field(key: str) -> str:
    return _BACKEND_FIELD_NAMES.get(key) or key.replace("healthCheck", "health check").replace(
        ".", " "
    )


def _list_implied_fields(update: Update) -> Iterator[str]:
    """Yield the fields whose change follows from the old and the new access of a host."""
    sides = (update.live.policy, update.resource.policy)
    levels = {policy.level for policy in sides}
    has_other_login = any(policy.credentials or policy.emails for policy in sides)
    if levels == {AccessLevel.PUBLIC, AccessLevel.LOGIN} and not has_other_login:
        yield field_paths.SSO
    if AccessLevel.BLOCKED in levels and levels - {AccessLevel.BLOCKED, AccessLevel.OFF}:
        yield field_paths.BLOCK_ACCESS


def describe_differences(update: Update) -> list[str]:
    """Return a line for each difference in the update of a host, besides its access."""
    implied = set(_list_implied_fields(update))
    fields = [change for change in tables.list_field_changes(update) if change.path not in implied]
    of_backends = [change for change in fields if field_paths.is_backend(change.path)]
    of_object = [change for change in fields if field_paths.is_metadata(change.path)]
    others = [change for change in fields if change not in of_backends and change not in of_object]
    return [
        *([_describe_source_change(update)] if of_object or update.source_move else []),
        *(format_named_change(change, update.live.kind) for change in others),
        # A difference that the short form hides, such as a priority, is shown as it is.
        *(
            list(_describe_backend_changes(update, of_backends))
            or map(format_field_change, of_backends)
        ),
    ]


def _describe_source_change(update: Update) -> str:
    old, new = describe_source(update.live), describe_source(update.resource)
    if update.source_move or old != new:
        return f"source: {update.source_move or f'{old} → {new}'}"
    return "The labels or owner references of this host are updated."


def format_named_change(change: FieldChange, kind: HostKind) -> str:
    """Return a field that changed, by the name that the author of an Ingress knows."""
    return format_field_change(change, format_field_name(change.path, kind))


def _describe_backend_changes(update: Update, fields: Sequence[FieldChange]) -> Iterator[str]:
    host = update.resource
    old = update.live.spec.targets
    if update.live.routing.is_read:
        yield from describe_path_changes(host, old, fields)
    elif any(field_paths.parse_backend_field(change.path) for change in fields):
        # The list of Pangolin shows only addresses, so the old paths are unknown.
        before, after = (
            ", ".join(_format_bare_address(backend, host) for backend in side) or ABSENT
            for side in (old, host.spec.targets)
        )
        yield f"backend: {before} → {after}"


def describe_path_changes(
    host: Resource, old: Sequence[Backend], fields: Sequence[FieldChange]
) -> Iterator[str]:
    """Yield how the paths of a host differ from the `old` ones, given the changed `fields`."""
    new = host.spec.targets
    parts = [
        (found, change)
        for change in fields
        if (found := field_paths.parse_backend_field(change.path))
    ]
    if not parts:
        return
    yield from _describe_narrowed_prefixes(old, new)
    if len(old) != len(new) or any(found.key is None for found, _ in parts):
        yield from _describe_replaced_routes(host, old, new)
        if align_backends(new, old) != old:
            yield "The backends are put in another order."
    else:
        old = align_backends(new, old)
        for index in dict.fromkeys(found.position for found, _ in parts):
            yield from _describe_route_change(host, old[index], new[index])
        for found, change in parts:
            if found.key and found.key not in _ROUTING:
                name = _format_backend_field(found.key) + _format_path_suffix(
                    host, new[found.position]
                )
                yield format_field_change(FieldChange(name, change.old, change.new))


def _describe_narrowed_prefixes(old: Sequence[Backend], new: Sequence[Backend]) -> Iterator[str]:
    """Yield a line for each prefix of Pangolin's that becomes the Prefix of an Ingress.

    Both are shown as `/api`, but only Pangolin's also matches `/apix`.
    """
    prefixes = {backend.path for backend in old if backend.match == MatchType.PREFIX}
    for shown in dict.fromkeys(
        format_path(backend) for backend in new if backend.match == MatchType.REGEX
    ):
        if shown in prefixes and not shown.endswith("/"):
            yield f"path {shown} no longer matches paths such as {shown}x"


def _format_bare_address(backend: Backend, host: Resource) -> str:
    return format_address(Backend(backend.ip, backend.port), host.namespace)


def _format_path_suffix(host: Resource, backend: Backend) -> str:
    return f" of {format_path(backend)}" if len(host.spec.targets) > 1 and not host.port else ""


def _describe_replaced_routes(
    host: Resource, old: Sequence[Backend], new: Sequence[Backend]
) -> Iterator[str]:
    before, after = ([_format_route(backend, host) for backend in side] for side in (old, new))
    yield from (f"removed: {route}" for route in before if route not in after)
    yield from (f"added: {route}" for route in after if route not in before)


def _describe_route_change(host: Resource, old: Backend, new: Backend) -> Iterator[str]:
    before, after = format_address(old, host.namespace), format_address(new, host.namespace)
    has_closed_side = old.is_closed or new.is_closed
    if old.ip != new.ip and not (has_closed_side or parse_service_addresses([old.ip])):
        # Beside another address, the short name of a Service would read as a bare host name.
        after = after.replace(_format_bare_address(new, host), f"{new.ip}:{new.port}")
    if format_path(old) != format_path(new) and before != after:
        yield from _describe_replaced_routes(host, [old], [new])
    elif format_path(old) != format_path(new):
        yield f"path: {format_path(old)} → {format_path(new)}"
    elif before != after:
        yield f"backend{_format_path_suffix(host, new)}: {before} → {after}"
    elif old.ip != new.ip:
        yield f"backend{_format_path_suffix(host, new)}: {old.ip} → {new.ip}"


def format_field_change(field: FieldChange, title: str = "") -> str:
    """Return a field that changed with both of its values. A title stands for its path."""
    if field == UNKNOWN_ACCESS:
        return "pic could not read who may open this host, so it cannot tell whether that changes"
    name, old, new = tables.describe_field_change(field)
    if title and name == field.path:
        name = title
    return f"{name}: {format_visible_value(old)} → {format_visible_value(new)}"


def format_visible_value(field: object) -> str:
    """Return the value of a field as one safe line."""
    value = tables.format_value(field)
    return ABSENT if value is None else make_visible(value)
