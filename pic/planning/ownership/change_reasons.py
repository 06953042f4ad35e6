"""Explains why an existing host or DNS record is removed, or why a host loses its protection.

A report gives a cause for each such change, such as "Ingress shop/web was deleted". The cause comes
from the source, which is the Ingress, HTTPRoute or Service that asked for the host. The live
object, meaning the one that exists in the cluster or in Pangolin, names its source as its owner.
That source is gone, is ignored, does not get the host, or no longer asks for it.

Some causes also need the host's entry in the register, pic's record of what it last deployed.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace

from pic.core import wording
from pic.model import names, serialise
from pic.model.ingress import Ingress, Key, Owner
from pic.model.marks import FlagMark
from pic.model.notices import Ref, Stop
from pic.model.plan import Plan
from pic.model.register import GoneBy, HostEntry, RecordEntry, Register
from pic.model.resources import LiveResource, Resource, make_record_id
from pic.planning.desired import Desired, RemovalCause, group_refusals_by_source
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.markers import select_managed_records
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import annotations

# The annotations that protect a host.
SSO = "sso"
BLOCK = "block-access"
_IMPOSED_MARKS = {SSO: FlagMark.IMPOSED_LOGIN, BLOCK: FlagMark.IMPOSED_BLOCK}
# Why sources do not get a host, by the key of the source and then by host.
type Refusals = Mapping[Key, Mapping[str, Stop]]


def explain_host_removals(
    request: PlanRequest, inventory: Inventory, desired: Desired, refusals: Refusals
) -> dict[Key, RemovalCause]:
    """Return why each live object of this stack is not desired, by namespace and name."""
    hosts = {resource.host for resource in desired.resources}
    reasons = _RemovalReasons(request, ignored=desired.ignored, refusals=refusals)
    return {
        live.key: reasons.explain_host(live) for live in inventory.ours if live.host not in hosts
    }


def explain_lost_protection(
    request: PlanRequest, inventory: Inventory, desired: Desired
) -> dict[str, RemovalCause]:
    """Return, by host, the cause that a report gives if the host ends up without a protection.

    For a live host that loses its login or its block, the cause names the annotation that is
    missing or switched off. For a new host behind a Gateway, it names the routes that ask for the
    host.
    """
    hosts = {resource.host: resource for resource in desired.resources}
    lost: dict[str, set[str]] = defaultdict(set)
    # An object that is `going`, which means being deleted, still shows what the host had.
    for live in (*inventory.ours, *inventory.going):
        resource = hosts.get(live.host)
        if resource is None:
            continue
        http = live.spec.http
        entry = request.memory.find_entry(live.host)
        if http.sso and not resource.spec.http.sso:
            lost[live.host].add(SSO)
        # pic itself may block a host while a change waits for an approval. No annotation has asked
        # for that block, so the cause must not blame a missing annotation when the block ends.
        is_for_hold = entry and entry.is_blocked_by_guard and not entry.block_access
        if http.block_access and not (is_for_hold or resource.spec.http.block_access):
            lost[live.host].add(BLOCK)
    new_behind_gateway = [
        resource
        for resource in hosts.values()
        if resource.tenants and not inventory.get_own_objects(resource.host)
    ]
    if not lost and not new_behind_gateway:
        return {}
    sources = request.snapshot.index_sources()
    causes = {}
    for resource in new_behind_gateway:
        routes = (
            owner.about.title for owner in with_routes_as_owners(resource, desired, sources).owners
        )
        causes[resource.host] = RemovalCause(f"the host comes from {' and '.join(routes)}")
    for host, lost_names in lost.items():
        planned = with_routes_as_owners(hosts[host], desired, sources)
        entry = request.memory.find_entry(host)
        is_imposed = entry and all(_IMPOSED_MARKS[name] in entry.marks for name in lost_names)
        causes[host] = (
            RemovalCause("its owner had not asked for that, and what has caused it is gone")
            if is_imposed
            else explain_missing_annotations(planned, sources, lost_names)
        )
    return causes


def explain_record_removals(request: PlanRequest, desired: Desired) -> dict[Key, RemovalCause]:
    """Return why each live DNS record of this stack is not desired, by host and IP family."""
    ids = set(map(make_record_id, desired.records))
    reasons = _RemovalReasons(
        request, ignored={}, refusals=group_refusals_by_source(desired.refused_records)
    )
    return {
        record.key: reasons.explain_record(
            record.host, request.memory.find_record_entry(make_record_id(record))
        )
        for record in select_managed_records(request.snapshot.records or (), ids)
        if make_record_id(record) not in ids
    }


def _join_causes(causes: Iterable[RemovalCause]) -> RemovalCause:
    """Return several causes as one, without repetitions."""
    unique = list(dict.fromkeys(causes))
    origins = dict.fromkeys(cause.origin for cause in unique if cause.origin)
    return RemovalCause("; ".join(cause.text for cause in unique), ", ".join(origins))


def find_garbage_collected_hosts(
    plan: Plan, before: Register, live: Sequence[LiveResource]
) -> tuple[HostEntry, ...]:
    """Return the entries of the hosts that Kubernetes has deleted since the last run, sorted.

    `before` is the register that the run has read. The hosts were garbage-collected with their
    sources.
    """
    after = plan.register.hosts if plan.register else {}
    gone = sorted(
        host
        for host, entry in after.items()
        if entry.gone_by is GoneBy.KUBERNETES and not entry.has_left
    )
    # A host is not deleted if its object still exists, because a finalizer delays the deletion or
    # someone has taken the object over.
    existing = {resource.host for resource in live} if gone else set()
    entries = (before.hosts.get(host) for host in gone if host not in existing)
    return tuple(entry for entry in entries if entry and not entry.gone)


class _RemovalReasons:
    """Explains why a live host or record is removed, by the present state of its sources."""

    def __init__(
        self, request: PlanRequest, ignored: Mapping[Key, Stop], refusals: Refusals
    ) -> None:
        self._snapshot = request.snapshot
        self._settings = request.settings
        # Both are keyed by source: why pic ignores a whole source, and why it refuses single hosts.
        self._ignored = ignored
        self._refusals = refusals
        self._ingresses = request.snapshot.index_sources()

    def explain_host(self, live: LiveResource) -> RemovalCause:
        """Return why a live object is not planned, with a part for each of its sources."""
        if outside := self._explain_unlisted_namespace(live.namespace):
            return outside
        reasons = [
            self._explain_source_change(
                owner.about, self._describe_host_loss(owner.about.key, live)
            )
            for owner in live.sources
        ]
        kind = names.SERVICE if live.port else names.INGRESS
        return _join_causes(reasons) if reasons else RemovalCause(f"no {kind} asks for the host")

    def explain_record(self, host: str, entry: RecordEntry | None) -> RemovalCause:
        """Return why a DNS record is not planned, given its entry in the register, if any."""
        unknown_source = RemovalCause("no Ingress requests the record")
        if entry is None:
            return unknown_source
        kind, _, name = entry.source.partition("/")
        if kind not in names.SOURCE_KINDS:
            return unknown_source
        about = Ref(kind, entry.namespace, name)
        if stop := self._refusals.get(about.key, {}).get(host):
            change = f"cannot have the record: {stop.message}"
        else:
            change = "no longer requests the record"
        return self._explain_unlisted_namespace(entry.namespace) or self._explain_source_change(
            about, change
        )

    def _explain_unlisted_namespace(self, namespace: str) -> RemovalCause | None:
        """Return the cause that `pic:namespaces` leaves a namespace out; None if pic reads it."""
        if not self._settings.namespaces or namespace in self._settings.namespaces:
            return None
        return RemovalCause(f"{wording.name_setting('namespaces')} does not list {namespace}")

    def _explain_source_change(self, about: Ref, change: str) -> RemovalCause:
        """Return the change of a source as a cause, such as "Ingress shop/web was deleted".

        If the source still exists, `change` is the rest of the sentence, such as "no longer has a
        rule for the host".
        """
        name = about.title
        source = self._ingresses.get(about.key)
        if about.kind == names.GATEWAY:
            return RemovalCause(f"no route asks for the host through {name} any more")
        if not self._settings.reads_kind(about.kind):
            return RemovalCause(
                f"{wording.name_setting('sources')} does not list the kind of {name}"
            )
        if source:
            return RemovalCause(f"{name} {change}", source.origin)
        return RemovalCause(f"{name} {self._describe_absence(about)}")

    def _describe_absence(self, about: Ref) -> str:
        """Return the phrase for a source that is not in the snapshot, such as "was deleted".

        A Service is a source only while it lists public ports, so it may exist without being a
        source. `files.absent` has the objects that manifest files show to be deleted.
        """
        files = self._snapshot.files
        if about.kind != names.SERVICE or (files and about in files.absent):
            return "was deleted"
        place = about.namespace, about.name
        if any(
            (service.namespace, service.name) == place for service in self._snapshot.services or ()
        ):
            return "no longer lists any ports"
        return "was deleted, or no longer lists any ports"

    def _describe_host_loss(self, key: Key, live: LiveResource) -> str:
        """Return the phrase for why a source that still exists no longer gets a host or port."""
        if stop := self._ignored.get(key):
            return f"is ignored: {stop.message}"
        if stop := self._refusals.get(key, {}).get(live.host):
            noun = "port" if live.port else "host"
            return f"cannot have the {noun}: {stop.message}"
        return "no longer lists the port" if live.port else "no longer has a rule for the host"


def with_routes_as_owners(
    resource: Resource, desired: Desired, sources: Mapping[Key, Ingress]
) -> Resource:
    """Return a host behind a Gateway with its routes as owners, so that a message names them.

    The plan names the Gateway as the owner of such a host, but users edit the HTTPRoutes. Any other
    host is returned as it is.
    """
    if all(owner.kind != names.GATEWAY for owner in resource.owners):
        return resource
    named = desired.behind_proxy.get(resource.host, ())
    routes = tuple(sources[route.key].owner for route in named if route.key in sources)
    return replace(resource, owners=routes or resource.owners)


def explain_missing_annotations(
    resource: Resource, ingresses: Mapping[Key, Ingress], lost_names: Collection[str]
) -> RemovalCause:
    """Return why a host lacks a protection, such as "Ingress shop/web has no annotation ...".

    The text has a part for each source of the host. It is empty if none is in `ingresses`.

    Args:
        resource: The host as it is planned.
        ingresses: All sources, by namespace and name.
        lost_names: The annotations that would ask for that protection, such as `SSO` and `BLOCK`.
    """
    sources = [source for owner in resource.owners if (source := ingresses.get(owner.about.key))]
    cause = _join_causes(
        _explain_annotation(ingress, name)
        for name in sorted(lost_names, reverse=True)
        for ingress in sources
    )
    # An HTTPRoute inherits annotations from its Gateway. pic does not remember which of the two had
    # the annotation, so the cause names both.
    gateways: list[str] = []
    for source in sources:
        if source.route and not all(_has_annotation(source, name) for name in lost_names):
            gateways.extend(map(str, source.route.parents))
    if not gateways:
        return cause
    inherited = f", and inherits none from {', '.join(dict.fromkeys(gateways))}"
    return RemovalCause(f"{cause.text}{inherited}", cause.origin)


def find_dropped_annotations(
    resource: Resource,
    ingresses: Mapping[Key, Ingress],
    lost_names: Sequence[str],
    entry: HostEntry,
) -> tuple[Ref, Sequence[str]] | None:
    """Return a host's Ingress, and the names of the annotations that it no longer has.

    The result is None unless the host has a single Ingress, which surely had the annotations
    `lost_names`. pic cannot be sure if the protection may have had another cause: a route inherits
    annotations, `pic:defaultLogin` implies a login, and someone may have set a block by hand.
    `sso-roles` and `sso-users` imply a login too, so if the host had roles or users, the result
    names those annotations in place of `sso`.
    """
    owner = _find_sole_registered_source(resource, entry)
    if owner is None:
        return None
    if serialise.is_of_old_release(entry.spec_hash):
        # Release 0.1.0 wrote this entry. It left Pangolin's default login on at new hosts, so the
        # login may never have had an annotation.
        return None
    ingress = ingresses.get(owner.about.key)
    access = entry.access
    if ingress is None or ingress.route or BLOCK in lost_names:
        return None
    is_implied = entry.login_by_default or access.pass_through.provider or not entry.sso
    if SSO in lost_names and (is_implied or entry.unmanaged.sso):
        return None
    if any(_has_annotation(ingress, name) for name in lost_names):
        return None
    # Roles or users in the entry prove that the Ingress had `sso-roles` or `sso-users`.
    members_by_annotation = zip(annotations.MEMBERS, (access.roles, access.users), strict=True)
    members = [name for name, listed in members_by_annotation if listed]
    if SSO in lost_names and members:
        lost_names = [*members, *(name for name in lost_names if name != SSO)]
    return ingress.about, lost_names


def _find_sole_registered_source(resource: Resource, entry: HostEntry) -> Owner | None:
    """Return a host's source if it has only one, and the entry names that source; else None."""
    if len(resource.owners) != 1:
        return None
    owner = resource.owners[0]
    # `owner.entry` is a name like `Ingress/web`.
    return owner if (owner.namespace, owner.entry) == (entry.namespace, entry.source) else None


