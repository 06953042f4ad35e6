"""Warns of the edits from Pangolin's dashboard that a plan undoes. No I/O."""

from collections.abc import Collection, Iterable, Iterator

from pic.core.text import format_first_names, join_with_and
from pic.model.access_control.access import CREDENTIALS
from pic.model.access_control.policy import MEMBERS, Part
from pic.model.access_control.widening import is_admitted
from pic.model.formats import format_way_in
from pic.model.notices import Notice, Reason
from pic.model.plan import Plan
from pic.model.register import HostEntry
from pic.model.resources import LiveResource, Resource
from pic.planning.ownership.edits import has_edited_backends
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources.keys import PASSING, PREFIX
from pic.planning.sources.paths import make_path_key

_REPAIRABLE = {
    Part.SSO: "SSO",
    Part.BLOCKED: "block",
    Part.RULES: "rules",
    **{Part(credential): label for credential, label in CREDENTIALS.items()},
}


def list_repair_notices(
    request: PlanRequest, plan: Plan, renamed: Collection[str]
) -> Iterator[Notice]:
    """Yield a warning for each repaired host, and each list that loses a name from others.

    `renamed` has the hosts whose resource someone has given another domain.
    """
    memory = request.memory
    lives = {live.key: live for live in request.snapshot.live}
    for resource in plan.resources:
        live, entry = lives.get(resource.key), memory.register.hosts.get(resource.host)
        if live is None or entry is None or live.offered or live.policy.shared:
            continue
        # After an unfinished write, a further name may be one that pic has failed to remove.
        if not memory.is_confirmed(live.host) or memory.is_inferred(live.host):
            continue
        about = resource.owners[0].about if resource.owners else live.about
        repaired = ["domain"] if live.host in renamed else []
        # The state's copy of the register may lack pic's own last writes.
        if live.host in memory.stored.hosts:
            repaired += _list_repaired_parts(resource, live, entry)
        if repaired:
            message = (
                f"someone has changed the {join_with_and(repaired)} of {resource.host} in"
                " Pangolin's dashboard, or has restored a backup, and pic undoes that. To keep such"
                " a change, make it in the host's source"
            )
            yield Notice(Reason.EDITED_BY_HAND, about, message, resource.host)
        for part in (*MEMBERS, Part.EMAILS):
            # A name that an annotation has got meanwhile is a matter for its hold.
            asked = getattr(plan.asked.get(resource.host), part, None) or ()
            if names := _list_removed_names(part, resource, live, entry, asked):
                message = (
                    f"pic removes {format_first_names(names)} from {resource.host}. No annotation"
                    " names that, so it comes from Pangolin's dashboard or from a restored backup."
                    f" To keep it, add it to {PREFIX}{PASSING[part]}"
                )
                yield Notice(Reason.EDITED_BY_HAND, about, message, resource.host)


def _list_repaired_parts(resource: Resource, live: LiveResource, entry: HostEntry) -> Iterator[str]:
    """Yield the parts that Pangolin no longer has as pic deployed them, and that get back there."""
    if entry.gone or entry.is_blocked_by_guard or live.is_bare or live.access.why:
        return
    deployed, planned = entry.declared, resource.spec.policy
    for part, label in _REPAIRABLE.items():
        old, actual, new = (getattr(policy, part) for policy in (deployed, live.policy, planned))
        is_set = part in (Part.SSO, Part.BLOCKED) or part in planned.managed
        if is_set and live.get_knowledge(part).is_read and actual != old == new:
            yield label
    old_routes, new_routes = (
        {(make_path_key(backend), backend.ip, backend.port) for backend in host.spec.targets}
        for host in (live, resource)
    )
    if old_routes != new_routes and has_edited_backends(live, entry):
        yield "paths or backends"


def _list_removed_names(
    part: Part, resource: Resource, live: LiveResource, entry: HostEntry, asked: Iterable[str]
) -> list[str]:
    planned = getattr(resource.spec.access, part)
    if planned is None or not live.get_knowledge(part).is_read or entry.unproven_roles:
        return []
    known = {*planned, *asked, *(getattr(entry.access, part) or ())}
    present = getattr(live.policy, part) or ()
    return [format_way_in(part, name) for name in present if not is_admitted(name, known)]
