"""Decides what has to be read beyond the list of resources. No I/O.

The list of Pangolin shows neither block, rules nor paths. The register has the *form* of the
targets, which names them all: where it is not that of the plan, the list proves nothing. Block and
rules are too important for that, so each run reads them where pic has set them.
"""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import field

from pic.core.frozen import frozen
from pic.model.access import NO_ACCESS, Access
from pic.model.notices import Reason, Verdict
from pic.model.plan import LiveResource, Plan, Resource, Snapshot
from pic.model.policy import Part
from pic.model.published import Published
from pic.model.register import RegisterStatus
from pic.model.resource_id import ResourceId
from pic.model.serialise import form
from pic.planning.changes import differences
from pic.planning.ownership.memory import USABLE, Memory, OwnerKind
from pic.targets.base.interface import Look
from pic.targets.pangolin_api import known
from pic.targets.pangolin_api.live import UNLISTED
from pic.targets.pangolin_api.needs import NOTHING, Needs

_OURS = (OwnerKind.OURS, OwnerKind.STRIPPED)


@frozen
class Questions:
    """What to ask Pangolin next. Each answer may change the plan, so only one part is set.

    Attributes:
        needs: What only the memory of the run shows to be needed.
        lists: Whether to read the sites and base domains.
        details: The ids of resources, each with the parts of access as code that matter.
        policies: The ids of those of which only some parts of the access are wanted.
        entrances: The ids of those of which every way in is wanted.
    """

    needs: Needs = NOTHING
    lists: bool = False
    details: Mapping[ResourceId, Access] = field(default_factory=dict)
    policies: Mapping[ResourceId, Collection[Part]] = field(default_factory=dict)
    entrances: tuple[ResourceId, ...] = ()


def questions(snapshot: Snapshot, published: Published, plan: Plan, look: Look) -> Questions | None:
    """Return what a judged plan leaves open; None for nothing."""
    if (needs := _missed(snapshot, published, plan, look.memory)) != NOTHING:
        return Questions(needs)
    # The watcher must not wait for that: it starts a run, since the register gets a new time.
    everything = look.everything or (published.due and look.timeouts is None)
    if known.needs_lists(published, plan, everything=everything):
        return Questions(lists=True)
    ids = (*_unclear(snapshot, plan, look.memory, everything=everything), *_doubted(snapshot, look))
    # Each resource is asked about once, so that planning ends whatever becomes of the answer.
    answered = {UNLISTED, *published.unread, *published.details}
    if ids := tuple(it for it in ids if it not in answered):
        asked = _asked(snapshot, plan, look.memory)
        return Questions(details={number: asked.get(number, NO_ACCESS) for number in ids})
    unread = look.entrances.union(_whole(snapshot, plan)).difference(published.entrances)
    if ids := tuple(row.id for row in published.resources if row.id in unread):
        return Questions(entrances=ids)
    answered |= published.policies.keys()
    parts = {it: asked for it, asked in _guarded(snapshot, plan, look) if it not in answered}
    return Questions(policies=parts) if parts else None


def _whole(snapshot: Snapshot, plan: Plan) -> Iterator[ResourceId]:
    """Yield the resources whose members matter although no annotation may name them."""
    with_sso = {it.host for it in plan.resources if it.spec.http.sso}
    for live in (it for it in snapshot.live if it.published and it.labels):
        # Roles and users that others have set count as soon as `sso` replaces a whitelist.
        wakes = live.host in with_sso and live.policy.emails is not None and not live.policy.sso
        # A take-over says what stays.
        if live.offered or wakes:
            yield live.published


def _guarded(
    snapshot: Snapshot, plan: Plan, look: Look
) -> Iterator[tuple[ResourceId, Collection[Part]]]:
    """Yield the resources whose protection the list does not show, each with what to read."""
    planned = {it.key for it in plan.resources}
    for live in snapshot.live:
        is_listed = live.policy.private or live.port or not live.published
        if is_listed or look.memory.kind_of(live) not in _OURS:
            continue
        if live.key not in planned:
            # It goes, so this is the last chance to see what others have set.
            yield live.published, (Part.RULES, Part.EMAILS)
        elif look.in_force or live.spec.http.block_access or live.spec.access.rules:
            yield live.published, (Part.RULES,)


