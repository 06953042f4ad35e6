"""Says why a live host of ours is not planned any more, or loses its protection.

The Ingress that a live object names as its owner tells: it is gone, it does not count any more, it
does not get the host, or it has no rule for it.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from functools import partial

from pic.core import wording
from pic.model import names, serialise
from pic.model.ingress import Ingress, Key
from pic.model.notices import Ref, Stop
from pic.model.plan import HttpConfig, LiveRecord, LiveResource, Plan, Resource, record_id
from pic.model.register import GoneBy, HostEntry, RecordEntry, Register
from pic.planning.desired import Cause, Desired, by_source
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.markers import UNPROVEN
from pic.planning.ownership.memory import PlanRequest
from pic.planning.sources import annotations

# The annotations that protect a host.
SSO, BLOCK = "sso", "block-access"
# As `by_source` returns them.
Refusals = Mapping[Key, Mapping[str, Stop]]


def of_hosts(
    request: PlanRequest, inventory: Inventory, desired: Desired, refusals: Refusals
) -> dict[Key, Cause]:
    """Return why each live object of this stack is not desired, by namespace and name."""
    hosts = {resource.host for resource in desired.resources}
    departures = _Departures(request, desired.ignored, refusals)
    return {live.key: departures.reason(live) for live in inventory.ours if live.host not in hosts}


def of_protection(
    request: PlanRequest, inventory: Inventory, planned: Sequence[Resource]
) -> dict[str, Cause]:
    """Return why planned hosts lose their login or their block, by host."""
    hosts = {resource.host: resource for resource in planned}
    lost: dict[str, set[str]] = defaultdict(set)
    for live in (*inventory.ours, *inventory.going):
        http = live.spec.http
        if (http.sso or http.block_access) and (resource := hosts.get(live.host)):
            for name in _lost(http, resource.spec.http):
                lost[live.host].add(name)
    by_key = {ingress.key: ingress for ingress in request.snapshot.ingresses} if lost else {}
    return {host: unasked(hosts[host], by_key, names_) for host, names_ in lost.items()}


def of_records(request: PlanRequest, desired: Desired) -> dict[Key, Cause]:
    """Return why each live DNS record of this stack is not desired, by host and family."""
    ids = set(map(record_id, desired.records))
    departures = _Departures(request, {}, by_source(desired.refused_records))
    return {
        it.key: departures.record_reason(it.host, request.memory.record(record_id(it)))
        for it in counted(request.snapshot.records or (), ids)
        if record_id(it) not in ids
    }


def _joined(causes: Iterable[Cause]) -> Cause:
    """Return several causes as one, without repetitions."""
    unique = list(dict.fromkeys(causes))
    origins = dict.fromkeys(it.origin for it in unique if it.origin)
    return Cause("; ".join(it.text for it in unique), ", ".join(origins))


def collected(plan: Plan, before: Register, live: Sequence[LiveResource]) -> tuple[HostEntry, ...]:
    """Return the hosts that Kubernetes has deleted since the register was written, by host."""
    after = plan.register.hosts if plan.register else {}
    gone = sorted(host for host, it in after.items() if it.gone_by is GoneBy.KUBERNETES)
    # An object that a finalizer keeps, or that someone has taken over, still exists.
    existing = {it.host for it in live} if gone else set()
    entries = (before.hosts.get(host) for host in gone if host not in existing)
    # Only a host of the Integration API has a form. It never had an object.
    return tuple(entry for entry in entries if entry and not entry.gone and not entry.form)


def _lost(live: HttpConfig, planned: HttpConfig) -> Iterator[str]:
    """Yield the annotations whose protection a host loses."""
    if live.sso and not planned.sso:
        yield SSO
    if live.block_access and not planned.block_access:
        yield BLOCK


class _Departures:
    """Looks up the owners of live objects and records."""

    def __init__(
        self, request: PlanRequest, ignored: Mapping[Key, Stop], refusals: Refusals
    ) -> None:
        self._namespaces: Collection[str] = request.settings.namespaces
        self._snapshot = request.snapshot
        self._ignored, self._refusals, self._reads = ignored, refusals, request.settings.reads
        self._ingresses = {ingress.key: ingress for ingress in request.snapshot.ingresses}

    def reason(self, live: LiveResource) -> Cause:
        """Return why a live object is not planned."""
        if outside := self._outside(live.namespace):
            return outside
        owners = [owner.about for owner in live.sources]
        reasons = [self._reason(it, partial(self._change, it.key, live)) for it in owners]
        kind = names.SERVICE if live.port else names.INGRESS
        return _joined(reasons) if reasons else Cause(f"no {kind} asks for the host")

    def record_reason(self, host: str, entry: RecordEntry | None) -> Cause:
        """Return why a DNS record is not planned, of which the register may know the Ingress."""
        kind, _, name = entry.source.partition("/") if entry else ("", "", "")
        if entry is None or kind not in names.SOURCE_KINDS:
            return Cause("no Ingress requests the record")
        about = Ref(kind, entry.namespace, name)
        return self._outside(entry.namespace) or self._reason(
            about, partial(self._record_change, about.key, host)
        )

    def _outside(self, namespace: str) -> Cause | None:
        if not self._namespaces or namespace in self._namespaces:
            return None
        return Cause(f"{wording.setting('namespaces')} does not list {namespace}")

    def _reason(self, about: Ref, change: Callable[[], str]) -> Cause:
        name, ingress = about.title, self._ingresses.get(about.key)
        if about.kind == names.GATEWAY:
            return Cause(f"no route asks for the host through {name} any more")
        if not self._reads(about.kind):
            return Cause(f"{wording.setting('sources')} does not list the kind of {name}")
        if ingress:
            return Cause(f"{name} {change()}", ingress.origin)
        return Cause(f"{name} {self._absence(about)}")

    def _absence(self, about: Ref) -> str:
        """Say why a source is gone. A Service is a source only while it lists ports."""
        files = self._snapshot.files
        if about.kind != names.SERVICE or (files and about in files.absent):
            return "was deleted"
        place = about.namespace, about.name
        if any((it.namespace, it.name) == place for it in self._snapshot.services or ()):
            return "no longer lists any ports"
        return "was deleted, or no longer lists any ports"

    def _change(self, key: Key, live: LiveResource) -> str:
        """Say what an Ingress has to do with a host that is not planned."""
        if stop := self._ignored.get(key):
            return f"is ignored: {stop.message}"
        stop = self._refusals.get(key, {}).get(live.host)
        lacks = "no longer lists the port" if live.port else "no longer has a rule for the host"
        noun = "port" if live.port else "host"
        return f"cannot have the {noun}: {stop.message}" if stop else lacks

    def _record_change(self, key: Key, host: str) -> str:
        stop = self._refusals.get(key, {}).get(host)
        return (
            f"cannot have the record: {stop.message}" if stop else "no longer requests the record"
        )


def unasked(resource: Resource, ingresses: Mapping[Key, Ingress], names_: Collection[str]) -> Cause:
    """Return what the Ingresses of a host say about the protection that it loses.

    Without a text if none of them can be read.

    Args:
        resource: The host as it is planned.
        ingresses: All Ingresses, by namespace and name.
        names_: The annotations that ask for that protection: `SSO`, `BLOCK` or both.
    """
    keys = [owner.about.key for owner in resource.owners]
    asking = [ingresses[key] for key in keys if key in ingresses]
    said = _joined(
        _says(ingress, name) for name in sorted(names_, reverse=True) for ingress in asking
    )
    # pic does not remember whether a route or its Gateway had asked, so it names both.
    parents = {
        str(parent): None
        for source in asking
        if source.route
        and any(f"{annotations.PREFIX}{name}" not in source.annotations for name in names_)
        for parent in source.route.parents
    }
    inherited = f", and inherits none from {', '.join(parents)}" if parents else ""
    return Cause(f"{said.text}{inherited}", said.origin)


def dropped(
    resource: Resource, ingresses: Mapping[Key, Ingress], names_: Sequence[str], entry: HostEntry
) -> str:
    """Return that the only Ingress of a host has lost the annotations; empty if that is not sure.

    A route may have inherited them. Roles, users and `pic:defaultLogin` require a login without
    the annotation.
    The register also notes a held block that someone has set by hand.
    """
    owner, *others = resource.owners or (None,)
    if owner is None or others or (owner.namespace, owner.entry) != (entry.namespace, entry.source):
        return ""
    if serialise.is_unconfirmed(entry.form):
        # The login may be Pangolin's own (`of_login`).
        return ""
    ingress, access = ingresses.get(owner.about.key), entry.access
    is_implied = entry.login_by_default or access.roles or access.users
    had = {SSO: entry.sso and not is_implied, BLOCK: False}
    if ingress is None or ingress.route or not all(had.get(it, True) for it in names_):
        return ""
    keys = [f"{annotations.PREFIX}{it}" for it in names_]
    if any(key in ingress.annotations for key in keys):
        return ""
    noun = "annotation" if len(names_) == 1 else "annotations"
    return f"{ingress.about.title} no longer has the {noun} {' and '.join(keys)}"


def of_login(reason: str, entry: HostEntry, live: LiveResource | None) -> str:
    """Return why a host would lose its login, where that may be none that pic has set."""
    if live is None or not live.pangolin_id or not serialise.is_unconfirmed(entry.form):
        return reason
    return (
        f"{reason}. If no Ingress ever asked for a login, this is Pangolin's default login for new"
        " hosts, which an earlier version of pic left on by mistake"
    )


def _says(ingress: Ingress, name: str) -> Cause:
    key = f"{annotations.PREFIX}{name}"
    says = f"has no annotation {key}"
    members = [f"{annotations.PREFIX}{it}" for it in annotations.MEMBERS]
    if key in ingress.annotations:
        says = f"sets {key} to {str(ingress.annotations[key])[:20]}"
    elif name == SSO and ingress.annotations.keys().isdisjoint(members):
        # Each of these requires a login, and any of them may have been the last to be removed.
        says = f"{says}, {' or '.join(members)}"
    return Cause(f"{ingress.about.title} {says}", ingress.origin)


def is_unclear(record: LiveRecord) -> bool:
    """Say whether register and state still have to decide whose a record is."""
    return record.legacy and record.ours


def counted(records: Iterable[LiveRecord], planned: Collection[str]) -> Iterator[LiveRecord]:
    """Yield our records, of those that are unclear or shared with a twin only the planned ones.

    Args:
        records: All records in Pi-hole.
        planned: The ids of the planned records.
    """
    for record in records:
        is_sure = not is_unclear(record) and record.doubt in ("", UNPROVEN)
        if record.ours and (is_sure or record_id(record) in planned):
            yield record
