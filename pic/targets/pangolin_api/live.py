"""Makes live resources of what Pangolin itself has, so that planning treats them like objects.

Pangolin knows no namespace. The register says whose a host is, else the engine's state. Where
neither does, the oldest Ingress with the host has it. The list of Pangolin shows neither block nor
paths, so such a resource is *shallow*: its block is the one of the register, and of its targets
only the addresses count. The register also has the *form* of the targets, which names them all. If
it is not that of the plan, `unclear` says so, and the run reads the resource on its own. No I/O.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from pic.core.frozen import frozen
from pic.model import names, serialise
from pic.model.access import Access
from pic.model.ingress import Ingress, Owner
from pic.model.notices import Verdict
from pic.model.plan import (
    HttpConfig,
    LiveResource,
    Plan,
    Resource,
    Snapshot,
    Spec,
    Target,
    TunnelRef,
)
from pic.model.published import (
    Detail,
    DetailedTarget,
    Members,
    PublicResource,
    PublicTarget,
    Published,
)
from pic.model.register import HostEntry
from pic.model.serialise import form
from pic.planning.changes import differences
from pic.planning.ownership.memory import Memory, OwnerKind
from pic.settings.parse import Settings

_UNKNOWN_SITE = "#"
_PROTOCOL = "http"
_ANY = "pic-"
_OURS = (OwnerKind.OURS, OwnerKind.STRIPPED)


@frozen
class Markers:
    """How the niceIds begin of the resources that pic made.

    Attributes:
        own: Of those of this stack.
        earlier: Of those of the stack in `pic:adoptFrom`; empty if it has none.
        any: Of those of any stack.
        migrates: Whether the stack takes over what an operator made for its objects.
    """

    own: str
    earlier: str = ""
    any: str = _ANY
    migrates: bool = False


def observed(
    snapshot: Snapshot, memory: Memory, settings: Settings, marker: Callable[[str, str], str]
) -> Snapshot:
    """Do `with_live` for this stack; `marker` makes a marker of a stack's label and id."""
    ownership = memory.ownership
    earlier = (snapshot.registers or {}).get(ownership.earlier)
    ids = sorted({it.stack_id for it in earlier.buckets.values()} - {""}) if earlier else []
    markers = Markers(
        marker(ownership.stack, ownership.stack_id),
        marker(ownership.earlier, ids[0]) if ids else "",
        migrates=settings.migrates,
    )
    return with_live(snapshot, memory, markers)


def with_live(snapshot: Snapshot, memory: Memory, markers: Markers) -> Snapshot:
    """Return a snapshot whose live resources include those in Pangolin."""
    objects = [live for live in snapshot.live if not live.published]
    ours = {live.key: live for live in objects if memory.kind_of(live) in _OURS}
    operated = {live.key: live for live in snapshot.operated} | ours
    others = tuple(live for live in objects if live.key not in ours)
    snapshot = replace(snapshot, live=others, operated=tuple(operated.values()))
    if snapshot.published is None:
        return snapshot
    conversion = _Conversion(snapshot, snapshot.published, memory, markers)
    return replace(snapshot, live=(*snapshot.live, *conversion.live()))


def taken_over(snapshot: Snapshot, resources: Iterable[Resource]) -> Mapping[str, PublicResource]:
    """Return what an operator made in Pangolin and a plan takes over, by host."""
    rows = {row.id: row for row in (snapshot.published or Published()).resources}
    moving = {live.host for live in snapshot.operated}
    lives = {live.key: live for live in snapshot.live if live.published and live.host in moving}
    planned = (lives[it.key] for it in resources if it.key in lives)
    found = {live.host: rows[live.published] for live in planned if live.published in rows}
    return {
        host: row for host, row in found.items() if row.targets and not row.nice_id.startswith(_ANY)
    }


def unmoved(snapshot: Snapshot, memory: Memory, settings: Settings) -> Mapping[str, LiveResource]:
    """Return our objects of an operator whose hosts must not be published as well, by host.

    The register says which hosts pic has published, by the form of their targets.
    """
    if not settings.publishes or settings.migrates:
        return {}
    moved = {entry.host for entry in memory.register.hosts.values() if entry.form}
    return {live.host: live for live in snapshot.operated if live.host not in moved}


def unclear(snapshot: Snapshot, plan: Plan, memory: Memory, *, everything: bool) -> tuple[int, ...]:
    """Return the ids of our resources that have to be read on their own, sorted.

    Args:
        snapshot: With the live resources.
        plan: What should exist, after the guard has judged it.
        memory: What pic remembers of the hosts.
        everything: Whether to read all of ours, for a comparison that trusts nothing.
    """
    rejected = snapshot.published.unread if snapshot.published else {}
    shallow = (live for live in snapshot.live if live.published and live.shallow)
    by_key = {live.key: live for live in shallow if live.published not in rejected}
    # A login that the guard keeps may be that of a shared policy, which the list does not show.
    weakened = {it.host for it in plan.held if it.verdict is Verdict.WEAKENED}
    if everything:
        ours = [live for live in by_key.values() if live.labels]
        return tuple(sorted(live.published for live in ours))
    return tuple(
        sorted(
            live.published
            for resource in plan.resources
            if (live := by_key.get(resource.key))
            and (resource.host in weakened or _is_unclear(resource, live, memory))
        )
    )


