"""Reports the hosts whose login or block went with the fields of the CRD.

pic cannot hold what the API server drops. The register remembers it, so it comes back with the CRD.
"""

from collections.abc import Mapping
from dataclasses import replace

from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import KIND, Resource
from pic.planning.hosts import handover
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.request import PlanRequest


def expressed(
    request: PlanRequest, resources: Mapping[str, Resource], notices: NoticeLog
) -> dict[str, Resource]:
    """Return the resources without the protection that the CRD lacks, and report each loss."""
    if request.snapshot.schema.protection:
        return dict(resources)
    for host, resource in resources.items():
        entry = request.memory.entry(host)
        if entry and entry.namespace == resource.namespace and (entry.sso or entry.block_access):
            lost = handover.protection(login=entry.sso, block=entry.block_access)
            message = (
                f"{host} has lost its {lost}, because the CRD has no sso and no blockAccess any"
                " more: restore the CRD and run pic up, or remove the host"
            )
            about = resource.owners[0].about if resource.owners else Ref(KIND, *resource.key)
            notices.put(Notice(Reason.PROTECTION_UNSUPPORTED, about, message, host))
    return {host: _without_fields(resource) for host, resource in resources.items()}


def _without_fields(resource: Resource) -> Resource:
    http = replace(resource.spec.http, sso=None, block_access=None)
    return replace(resource, spec=replace(resource.spec, http=http))
