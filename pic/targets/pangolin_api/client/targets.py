"""Encodes, decodes and compares backends, which the Integration API calls targets. No I/O.

Every update of a backend restarts its connection, and a field that is not sent may be reset. So pic
sends a backend only if something differs, and then all of it, with the fields that others have set.

Fields that begin with `hc` belong to a backend's health check, which newt, the tunnel client, runs.
"""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace

from pic.core.json_values import Raw, as_int, as_str
from pic.model import backends
from pic.model.backends import CHECK_UNKNOWN, Backend, HealthCheck
from pic.targets.pangolin_api.client import check_requests
from pic.targets.pangolin_api.client.check_requests import Names
from pic.targets.pangolin_api.client.model import LiveBackend

DEFAULT_PRIORITY = 100  # with it, Pangolin decides by the kind of the path
DEFAULT_INTERVAL = 30  # seconds; Pangolin has no default, and runs no check without one
_DEFAULT_TIMEOUT = 5  # seconds, in newt
NOWHERE = "closed.invalid"  # no DNS has this name
_KEY = ("siteId", "ip", "port", "method", "path", "pathMatchType")
# The vital parts that a check passes on to the backend which replaces its own.
INHERITED_PARTS = ("headers", "TLS server name")


@dataclass(frozen=True, slots=True)
class BackendChanges:
    """The backends to create, update and delete, in this order.

    Attributes:
        creates: The bodies of new backends.
        updates: The ids of backends, with their whole bodies.
        deletes: The ids of backends.
        wait_for_health: Whether a backend that stays is in the proxy's pool only when it is
            healthy, and another one goes.
        renames: Updates that come before all of those. They only make the live health checks follow
            a change of the resource's Host header or TLS server name.
    """

    creates: tuple[Raw, ...] = ()
    updates: tuple[tuple[int, Raw], ...] = ()
    deletes: tuple[int, ...] = ()
    wait_for_health: bool = False
    renames: tuple[tuple[int, Raw], ...] = ()


def compute_changes(
    live: Sequence[LiveBackend],
    wanted: Sequence[Backend],
    fields: frozenset[str],
    names: Names | None = None,
) -> BackendChanges:
    """Return the changes from live backends to wanted ones.

    A backend whose address or path differs is another backend: the new one comes before the old one
    goes. There are two exceptions for what someone has made in the dashboard. A backend with a
    health check moves in place to a new path, port, site or Service of its namespace, and so keeps
    that check. A disabled backend stays.

    Args:
        live: The backends that Pangolin has.
        wanted: The backends as they should be.
        fields: The fields of a backend that this Pangolin has.
        names: The resource's Host header and TLS server name, as far as pic manages them.
    """
    names = names or {}
    renamed = _rename_checks(live, wanted, names)
    live = [LiveBackend(row.id, renamed.get(row.id, row.fields)) for row in live]
    # Of two equal backends, the one that serves goes on serving.
    unmatched = sorted(live, key=lambda row: not row.is_enabled)
    present = {_make_identity_key(row.fields) for row in live}
    staying = {_make_identity_key(_build_body(backend)) for backend in wanted}
    has_checks = False
    new_bodies: dict[Backend, Raw] = {}
    updates: list[tuple[int, Raw]] = []
    for backend in dict.fromkeys(wanted):
        body = _build_body(backend)
        match = None
        if _make_identity_key(body) in present:
            match = next((row for row in unmatched if _can_update_in_place(row.fields, body)), None)
        elif backend.health is None:
            match = _find_checked_predecessor(backend, unmatched, staying)
        live_fields: Raw = match.fields if match else {}
        # A body that does not mention the check leaves the live one as it is.
        has_checks |= bool(body.get("hcEnabled", live_fields.get("hcEnabled")))
        if body.get("hcEnabled") and not live_fields.get("hcInterval"):
            body = {"hcInterval": DEFAULT_INTERVAL, **body}
        if match is None:
            new_bodies[backend] = body
            continue
        unmatched.remove(match)
        body = _with_following_check(body, backend, live_fields)
        if _has_check(match.fields, backend.health):
            body = _build_body(replace(backend, health=None))
        if any(
            _get_normalised_field(match.fields, name) != (value or None)
            for name, value in body.items()
        ):
            body = {**_select_fields(match.fields, fields), **body}
            updates.append((match.id, _with_check_request(body, backend, match.fields, names)))
    unmatched = [row for row in unmatched if row.is_enabled]
    creates = [
        _with_check_request(body, backend, _find_earlier_check(backend, live, unmatched), names)
        for backend, body in new_bodies.items()
    ]
    deletes = tuple(row.id for row in unmatched)
    # Nothing replaces a path that is closed or dropped, so it need not wait for any check.
    serving = [backend for backend in wanted if not backend.is_closed]
    going_paths = {decode_backend(row.fields).path for row in unmatched}
    replaces = any(backend in new_bodies or backend.path in going_paths for backend in serving)
    return BackendChanges(
        creates=tuple(creates),
        updates=tuple(updates),
        deletes=deletes,
        wait_for_health=has_checks and bool(deletes) and replaces,
        renames=tuple((number, _select_fields(row, fields)) for number, row in renamed.items()),
    )


