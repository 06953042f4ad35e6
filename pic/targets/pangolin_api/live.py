"""Turns Pangolin's resources into live hosts, which planning treats like objects. No I/O.

The niceId of a resource begins with a marker that tells which stack made it. Pangolin knows no
namespace. The register says whose a host is, else Pulumi's state. Where neither does, `owners`
tells by its backend. Pangolin's list shows neither block nor paths, so pic only remembers them for
a resource that it has not read on its own.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from pic.model import names
from pic.model.access_control.access import NO_HEADERS
from pic.model.access_control.policy import Part
from pic.model.ingress import Ingress, Owner
from pic.model.knowledge import Basis, Knowledge
from pic.model.published import PublicResource, Published
from pic.model.register import HostEntry
from pic.model.resource_id import ResourceId
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.model.spec import Spec, TunnelRef
from pic.planning.ownership.inventory import make_live_form
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.memory_builder import assemble_memory
from pic.planning.ownership.owner_kinds import OWN_KINDS
from pic.planning.sources import annotations
from pic.settings.parse import Settings
from pic.settings.stack_file import PROJECT
from pic.targets.pangolin_api import owners
from pic.targets.pangolin_api.client import naming
from pic.targets.pangolin_api.declaration import format_marker_prefix
from pic.targets.pangolin_api.host import PangolinHost, get_new_host_name
from pic.targets.pangolin_api.rules import can_be_taken_over
lazy from pic.targets.pangolin_api import followed_renames, specs

# How the niceId of a resource begins that a stack of pic made.
MARK = "pic-"
# In place of the id of a private resource whose list Pangolin refuses.
UNLISTED = ResourceId.of_private(2**31)


@dataclass(frozen=True, slots=True)
class Markers:
    """The prefixes of the niceIds of the resources that pic made.

    Attributes:
        own: The prefix of this stack.
        earlier: The prefix of the stack in `pic:adoptFrom`; empty if it has none.
        migrates: Whether the stack takes over the resources that an operator made for its objects.
    """

    own: str
    earlier: str = ""
    migrates: bool = False


def resolve_ownership(snapshot: Snapshot, memory: Memory, settings: Settings) -> Snapshot:
    """Return a snapshot with the resources in Pangolin, judged by the markers of this stack."""
    ownership = memory.ownership
    if memory.new_names:
        # The memory has followed the renames of an earlier look, which knew less than this one.
        lives = tuple(live for live in snapshot.live if not live.former_host)
        memory = assemble_memory(replace(snapshot, live=lives), ownership, settings)
    # `ownership.earlier` is the label of the stack in `pic:adoptFrom`. Its register has its id.
    earlier_register = (snapshot.registers or {}).get(ownership.earlier)
    buckets = earlier_register.buckets.values() if earlier_register else ()
    earlier_ids = sorted({bucket.stack_id for bucket in buckets} - {""})
    markers = Markers(
        format_marker_prefix(ownership.stack, ownership.stack_id),
        format_marker_prefix(ownership.earlier, earlier_ids[0]) if earlier_ids else "",
        migrates=settings.migrates,
    )
    snapshot = with_live_hosts(snapshot, memory, markers)
    has_renames = any(map(get_new_host_name, snapshot.live))
    if has_renames and (new_names := followed_renames.find_renames(snapshot, memory)):
        return with_live_hosts(snapshot, memory.follow_renames(new_names), markers)
    return snapshot


def with_live_hosts(snapshot: Snapshot, memory: Memory, markers: Markers) -> Snapshot:
    """Return a snapshot whose live resources include the resources in Pangolin.

    The PangolinResources that this stack has made for an operator move from `live` to `operated`.
    """
    objects = [live for live in snapshot.live if not live.pangolin_id]
    ours = {live.key: live for live in objects if memory.classify_owner(live) in OWN_KINDS}
    operated = {live.key: live for live in snapshot.operated} | ours
    others = tuple(live for live in objects if live.key not in ours)
    snapshot = replace(snapshot, live=others, operated=tuple(operated.values()))
    if snapshot.published is None:
        return snapshot
    sources = owners.Owners(snapshot, memory)
    conversion = _Conversion(
        snapshot=snapshot,
        published=snapshot.published,
        memory=memory,
        markers=markers,
        sources=sources,
    )
    return replace(snapshot, live=(*snapshot.live, *conversion.convert_rows()))


def find_operator_takeovers(
    snapshot: Snapshot, resources: Iterable[Resource]
) -> Mapping[str, PublicResource]:
    """Return the resources that an operator made in Pangolin and a plan takes over, by host."""
    rows = {row.id: row for row in (snapshot.published or Published()).resources}
    moving = {live.host for live in snapshot.operated}
    lives = {live.key: live for live in snapshot.live if live.pangolin_id and live.host in moving}
    planned = (lives[resource.key] for resource in resources if resource.key in lives)
    found = {live.host: rows[live.pangolin_id] for live in planned if live.pangolin_id in rows}
    return {
        host: row for host, row in found.items() if row.targets and not row.nice_id.startswith(MARK)
    }


def with_unlisted_hosts(snapshot: Snapshot, planned: tuple[Resource, ...]) -> tuple[Resource, ...]:
    """Return the planned hosts, with each private host unchanged while pic cannot list them."""
    if not snapshot.private_unread:
        return planned
    by_host = {resource.host: resource for resource in planned}
    for live in snapshot.live:
        if live.pangolin_id == UNLISTED:
            asked = by_host.get(live.host)
            owners = asked.owners if asked and asked.key == live.key else ()
            by_host[live.host] = replace(make_live_form(live), owners=owners, adopts=False)
    return tuple(by_host[host] for host in sorted(by_host))


def find_operated_hosts(
    snapshot: Snapshot, memory: Memory, settings: Settings
) -> Mapping[str, LiveResource]:
    """Return this stack's PangolinResources whose hosts an operator still publishes, by host.

    A stack that once used the target `pangolin` wrote these objects, from which a third-party
    operator makes resources in Pangolin. pic must not publish such a host a second time, unless the
    stack migrates from the operator. Only the entry of a host that pic has published itself has a
    `spec_hash`.
    """
    writes_to_pangolin_itself = settings.capabilities.direct
    if not writes_to_pangolin_itself or settings.migrates:
        return {}
    moved = {entry.host for entry in memory.register.hosts.values() if entry.spec_hash}
    return {live.host: live for live in snapshot.operated if live.host not in moved}


def observe_foreign_host(
    live: LiveResource, key: tuple[str, str], published: Published
) -> PangolinHost | None:
    """Return a resource of others with its access; None if another stack answers for it."""
    row = next((row for row in published.resources if row.id == live.pangolin_id), None)
    if row is None:
        return None
    has_marker = row.nice_id.startswith(MARK) and naming.is_for_host(row.nice_id, row.host)
    if has_marker and not (live.offered or live.refusal):
        return None
    return convert_row(published, row, HostEntry(row.host, *key), {}, offered=True)


def convert_row(
    published: Published,
    row: PublicResource,
    entry: HostEntry,
    labels: Mapping[str, str],
    *,
    offered: bool = False,
) -> PangolinHost:
    """Return a resource of Pangolin as a live host, with the namespace and the name of `entry`.

    The entry also supplies the parts that pic has not read. `offered` says that others made the
    resource, and that `pic:takeOver` names its host.
    """
    reading = published.readings.get(row.id)
    detail = published.get_detail(row.id)
    unread = reading.problem if reading else ""
    if not unread and detail is None:
        unread = specs.describe_unknown_login(row)
    # A create that was killed leaves Pangolin's default login, which nobody has asked for.
    is_made = offered or bool(row.targets) or row.nice_id.startswith(MARK)
    spec = specs.build_live_spec(published, row, entry, is_made=is_made)
    read_at = reading.at if reading else ""
    access = Knowledge(Basis.UNKNOWN, why=unread) if unread else Knowledge()
    routing = Knowledge(Basis.REMEMBERED, published.deep_read)
    if detail:
        routing = Knowledge(Basis.READ, read_at)
    elif unread:
        routing = access
    return PangolinHost(
        namespace=entry.namespace,
        name=entry.name,
        uid=str(row.id),
        host=row.host,
        labels=labels,
        spec=spec,
        pangolin_id=row.id,
        routing=routing,
        found=specs.build_live_policy(published, row, entry, spec),
        access=access,
        offered=offered,
        headers=detail.headers if detail else NO_HEADERS,
        read_failure=reading.failure if reading else "",
        credential_ids=row.credential_ids,
        suspended=naming.marks_suspension(row.name) or (row.enabled and not spec.enabled),
        detail=detail,
        read_at=read_at,
        remembered_at=published.deep_read,
        members=published.members,
        has_unproven_roles=bool(entry.unproven_roles) and published.get_role_ids(row.id) is None,
    )


@dataclass(frozen=True, slots=True)
class _Conversion:
    """Makes live resources of the rows of one organisation."""

    snapshot: Snapshot
    published: Published
    memory: Memory
    markers: Markers
    sources: owners.Owners

    def convert_rows(self) -> Iterator[LiveResource]:
        """Yield a live host for each relevant row, and the private hosts that pic cannot list."""
        ingresses = self.snapshot.index_sources()
        taken: set[tuple[str, str]] = set()
        rows = list(self._select_relevant_rows())
        public = _group_public_by_host(rows)
        current_hosts = {row.id: row.host for row in rows}
        for row in sorted(map(self._with_original_host, rows), key=self._make_sort_key):
            stack = self._find_owning_stack(row)
            if not stack:
                yield self._convert_foreign_row(row)
                continue
            if current_hosts[row.id] != row.host:
                live = self._convert_renamed(row, current_hosts[row.id], ingresses)
            else:
                live = self._convert_owned_row(
                    row, self._find_or_infer_entry(row), stack, ingresses
                )
                if duplicates := [
                    other for other in public.get(row.host, ()) if other.id != row.id
                ]:
                    live = _with_duplicate(live, duplicates[0])
            if live.key in taken:
                # A second resource of a host is no object that anything asks for.
                live = replace(live, name=f"{live.name}-{row.id}")
            taken.add(live.key)
            yield live
        if self.published.private_unread:
            yield from self._build_unlisted_hosts(ingresses, taken)

    def _convert_renamed(
        self, row: PublicResource, new_name: str, ingresses: Mapping[tuple[str, str], Ingress]
    ) -> PangolinHost:
        """Return a resource of ours as its new host if pic follows its rename, else as its old one.

        `row` has the old host.
        """
        stack = self.memory.ownership.stack
        if self.memory.new_names.get(row.host) != new_name:
            live = self._convert_owned_row(row, self._find_or_infer_entry(row), stack, ingresses)
            return replace(live, renamed=new_name)
        new_row = replace(row, host=new_name)
        live = self._convert_owned_row(
            new_row, self._find_or_infer_entry(new_row), stack, ingresses
        )
        return replace(live, former_host=row.host)

    def _with_original_host(self, row: PublicResource) -> PublicResource:
        """Return a resource of ours with the host that pic gave it, if someone has changed that."""
        if not row.nice_id.startswith(self.markers.own) or naming.is_for_host(
            row.nice_id, row.host
        ):
            return row
        hosts = (*self.memory.register.hosts, *self.sources.claimants)
        return replace(row, host=owners.find_original_host(row, hosts))

    def _select_relevant_rows(self) -> Iterable[PublicResource]:
        """Return the rows, except other stacks' rows for hosts that this stack cannot ask for."""
        rows = self.published.resources
        markers = self.markers
        needs_all = self.memory.other_stacks is None or self.memory.limits.settings.take_over
        if needs_all or any(map(_may_rename, self.snapshot.ingresses)):
            return rows
        ours = tuple(filter(None, (markers.own, markers.earlier)))
        asked = {*self.sources.claimants, *self.memory.register.hosts}
        return (
            row
            for row in rows
            if row.host in asked or row.nice_id.startswith(ours) or not row.nice_id.startswith(MARK)
        )

    def _build_unlisted_hosts(
        self, ingresses: Mapping[tuple[str, str], Ingress], listed: Collection[tuple[str, str]]
    ) -> Iterator[LiveResource]:
        """Yield the private hosts as the register has them, while Pangolin refuses their list.

        Otherwise they would count as deleted. `listed` has the keys of the hosts that have a row.
        """
        for host, entry in sorted(self.memory.register.hosts.items()):
            if entry.access.private and not entry.gone and entry.key not in listed:
                row = PublicResource(id=UNLISTED, nice_id=self.markers.own, name=host, host=host)
                live = self._convert_owned_row(row, entry, self.memory.ownership.stack, ingresses)
                tunnel = TunnelRef.from_entry(entry)
                if tunnel:
                    tunnel = replace(tunnel, namespace=None)  # a site has no namespace
                spec = replace(live.spec, tunnel=tunnel)
                unknown = Knowledge(Basis.UNKNOWN, why=self.published.private_unread)
                yield replace(live, spec=spec, routing=unknown, access=unknown)

    def _make_sort_key(self, row: PublicResource) -> tuple[bool, bool, int]:
        """Return a sort key by which the first of two resources of a host is its real one.

        A resource with this stack's marker comes first, then the one that is public or private as
        the register says, then the one with the lower id.
        """
        entry = self.memory.register.hosts.get(row.host)
        is_other_kind = row.private != bool(entry and entry.access.private)
        return not row.nice_id.startswith(self.markers.own), is_other_kind, row.id

    def _find_owning_stack(self, row: PublicResource) -> str:
        """Return the label of the stack that owns a resource: this one, or that in `pic:adoptFrom`.

        The result is empty for any other resource. `has_new_id` says that `pic:adoptFrom` names
        this stack itself, to keep what it made under another id.
        """
        ownership = self.memory.ownership
        is_own = row.nice_id.startswith(self.markers.own)
        if is_own or self._is_unfinished(row) or self._is_migrated(row):
            return ownership.stack
        if (
            self.memory.has_new_id
            and self._parse_namesake_id(row)
            and row.host in self.memory.register.hosts
        ):
            return ownership.stack
        is_earlier = bool(self.markers.earlier) and row.nice_id.startswith(self.markers.earlier)
        return ownership.earlier if is_earlier else ""

    def _parse_namesake_id(self, row: PublicResource) -> str:
        """Return the stack id in a resource's niceId if that has this stack's name; else ""."""
        name = self.memory.ownership.stack.removeprefix(f"{PROJECT}.")
        if naming.is_of_stack(row.nice_id, name):
            return row.nice_id.split("-")[-2]
        return ""

    def _is_migrated(self, row: PublicResource) -> bool:
        """Say whether this stack takes a resource over from an operator.

        That is so during a migration, if the resource is public, has no marker, and has the host of
        one of this stack's PangolinResources.
        """
        is_marked = row.nice_id.startswith(MARK)
        is_ours = any(live.host == row.host for live in self.snapshot.operated)
        return self.markers.migrates and is_ours and not is_marked and can_be_taken_over(row)

    def _is_unfinished(self, row: PublicResource) -> bool:
        """Say whether a killed run of this stack has created a resource, but not set its marker."""
        # A run writes the register first. A resource without backends serves nothing.
        is_bare = naming.is_unfinished(row) and not row.private
        return is_bare and row.host in self.memory.register.hosts

    def _find_or_infer_entry(self, row: PublicResource) -> HostEntry:
        """Return the register's entry for a resource's host, or one with an inferred owner."""
        entry = self.memory.register.hosts.get(row.host)
        if entry is None:
            return self.sources.infer_entry(row)
        if not self.memory.is_inferred(row.host):
            return entry
        # The owner is guessed anew in each run, but pic may have set a first login since.
        return replace(self.sources.infer_entry(row), access=entry.access)

    def _convert_owned_row(
        self,
        row: PublicResource,
        entry: HostEntry,
        stack: str,
        ingresses: Mapping[tuple[str, str], Ingress],
    ) -> PangolinHost:
        """Return a resource as a live host with the labels of `stack` and of the entry's source."""
        kind, _, name = entry.source.partition("/")
        ingress = ingresses.get(names.make_source_key(kind, entry.namespace, name))
        owner = Owner(entry.namespace, name, ingress.uid if ingress else "", kind or names.INGRESS)
        labels = owner.make_labels(
            stack,
            self.memory.ownership.stack_id if stack == self.memory.ownership.stack else "",
        )
        return convert_row(self.published, row, entry, labels)

    def _convert_foreign_row(self, row: PublicResource) -> LiveResource:
        """Return a resource of another stack, or of none, as a live host without a namespace."""
        is_stack = row.nice_id.startswith(MARK)
        # The label of another stack, whose name nothing here says.
        labels = {names.STACK_LABEL: row.nice_id} if is_stack else {}
        if other_id := self._parse_namesake_id(row):
            labels[names.STACK_ID_LABEL] = other_id
        return PangolinHost(
            namespace="",
            name=row.nice_id,
            uid=str(row.id),
            host=row.host,
            labels=labels,
            spec=Spec(name=row.name),
            pangolin_id=row.id,
            routing=Knowledge(Basis.REMEMBERED),
        )


def _group_public_by_host(rows: Sequence[PublicResource]) -> Mapping[str, list[PublicResource]]:
    public: dict[str, list[PublicResource]] = {}
    for row in rows:
        if not row.private:
            public.setdefault(row.host, []).append(row)
    return public


def _with_duplicate(live: PangolinHost, duplicate: PublicResource) -> PangolinHost:
    """Note that the proxy looks access up by the host, and may find that of another resource."""
    why = (
        f"the resource {duplicate.name!r} ({duplicate.nice_id}) has the same host,"
        " and may decide instead"
    )
    return replace(
        live,
        ambiguity=why,
        found=live.policy.with_unknown_parts({Part.RULES: why, Part.BLOCKED: why}),
    )


def _may_rename(source: Ingress) -> bool:
    """Say whether a source may ask for a host that none of its rules names."""
    return bool(source.route) or annotations.read(source.annotations).renames_hosts
