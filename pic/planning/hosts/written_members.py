"""Finds the member for whom each name in one source's list of roles or users stands. No I/O."""

from collections.abc import Sequence

from pic.model.access_control.former_names import FormerName
from pic.model.access_control.policy import Part
from pic.model.ingress import Ingress
from pic.model.published import Members
from pic.planning.sources import annotations


def read_list(
    source: Ingress, part: Part, members: Members, former_names: Sequence[FormerName]
) -> dict[str, str | None]:
    """Return each written name with its member's present name; None if it fits nobody or several.

    Args:
        source: An Ingress, a route or a Gateway.
        part: The roles or the users.
        members: Those of the organisation, which pic must have listed.
        former_names: The former names that the host's plan follows.
    """
    options = annotations.read(source.annotations, source.labels, source.namespace)
    names = getattr(options.access, part) or ()
    found: dict[str, str | None] = {}
    for name in names:
        namesakes = members.list_namesakes(name, part)
        found[name] = namesakes[0] if len(namesakes) == 1 else None
    for former in former_names:
        if former.part is part:
            found |= dict.fromkeys(former.select_spellings(names), former.new)
    return found