def _missed(snapshot: Snapshot, published: Published, plan: Plan, memory: Memory) -> Needs:
    """Return what only the state or the plan asks for, or a register that this run has written."""
    parts = [it.access for it in memory.register.hosts.values() if not it.gone]
    private = not published.private_asked and any(it.private for it in parts)
    headers = published.response_headers is None and any(it.response_headers for it in parts)
    # A private resource may have the name of a new host, or be ours by a register that is lost.
    public = {live.host for live in snapshot.live if live.published}
    is_new = any(it.host not in public and not it.port for it in plan.resources)
    is_lost = memory.stored.status is RegisterStatus.ABSENT or bool(memory.stored.unreadable)
    names = (is_new or is_lost) and not (published.private_asked or published.private_refused)
    # A hold may keep the members of a host that only the state remembers.
    remembered = (it.access for it in snapshot.state.hosts) if snapshot.state else ()
    planned = (it.spec.access for it in plan.resources)
    is_named = any(it.roles or it.users for it in (*planned, *remembered))
    members = (private or is_named) and published.members is None
    return Needs(members, private, headers, names=names)


def _doubted(snapshot: Snapshot, look: Look) -> Iterator[ResourceId]:
    # The register is written first, so it also vouches for a block that Pangolin then rejected.
    memory = look.memory
    for live in snapshot.live:
        is_doubted = live.offered or (
            not memory.is_confirmed(live.host) and memory.kind_of(live) in USABLE
        )
        # A port has no login to report, but it may have the PROXY protocol.
        is_reported = bool(live.port) and live.published in look.entrances
        if live.shallow and (is_doubted or is_reported or live.published in look.also):
            yield live.published


def _unclear(
    snapshot: Snapshot, plan: Plan, memory: Memory, *, everything: bool
) -> tuple[ResourceId, ...]:
    """Return the ids of our resources that have to be read on their own, sorted.

    Args:
        snapshot: With the live resources.
        plan: What should exist, after the guard has judged it.
        memory: What pic remembers of the hosts.
        everything: Whether to read all of ours, for a comparison that trusts nothing.
    """
    by_key = {live.key: live for live in snapshot.live if live.published and live.shallow}
    # A host that moves to another namespace keeps its resource.
    by_host = {it.host: it for it in by_key.values() if memory.kind_of(it) in _OURS}
    # A login that the guard keeps may be that of a shared policy, which the list does not show.
    weakened = {it.host for it in plan.held if it.verdict is Verdict.WEAKENED}
    # The digest of a move names the protection that the host would lose, such as a block.
    contested = {it.host for it in plan.notices if it.reason is Reason.HOST_CONFLICT}
    judged = weakened | contested
    if everything:
        ours = [live for live in by_key.values() if live.labels]
        return tuple(sorted(live.published for live in ours))
    return tuple(
        sorted(
            live.published
            for resource in plan.resources
            if (live := by_key.get(resource.key) or by_host.get(resource.host))
            and (resource.host in judged or _is_unclear(resource, live, memory))
        )
    )


def _asked(snapshot: Snapshot, plan: Plan, memory: Memory) -> Mapping[ResourceId, Access]:
    """Return which parts of access as code matter of our resources, by their ids.

    They are those that the plan or a held change names, and those that pic remembers to have set.
    """
    plans = {
        it.host: plan.asked.get(it.host, NO_ACCESS).over(it.spec.access) for it in plan.resources
    }
    hosts = memory.register.hosts
    lives = [live for live in snapshot.live if live.published and live.labels]
    return {
        live.published: plans.get(live.host, Access()).over(
            hosts[live.host].access if live.host in hosts else Access()
        )
        for live in lives
    }


def _is_unclear(resource: Resource, live: LiveResource, memory: Memory) -> bool:
    entry = memory.register.hosts.get(resource.host)
    # What is held is declared as it is, so all of it has to be known.
    is_known = entry is not None and not resource.held and entry.form == form(resource.spec)
    policy = live.policy
    is_in_doubt = policy.shared or policy.unread(Part.BLOCKED) or live.key != resource.key
    has_unread_rules = resource.spec.access.rules and policy.unread(Part.RULES)
    return bool(not is_known or is_in_doubt or has_unread_rules or any(differences(resource, live)))
