"""Finds the neighbours of a stack by namespaces: other stacks whose register stands for them.

A run reads neither their objects outside its namespaces nor all entries of their registers, so its
cost does not grow with their hosts. Whatever is in doubt is no neighbour, and is read. No I/O.
"""

from collections.abc import Iterable, Mapping
from dataclasses import replace

from pic.core.json_values import Raw
from pic.model import names
from pic.settings.kinds import CONFIG_MAP
from pic.settings.parse import Settings
from pic.settings.stack_file import PROJECT, shorten_stack_name
from pic.snapshot import register
from pic.snapshot.assemble import RawSnapshot


def are_possible(settings: Settings) -> bool:
    """Say whether a stack can have neighbours; without an id it could take itself for one."""
    return bool(settings.namespaces and settings.stack_id)


def find(config_maps: Iterable[Raw], settings: Settings) -> dict[str, str]:
    """Return the id of each neighbour, by its stack label.

    A register with our label and another id counts too, since the guard refuses such a run.
    """
    if not are_possible(settings):
        return {}
    earlier = names.make_label_value(f"{PROJECT}.{shorten_stack_name(settings.adopt_from)}")
    return {
        stack: stack_id
        for stack, stack_id in sorted(
            register.find_complete_registers(config_maps, settings.cluster_id).items()
        )
        if stack != earlier and stack_id != settings.stack_id
        # It becomes a part of a selector, and someone may have edited it.
        if names.make_label_value(stack_id) == stack_id
    }


def with_neighbours(raw: RawSnapshot, settings: Settings) -> RawSnapshot:
    """Return a raw snapshot that names its neighbours."""
    return replace(raw, neighbours=frozenset(find(raw.objects.get(CONFIG_MAP, ()), settings)))


def build_selectors(neighbours: Mapping[str, str]) -> tuple[str, str]:
    """Return the label selectors that together select each object that no neighbour has made.

    Label and id must both be a neighbour's: a namesake may have its register elsewhere, and a copy
    of a stack file has the same id.
    """
    stacks = ",".join(neighbours)
    ids = ",".join(sorted(set(neighbours.values())))
    return (
        f"{names.STACK_LABEL} notin ({stacks})",
        f"{names.STACK_LABEL} in ({stacks}),{names.STACK_ID_LABEL} notin ({ids})",
    )


def is_left_out(body: Raw, neighbours: Mapping[str, str], settings: Settings) -> bool:
    """Say whether neither `build_selectors` nor `pic:namespaces` cover a PangolinResource."""
    match body.get("metadata"):
        case {
            "namespace": namespace,
            "labels": {names.STACK_LABEL: str(stack), names.STACK_ID_LABEL: stack_id},
        }:
            is_theirs = stack in neighbours and stack_id in neighbours.values()
            return is_theirs and namespace not in settings.namespaces
        case _:
            return False
