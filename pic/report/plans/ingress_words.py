"""Describes a host and its changes in the words of its Ingress, not in those of Pangolin."""

from collections.abc import Iterator, Sequence

from pic.core.text import visible
from pic.model import field_paths
from pic.model.access import CREDENTIALS
from pic.model.backends import UNKNOWN_PORT, Backend, MatchType
from pic.model.ingress import Owner, services_at
from pic.model.pass_through import OPTIONS
from pic.model.plan import UNKNOWN_ACCESS, FieldChange, LiveResource, Resource
from pic.model.policy import AccessLevel
from pic.planning.changes import Update, paired
from pic.planning.sources.paths import as_written
from pic.report.layout import groups
from pic.report.plans import tables

ABSENT = "(absent)"

_ROUTING = frozenset({"ip", "port", "method", "path", "pathMatchType", "priority"})
_NAMES = {
    field_paths.BLOCK_ACCESS: "block-access",
    field_paths.DOMAIN: "domain",
    field_paths.SITE_NAME: "tunnel",
    field_paths.SITE_NAMESPACE: "namespace of the tunnel",
    field_paths.of_access("emails"): "whitelist",
    field_paths.of_access("responseHeaders"): "response headers",
    field_paths.of_access("healthChecks"): "health checks",
    field_paths.MADE_BY: "managed by",
    **{field_paths.of_lock(credential): label for credential, label in CREDENTIALS.items()},
    **{field_paths.of_access(it.key): it.annotation for it in OPTIONS},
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


def source(host: Resource | LiveResource) -> str:
    """Return what a host comes from, such as `Ingress apps/shop`; else its namespace."""
    owners = host.owners or Owner.of_labels(host.namespace, host.labels)
    return sources(owners) or (host.namespace and f"namespace {host.namespace}")


def sources(owners: Sequence[Owner]) -> str:
    """Return the first owners, and how many more there are."""
    return groups.listed([it.about.title for it in owners])


def path(backend: Backend) -> str:
    """Return the path of a backend as an Ingress writes it, with its type unless it is a Prefix."""
    return as_written(backend.path, backend.match)


def address(backend: Backend, namespace: str) -> str:
    """Return the Service and the port of a backend, as seen from a namespace."""
    name = backend.ip
    for it in services_at([name]):
        name = it.service if it.namespace == namespace else f"{it.service}.{it.namespace}"
    scheme = "" if backend.method == "http" else tables.scheme(backend)
    port = "?" if backend.port == UNKNOWN_PORT else backend.port
    return f"{scheme}{name}:{port}"


def routes(host: Resource) -> list[str]:
    """Return each path of a host with its backend, such as `/ → shop:80`."""
    return [_route(it, host) for it in host.spec.targets]


def _route(backend: Backend, host: Resource) -> str:
    line = f"{'' if host.port else f'{path(backend)} '}→ {address(backend, host.namespace)}"
    if backend.rewrite or backend.rewrite_type:
        new = backend.rewrite or "/"
        # For a Prefix, pic itself has added the group that keeps the rest of the path.
        if not path(backend).endswith("(regex)"):
            new = new.removesuffix("$1") or "/"
        line += f", rewritten to {new}"
    if (check := backend.health) and check.enabled:
        line += f", health check {check.path if check.mode == 'http' else check.mode}"
    return line


def ways_in(host: Resource) -> Iterator[str]:
    """Yield how visitors log in at a host, and who may, where its access alone does not say it."""
    access = host.spec.access
    if host.port:
        yield "A port has no login."
    if access.credentials:
        # Any one method lets a visitor in, so a password must not look like the only one.
        methods = [
            *(["sso"] if host.spec.http.sso else []),
            *(CREDENTIALS[it] for it in access.credentials),
        ]
        yield f"login with: {' or '.join(methods)}"
    for title, values in (
        ("roles", access.roles),
        ("users", access.users),
        ("whitelist", access.emails),
    ):
        if values:
            yield f"{title}: {groups.listed(values)}"
    if access.rules:
        yield f"rules: {groups.listed([str(it) for it in access.rules])}"


def name_of(path: str) -> str:
    """Return the path of a field as the author of an Ingress knows it, such as `block-access`."""
    backend = field_paths.backend_field(path)
    if backend is None:
        return _NAMES.get(path) or field_paths.short(path)
    if backend.key is None:
        return "backends"
    if backend.position:
        return f"{_of_backend(backend.key)} (backend {backend.position + 1})"
    return _of_backend(backend.key)


def _of_backend(key: str) -> str:
    return _BACKEND_FIELD_NAMES.get(key) or key.replace("healthCheck", "health check").replace(
        ".", " "
    )


def _implied(update: Update) -> Iterator[str]:
    """Yield the fields whose change follows from the old and the new access of a host."""
    sides = (update.live.policy, update.resource.policy)
    levels = {it.level for it in sides}
    has_other_login = any(it.credentials or it.emails for it in sides)
    if levels == {AccessLevel.PUBLIC, AccessLevel.LOGIN} and not has_other_login:
        yield field_paths.SSO
    if AccessLevel.BLOCKED in levels and levels - {AccessLevel.BLOCKED, AccessLevel.OFF}:
        yield field_paths.BLOCK_ACCESS


def differences(update: Update) -> list[str]:
    """Return a line for each thing that changes about a host, besides its access."""
    implied = set(_implied(update))
    fields = [it for it in tables.all_fields(update) if it.path not in implied]
    of_backends = [it for it in fields if field_paths.is_backend(it.path)]
    of_object = [it for it in fields if field_paths.is_metadata(it.path)]
    others = [it for it in fields if it not in of_backends and it not in of_object]
    return [
        *([_new_source(update)] if of_object or update.source_move else []),
        *map(named, others),
        # A difference that the short form hides, such as a priority, is shown as it is.
        *(list(_backends(update, of_backends)) or map(field, of_backends)),
    ]


def _new_source(update: Update) -> str:
    old, new = source(update.live), source(update.resource)
    if update.source_move or old != new:
        return f"source: {update.source_move or f'{old} → {new}'}"
    return "The labels or owner references of this host are updated."


def named(change: FieldChange) -> str:
    """Return a field that changed, by the name that the author of an Ingress knows."""
    return field(change, name_of(change.path))


def _backends(update: Update, fields: Sequence[FieldChange]) -> Iterator[str]:
    host = update.resource
    old = update.live.spec.targets
    new = update.resource.spec.targets
    parts = [(found, it) for it in fields if (found := field_paths.backend_field(it.path))]
    if not parts:
        return
    if not update.live.routing.is_read:
        # The list of Pangolin shows only addresses, so the old paths are unknown.
        before, after = (", ".join(_bare(it, host) for it in side) or ABSENT for side in (old, new))
        yield f"backend: {before} → {after}"
        return
    yield from _narrowed_prefixes(old, new)
    if len(old) != len(new) or any(found.key is None for found, _ in parts):
        yield from _replaced(host, old, new)
        if paired(new, old) != old:
            yield "The backends are put in another order."
    else:
        old = paired(new, old)
        for index in dict.fromkeys(found.position for found, _ in parts):
            yield from _rerouted(host, old[index], new[index])
        for found, change in parts:
            if found.key and found.key not in _ROUTING:
                name = _of_backend(found.key) + _of(host, new[found.position])
                yield field(FieldChange(name, change.old, change.new))


def _narrowed_prefixes(old: Sequence[Backend], new: Sequence[Backend]) -> Iterator[str]:
    """Yield a line for each prefix of Pangolin's that becomes the Prefix of an Ingress.

    Both are shown as `/api`, but only Pangolin's also matches `/apix`.
    """
    prefixes = {it.path for it in old if it.match == MatchType.PREFIX}
    for shown in dict.fromkeys(path(it) for it in new if it.match == MatchType.REGEX):
        if shown in prefixes and not shown.endswith("/"):
            yield f"path {shown} no longer matches paths such as {shown}x"


def _bare(backend: Backend, host: Resource) -> str:
    return address(Backend(backend.ip, backend.port), host.namespace)


def _of(host: Resource, backend: Backend) -> str:
    return f" of {path(backend)}" if len(host.spec.targets) > 1 and not host.port else ""


def _replaced(host: Resource, old: Sequence[Backend], new: Sequence[Backend]) -> Iterator[str]:
    before, after = ([_route(it, host) for it in side] for side in (old, new))
    yield from (f"removed: {it}" for it in before if it not in after)
    yield from (f"added: {it}" for it in after if it not in before)


def _rerouted(host: Resource, old: Backend, new: Backend) -> Iterator[str]:
    before, after = address(old, host.namespace), address(new, host.namespace)
    if old.ip != new.ip and not services_at([old.ip]):
        # Beside another address, the short name of a Service would read as a bare host name.
        after = after.replace(_bare(new, host), f"{new.ip}:{new.port}")
    if path(old) != path(new) and before != after:
        yield from _replaced(host, [old], [new])
    elif path(old) != path(new):
        yield f"path: {path(old)} → {path(new)}"
    elif before != after:
        yield f"backend{_of(host, new)}: {before} → {after}"
    elif old.ip != new.ip:
        yield f"backend{_of(host, new)}: {old.ip} → {new.ip}"


def field(field: FieldChange, title: str = "") -> str:
    """Return a field that changed with both of its values. A title stands for its path."""
    if field == UNKNOWN_ACCESS:
        return "pic could not read who may open this host, so it cannot tell whether that changes"
    name, old, new = tables.worded(field)
    if title and name == field.path:
        name = title
    return f"{name}: {shown_value(old)} → {shown_value(new)}"


def shown_value(field: object) -> str:
    """Return the value of a field as one safe line."""
    value = tables.value(field)
    return ABSENT if value is None else visible(value)
