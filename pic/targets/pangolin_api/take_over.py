"""Offers planning the resources of others whose hosts `pic:takeOver` names. No I/O.

A resource is offered only while a source would get its host and can be deployed. Until then it is
as foreign as any other, so nothing changes or deletes it. Once it has the marker it is ours, and
the setting means nothing for it any more.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from pic.model import names
from pic.model.access import LOCKS, Access
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import LiveResource, Plan, Resource, Snapshot
from pic.model.published import Entrance, PublicResource, Published
from pic.model.register import HostEntry
from pic.planning.hosts import resources
from pic.planning.ownership.memory import Memory, PlanRequest
from pic.planning.trail import NoticeLog
from pic.settings.parse import Settings
from pic.targets.pangolin_api import live as publishing
from pic.targets.pangolin_api import rules

_SETTING = Ref("Setting", "", "takeOver")
_PARTS = {"roles": "roles", "users": "users", "emails": "whitelist", "rules": "rules"}
_WHITELIST = ". Beside its whitelist, another login needs whitelist-emails too"


def offered(snapshot: Snapshot, memory: Memory, settings: Settings) -> Snapshot:
    """Return a snapshot in which each resource to take over is the object of its source."""
    published = snapshot.published or Published()
    rows = {it.host: it for it in _named(snapshot, settings) if not _hindrance(it, published)}
    if not rows:
        return snapshot
    rest = tuple(it for it in snapshot.live if not it.published or it.host not in rows)

    def planned(*lives: LiveResource) -> Iterator[Resource]:
        trial = replace(snapshot, live=(*rest, *lives))
        request = PlanRequest(trial, settings, memory.ownership.stack, memory)
        answers = rules.ApiRules(trial, publishing.unmoved(trial, memory, settings))
        return (it for it in resources.plan(request, answers, NoticeLog()) if it.host in rows)

    # Only planning knows who gets a host: classes, policies and contests decide.
    offers = {it.host: _offer(published, rows[it.host], it) for it in planned()}
    taken = {
        offers[it.host].published: offers[it.host]
        for it in planned(*offers.values())
        if it.host in offers and _keeps(it, offers[it.host], rows[it.host], memory)
    }
    return replace(snapshot, live=tuple(taken.get(it.published, it) for it in snapshot.live))


def _named(snapshot: Snapshot, settings: Settings) -> list[PublicResource]:
    """Return the resources that the setting names, and that no stack of pic has."""
    hosts = frozenset(settings.take_over)
    ids = {it.published for it in snapshot.live if it.offered or not it.labels}
    rows = (snapshot.published or Published()).resources
    return [row for row in rows if row.host in hosts and row.id in ids]


def _offer(published: Published, row: PublicResource, resource: Resource) -> LiveResource:
    entry = HostEntry(row.host, *resource.key)
    # The id of the stack would say that a run has made it, and so has written a register.
    labels = resource.owners[0].labels(resource.labels[names.STACK_LABEL], "")
    live = publishing.of_row(published, row, entry, labels, offered=True)
    if live.spec.enabled:
        return live
    # pic enables what it has, so only a block keeps visitors out as before.
    return replace(live, spec=replace(live.spec, http=replace(live.spec.http, block_access=True)))


def _keeps(resource: Resource, live: LiveResource, row: PublicResource, memory: Memory) -> bool:
    """Say whether a resource would keep its id and its protection."""
    if resource.held or resource.key != live.key or resource.spec.access.private:
        return False
    has, asks = live.spec.http, resource.spec.http
    is_joined = (asks.sso and not has.sso) or resource.spec.access.locks.keys() - row.locks
    if row.whitelist and resource.spec.access.emails is None and is_joined:
        # The guard sees only a whitelist that an annotation names, and so would let this through.
        return False
    loses = (has.sso and not asks.sso) or (has.block_access and not asks.block_access)
    return not loses or _guard_holds(memory)


def _guard_holds(memory: Memory) -> bool:
    return memory.limits.weakened(len(memory.register.hosts)) == 0


def _hindrance(row: PublicResource, published: Published) -> str:
    """Return why pic takes a resource from no one, with the remedy; empty if it may."""
    if sum(it.host == row.host for it in published.resources) > 1:
        return "several resources have the host: delete the others in the dashboard of Pangolin"
    if not publishing.is_usual(row):
        return "pic takes only public HTTP, TCP and UDP: delete it in the dashboard of Pangolin"
    if not row.enabled and names.port_of(row.host):
        return "it is disabled, and a port cannot be blocked: enable it in the dashboard"
    return ""


def ways_out(snapshot: Snapshot, memory: Memory, settings: Settings) -> Mapping[int, str]:
    """Return why each resource that the setting names is not taken, by its id."""
    published = snapshot.published or Published()
    waits = "pic takes it only for a public host that has no other problem"
    if not _guard_holds(memory):
        waits += ", and that asks for the sso and the block-access that it has"
    offers = {it.published for it in snapshot.live if it.offered}
    return {
        row.id: f"pic:takeOver names it, but {_hindrance(row, published) or waits}"
        + (_WHITELIST if row.whitelist else "")
        for row in _named(snapshot, settings)
        if row.id not in offers
    }


def notices(request: PlanRequest, plan: Plan, told: Sequence[Notice]) -> Iterator[Notice]:
    """Yield what a judged plan takes over, and what it leaves without a word so far."""
    snapshot = request.snapshot
    planned = {it.key: it for it in plan.resources}
    offers = {it.published: it for it in snapshot.live if it.offered and it.key in planned}
    entrances = (snapshot.published or Published()).entrances
    conflicts = {it.host for it in told if it.reason is Reason.HOST_CONFLICT}
    for row in _named(snapshot, request.settings):
        title = f"the resource {row.name!r} ({row.nice_id}) of Pangolin"
        if live := offers.get(row.id):
            resource = planned[live.key]
            stays = ", ".join(("its id", *_staying(resource, live, entrances.get(row.id))))
            message = (
                f"pic takes over {title}: it gets a niceId and a name of pic and the targets of"
                f" its source, and is deleted with that source. It keeps {stays}"
            )
            yield Notice(Reason.RESOURCE_TAKEN_OVER, resource.owners[0].about, message, row.host)
        elif row.host not in conflicts:
            message = f"no source gets {row.host}, so pic leaves {title} unchanged"
            yield Notice(Reason.LEFT_BEHIND, _SETTING, message, row.host)


def _staying(resource: Resource, live: LiveResource, entrance: Entrance | None) -> Iterator[str]:
    """Yield the protection that a resource has and keeps."""
    spec, http = resource.spec, live.spec.http
    if live.policy:
        yield f"shared policy {live.policy}"
    if http.sso and spec.http.sso:
        yield "sso"
    if http.block_access and spec.http.block_access:
        yield "its block" if live.spec.enabled else "a block in place of being disabled"
    yield from (LOCKS[it] for it in LOCKS if it in live.locks and getattr(spec.access, it) is None)
    if entrance:
        yield from _counted(entrance, spec.access)
    if (entrance is None or entrance.unread) and not names.port_of(live.host):
        unread = ", ".join(sorted(entrance.unread)) if entrance else "roles, users, rules, links"
        yield f"and what pic has not read and no annotation names ({unread})"


def _counted(entrance: Entrance, asked: Access) -> Iterator[str]:
    for part, word in _PARTS.items():
        if (values := getattr(entrance.access, part)) and getattr(asked, part) is None:
            yield f"{word} ({len(values)})"
    if entrance.links:
        yield f"share links ({entrance.links})"
