"""Applies the annotation `require-login` to a planned host. No I/O.

The annotation sets nothing in Pangolin. It says that the host needs a login, which may come from
the dashboard. A new resource has nothing from there, so only an annotation can give it one. The
guard blocks a live host that has none.
"""

from dataclasses import replace

from pic.model.notices import Problem, Reason
from pic.model.policy import UNSEEN_LOGIN
from pic.planning.hosts.claims import MergedHost
from pic.planning.hosts.protection_requests import is_open
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory
from pic.planning.sources.keys import PREFIX, REQUIRE_LOGIN


def assume_login(merged: MergedHost, notices: NoticeLog) -> MergedHost:
    """Return a host with a login of unknown kind, for a plan that has not read Pangolin."""
    resource = merged.resource
    if resource is None or resource.spec.policy.has_login:
        return merged
    message = (
        f"pic cannot see the login of {resource.host} without reading Pangolin. The host has"
        f" {PREFIX}{REQUIRE_LOGIN}, so a deployment refuses or blocks it if it would be public"
    )
    source = next(claim.ingress for claim in merged.claimed.claims if claim.options.require_login)
    notices.add(source, Problem(Reason.LOGIN_UNSEEN, message, resource.host))
    return replace(merged, resource=replace(resource, unmanaged=UNSEEN_LOGIN))


def refuse_new_open_host(
    merged: MergedHost, inventory: Inventory, notices: NoticeLog
) -> MergedHost:
    """Return a host without a resource if it is new and would be public; else unchanged."""
    claimed = merged.claimed
    request = merged.protection_request
    if claimed.live or inventory.ours_for(claimed.host):
        return merged
    if request is None or merged.resource is None or not is_open(merged.resource.spec.policy):
        return merged
    message = f"{claimed.host} is not exposed, because {request.cause}"
    problem = Problem(Reason.PROTECTION_MISSING, message, claimed.host)
    for claim in claimed.claims:
        notices.add(claim.ingress, problem)
    return merged.stopped_by(problem, None)
