"""Says whom some sources admit without the ways in that pic cannot set. No I/O.

Any one way lets a visitor past a login. So a host that lacks a further way admits fewer visitors
than its sources do, and lacks no protection.
"""

import re
from collections.abc import Sequence
from dataclasses import replace

from pic.model.access_control.policy import (
    MEMBERS,
    OPEN,
    SECRETS,
    AccessPolicy,
    Part,
    has_only_denials,
)
from pic.model.ingress import Ingress
from pic.model.notices import Reason
from pic.planning.hosts import access_merge, written_access
from pic.planning.sources.annotations import IngressOptions
from pic.planning.sources.keys import IMPLY_SSO, PASSING, PREFIX

_PARTS_BY_NAME = {PASSING[part]: part for part in (*MEMBERS, Part.EMAILS, *SECRETS)}
_WAYS_IN = frozenset({Part.SSO, *IMPLY_SSO, *_PARTS_BY_NAME})
_REFUSING_ACTION = re.compile(r"\s(deny|pass)\s")


def compute_reduced_policy(
    asked: AccessPolicy, sides: Sequence[IngressOptions], sources: Sequence[Ingress]
) -> AccessPolicy | None:
    """Return a policy in which each unclear way in is empty; None if more than that is missing.

    Args:
        asked: What the valid annotations ask for together.
        sides: The options of each source and each Gateway on its own.
        sources: The objects with those annotations.
    """
    reduced = replace(asked, sso=asked.sso or access_merge.has_sso(sides))
    for options in sides:
        names = options.unclear | options.unreadable
        if Part.RULES in names and _has_only_exceptions(options, sources):
            names -= {Part.RULES}
        if not names.issubset(_WAYS_IN):
            return None
        parts = _list_empty_parts(names, options)
        reduced = replace(reduced.with_parts_from(OPEN, parts), managed=reduced.managed | parts)
    methods = set(reduced.credentials)
    if reduced.sso:
        methods.add(Part.SSO)
    if reduced.emails:
        methods.add(Part.EMAILS)
    # The login of one source does not stand in for the missing login of another.
    flawed = (options for options in sides if options.unclear or options.unreadable)
    if methods and all(methods <= written_access.list_named_methods(side) for side in flawed):
        return reduced
    return None


def keep_rules_behind_unclear_login(
    asked: AccessPolicy, sides: Sequence[IngressOptions]
) -> AccessPolicy:
    """Return a policy in which no `allow` of one source skips the unclear login of another.

    The merge of the sources does that only for a valid login.
    """
    for options in sides:
        if written_access.has_valid_login(options) or not written_access.list_named_methods(
            options
        ):
            continue
        if has_only_denials(options.access.rules or ()):
            return replace(asked, rules=tuple(rule.behind_login for rule in asked.rules))
    return asked


def _list_empty_parts(names: frozenset[str], options: IngressOptions) -> set[Part]:
    """Return the parts by which a source with these unclear annotations surely admits nobody."""
    parts = {_PARTS_BY_NAME[name] for name in names if name in _PARTS_BY_NAME}
    if not parts.isdisjoint(MEMBERS):
        # A source that lists only users admits no role, whoever has added it.
        parts.update(part for part in MEMBERS if getattr(options.access, part) is None)
    return parts


def _has_only_exceptions(options: IngressOptions, sources: Sequence[Ingress]) -> bool:
    """Say whether an invalid list of rules has nothing but `allow`, and so refuses nobody."""
    if any(problem.reason is Reason.UNKNOWN_ANNOTATION for problem in options.problems):
        return False
    text = ",".join(source.annotations.get(f"{PREFIX}rules") or "" for source in sources).lower()
    items = (item.strip("-[]\"' ") for item in re.split(r"[,;\n]", text))
    actions = {word for item in items for word in item.split()[:1]}
    return actions == {"allow"} and not _REFUSING_ACTION.search(text)
