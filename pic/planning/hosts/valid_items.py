"""Reads an invalid or misspelt list of a waiting host item by item. No I/O.

An empty list adds nobody, and neither does an unreadable item. But an item that still contains an
old entry, as after a missing comma, keeps that entry. `narrowing` uses the result only to take
visitors off a host.
"""

import json
from collections.abc import Callable, Sequence
from dataclasses import replace

from pic.model.access_control.access import AccessRule
from pic.model.access_control.policy import MEMBERS, AccessPolicy, Part
from pic.model.access_control.widening import list_common_members
from pic.model.ingress import Ingress
from pic.model.register import HostEntry, hash_source
from pic.planning.sources import access_values, annotations
from pic.planning.sources.keys import PASSING, PREFIX

# No annotation can say "nobody". No host has this name, so narrowing leaves no member.
_NOBODY = "nobody@pic.invalid"


def with_valid_items(
    sources: Sequence[Ingress],
    entry: HostEntry,
    old: AccessPolicy,
    is_supported: Callable[[AccessRule], bool],
) -> list[Ingress]:
    """Return sources in which each list that their host has is valid, and under its right key.

    Args:
        sources: The Ingresses, routes and Gateways of the host.
        entry: Says which annotations each source had when the host was last deployed.
        old: The present access of the host.
        is_supported: Says whether Pangolin has the kind of a rule.
    """
    # A public host is blocked instead. A rule from a broken list would outlast the correction.
    if not (old.has_login or old.rules):
        return list(sources)
    keys = [hash_source(source.about) for source in sources]
    deployed = [set(entry.recorded_sources.get(key, ())) for key in keys]
    of_all = set().union(*deployed)
    return [
        _correct_lists(source, of_all - own, old, is_supported)
        for source, own in zip(sources, deployed, strict=True)
    ]


def _correct_lists(
    source: Ingress,
    of_others: set[str],
    old: AccessPolicy,
    is_supported: Callable[[AccessRule], bool],
) -> Ingress:
    """Return one source with valid lists. `of_others` has those that only other sources had."""
    parts = [part for part in (*MEMBERS, Part.EMAILS) if getattr(old, part)]
    parts_by_name = {PASSING[part]: part for part in (*parts, Part.RULES)}
    values = dict(source.annotations)
    for alike in annotations.find_look_alikes(source.annotations):
        is_list = alike.name in parts_by_name and annotations.may_be_meant(alike)
        if is_list and f"{PREFIX}{alike.name}" not in values:
            values[f"{PREFIX}{alike.name}"] = values.pop(alike.key)
    options = annotations.read(values)
    invalid = set(options.invalid)
    if not all(map(is_supported, options.access.rules or ())):
        invalid.add(PASSING[Part.RULES])
    for name in invalid.intersection(parts_by_name):
        text = values[f"{PREFIX}{name}"] or ""
        if len(text) > annotations.LONGEST_LIST:
            continue
        items = _list_valid_items(parts_by_name[name], text.strip(), old, is_supported)
        # A list without any name takes nobody off the list of another source.
        if items != [_NOBODY] or name not in of_others:
            values[f"{PREFIX}{name}"] = json.dumps(items, ensure_ascii=False)
    return replace(source, annotations=values)


def _list_valid_items(
    part: Part, text: str, old: AccessPolicy, is_supported: Callable[[AccessRule], bool]
) -> list[str]:
    if part is Part.RULES:
        rules = access_values.salvage_rules(text, old.rules)
        return [rule.for_annotation for rule in rules if is_supported(rule)]
    old_names = getattr(old, part)
    names = access_values.salvage_names(text, old_names, are_emails=part is Part.EMAILS)
    if part is Part.EMAILS:
        # The whole list may be longer than Pangolin allows.
        names = list_common_members([names, old_names])
    return list(names) or [_NOBODY]