def _find_checked_predecessor(
    backend: Backend, rows: Iterable[LiveBackend], staying: Collection[tuple[object, ...]]
) -> LiveBackend | None:
    """Return the likest live backend with a health check that a new one continues, and would go."""
    by_likeness: dict[tuple[bool, ...], LiveBackend] = {}
    for row in rows:
        has_check = row.is_enabled and row.fields.get("hcEnabled") is True
        if has_check and _make_identity_key(row.fields) not in staying:
            old = decode_backend(row.fields)
            if continues_backend(backend, old):
                same = (
                    old.ip == backend.ip,
                    old.port == backend.port,
                    old.path == backend.path,
                    old.site == backend.site,
                )
                by_likeness.setdefault(same, row)
    return by_likeness[max(by_likeness)] if by_likeness else None


def continues_backend(new: Backend, old: Backend) -> bool:
    """Say whether a backend is an old one's Service at its port, or its path in that namespace."""
    is_same_place = new.path == old.path or (new.ip, new.port) == (old.ip, old.port)
    return is_same_place and check_requests.can_inherit_request(new, old)


def _with_following_check(body: Raw, backend: Backend, live: Raw) -> Raw:
    """Return a body with which a check from the dashboard stays at the backend's own address."""
    if backend.health is not None:
        return body
    own = (("hcHostname", "ip", backend.ip), ("hcPort", "port", backend.port))
    return {
        **body,
        **{name: new for name, key, new in own if live.get(name) == live.get(key) != new},
    }


def _select_fields(row: Raw, names: frozenset[str]) -> Raw:
    return {name: row[name] for name in names & row.keys()}


def _rename_checks(
    live: Sequence[LiveBackend], wanted: Sequence[Backend], names: Names
) -> dict[int, Raw]:
    """Return the new fields, by id, of each backend whose check must follow a change of `names`.

    That includes a backend which is about to go, because its successor inherits from it.
    """
    is_renamed = any(name.old != name.new for name in names.values())
    if not is_renamed or not any(backend.health for backend in wanted):
        return {}
    unmanaged = {
        _make_identity_key(_build_body(backend)) for backend in wanted if backend.health is None
    }
    renamed = {}
    for row in live:
        if is_checked(row.fields) and _make_identity_key(row.fields) not in unmanaged:
            fields = check_requests.with_visitor_request(row.fields, names)
            if fields != row.fields:
                renamed[row.id] = fields
    return renamed


def _find_earlier_check(
    backend: Backend, live: Sequence[LiveBackend], going: Sequence[LiveBackend]
) -> Raw:
    """Return the fields of the live backend whose check a new backend continues; empty for none.

    That is the most similar one which it replaces, or its copy on another site.
    """
    going_ids = {row.id for row in going}
    by_likeness: dict[tuple[bool, ...], Raw] = {}
    for row in (row for row in live if row.fields.get("hcEnabled") is True):
        old = decode_backend(row.fields)
        same = (old.path == backend.path, old.ip == backend.ip, old.port == backend.port)
        is_related = row.id in going_ids or all(same)
        if is_related and old.health and check_requests.can_inherit_request(backend, old):
            by_likeness.setdefault((*same, old.site == backend.site), row.fields)
    return by_likeness[max(by_likeness)] if by_likeness else {}


