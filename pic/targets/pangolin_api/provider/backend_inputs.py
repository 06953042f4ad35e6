"""Converts the backends of a host to the Pulumi property `targets`, and back. No I/O."""

from collections.abc import Mapping
from dataclasses import replace

from pic.core.json_values import Raw, as_int, as_list, as_map, as_str
from pic.model import backends
from pic.model.backends import CHECK_OFF, Backend, HealthCheck
from pic.targets.pangolin_api.client import targets
from pic.targets.pangolin_api.client.model import Live

BACKENDS = "targets"
HEALTH = "healthCheck"
TYPE = "pangolin:index:Target"
_HEALTH_TYPE = "pangolin:index:HealthCheck"
_TEXT = {"type": "string"}
_FLAG = {"type": "boolean"}
_NUMBER = {"type": "integer"}
# The state sorts backends by their text, so the order of these properties must stay.
PROPERTIES: Mapping[str, Mapping[str, object]] = {
    "siteId": _NUMBER,
    "ip": _TEXT,
    "port": _NUMBER,
    "method": _TEXT,
    "enabled": _FLAG,
    "path": _TEXT,
    "pathMatchType": _TEXT,
    "priority": _NUMBER,
    "rewritePath": _TEXT,
    "rewritePathType": _TEXT,
    HEALTH: {"$ref": f"#/types/{_HEALTH_TYPE}"},
}
_REQUIRED = ("siteId", "ip", "port")
TYPES: Mapping[str, object] = {
    TYPE: {"type": "object", "properties": PROPERTIES, "required": [*_REQUIRED]},
    _HEALTH_TYPE: {
        "type": "object",
        "properties": {
            "enabled": _FLAG,
            **dict.fromkeys(("path", "mode"), _TEXT),
            **dict.fromkeys(("port", "interval", "status"), _NUMBER),
        },
    },
}


def encode(backend: Backend) -> dict[str, object]:
    """Return the properties of a backend that are set."""
    row = backends.serialise_route(backend)
    row.update(siteId=backend.site, enabled=backend.enabled)
    if backend.health:
        row[HEALTH] = _encode_health(backend.health)
    return {name: row[name] for name in PROPERTIES if name in row}


def decode(properties: Raw) -> tuple[Backend, ...]:
    """Return the backends in the properties of a resource.

    Raises:
        MalformedError: The list, a backend or a health check has the wrong type.
    """
    rows = (as_map(row, "a target") for row in as_list(properties.get(BACKENDS), BACKENDS))
    return tuple(map(_decode_backend, rows))


def _decode_backend(row: Raw) -> Backend:
    backend = backends.from_json(row, _decode_health(row.get(HEALTH)))
    return backend if backend.method else replace(backend, method="http")


def _encode_health(check: HealthCheck) -> Raw:
    if not check.enabled:
        return {"enabled": False}
    fields = {
        "enabled": True,
        "path": check.path,
        "port": check.port,
        "interval": check.interval,
        "mode": None if check.mode == "http" else check.mode,
        "status": check.status,
    }
    return {name: value for name, value in fields.items() if value is not None}


def _decode_health(value: object) -> HealthCheck | None:
    """Return the health check of a backend; None if pic leaves the live check as it is."""
    if value is None:
        return None
    row = as_map(value, "a health check")
    if row.get("enabled") not in (None, True):
        return CHECK_OFF
    port = as_int(row.get("port"))
    interval = as_int(row.get("interval"))
    status = as_int(row.get("status"))
    path = as_str(row.get("path")) or "/"
    mode = as_str(row.get("mode")) or "http"
    return HealthCheck(path=path, interval=interval, port=port, mode=mode, status=status)


def normalise(properties: Raw) -> list[dict[str, object]]:
    """Return the backends of a resource as the state stores them: sorted, with defaults unified."""
    return sorted(map(_normalise_backend, decode(properties)), key=repr)


def _normalise_backend(backend: Backend) -> dict[str, object]:
    """Return one backend as the state stores it, without required properties that are empty."""
    encoded = encode(backend)
    row = {name: value for name, value in encoded.items() if value or name not in _REQUIRED}
    # The priority comes last, and the default one is left out.
    if row.pop("priority", targets.DEFAULT_PRIORITY) != targets.DEFAULT_PRIORITY:
        row["priority"] = backend.priority
    return row


def with_removals(before: Raw, properties: Raw) -> Raw:
    """Return `properties`, changed to clear an expected HTTP status that is no longer declared.

    A health check without a status leaves the status that Pangolin has. So if the last deployment
    (`before`) set a status on any check, each check without one gets the status 0, which clears it.
    """
    if not any(backend.health and backend.health.status for backend in decode(before)):
        return properties
    return {
        **properties,
        BACKENDS: [encode(_with_explicit_status(backend)) for backend in decode(properties)],
    }


def _with_explicit_status(backend: Backend) -> Backend:
    """Return a backend whose health check, if it has one, says 0 in place of no status."""
    check = backend.health
    if not check:
        return backend
    return replace(backend, health=replace(check, status=check.status or 0))


def encode_live(live: Live, state: Raw) -> list[dict[str, object]]:
    """Return the backends of a live resource as properties.

    A backend gets its live health check only if the state has a check for that backend. pic does
    not manage the other checks, so they must not show as drift. Neither must a disabled backend
    that the state lacks.
    """
    managed_checks = {_make_identity_key(backend): backend.health for backend in decode(state)}
    rows = []
    for live_backend in live.targets:
        backend = _decode_backend({**live_backend.fields, HEALTH: None})
        if not backend.enabled and _make_identity_key(backend) not in managed_checks:
            continue
        managed_check = managed_checks.get(_make_identity_key(backend))
        health = _decode_live_health(live_backend.fields, managed_check) if managed_check else None
        rows.append(encode(replace(backend, health=health)))
    return rows


def _make_identity_key(backend: Backend) -> tuple[object, ...]:
    """Return the fields by which a live backend is matched with one in the state."""
    return backend.site, backend.ip, backend.port, backend.method, backend.path, backend.match


def _decode_live_health(row: Raw, asked: HealthCheck) -> HealthCheck:
    """Return the health check of a live backend, without the fields that `asked` leaves unset."""
    if not targets.is_checked(row):
        return CHECK_OFF
    check = targets.decode_health_check(row)
    interval = None if asked.interval is None else check.interval
    status = None if asked.status is None else check.status
    return replace(check, interval=interval, status=status)