def _has_annotation(source: Ingress, name: str) -> bool:
    """Say whether a source has an annotation of pic, given by its short name, such as `sso`."""
    return f"{annotations.PREFIX}{name}" in source.annotations


def may_have_pangolins_login(entry: HostEntry, live: LiveResource | None) -> bool:
    """Say whether a host's login may be Pangolin's default, for which no source has asked.

    Release 0.1.0 left that default on at the hosts that it created through the Integration API.
    The format of `spec_hash` shows whether that release wrote the entry, and `is_observed` that the
    host was read through that API.
    """
    return live is not None and live.is_observed and serialise.is_of_old_release(entry.spec_hash)


def _explain_annotation(ingress: Ingress, name: str) -> RemovalCause:
    """Return a sentence that gives the value of a source's annotation, or says it is missing.

    If `sso` is missing, the sentence also names the annotations for roles and users, `MEMBERS`,
    unless the source has one of them.
    """
    key = f"{annotations.PREFIX}{name}"
    says = f"has no annotation {key}"
    members = [f"{annotations.PREFIX}{member_name}" for member_name in annotations.MEMBERS]
    if key in ingress.annotations:
        says = f"sets {key} to {str(ingress.annotations[key])[:20]}"
    elif name == SSO and ingress.annotations.keys().isdisjoint(members):
        # Each of these requires a login, and any of them may have been the last to be removed.
        says = f"{says}, {' or '.join(members)}"
    return RemovalCause(f"{ingress.about.title} {says}", ingress.origin)
