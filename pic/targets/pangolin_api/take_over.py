"""Lets this stack take over the resources of others whose hosts `pic:takeOver` names. No I/O.

pic offers such a resource to planning as the live host of the source that asks for its host. The
plan then updates that resource, and reports no conflict.

A resource is offered only while a source would get its host and can be deployed. Until then it is
as foreign as any other, so nothing changes or deletes it. The take-over gives it this stack's
marker, a niceId that begins with `pic-`. From then on, the setting means nothing for it.
"""

from collections.abc import Collection, Iterator
from dataclasses import replace

from pic.core.text import join_with_and
from pic.model import names
from pic.model.access_control.policy import MEMBERS, OPEN, PART_LABELS
from pic.model.access_control.unmanaged import describe_protections
from pic.model.notices import Notice, Reason, Ref, Stop
from pic.model.plan import Plan
from pic.model.published import PublicResource, Published
from pic.model.register import HostEntry
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.plan import plan_desired_hosts
from pic.settings.parse import Settings
from pic.settings.stack_file import shorten_stack_name
from pic.targets.pangolin_api import forwarding, rules
from pic.targets.pangolin_api import live as publishing
from pic.targets.pangolin_api.client import naming

_SETTING = Ref("Setting", "", "takeOver")
_NOT_PUBLIC = Stop(message="that works only for a public host")


def with_offered_resources(snapshot: Snapshot, memory: Memory, settings: Settings) -> Snapshot:
    """Return a snapshot in which each resource to take over is the live host of its source.

    Two trial plans decide. The first leaves the resources out, to find the source that would get
    each host. The second has them as the hosts of those sources, to check that the plan would write
    to them. A resource that the setting names, and that pic cannot take over, has the cause in
    `refusal`.
    """
    published = snapshot.published or Published()
    named = _select_named_resources(snapshot, settings)
    if not named:
        return snapshot
    hindrances = rules.find_takeover_hindrances(snapshot)
    rows = {row.host: row for row in named if row.id not in hindrances}
    obstacles: dict[str, Stop] = {}
    other_lives = tuple(
        live for live in snapshot.live if not live.pangolin_id or live.host not in rows
    )

    def compute_trial_plan(*lives: LiveResource) -> Iterator[Resource]:
        trial = replace(snapshot, live=(*other_lives, *lives))
        # What a proxy's filters mean for a host depends on the login that its resource keeps.
        stack = memory.ownership.stack
        request = PlanRequest(
            snapshot=trial,
            settings=settings,
            stack=stack,
            memory=memory,
            knows_logins=bool(lives),
        )
        host_rules = rules.ApiRules(trial, publishing.find_operated_hosts(trial, memory, settings))
        desired = plan_desired_hosts(request, host_rules, NoticeLog())
        # The real plan stops at the conflict, so only a trial finds what else is in the way.
        obstacles.update(desired.obstacles)
        return (resource for resource in desired.resources if resource.host in rows)

    # Only planning knows who gets a host: classes, policies and precedence decide.
    offers = {
        resource.host: _build_offered_host(published, rows[resource.host], resource)
        for resource in compute_trial_plan()
    }
    taken = {
        offers[resource.host].pangolin_id: offers[resource.host]
        for resource in compute_trial_plan(*offers.values())
        if resource.host in offers and _is_written_to(resource, offers[resource.host])
    }
    refusals = {
        row.id: hindrances.get(row.id) or obstacles.get(row.host, _NOT_PUBLIC).message
        for row in named
    }
    lives = (
        replace(live, refusal=refusals[live.pangolin_id]) if live.pangolin_id in refusals else live
        for live in snapshot.live
    )
    return replace(snapshot, live=tuple(taken.get(live.pangolin_id, live) for live in lives))


def _select_named_resources(snapshot: Snapshot, settings: Settings) -> list[PublicResource]:
    """Return the resources whose hosts `pic:takeOver` names, unless another stack keeps them.

    A resource counts if no stack made it, or if the stack in `pic:adoptFrom` did. Without that
    stack's register, only the name in the niceId identifies it, and a stack of another cluster may
    have the same name. So `pic:adoptFrom` alone takes none of these.
    """
    if not settings.take_over:
        return []
    hosts = frozenset(settings.take_over)
    earlier = shorten_stack_name(settings.adopt_from)
    ids = {
        live.pangolin_id
        for live in snapshot.live
        # Only a foreign resource has its niceId for a name.
        if live.offered or not live.labels or naming.is_of_stack(live.name, earlier)
    }
    rows = (snapshot.published or Published()).resources
    return [row for row in rows if row.host in hosts and row.id in ids]


