"""Lists the PangolinResources that the files of a branch add, change or remove.

pic plans PangolinResources from Ingresses. One in a file exposes its host as soon as kubectl
applies it, without a plan and without the guard, whatever labels it has.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from pic.core.json_values import MalformedError, Raw, as_str
from pic.model.backends import Backend
from pic.model.plan import OutsideChange, OutsideExposure
from pic.model.resources import LiveResource
from pic.settings.kinds import RESOURCE
from pic.snapshot import pangolin
from pic.snapshot.assemble import RawSnapshot, has_stack_label
from pic.snapshot.files import overlay
from pic.snapshot.loose import get_map

OVERWRITES = "pic or another stack created the live object"
PRETENDS = "it has the labels of pic"

# The CRD sets them in the live object where a file leaves them out.
DEFAULT_METHOD = "http"
DEFAULT_PRIORITY = 100

type _Bodies = Mapping[tuple[str, str], Raw]


def find_exposures(
    live: RawSnapshot, *, new: RawSnapshot, old: RawSnapshot, removed: RawSnapshot
) -> tuple[OutsideExposure, ...]:
    """Return a branch's changes of PangolinResources, sorted by host.

    Args:
        live: The cluster.
        new: The files of the branch.
        old: The same files on the target branch.
        removed: Files whose objects the branch deletes.
    """
    current, added, base, deleted = (
        overlay.index_by_key(raw, RESOURCE) for raw in (live, new, old, removed)
    )
    rows = [
        *_find_written_resources(current, added, base),
        *_find_removed_resources(current, added, {**deleted, **base}),
    ]
    return tuple(sorted(rows, key=lambda row: row.order))


def _find_written_resources(
    live: _Bodies, new: _Bodies, base: _Bodies
) -> Iterator[OutsideExposure]:
    for key, body in new.items():
        before = live.get(key, base.get(key))
        # An object that the target branch already has is not a change of this branch.
        same = (
            body == base[key] if key in base else before is not None and _matches_live(body, before)
        )
        if not same:
            change = OutsideChange.ADDED if before is None else OutsideChange.CHANGED
            yield _make_exposure(change, body, before, live.get(key))


def _find_removed_resources(live: _Bodies, new: _Bodies, old: _Bodies) -> Iterator[OutsideExposure]:
    for key in old.keys() - new.keys():
        body = live.get(key, old[key])
        yield _make_exposure(OutsideChange.REMOVED, body, body, live.get(key))


def _make_exposure(
    change: OutsideChange, body: Raw, before: Raw | None, live: Raw | None
) -> OutsideExposure:
    fields = get_map(body, "metadata")
    resource, problem = _parse_resource(body)
    return OutsideExposure(
        change,
        as_str(fields.get("namespace")),
        as_str(fields.get("name")),
        resource,
        _parse_resource(before)[0] if before else None,
        "; ".join(filter(None, (problem, _describe_label_conflict(body, live)))),
    )


def _parse_resource(body: Raw) -> tuple[LiveResource | None, str]:
    """Return a PangolinResource, or None and the reason why it cannot be read."""
    try:
        return pangolin.parse_live_resource(body), ""
    except MalformedError as error:
        return None, str(error)


def _describe_label_conflict(body: Raw, live: Raw | None) -> str:
    if live and has_stack_label(live):
        return OVERWRITES
    return PRETENDS if has_stack_label(body) else ""


def _matches_live(body: Raw, live: Raw) -> bool:
    """Return whether a file says the same as the live object, in which fields have defaults."""
    new, _ = _parse_resource(body)
    old, _ = _parse_resource(live)
    return (
        new is not None
        and old is not None
        and _select_reviewed_fields(new) == _select_reviewed_fields(old)
    )


def _select_reviewed_fields(resource: LiveResource) -> tuple[object, ...]:
    """Return the fields that a reviewer cares about, with the defaults that the CRD sets."""
    spec = resource.spec
    flags = spec.enabled is not False, bool(spec.http.sso), bool(spec.http.block_access)
    return resource.host, flags, spec.tunnel, tuple(map(_with_crd_defaults, spec.targets))


def _with_crd_defaults(backend: Backend) -> Backend:
    priority = DEFAULT_PRIORITY if backend.priority is None else backend.priority
    return replace(backend, method=backend.method or DEFAULT_METHOD, priority=priority)
