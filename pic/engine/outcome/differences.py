"""Says how a host differs between two states of a stack, for a reader of the history."""

from dataclasses import dataclass, replace

from pic.backend.state import StackState
from pic.core.json_values import as_map
from pic.model import field_paths
from pic.model.resources import FieldChange
from pic.model.spec import Spec
from pic.planning.spec_comparison import align_backends, find_spec_changes, find_unequal_fields
from pic.snapshot import register

# A state knows roles and users only by their ids, which a spec has behind this sign.
_BY_ID = "#"


@dataclass(frozen=True, slots=True)
class Side:
    """A host as one deployment has declared it."""

    host: str
    spec: Spec
    state: StackState


def compare_host(old: Side, new: Side) -> tuple[FieldChange, ...]:
    """Return the fields that were added, changed or removed."""
    before, after = _make_readable_spec(old), _make_readable_spec(new)
    # Both comparisons must give a backend the same number.
    before = replace(before, targets=align_backends(after.targets, before.targets))
    # A comparison covers only the fields of its first side, so removed fields need a second.
    found = {change.path: change for change in find_spec_changes(after, before)}
    for change in find_spec_changes(before, after):
        found.setdefault(change.path, FieldChange(change.path, change.new, change.old))
    return tuple(found.values()) or _compare_backends(old, new)


def _compare_backends(old: Side, new: Side) -> tuple[FieldChange, ...]:
    """Return the changes in backend fields that a spec of the history lacks, such as the site."""
    before, after = (side.state.resources[side.host].inputs.get("targets") for side in (old, new))
    found = {
        path: (was, now)
        for path, (was, now) in find_unequal_fields(before, after, field_paths.BACKENDS)
    }
    found |= {
        path: (was, now)
        for path, (now, was) in find_unequal_fields(after, before, field_paths.BACKENDS)
    }
    return tuple(FieldChange(path, *values) for path, values in found.items())


def _make_readable_spec(side: Side) -> Spec:
    """Return a spec with the names of its roles. An empty list only ends a part, so it is none."""
    access = side.spec.access.in_force
    if access.roles:
        names = _find_role_names(side)
        roles = (names.get(role) or _format_member_id(role) for role in access.roles)
        access = replace(access, roles=tuple(sorted(roles)))
    if access.users:
        access = replace(access, users=tuple(map(_format_member_id, access.users)))
    return replace(side.spec, access=access)


def _format_member_id(member: str) -> str:
    return f"id {member.removeprefix(_BY_ID)}" if member.startswith(_BY_ID) else member


def _find_role_names(side: Side) -> dict[str, str]:
    """Return the names that the roles of a host had then, by the register in the same state."""
    # To decode the entries of all hosts would take long for a large stack.
    own = (
        {
            **config_map,
            "data": {
                key: data[key]
                for key in data
                if key == side.host or key not in side.state.resources
            },
        }
        for config_map in side.state.config_maps
        if (data := as_map(config_map.get("data"), "data"))
    )
    entries = (
        stack_register.hosts.get(side.host) for stack_register in register.read(own).values()
    )
    return {
        f"{_BY_ID}{number}": name
        for entry in filter(None, entries)
        for number, name in zip(entry.role_ids, entry.access.roles or (), strict=False)
    }