def _with_check_request(body: Raw, backend: Backend, earlier: Raw, names: Names) -> Raw:
    """Return a body whose check asks as the `earlier` one did, and as visitors do if it differs."""
    if not (backend.health and backend.health.enabled):
        return body
    body = check_requests.with_earlier_request(body, earlier)
    is_same_mode = (body.get("hcMode") == "tcp") == (earlier.get("hcMode") == "tcp")
    if is_same_mode and _has_check(earlier, backend.health):
        return body
    return check_requests.with_visitor_request(body, names)


def _has_check(fields: Raw, wanted: HealthCheck | None) -> bool:
    """Say whether a live backend runs the wanted check, so that pic need not write it.

    A check has parts that a plan cannot say, such as its host name, and writing it resets them.
    That matters most for a host whose change awaits approval, which is planned as it is read.
    """
    if wanted is None or not wanted.is_met_by(decode_backend(fields).health):
        return False
    # Pangolin never runs a check that lacks one of these.
    needed = ["hcHostname", "hcPort"]
    if fields.get("hcMode") != "tcp":
        needed += ["hcPath", "hcMethod"]
    return all(map(fields.get, needed))


def _can_update_in_place(fields: Raw, body: Raw) -> bool:
    """Say whether a live backend can become the wanted one while it serves.

    A new health check takes a backend out of the proxy's pool until the first response, so a
    checked backend is another one.
    """
    begins_check = body.get("hcEnabled") is True and fields.get("hcEnabled") is not True
    return _make_identity_key(fields) == _make_identity_key(body) and not begins_check


def _make_identity_key(fields: Raw) -> tuple[object, ...]:
    """Return the values that identify a backend: its site, address, method and path."""
    return tuple(_get_normalised_field(fields, name) for name in _KEY)


def _get_normalised_field(fields: Raw, name: str) -> object:
    # For Pangolin, an empty text or false is the same as null.
    return fields.get(name) or None


def _build_body(backend: Backend) -> Raw:
    """Return the body of a request. It names each unset field too, to reset the live one."""
    return {
        "siteId": backend.site,
        "enabled": backend.enabled,
        **dict.fromkeys(backends.ROUTE_KEYS),
        "priority": DEFAULT_PRIORITY,
        **backends.serialise_route(backend),
        **(_build_health_fields(backend, backend.health) if backend.health else {}),
    }


def decode_backend(fields: Raw) -> Backend:
    """Return the backend that Pangolin's fields describe."""
    # Pangolin strips a prefix with an empty replacement as it does with `/`, but not with null.
    if fields.get("rewritePathType") == "stripPrefix" and fields.get("rewritePath") == "":
        fields = {**fields, "rewritePath": "/"}
    if fields.get("hcEnabled") is not True:
        return backends.from_json(fields, None)
    return backends.from_json(
        fields, decode_health_check(fields) if is_checked(fields) else CHECK_UNKNOWN
    )


def decode_health_check(fields: Raw) -> HealthCheck:
    """Return the health check of a live backend for which `is_checked` is true."""
    checked_port = as_int(fields.get("hcPort"))
    interval = as_int(fields.get("hcInterval"))
    port = None if checked_port == as_int(fields.get("port")) else checked_port
    if _is_tcp_check(fields):
        return HealthCheck(interval=interval, port=port, mode="tcp")
    path = as_str(fields.get("hcPath")) or "/"
    status = as_int(fields.get("hcStatus"))
    return HealthCheck(path, interval, port, status=status)


