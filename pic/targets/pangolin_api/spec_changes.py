"""Compares a planned spec with that of a resource in Pangolin, as far as pic has read it."""

from collections.abc import Iterator
from dataclasses import fields, replace
from operator import attrgetter
from typing import Any

from pic.core.json_values import Raw, as_list, as_map
from pic.model import field_paths, serialise
from pic.model.access_control.access import as_json
from pic.model.backends import Backend
from pic.model.resources import FieldChange
from pic.model.serialise import Json
from pic.model.spec import HttpConfig, Spec
from pic.planning.spec_comparison import (
    align_backends,
    find_unequal_fields,
    serialise_for_comparison,
)
from pic.targets.pangolin_api.client import naming

_ADDRESS = attrgetter("ip", "port")
_BASE_DOMAIN: dict[str, Any] = dict.fromkeys(("domain_name", "domain_id", "subdomain"))
# The fields that Pangolin's list of resources shows, besides the addresses of the backends.
_LISTED_FIELDS = attrgetter(
    *(
        field.name
        for field in fields(Spec)
        if field.name not in ("protocol", "http", "targets", "access")
    ),
    *(f"http.{field.name}" for field in fields(HttpConfig) if field.name not in _BASE_DOMAIN),
)


def compare_specs(planned: Spec, live: Spec, *, listed_only: bool) -> Iterator[FieldChange]:
    """Yield the planned fields whose live value differs.

    Args:
        planned: The spec in the plan.
        live: The spec of the resource in Pangolin.
        listed_only: Whether pic knows only the fields of `live` that Pangolin's list shows.
    """
    # A name from the dashboard stays. Only the marks that pic adds to it have to go.
    if live.name and live.name != planned.name:
        planned = replace(planned, name=naming.strip_marks(live.name))
    # Pangolin has a site only for each backend.
    if not (planned.targets or live.targets):
        planned = replace(planned, tunnel=live.tunnel)
    if (listed_only and _agrees_with_list(planned, live)) or planned == live:
        return
    new = _make_comparable(planned, listed_only=listed_only)
    old = _make_comparable(live, listed_only=listed_only)
    old = replace(old, targets=align_backends(new.targets, old.targets))
    if replace(new, access=new.access.with_defaults(old.access)) == old:
        return
    absent = _build_null_backend_fields((*new.targets, *old.targets))
    view = _serialise_spec(new, absent)
    if any(backend.health and backend.health.port for backend in old.targets):
        view["targets"] = [*map(_with_check_port, as_list(view.get("targets"), "targets"))]
    for path, (value, found) in find_unequal_fields(
        view, _serialise_spec(old, absent), field_paths.SPEC
    ):
        yield FieldChange(path, found, value)


def _agrees_with_list(planned: Spec, live: Spec) -> bool:
    """Return True if the fields in Pangolin's list of resources certainly match the planned spec.

    This is a fast check for unchanged hosts. After False, the caller compares field by field.
    """
    return (
        _LISTED_FIELDS(planned) == _LISTED_FIELDS(live)
        and planned.access.with_defaults(live.access) == live.access
        and sorted(map(_ADDRESS, planned.targets)) == sorted(map(_ADDRESS, live.targets))
    )


def _make_comparable(spec: Spec, *, listed_only: bool) -> Spec:
    """Return a copy of a spec without the fields that must not count as differences.

    The base domain is left out, because both specs are for the same host name.
    """
    backends = spec.targets
    access = spec.access
    if listed_only:
        # The list of Pangolin shows the addresses alone. The register knows the rest.
        backends = tuple(Backend(ip, port) for ip, port in sorted(map(_ADDRESS, backends)))
    else:
        access = replace(access, checked=None)  # each backend has its own health check
    http = replace(spec.http, **_BASE_DOMAIN)
    return replace(spec, protocol=None, http=http, targets=backends, access=access)


def _build_null_backend_fields(backends: tuple[Backend, ...]) -> Json:
    """Return the keys to set to null in each backend that lacks them.

    Only the planned keys are compared, so the removal of a priority, a rewrite or a health check
    shows only if the planned backend has its key. A plan removes a health check by switching it
    off, and the JSON of a backend leaves out a check that is off.
    """
    absent: Json = {}
    if any(backend.priority and not backend.path for backend in backends):
        absent.update(priority=None)
    if any(backend.rewrite for backend in backends):
        absent.update(rewritePath=None, rewritePathType=None)
    if any(backend.health and not backend.health.enabled for backend in backends):
        absent.update(healthCheck=None)
    return absent


def _with_check_port(backend: object) -> Raw:
    """Return a planned backend as JSON, in which a check without a port has null for it.

    Such a check uses the port of its backend, whereas a missing interval or status is not pic's.
    """
    row = as_map(backend, "a target")
    check = as_map(row.get("healthCheck"), "healthCheck")
    return {**row, "healthCheck": {"port": None, **check}} if check else row


def _serialise_spec(spec: Spec, absent: Json) -> Json:
    """Return a spec as JSON with its access settings. `absent` has defaults for its backends."""
    view = serialise_for_comparison(spec)
    if "targets" in view:
        view["targets"] = [
            {"path": None, **absent, **serialise.dump_backend(backend)} for backend in spec.targets
        ]
    # Empty access settings stay in the JSON, because they ask to delete the live value.
    return {**view, "access": as_json(spec.access)}
