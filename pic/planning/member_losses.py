"""Finds the slips that an edit has made in a list of roles or users. No I/O.

A name that Pangolin does not know may be a typo, an invitation or someone who has left. It counts
as a slip if this edit has added it and the host loses a member, or if the edit leaves the list
without any known name. Such a list is only an invitation if nobody loses access, and the host has a
known member in its other list.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from pic.core.text import format_first_names
from pic.model.access_control.policy import MEMBERS, AccessPolicy, Part
from pic.model.formats import format_way_in
from pic.model.ingress import Ingress
from pic.model.notices import MOST_HOSTS, Ref
from pic.model.plan import Plan
from pic.model.published import Members
from pic.model.register import hash_source
from pic.model.resources import LiveResource, Resource
from pic.planning.desired import Desired
from pic.planning.guard.auto_approval import invitations, rollbacks
from pic.planning.guard.rules.protectors import Protectors
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import effective_access, written_members
from pic.planning.ownership.live_entries import make_entry_from_live
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import access_annotations, annotations
from pic.planning.sources.keys import PASSING

# The live hosts that no source asks for, by the hash of each former source.
type RemovedHosts = Mapping[str, Sequence[LiveResource]]
_UNKNOWN = "which Pangolin does not know, or knows more than once"


class Slip(NamedTuple):
    """A list of a source that does not admit whom its author means.

    Attributes:
        loss: What happens, as the words after the name of the host.
        is_kept_out: Whether its names exist, and an error of the host keeps them out.
        of_roles: The loss without its cause, if all unknown names are roles; else empty.
    """

    host: str
    source: Ref
    loss: str
    is_kept_out: bool = False
    of_roles: str = ""


@dataclass(frozen=True, slots=True)
class _Change:
    """A host before and after a run. For a renamed host, `host` has the entry of its old name.

    Attributes:
        lost: The roles and users that it loses, without those that no longer exist.
    """

    host: HostSubject
    before: AccessPolicy
    after: AccessPolicy
    lost: Sequence[str]

    @property
    def loses_visitors(self) -> bool:
        """Whether a way in ends: a member, another login, or the access without a login."""
        before, after = self.before, self.after
        return (
            bool(self.lost)
            or (after.sso and not before.has_login)
            or (before.emails is not None and after.emails is None)
            or not after.credentials.keys() >= before.credentials.keys()
        )

    @property
    def narrows_login(self) -> bool:
        """Whether some visitors newly depend on the roles and users that stay."""
        return self.loses_visitors or (self.after.sso and not self.before.sso)


def find_slips(
    request: PlanRequest, desired: Desired, plan: Plan, removed: RemovedHosts
) -> Iterator[Slip]:
    """Yield a slip for each host and source."""
    published = request.snapshot.published
    if published is None or published.members is None:
        return
    protectors = None
    for change in _list_changes(request, desired, plan, removed, published.members):
        protectors = protectors or Protectors(request, desired)
        for source in protectors.find_deciding_sources(change.host):
            if slip := _find_slip(change, source, published.members):
                yield slip


def _list_changes(
    request: PlanRequest, desired: Desired, plan: Plan, removed: RemovedHosts, members: Members
) -> Iterator[_Change]:
    """Yield each host that loses a member, or is deployed with an empty list."""
    lives = {live.key: live for live in request.snapshot.live}
    asked = {resource.host: resource for resource in desired.resources}
    for resource in plan.resources:
        live = lives.get(resource.key)
        old = live
        if live is None or live.is_bare:
            old = _find_old_name(resource, desired, removed) or live
        access = resource.spec.access
        is_waiting = plan.decisions[resource.host].is_waiting
        has_empty_list = () in (access.roles, access.users) and old is live and not is_waiting
        if old is None or not (has_empty_list or old.policy.roles or old.policy.users):
            continue
        after = effective_access.compute_policy_after(resource, live)
        lost = _list_lost_members(old.policy, after, members)
        if lost or has_empty_list:
            entry = request.memory.find_entry(old.host) or make_entry_from_live(old)
            is_confirmed = request.memory.is_confirmed(old.host)
            planned = asked.get(resource.host)
            host = HostSubject(
                resource.host,
                entry,
                old,
                planned,
                is_confirmed=is_confirmed,
                confirmed_lists=request.memory.list_confirmed_lists(old.host),
            )
            yield _Change(host, old.policy, after, lost)


def _find_old_name(
    resource: Resource, desired: Desired, removed: RemovedHosts
) -> LiveResource | None:
    """Return the removed host that a source of a new host has had; None if it is no rename."""
    if not removed:
        return None
    # Behind a Gateway, the owner of the resource is that Gateway, which all its hosts share.
    sources = desired.behind_proxy.get(resource.host) or [owner.about for owner in resource.owners]
    old_names = (live for source in sources for live in removed.get(hash_source(source), ()))
    return next(old_names, None)


def _list_lost_members(before: AccessPolicy, after: AccessPolicy, members: Members) -> list[str]:
    """Return the roles and users that a host loses, without those that no longer exist."""
    return [
        format_way_in(part, name)
        for part in MEMBERS
        for name in getattr(before, part)
        if name not in getattr(after, part) and members.list_namesakes(name, part)
    ]


def _find_slip(change: _Change, source: Ingress, members: Members) -> Slip | None:
    """Return the slip in the lists of one source; None if its names get in, or are held."""
    host = change.host
    unclear = annotations.read(source.annotations, source.labels, source.namespace).unclear
    kept_out = [f"any new name in {PASSING[part]}" for part in MEMBERS if PASSING[part] in unclear]
    mistyped: list[str] = []
    is_of_roles = True
    former_names = host.planned.former_names if host.planned else ()
    for part in (part for part in MEMBERS if part not in members.unread):
        written = written_members.read_list(source, part, members, former_names)
        unknown = []
        for name, member in written.items():
            # A name that fits several members keeps the one who is deployed.
            meant = {member} if member else set(members.list_namesakes(name, part))
            if not meant.isdisjoint(getattr(change.after, part)):
                continue
            if member:
                kept_out.append(format_way_in(part, name))
            else:
                unknown.append(name)
        if len(unknown) < len(written) or not _is_left_without_members(change, source, part):
            unknown = _select_added_names(change, source, part, unknown) if change.lost else []
        mistyped += (format_way_in(part, name) for name in unknown)
        is_of_roles &= part is Part.ROLES or not unknown

    lost = f"loses {format_first_names(change.lost, MOST_HOSTS)}"
    loss = f"{lost}, and"
    if mistyped:
        opening = loss if change.lost else "has a list without any known name, so"
        message = f"{opening} pic cannot admit {format_first_names(mistyped, MOST_HOSTS)}"
        of_roles = (lost if change.lost else "has no known role") if is_of_roles else ""
        return Slip(host.id, source.about, f"{message}, {_UNKNOWN}", of_roles=of_roles)
    # Before the guard, only an error keeps a host.
    if change.lost and kept_out and host.planned and host.planned.kept:
        message = f"{loss} an error keeps out {format_first_names(kept_out, MOST_HOSTS)}"
        return Slip(host.id, source.about, message, is_kept_out=True)
    return None


def _is_left_without_members(change: _Change, source: Ingress, part: Part) -> bool:
    """Say whether this edit has left a host with a list whose names are all unknown.

    It has if it takes away the last other way to log in. It also has if it changes that list,
    unless nobody loses access and the other list admits someone.
    """
    records = _list_deployed_records(change.host)
    if not records:
        return change.narrows_login
    (present,) = access_annotations.summarise([source]).values()
    has_members = bool(change.after.roles or change.after.users)
    if all(record.get(PASSING[part]) != present.get(PASSING[part]) for record in records):
        return change.loses_visitors or not has_members
    is_edited = present not in rollbacks.without_notes(change.host.entry.recorded_sources).values()
    return is_edited and change.narrows_login and not has_members


def _select_added_names(
    change: _Change, source: Ingress, part: Part, unknown: Sequence[str]
) -> list[str]:
    """Return the unknown names of a list, without those that it is known to have had before."""
    records = _list_deployed_records(change.host)
    (present,) = access_annotations.summarise([source]).values()
    if any(record.get(PASSING[part]) == present.get(PASSING[part]) for record in records):
        return []
    entry = change.host.entry
    return [name for name in unknown if not invitations.was_listed(name, part, entry, records)]


def _list_deployed_records(host: HostSubject) -> list[Mapping[str, str]]:
    """Return the annotations of each source before this edit; empty if they are unknown."""
    # pic writes the register first, so after a failed write it has this very edit.
    return list(host.entry.recorded_sources.values()) if host.is_confirmed else []