def has_own_request(fields: Raw) -> bool:
    """Say whether a live check has a method, scheme or host name that pic would overwrite."""
    backend = decode_backend(fields)
    if not backend.health:
        return False
    body = _build_health_fields(backend, backend.health)
    names = ("hcHostname",) if _is_tcp_check(fields) else ("hcHostname", "hcScheme", "hcMethod")
    return any(_get_normalised_field(fields, name) not in (None, body[name]) for name in names)


def list_vital_check_parts(fields: Raw) -> list[str]:
    """Return the parts of a live check that no annotation can say, and without which it may fail.

    Pangolin takes a backend out of its pool if the check fails.
    """
    if not is_checked(fields):
        return []
    address = as_str(fields.get("ip")).lower()
    timeout = as_int(fields.get("hcTimeout")) or _DEFAULT_TIMEOUT
    parts = {
        "host name": as_str(fields.get("hcHostname")).lower() not in ("", address),
        "long timeout": timeout > _DEFAULT_TIMEOUT,
    }
    if fields.get("hcMode") != "tcp":
        scheme = "https" if fields.get("method") == "https" else "http"
        parts |= {
            "scheme": (as_str(fields.get("hcScheme")) or "http") != scheme,
            "method": as_str(fields.get("hcMethod")) not in ("", "GET", "HEAD"),
            "headers": fields.get("hcHeaders") not in (None, "", "[]", []),
            "TLS server name": bool(fields.get("hcTlsServerName")),
        }
    return [part for part, has_it in parts.items() if has_it]


def _build_health_fields(backend: Backend, health: HealthCheck) -> Raw:
    """Return the fields of a request that set the health check of a backend, or switch it off."""
    if not health.enabled:
        return {"hcEnabled": False}
    interval = {} if health.interval is None else {"hcInterval": health.interval}
    status = {} if health.status is None else {"hcStatus": health.status or None}
    port = health.port or backend.port
    if health.mode == "tcp":
        mode = "tcp"
    else:
        mode = _choose_check_mode(backend.method, on_own_port=port == backend.port)
    return {
        "hcEnabled": True,
        "hcPath": None if health.mode == "tcp" else health.path,
        "hcPort": port,
        "hcHostname": backend.ip,
        "hcScheme": "https" if backend.method == "https" else "http",
        "hcMode": mode,
        "hcMethod": "GET",
        **interval,
        **status,
    }


def _choose_check_mode(method: object, *, on_own_port: bool) -> str:
    """Return `http` if a check can ask a backend for a path, and `tcp` if it can only connect.

    `on_own_port` says whether the check uses the port that serves the backend's requests.
    """
    # newt asks by HTTP/1.1, which a backend of h2c need not speak.
    return "tcp" if method == "h2c" and on_own_port else "http"


def _is_tcp_check(fields: Raw) -> bool:
    """Say whether a live check was asked for as a TCP check.

    An HTTP check of an h2c backend is stored with the mode `tcp` too, but it keeps its path.
    """
    mode = _choose_check_mode(
        fields.get("method"), on_own_port=fields.get("hcPort") == fields.get("port")
    )
    return fields.get("hcMode") == "tcp" and not (mode == "tcp" and fields.get("hcPath"))


def are_in_pool(backend_rows: Iterable[Raw]) -> bool:
    """Say whether the proxy may use each backend on one site at least; another may be offline."""
    usable: dict[tuple[object, ...], bool] = {}
    for fields in backend_rows:
        if fields.get("enabled") is False:
            continue
        is_out = bool(fields.get("hcEnabled")) and fields.get("hcHealth") == "unhealthy"
        backend = _make_identity_key({**fields, "siteId": None})
        usable[backend] = usable.get(backend, False) or not is_out
    return all(usable.values())


def is_checked(fields: Raw) -> bool:
    """Say whether a live backend has a health check that can succeed."""
    possible_mode = _choose_check_mode(
        fields.get("method"), on_own_port=fields.get("hcPort") == fields.get("port")
    )
    is_possible = possible_mode == "http" or fields.get("hcMode") == "tcp"
    return fields.get("hcEnabled") is True and bool(fields.get("hcInterval")) and is_possible