def _build_offered_host(
    published: Published, row: PublicResource, resource: Resource
) -> LiveResource:
    """Return Pangolin's resource `row` with the key and the labels of the planned `resource`.

    A disabled resource is shown as blocked, so that a plan without a block counts as opening it.
    """
    entry = HostEntry(row.host, *resource.key)
    # The label with the stack's id stays empty. It would say that a run has created the resource,
    # and so has written a register.
    labels = resource.owners[0].make_labels(resource.labels[names.STACK_LABEL], "")
    live = publishing.convert_row(published, row, entry, labels, offered=True)
    if live.spec.enabled:
        return live
    # pic enables each of its resources, so only a block keeps visitors out as before.
    spec = replace(live.spec, http=replace(live.spec.http, block_access=True))
    return replace(live, spec=spec, suspended=True)


def _is_written_to(resource: Resource, live: LiveResource) -> bool:
    """Say whether the plan would update the resource `live`, which so keeps its id.

    It would not if the host stays unchanged (`kept`), belongs to another source, or is private.
    """
    return not resource.kept and resource.key == live.key and not resource.spec.access.private


def list_notices(request: PlanRequest, plan: Plan, conflicts: Collection[str]) -> Iterator[Notice]:
    """Yield whether the final plan takes or leaves each resource that `pic:takeOver` names.

    A host in `conflicts`, or with a change that waits for approval, is not reported as left.
    """
    snapshot = request.snapshot
    planned = {resource.key: resource for resource in plan.resources}
    offers = {
        offer.pangolin_id: offer
        for offer in snapshot.live
        if offer.offered and offer.key in planned
    }
    for row in _select_named_resources(snapshot, request.settings):
        title = f"the resource {row.name!r} ({row.nice_id}) of Pangolin"
        if live := offers.get(row.id):
            resource = planned[live.key]
            kept, _ = forwarding.list_kept_and_lost_settings(
                snapshot.published or Published(), row.id, resource
            )
            stays = join_with_and(("its id", *kept, *_describe_kept_protection(resource, live)))
            message = (
                f"pic takes over {title}. The resource gets a new niceId and name, and the"
                " backends of the Ingress, route or Service that asks for it. Deleting that"
                f" object will close or delete the resource. The resource keeps {stays}"
            )
            yield Notice(Reason.RESOURCE_TAKEN_OVER, resource.owners[0].about, message, row.host)
        elif row.host not in (*conflicts, *(hold.host for hold in plan.held)):
            message = f"this stack does not expose {row.host}, so pic leaves {title} unchanged"
            yield Notice(Reason.LEFT_BEHIND, _SETTING, message, row.host)


def list_left_behind_notices(
    request: PlanRequest, plan: Plan, conflicts: Collection[str]
) -> Iterator[Notice]:
    """Yield a warning for each resource of others that has a host which pic removes.

    The warning lasts while the name stays reserved. A host that a source asks for, or that the
    setting names, has another notice.
    """
    memory = request.memory
    removed = memory.register.hosts.keys() - {*plan.hosts, *conflicts, *request.settings.take_over}
    for live in request.snapshot.live:
        if live.is_foreign and live.host in removed and memory.find_entry(live.host):
            message = (
                f"this stack no longer exposes {live.host}, but the resource {live.spec.name!r}"
                f" ({live.name}) of Pangolin still has that host. {rules.DELETE_OTHERS}"
            )
            yield Notice(Reason.LEFT_BEHIND, Ref("Host", "", live.host), message, live.host)


def _describe_kept_protection(resource: Resource, live: LiveResource) -> Iterator[str]:
    """Yield a phrase for each protection that a resource has now, and keeps after its take-over.

    They complete the sentence "The resource keeps ...". pic enables each resource that it takes
    over. So if a resource is disabled and the plan blocks it, as with the annotation
    `block-access`, visitors stay out, but by a block.
    """
    current = live.policy
    planned = resource.spec.policy
    if current.shared:
        yield f"shared policy {current.shared}"
    if current.sso and planned.sso:
        yield "its login (sso)"
    if current.blocked and planned.blocked:
        yield "its block" if live.spec.enabled else "a block in place of being disabled"
    yield from describe_unmanaged_protection(resource, live)


def describe_unmanaged_protection(resource: Resource, live: LiveResource) -> Iterator[str]:
    """Yield a phrase for each protection that a resource keeps, although no annotation sets it.

    An example is a password from Pangolin's dashboard. The last item names the settings that pic
    has not read, which may protect the resource too.
    """
    current = live.policy
    set_by_annotations = resource.spec.policy.managed
    not_annotated = current.with_parts_from(OPEN, set_by_annotations)
    yield from describe_protections(not_annotated)
    unknown = {*current.remembered, *current.unknown}
    if not current.sso:
        # Roles and users matter only with `sso`.
        unknown.difference_update(MEMBERS)
    if unread := sorted(label for part, label in PART_LABELS.items() if part in unknown):
        yield f"the settings that pic has not read and no annotation sets ({', '.join(unread)})"
