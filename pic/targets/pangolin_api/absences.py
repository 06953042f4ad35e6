"""Confirms by another route that Pangolin lacks what its lists lack.

One list without a row would otherwise cost a member the access to every host, or a host the
resource with all that the dashboard has set on it.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from urllib.parse import quote

from pic.core.errors import PangolinError
from pic.model.access_control.policy import MEMBERS, Part
from pic.model.published import Published
from pic.model.register import Register
from pic.model.resource_id import ResourceId
from pic.targets.pangolin_api.client import private
from pic.targets.pangolin_api.client.errors import GoneError, RejectedError, is_not_allowed
from pic.targets.pangolin_api.client.reading import Reader

# What is absent, with its id: `roles`, `users`, or the host of a resource.
type Absence = tuple[str, str]


def find_unconfirmed(
    published: Published, stored: Register, deployed: Mapping[ResourceId, str]
) -> dict[Absence, str]:
    """Return the name of each deployed member and resource that no list has, unless confirmed."""
    listed = {row.id for row in published.resources}
    absent = {
        (host, str(number)): host for number, host in deployed.items() if number not in listed
    }
    absent.update(_find_absent_members(published, stored))
    return {it: name for it, name in absent.items() if it not in published.absences}


def _find_absent_members(published: Published, stored: Register) -> Iterator[tuple[Absence, str]]:
    if (members := published.members) is None:
        return
    listed = {
        Part.ROLES: {str(role.id) for role in members.roles},
        Part.USERS: {user.id for user in members.users},
    }
    for part in (part for part in MEMBERS if part not in members.unread):
        for entry in stored.hosts.values():
            if getattr(entry.access, part) and not entry.gone:
                ids = entry.index_member_ids(part).items()
                yield from (((part, it), name) for name, it in ids if it and it not in listed[part])


def confirm_absences(
    reader: Reader, published: Published, absent: Mapping[Absence, str]
) -> Published:
    """Return `published`, in which a list of members is unread if Pangolin has one that it lacks.

    Raises:
        PangolinError: Pangolin has a resource that its list lacks, or does not answer.
    """
    unread = {}
    for (kind, identifier), name in sorted(absent.items()):
        if kind not in MEMBERS:
            _refuse_unlisted_resource(reader, kind, ResourceId(identifier))
        elif kind not in unread and (why := _find_unlisted_member(reader, kind, identifier, name)):
            unread[str(kind)] = why
    members = published.members
    if members and unread:
        members = replace(members, unread={**members.unread, **unread})
    return replace(published, members=members, absences=published.absences.union(absent))


def _find_unlisted_member(reader: Reader, part: str, identifier: str, name: str) -> str:
    """Return why a list of members cannot be trusted; empty if the member is really gone."""
    try:
        if part == Part.ROLES:
            exists = reader.has_object(f"/role/{quote(identifier, safe='')}", "getRole")
        else:
            exists = reader.has_user(identifier, name)
    except RejectedError as error:
        return str(error)
    return f"Pangolin's list of {part} lacks one that it has. Run pic again" if exists else ""


def _refuse_unlisted_resource(reader: Reader, host: str, number: ResourceId) -> None:
    try:
        if number.private:
            exists = reader.has_object(private.format_path(number), "getSiteResource")
        else:
            # After a restore of Pangolin, the id may be that of another resource.
            exists = reader.fetch_bare_resource(number).host == host
    except GoneError:
        return
    except RejectedError as error:
        if is_not_allowed(error):
            return
        raise
    if exists:
        raise PangolinError(
            f"Pangolin's list of resources lacks {host}, which it has. Run pic again"
        )
