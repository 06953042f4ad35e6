"""Words why the guard holds the protection of a host."""

from collections.abc import Collection, Mapping

from pic.core.ingress import Ingress
from pic.core.model import Resource
from pic.planning import annotations, departures
from pic.planning.trail import Key


def unasked(resource: Resource, sources: Mapping[Key, Ingress], names: Collection[str]) -> str:
    """Return what the sources of a host say about some annotations, to end a sentence with.

    pic does not remember whether a route or its Gateway had asked, so it names both.
    """
    said = departures.unasked(resource, sources, names).text
    parents = {
        str(parent): None
        for owner in resource.owners
        if (source := sources.get(owner.about.key))
        and source.route
        and any(f"{annotations.PREFIX}{name}" not in source.annotations for name in names)
        for parent in source.route.parents
    }
    inherited = f", and inherits none from {', '.join(parents)}" if parents else ""
    return f": {said}{inherited}" if said else ""
