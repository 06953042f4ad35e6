"""Reads the members of a resource that may be older than Pangolin 1.19."""

from pic.core.json_values import as_map, as_str
from pic.model.access_control.policy import Part
from pic.model.old_members import MemberId, SeenMembers
from pic.model.published import PublicResource
from pic.targets.pangolin_api.client import naming, parse
from pic.targets.pangolin_api.client.errors import (
    GoneError,
    NoRouteError,
    RejectedError,
    is_not_allowed,
)
from pic.targets.pangolin_api.client.model import Live
from pic.targets.pangolin_api.client.reading import POLICY_ACTION, Reader

_POLICY_NAME_PREFIX = "default policy for "


def fetch_members(reader: Reader, live: Live, row: PublicResource) -> SeenMembers | None:
    """Return the members of a resource; None if it has no rows from before Pangolin 1.19.

    Raises:
        RejectedError: A request that the key may send has failed.
    """
    # To attach a shared policy erases the old rows.
    if not live.has_inline_policy or live.policy is not None:
        return None
    path = reader.format_resource_path(live.id)
    if (found := _fetch_policy_members(reader, live, row)) is None:
        return None
    roles, users = found
    has_exact_users = parse.REQUEST_HEADERS not in live.fields and Part.USERS not in live.unread
    if has_exact_users:
        rows = reader.fetch_rows(f"{path}/users", "users", "listResourceUsers", parse.parse_user)
        users = frozenset(user.id for user in rows)
    members = {MemberId(Part.ROLES, str(role)) for role in roles}
    members.update(MemberId(Part.USERS, user) for user in users)
    return SeenMembers(frozenset(members), has_exact_users)


def _fetch_policy_members(
    reader: Reader, live: Live, row: PublicResource
) -> tuple[frozenset[int], frozenset[str]] | None:
    """Return the roles and users of a resource's policy; None if the upgrade has not made it."""
    try:
        data = reader.fetch_data(f"{reader.format_resource_path(live.id)}/policies", POLICY_ACTION)
    except GoneError, NoRouteError:
        return None
    except RejectedError as error:
        if not is_not_allowed(error):
            raise
        # The age is unknown. On pic's own resource, only the members in the register count.
        return (frozenset(), frozenset()) if row.is_of_pic else (live.roles, live.users)
    policy = as_map(data.get("defaultPolicy") or {}, "defaultPolicy")
    if row.is_of_pic and not _was_named_by_upgrade(as_str(policy.get("name"))):
        return None
    roles = reader.fetch_policy_list(live, "roles", parse.parse_role)
    users = reader.fetch_policy_list(live, "users", parse.parse_user)
    return frozenset(role.id for role in roles), frozenset(user.id for user in users)


def _was_named_by_upgrade(policy_name: str) -> bool:
    """Say whether a policy is younger than pic's marker on its resource.

    Pangolin names a policy once, after the niceId of its resource. A new resource still has a
    random niceId at that moment, so only the upgrade can have met a marker.
    """
    return naming.is_marker(policy_name.removeprefix(_POLICY_NAME_PREFIX))