def asked(snapshot: Snapshot, planned: Iterable[Resource], memory: Memory) -> Mapping[int, Access]:
    """Return which parts of access as code matter of our resources, by their ids.

    They are those that the plan names, and those that pic remembers to have set.
    """
    plans = {resource.key: resource.spec.access for resource in planned}
    hosts = memory.register.hosts
    lives = [live for live in snapshot.live if live.published and live.labels]
    return {
        live.published: plans.get(live.key, Access()).over(
            hosts[live.host].access if live.host in hosts else Access()
        )
        for live in lives
    }


def _is_unclear(resource: Resource, live: LiveResource, memory: Memory) -> bool:
    entry = memory.register.hosts.get(resource.host)
    # What is held is declared as it is, so all of it has to be known.
    is_known = entry is not None and not resource.held and entry.form == form(resource.spec)
    return not is_known or any(differences(resource, live))


@frozen
class _Conversion:
    """Makes live resources of the rows of one organisation."""

    snapshot: Snapshot
    published: Published
    memory: Memory
    markers: Markers

    def live(self) -> Iterator[LiveResource]:
        ingresses = {ingress.key: ingress for ingress in self.snapshot.ingresses}
        claimants = _claimants(self.snapshot.ingresses)
        taken: set[tuple[str, str]] = set()
        for row in sorted(self.published.resources, key=self._order):
            stack = self._stack(row)
            if not stack:
                yield self._foreign(row)
                continue
            entry = self._entry(row.host, claimants)
            live = self._ours(row, entry, stack, ingresses)
            if live.key in taken:
                # A second resource of a host is no object that anything asks for.
                live = replace(live, name=f"{live.name}-{row.id}")
            taken.add(live.key)
            yield live

    def _order(self, row: PublicResource) -> tuple[bool, int]:
        return not row.nice_id.startswith(self.markers.own), row.id

    def _stack(self, row: PublicResource) -> str:
        """Return the label of the stack that made a resource; empty if this is unknown."""
        ownership = self.memory.ownership
        is_own = row.nice_id.startswith(self.markers.own)
        if is_own or self._is_unfinished(row) or self._moves(row):
            return ownership.stack
        is_earlier = bool(self.markers.earlier) and row.nice_id.startswith(self.markers.earlier)
        return ownership.earlier if is_earlier else ""

    def _moves(self, row: PublicResource) -> bool:
        """Say whether an operator made it for an object of ours, whose host moves."""
        is_marked = row.nice_id.startswith(self.markers.any)
        is_ours = any(live.host == row.host for live in self.snapshot.operated)
        return self.markers.migrates and is_ours and not is_marked and row.http

    def _is_unfinished(self, row: PublicResource) -> bool:
        """Say whether a run of ours was killed that had made it, but not marked it."""
        # The register is written before. Without targets, it is not public.
        is_bare = row.name == row.host and not row.targets and row.http
        is_marked = row.nice_id.startswith(self.markers.any)
        return is_bare and not is_marked and row.host in self.memory.register.hosts

    def _entry(self, host: str, claimants: Mapping[str, Ingress]) -> HostEntry:
        entry = self.memory.register.hosts.get(host)
        if entry is not None and entry.namespace:
            return entry
        ingress = claimants.get(host)
        namespace, name = (ingress.namespace, ingress.name) if ingress else ("", "")
        made = names.object_name(namespace, name, host)
        return HostEntry(host, namespace, made, ingress.owner.entry if ingress else "")

    def _ours(
        self,
        row: PublicResource,
        entry: HostEntry,
        stack: str,
        ingresses: Mapping[tuple[str, str], Ingress],
    ) -> LiveResource:
        detail = self.published.details.get(row.id)
        kind, _, name = entry.source.partition("/")
        ingress = ingresses.get(names.source_key(kind, entry.namespace, name))
        owner = Owner(entry.namespace, name, ingress.uid if ingress else "", kind or names.INGRESS)
        labels = owner.labels(
            stack,
            self.memory.ownership.stack_id if stack == self.memory.ownership.stack else "",
        )
        return LiveResource(
            namespace=entry.namespace,
            name=entry.name,
            uid=str(row.id),
            host=row.host,
            labels=labels,
            spec=self._spec(row, entry, detail),
            published=row.id,
            shallow=detail is None,
            policy=detail.policy if detail else 0,
            unread=self.published.unread.get(row.id) or ("" if detail else _unlisted(row)),
        )

    def _spec(self, row: PublicResource, entry: HostEntry, detail: Detail | None) -> Spec:
        targets = [it for it in (detail.targets if detail else row.targets) if it.enabled]
        sites = {target.site for target in targets}
        return Spec(
            enabled=detail.enabled if detail else row.enabled,
            name=row.name,
            protocol=_PROTOCOL,
            tunnel=TunnelRef(site_name(self.published, sites.pop())) if len(sites) == 1 else None,
            http=self._http(row, entry, detail),
            targets=tuple(sorted(map(_target, targets), key=serialise.order)),
            access=self._access(detail, entry) if detail else _remembered(row, entry),
        )

    def _access(self, detail: Detail, entry: HostEntry) -> Access:
        """Return what was read, and what pic has set where Pangolin does not show it."""
        access, unlisted = detail.access, (self.published.members or Members()).unread
        if detail.policy:
            return access
        if detail.hides_users and access.users is not None:
            users = {*access.users, *(entry.access.users or ())}
            access = replace(access, users=tuple(sorted(users)))
        # Without the lists of the organisation, its roles and users are only ids.
        unnamed: dict[str, Any] = dict.fromkeys(unlisted)
        return replace(access, **unnamed).over(replace(entry.access, checked=None))

    def _http(self, row: PublicResource, entry: HostEntry, detail: Detail | None) -> HttpConfig:
        domains = {domain.id: domain.base for domain in self.published.domains}
        base = domains.get(detail.domain_id, "") if detail else ""
        base = base or names.suffix_of(row.host, tuple(domains.values())) or row.host
        # Pangolin creates each resource with a login, which no Ingress has asked for.
        is_made = bool(row.targets) or row.nice_id.startswith(self.markers.any)
        # The list has the login that the proxy uses. What neither says is as pic has set it.
        flags = (row.sso, detail.sso if detail else None, entry.sso or not entry.form)
        sso = next(it for it in flags if it is not None) if is_made else entry.sso
        block = detail.block if detail else None
        return HttpConfig(
            base,
            names.subdomain(row.host, base),
            sso=sso,
            block_access=entry.block_access if block is None else block,
            domain_id=detail.domain_id if detail else None,
        )

    def _foreign(self, row: PublicResource) -> LiveResource:
        is_stack = row.nice_id.startswith(self.markers.any)
        # The label of another stack, whose name nothing here says.
        labels = {names.STACK_LABEL: row.nice_id} if is_stack else {}
        return LiveResource(
            "",
            row.nice_id,
            str(row.id),
            row.host,
            labels,
            spec=Spec(name=row.name),
            published=row.id,
            shallow=True,
        )


