"""Reads the annotations of a route, with those of its Gateway as defaults.

A route can override a default, but it cannot let anyone pass whom its Gateway keeps out.
"""

from collections.abc import Iterable
from dataclasses import replace

from pic.model.ingress import Ingress
from pic.model.notices import Reason
from pic.planning.hosts import access_merge
from pic.planning.hosts.claims import Claim
from pic.planning.hosts.gateway.attachment import Door
from pic.planning.notice_log import Problem
from pic.planning.sources import annotations
from pic.planning.sources.annotations import PREFIX, IngressOptions
from pic.planning.sources.foreign import notices as foreign_notices
from pic.planning.sources.foreign import reading
from pic.planning.sources.selection import options_of
from pic.settings.parse import ForeignProtection, Settings


def of(gateway: Ingress) -> dict[str, str | None]:
    """Return the annotations of a Gateway that are ours, or were meant to be."""
    return {
        key: value
        for key, value in gateway.annotations.items()
        if key.startswith(PREFIX) or annotations.LOOK_ALIKES.meant(key)
    }


def options(route: Ingress, inherited: IngressOptions, settings: Settings) -> IngressOptions:
    """Return what a route asks for.

    Args:
        route: With the defaults among its annotations.
        inherited: What the Gateway alone asks for.
        settings: The settings of the stack.
    """
    own = options_of(route, settings)
    if inherited is annotations.NO_OPTIONS:
        return own
    strict = replace(
        own,
        sso=own.sso or inherited.sso,
        block_access=own.block_access or inherited.block_access,
        access=access_merge.merged([Claim("", route, it) for it in (own, inherited)]),
        unusable=own.unusable or inherited.unusable,
    )
    message = "its annotations would let more visitors pass than those of its Gateway, which win"
    conflict = [Problem(Reason.ANNOTATION_CONFLICT, message)] if strict != own else []
    return replace(strict, problems=(*own.problems, *inherited.problems, *conflict))


def passing_by(
    own: IngressOptions, route: Ingress, doors: Iterable[Door], settings: Settings
) -> IngressOptions:
    """Add what protects a route only at its Gateway, which requests of Pangolin do not pass."""
    ignoring = settings.foreign_protection is ForeignProtection.IGNORE
    if ignoring or foreign_notices.is_decided(own, route.annotations):
        return own
    lost = {policy for policy, _ in route.policies}
    for door in doors:
        for head in (door.gateway.head, door.parent):
            lost |= {it for it, section in head.policies if section in ("", door.listener.name)}
            keys = foreign_notices.protecting(reading.read(head.annotations), own, {})
            lost |= {f"{key} on {head.about.title}" for key in keys if not key.startswith(PREFIX)}
    return replace(own, unguarded=(*own.unguarded, *sorted(lost))) if lost else own
