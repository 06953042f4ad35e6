"""Checks whether the key may read every part of a host's access policy.

A deployment needs these actions only for some features, so a key without them gets a warning.
"""

from collections.abc import Iterator, Sequence

from pic.model.published import PublicResource
from pic.report.findings import Finding, make_warning
from pic.targets.pangolin_api.client.reading import POLICY_ACTION, Reader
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


def check_audit_permissions(
    reader: Reader, resources: Sequence[PublicResource]
) -> Iterator[Finding]:
    """Yield a warning if the key lacks some of the actions. Any resource serves to try them."""
    paths: dict[str, str] = {}
    if resources:
        resource = reader.format_resource_path(resources[0].id)
        paths = {action: f"{resource}/{end}" for action, end in OF_RESOURCE.items()}
    paths |= {action: f"{reader.org_path}/{end}" for action, end in OF_ORG.items()}
    lacking = [
        action for action, path in paths.items() if probe_permission(reader, action, ("GET", path))
    ]
    if not lacking:
        return
    message = (
        f"the key lacks {describe_permissions(*lacking)}, so pic cannot always"
        " tell who gets into a host"
    )
    advice = "edit the key in the dashboard of Pangolin under Organization > API Keys"
    if not resources:
        advice += f". Also check that it has {describe_permissions(*OF_RESOURCE)}"
    yield make_warning(AUDIT, message, advice)