def _remembered(row: PublicResource, entry: HostEntry) -> Access:
    """Return what pic has set, except where the list contradicts it."""
    return replace(entry.access, emails=()) if row.whitelist is False else entry.access


def _unlisted(row: PublicResource) -> str:
    """Return why the list leaves open who passes; empty if it does not."""
    is_silent = None in (row.sso, row.whitelist)
    return "the list of Pangolin does not say whether it has a login" if is_silent else ""


def site_name(published: Published, number: int) -> str:
    """Return the niceId of a site; its number if it does not exist any more."""
    known = (site.nice_id for site in published.sites if site.id == number)
    return next(known, f"{_UNKNOWN_SITE}{number}")


def site_id(published: Published, reference: str) -> int | None:
    """Return the id of the site that a live or planned tunnel names; None if it does not exist."""
    if reference.startswith(_UNKNOWN_SITE):
        return int(reference.removeprefix(_UNKNOWN_SITE))
    return next((site.id for site in published.sites if site.nice_id == reference), None)


def placed(
    published: Published, resource: Resource, number: int
) -> list[tuple[int, Target]] | None:
    """Return the targets of a resource, each with the id of its site; None if the site is gone.

    Args:
        published: What the organisation has.
        resource: What should exist.
        number: The id of its live resource; 0 if it has none.
    """
    spec, detail = resource.spec, published.details.get(number)
    if spec.tunnel is None and detail:
        # A killed run leaves a host without a target, or between two sites. It is held like that.
        return [(it.site, _target(it)) for it in detail.targets if it.enabled]
    site = site_id(published, spec.tunnel.name) if spec.tunnel else None
    return None if site is None else [(site, target) for target in spec.targets]


def _target(target: PublicTarget | DetailedTarget) -> Target:
    if isinstance(target, PublicTarget):
        return Target(target.ip, target.port)
    # A target of the whole host has a default priority, which the plan does not name.
    paths = (target.path, target.match, target.priority) if target.path else (None, None, None)
    path, match, priority = paths
    return Target(
        target.ip,
        target.port,
        target.method,
        path,
        match,
        priority,
        target.rewrite if path else None,
        target.rewrite_type if path else None,
        target.health,
    )


def _claimants(ingresses: Collection[Ingress]) -> Mapping[str, Ingress]:
    """Return the oldest Ingress of each host that a rule names."""
    oldest: dict[str, Ingress] = {}
    for ingress in sorted(ingresses, key=lambda it: it.age):
        for rule in ingress.rules:
            try:
                oldest.setdefault(names.normalise(rule.host), ingress)
            except names.UnusableHostError:
                continue
    return oldest
