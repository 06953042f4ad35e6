"""Checks whether the key may read and write the parts of a host's access policy.

A missing permission is a failure if the stack uses that part, since `pic up` then fails too. Any
other missing permission to read is a warning.
"""

from collections.abc import Collection, Iterator, Sequence

from pic.core.errors import FailureClass, PangolinError
from pic.model.access_control.access import Access
from pic.model.access_control.policy import MEMBERS
from pic.model.published import PublicResource
from pic.report.findings import USAGE, Finding, make_failure, make_warning
from pic.targets.pangolin_api.client.reading import POLICY_ACTION, Reader
from pic.targets.pangolin_api.client.responses import make_permission_error
from pic.targets.pangolin_api.doctor_features import describe_permissions, probe_permission

AUDIT = "pangolin audit"
# Each action, with the end of a path that needs it.
OF_RESOURCE = {
    POLICY_ACTION: "policies",
    "listResourceRules": "rules",
    "listResourceRoles": "roles",
    "listResourceUsers": "users",
    "getResourceWhitelist": "whitelist",
}
OF_ORG = {"listAccessTokens": "access-tokens", "listRoles": "roles", "listUsers": "users"}
# The write of each list. Pangolin checks the key, and then refuses a body with the wrong types.
_WRITES = {
    "roles": ("setResourceRoles", "POST", "roles"),
    "users": ("setResourceUsers", "POST", "users"),
    "emails": ("setResourceWhitelist", "POST", "whitelist"),
    "rules": ("createResourceRule", "PUT", "rule"),
}
_INVALID_BODY = {"roleIds": 0, "userIds": 0, "emails": 0, "action": 0}


def check_audit_permissions(
    reader: Reader,
    resources: Sequence[PublicResource],
    ours: Sequence[PublicResource] = (),
    used: Collection[str] = (),
) -> Iterator[Finding]:
    """Yield what the key lacks. Any resource serves to try a read, but only ours to try a write.

    `used` has the fields of `Access` that the stack uses.
    """
    lacking = _list_lacking_reads(reader, resources)
    needed = {"listRoles": "roles" in used, "listUsers": "users" in used}
    # The lists of a private resource have no second route.
    needed |= dict.fromkeys(("listResourceRoles", "listResourceUsers"), "private" in used)
    problems = [str(make_permission_error(action)) for action in lacking if needed.get(action)]
    if lacking:
        problems += _find_unreadable_lists(reader, [*ours, *resources], used)
    problems += _find_unwritable_lists(reader, ours, used)
    yield from (make_failure(AUDIT, text, exit_code=USAGE) for text in dict.fromkeys(problems))
    if lacking:
        message = (
            f"the key lacks {describe_permissions(*lacking)}, so pic cannot always"
            " tell who gets into a host"
        )
        advice = "edit the key in the dashboard of Pangolin under Organization > API Keys"
        if not resources:
            advice += f". Also check that it has {describe_permissions(*OF_RESOURCE)}"
        yield make_warning(AUDIT, message, advice)


def _list_lacking_reads(reader: Reader, resources: Sequence[PublicResource]) -> list[str]:
    paths: dict[str, str] = {}
    if resources:
        resource = reader.format_resource_path(resources[0].id)
        paths = {action: f"{resource}/{end}" for action, end in OF_RESOURCE.items()}
    paths |= {action: f"{reader.org_path}/{end}" for action, end in OF_ORG.items()}
    return [
        action for action, path in paths.items() if probe_permission(reader, action, ("GET", path))
    ]


def _find_unreadable_lists(
    reader: Reader, resources: Sequence[PublicResource], used: Collection[str]
) -> list[str]:
    """Read the used lists of one resource as a run does, which may know a second route."""
    row = next((resource for resource in resources if resource.http), None)
    # pic takes a user off a host that names only roles.
    members = () if any(part in used for part in MEMBERS) else None
    asked = Access(
        roles=members,
        users=members,
        emails=() if "emails" in used else None,
        rules=() if "rules" in used else None,
    )
    try:
        live = row and reader.fetch_access(reader.fetch_bare_resource(row.id), asked)
    except PangolinError:
        return []  # The check of the key reports a resource that cannot be read.
    errors = [*live.unread.values(), live.hides_users] if live else []
    return [str(error) for error in errors if error and error.kind is FailureClass.AUTH]


def _find_unwritable_lists(
    reader: Reader, ours: Sequence[PublicResource], used: Collection[str]
) -> Iterator[str]:
    row = next((resource for resource in ours if resource.http), None)
    for part, (action, method, end) in _WRITES.items():
        if row and part in used:
            request = method, f"{reader.format_resource_path(row.id)}/{end}"
            if problem := probe_permission(reader, action, request, _INVALID_BODY):
                yield problem
