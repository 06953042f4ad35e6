"""Compares the planned spec of a host with its live spec, field by field."""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import fields, replace
from operator import attrgetter
from typing import TypeGuard

from pic.model import field_paths, serialise
from pic.model.backends import Backend
from pic.model.resources import FieldChange
from pic.model.serialise import Json
from pic.model.spec import Spec
from pic.planning.sources.paths import format_as_written, strip_added_groups

_FIELDS_EXCEPT_BACKENDS = attrgetter(
    *(spec_field.name for spec_field in fields(Spec) if spec_field.name != "targets")
)
_BACKEND_FIELDS = attrgetter(*(backend_field.name for backend_field in fields(Backend)))


def _format_path_as_written(backend: Backend) -> str:
    return format_as_written(backend.path and strip_added_groups(backend.path), backend.match)


# The values that two backends must share to count as one, the strongest sign first.
_PAIRING: tuple[Callable[[Backend], object], ...] = (
    attrgetter("path", "match", "ip", "port"),
    attrgetter("path", "match"),
    _format_path_as_written,  # pic writes a Prefix as an expression, and the dashboard does not
    attrgetter("ip", "port"),
    lambda _: None,
)


def align_backends(new: Sequence[Backend], old: Sequence[Backend]) -> tuple[Backend, ...]:
    """Return the old backends in such an order that each has the place of its new form.

    Priorities and addresses decide the order of both lists, so a place says nothing about which
    backend it is. Lists of different lengths are compared as a whole, and keep their order.
    """
    if len(new) != len(old):
        return tuple(old)
    found: dict[int, Backend] = {}
    rest = dict(enumerate(old))
    for key in _PAIRING:
        keys = {place: key(backend) for place, backend in enumerate(new) if place not in found}
        # A backend that fits its own place stays there, so pairing twice changes nothing.
        for place, wanted in keys.items():
            if place in rest and key(rest[place]) == wanted:
                found[place] = rest.pop(place)
        free: defaultdict[object, list[int]] = defaultdict(list)
        for place, backend in rest.items():
            free[key(backend)].append(place)
        for place, wanted in keys.items():
            if place not in found and free[wanted]:
                found[place] = rest.pop(free[wanted].pop(0))
    return tuple(found[place] for place in range(len(new)))


def serialise_for_comparison(spec: Spec) -> Json:
    """Return a spec as JSON, with an explicit `path: None` in each backend that has no path.

    Only the planned keys are compared. Without that key, a backend that loses its path, and so
    serves the whole host, would look unchanged.
    """
    view = serialise.dump_spec(spec)
    if "targets" in view:
        view["targets"] = [
            {"path": None, **serialise.dump_backend(backend)} for backend in spec.targets
        ]
    return view


def specs_agree(planned: Spec, live: Spec) -> bool:
    """Return True if the live spec certainly matches the planned spec.

    This is a fast check for unchanged hosts. After False, the caller compares field by field.
    """
    return (
        _FIELDS_EXCEPT_BACKENDS(planned) == _FIELDS_EXCEPT_BACKENDS(live)
        and len(planned.targets) == len(live.targets)
        and all(map(_backend_agrees, planned.targets, live.targets, strict=True))
    )


def _backend_agrees(planned: Backend, live: Backend) -> bool:
    """Say whether a live backend has the planned path, and every other value that the plan sets."""
    # The CRD fills in defaults, such as the priority of a backend of the whole host.
    for new, old in zip(_BACKEND_FIELDS(planned), _BACKEND_FIELDS(live), strict=True):
        if new is not None and new != old:
            return False
    return planned.path == live.path


def find_unequal_fields(
    new: object, old: object, path: str
) -> Iterator[tuple[str, tuple[object, object]]]:
    """Yield the path of each planned field that differs, with its planned and its live value.

    `new` is planned JSON, `old` is live JSON, and `path` says where both are, such as `spec`.
    """
    # The keys of the planned map decide. The live map also has the defaults of the CRD.
    if isinstance(new, Mapping):
        values = old if isinstance(old, Mapping) else {}
        for key, value in new.items():
            yield from find_unequal_fields(value, values.get(key), f"{path}.{key}")
    elif _is_list_of_mappings(new) and _is_list_of_mappings(old) and len(new) == len(old):
        for index, value in enumerate(new):
            yield from find_unequal_fields(value, old[index], f"{path}[{index}]")
    # The list of backends is atomic in the CRD: whoever applies it owns all of it, its length too.
    elif new != old:
        yield path, (new, old)


def _is_list_of_mappings(value: object) -> TypeGuard[list[Mapping[str, object]]]:
    return isinstance(value, list) and all(isinstance(member, Mapping) for member in value)


def find_spec_changes(new: Spec, old: Spec) -> Iterator[FieldChange]:
    """Yield each field that the new spec sets to another value than the old spec."""
    if specs_agree(new, old):
        return
    aligned = replace(old, targets=align_backends(new.targets, old.targets))
    planned = serialise_for_comparison(new)
    found = dict(find_unequal_fields(planned, serialise_for_comparison(aligned), field_paths.SPEC))
    if aligned.targets != old.targets and not any(map(field_paths.is_backend, found)):
        # A PangolinResource stores the order, so a run that changes only that still writes it.
        found[field_paths.BACKENDS] = (
            planned.get("targets"),
            serialise_for_comparison(old).get("targets"),
        )
    for path, (value, before) in found.items():
        yield FieldChange(path, before, value)
