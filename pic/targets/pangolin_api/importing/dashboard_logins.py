"""Finds the hosts whose only login no annotation can describe, such as a password. No I/O.

Their manifests get `require-login`. With `sso: "false"`, they would declare the application public,
and so expose it under any new name.
"""

from collections.abc import Collection
from dataclasses import replace

from pic.core.text import join_with_and
from pic.model.access_control.access import CREDENTIALS
from pic.model.access_control.policy import AccessPolicy
from pic.model.notices import Ref
from pic.planning.sources.keys import PREFIX, REQUIRE_LOGIN
from pic.snapshot.loose import get_map
from pic.targets.pangolin_api.importing.manifests import Objects
from pic.targets.pangolin_api.importing.proposals import ProposedMove

_SSO = f"{PREFIX}sso"


def describe_login(policy: AccessPolicy) -> str:
    """Return a phrase such as "password and PIN"; empty without a login, or with one in code."""
    if policy.sso or policy.emails:
        return ""
    methods = [CREDENTIALS[credential] for credential in policy.credentials]
    if policy.emails is not None:
        methods.append("empty whitelist")
    if policy.certificate:
        methods.append("client certificate")
    return join_with_and(methods) if methods else ""


def list_further_ways(live: AccessPolicy, planned: AccessPolicy) -> list[str]:
    """Return a warning if runs will fail for a login that stays beside the named visitors."""
    further = [CREDENTIALS[part] for part in live.credentials if part not in planned.managed]
    if not (further and (planned.roles or planned.users or planned.emails)):
        return []
    return [
        f"Each run will fail for its {join_with_and(further)}, which no annotation sets. Set that"
        " from a Secret, remove it in the dashboard, or accept the finding"
    ]


def with_require_login(
    proposal: ProposedMove, objects: Objects, routes_of_others: Collection[Ref]
) -> ProposedMove:
    """Return a host's proposal with `require-login` in place of `sso: "false"`.

    `routes_of_others` serve a host without such a login. They keep `sso: "false"`, because an
    annotation applies to all hosts of its object, and `require-login` would block a public one.
    """
    edits = []
    for edit in proposal.edits:
        annotations = dict(edit.annotations)
        if _SSO in annotations and edit.about not in routes_of_others:
            annotations[f"{PREFIX}{REQUIRE_LOGIN}"] = "true"
            # A manifest cannot remove an annotation, so it must overwrite one that turns SSO on.
            existing = get_map(objects.get_body(edit.about), "metadata", "annotations")
            if existing.get(_SSO, "false") == "false":
                del annotations[_SSO]
        edits.append(edit._replace(annotations=annotations))
    return replace(proposal, edits=edits)
