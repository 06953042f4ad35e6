"""Recognises existing roles in an unknown item of `sso-roles`, such as `Ops Devs` or `ops`. No I/O.

A role's name can have spaces, so every reading of such an item is a guess. A guess may keep a role
that the host already has, but it never adds one.
"""

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from pic.model.access_control.policy import Part
from pic.model.notices import Problem, Reason
from pic.model.published import Published
from pic.model.register import HostEntry
from pic.model.resources import LiveResource
from pic.model.troubles import Cause, Effect
from pic.planning.hosts.claims import Claim
from pic.planning.sources.access_values import ADMIN
from pic.planning.sources.keys import PASSING

_SEPARATORS = frozenset(";,\"'")
_TOKEN = re.compile(r"""[;,"']|[^\s;,"']+""")


class RoleSplit(NamedTuple):
    """The roles into which an item splits.

    Attributes:
        likely: The split with the fewest roles.
        possible: The roles of every split. `ops leads` may be one role or two.
    """

    likely: tuple[str, ...] = ()
    possible: frozenset[str] = frozenset()


class RoleSlips:
    """Finds the slips in the lists of one host. `entry` and `live` are None if it lacks them."""

    def __init__(
        self, published: Published | None, entry: HostEntry | None, live: LiveResource | None
    ) -> None:
        members = published.members if published else None
        self._roles = members.roles if members and "roles" not in members.unread else ()
        self._entry = entry
        self._live = live

    def correct_claims(self, claims: Sequence[Claim]) -> list[Claim]:
        """Return claims that name the deployed roles of each slip in its place.

        This has to precede the merge, in which `Ops` and `ops` would have nothing in common.
        """
        return list(map(self._correct_claim, claims))

    def find_problems(self, claim: Claim) -> Iterator[Problem]:
        """Yield a warning with the likely list for each list of a claim that has a slip."""
        for names in _get_role_lists(claim):
            if slips := self._find_slips(names):
                cause = _make_slip_cause(names, slips)
                message = f"{cause}. pic adds no role by a guess"
                if self._live:
                    message += ", but keeps those of them that the host has"
                yield Problem(
                    Reason.MISTYPED_ROLES,
                    message,
                    claim.host,
                    typed_cause=cause,
                    effect=Effect.LOCKED_OUT,
                )

    def _correct_claim(self, claim: Claim) -> Claim:
        written = _get_role_lists(claim)
        if not any(map(self._find_slips, written)):
            return claim
        roles = set.intersection(*map(self._correct_list, written))
        access = replace(claim.options.access, roles=tuple(sorted(roles)))
        return replace(claim, options=replace(claim.options, access=access))

    def _correct_list(self, names: Sequence[str]) -> set[str]:
        slips = self._find_slips(names)
        meant = {role for reading in slips.values() for role in reading.possible}
        return set(names).difference(slips) | meant.intersection(self._list_deployed_roles())

    def _find_slips(self, names: Sequence[str]) -> dict[str, RoleSplit]:
        if not self._roles:
            return {}
        existing = {ADMIN, *(role.name for role in self._roles if not role.admin)}
        # The old name of a role that was renamed from Ops to OPS is no slip.
        existing |= self._collect_old_names()
        unknown = sorted(set(names) - existing)
        readings = {item: split_into_roles(item, existing) for item in unknown}
        return {item: reading for item, reading in readings.items() if reading.likely}

    def _collect_old_names(self) -> set[str]:
        """Return the former names of deployed roles, unless another role has such a name now."""
        if self._entry is None:
            return set()
        names = set[str]()
        for former in self._entry.former_names:
            if former.part is Part.ROLES:
                names.update(former.old)
        return names.difference(role.name for role in self._roles)

    def _list_deployed_roles(self) -> Collection[str]:
        """Return the roles that pic has set, or the live ones if it knows of no earlier list."""
        if entry := self._entry:
            had_list = any(PASSING["roles"] in names for names in entry.recorded_sources.values())
            if entry.access.roles or had_list:
                return self._collect_old_names().union(entry.access.roles or ())
        if self._live and (self._live.policy.sso or self._live.policy.private):
            return self._live.policy.roles
        return ()


def split_into_roles(item: str, roles: Collection[str]) -> RoleSplit:
    """Return the roles that make up a whole item, whatever its case; none if a word is left."""
    roles_by_tokens = defaultdict(list)
    for role in sorted(roles):
        roles_by_tokens[_split_tokens(role)].append(role)
    lengths = sorted(set(map(len, roles_by_tokens)) - {0})
    tokens = _split_tokens(item)
    # The reading of the first tokens, for each number of them that has one.
    readings = {0: RoleSplit()}
    for end in range(1, len(tokens) + 1):
        found = []
        if tokens[end - 1] in _SEPARATORS and end - 1 in readings:
            found.append(readings[end - 1])
        for start in (end - length for length in lengths if end - length in readings):
            before = readings[start]
            for role in roles_by_tokens.get(tokens[start:end], ()):
                likely = tuple(dict.fromkeys((*before.likely, role)))
                found.append(RoleSplit(likely, before.possible | {role}))
        if found:
            readings[end] = _join_readings(found)
    return readings.get(len(tokens), RoleSplit())


def _join_readings(readings: Sequence[RoleSplit]) -> RoleSplit:
    return RoleSplit(
        likely=min((reading.likely for reading in readings), key=len),
        possible=frozenset(role for reading in readings for role in reading.possible),
    )


def _split_tokens(text: str) -> tuple[str, ...]:
    return tuple(_TOKEN.findall(text.casefold()))


def _get_role_lists(claim: Claim) -> Sequence[tuple[str, ...]]:
    """Return the list of a source, or those of a route and of its Gateway."""
    if claim.options.access.roles is None:
        return ()
    return claim.options.role_lists or (claim.options.access.roles,)


def _make_slip_cause(names: Sequence[str], slips: Mapping[str, RoleSplit]) -> Cause:
    likely: list[str] = []
    for name in names:
        likely += slips[name].likely if name in slips else [name]
    items = (f'"{role}"' if "," in role else role for role in dict.fromkeys(likely))
    return Cause(
        Reason.MISTYPED_ROLES,
        f"sso-roles names {min(slips)!r}, but Pangolin has no such role",
        f"You probably mean the list {', '.join(items)!r}",
        facts=tuple(slips),
    )
