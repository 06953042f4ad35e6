"""Reports the members whom pic has taken off a host, and whom Pangolin may still admit. No I/O."""

from collections.abc import Iterator
from dataclasses import replace

from pic.core.text import join_with_and
from pic.model.access_control.policy import Part
from pic.model.old_members import MemberId
from pic.model.problems import HostProblem, Risk, make_gap
from pic.model.published import BY_ID, Members
from pic.model.troubles import Cause
from pic.run.status_checks.host import HostUnderCheck
from pic.run.status_checks.in_force import format_first_names, is_closed

_NOUNS = {Part.ROLES: "role", Part.USERS: "user"}


def find_gaps(host: HostUnderCheck) -> Iterator[HostProblem]:
    """Yield a gap if a member has left a resource that may be older than Pangolin 1.19."""
    note = host.entry.old_members
    policy = host.live.policy
    if not note or note.resource != host.live.pangolin_id or not policy.sso or is_closed(policy):
        return
    members = host.live.known_members
    names = {it: name for it in sorted(note.leavers) if (name := _find_name(it, members))}
    if not names:
        return
    text = (
        f"{format_first_names(list(names.values()))} may still get in. Its resource may be older"
        " than Pangolin 1.19, and Pangolin cannot revoke the members from before that version"
    )
    lost = "any setting that only the dashboard has"
    if host.hand_made_settings:
        lost = join_with_and(host.hand_made_settings)
    fix = (
        "To end that, delete the resource in Pangolin's dashboard, and deploy again to create it"
        f" anew. That loses {lost}"
    )
    facts = tuple(f"old {member.part} {member.id}" for member in names)
    yield replace(make_gap(Cause("", text, fix, facts=facts)), risk=Risk.UNVERIFIED)


def _find_name(member: MemberId, members: Members | None) -> str:
    """Return a phrase such as `role Ops`; empty if the organisation no longer has the member."""
    name = BY_ID + member.id
    if members and member.part not in members.unread:
        name = next(iter(members.list_namesakes(name, member.part)), "")
    return name and f"{_NOUNS[member.part]} {name}"
