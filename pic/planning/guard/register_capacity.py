"""Leaves out the changes that do not fit into the register, so that no write fails for its size.

The register is where pic remembers the owner and the access of each host and DNS record, in one
*entry* for each. The entries are spread over several ConfigMaps, called *buckets*, of at most 1
MiB. Without an entry, pic could not notice that a host loses its login or changes its owner. So a
new host that does not fit is not published. Entries that the register already has stay in it.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from pic.model import bucket_data
from pic.model.access_control import unmanaged
from pic.model.access_control.access import NO_ACCESS, as_json
from pic.model.access_control.policy import OPEN
from pic.model.decisions import EntryNotes, Exposed, HostDecision, RecordDecision
from pic.model.notices import Problem, Reason
from pic.model.register import AnyEntry, Bucket, HostEntry, RecordEntry, choose_bucket
from pic.model.resources import Record, Resource, make_record_id
from pic.planning.desired import Desired, RefusedClaim
from pic.planning.guard.auto_approval import invitations
from pic.planning.guard.auto_approval.explicit_edits import ExplicitEdits
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.bucket_size import SOFT_LIMIT, measure_bucket
from pic.planning.ownership.inventory import Inventory, make_live_form
from pic.planning.ownership.member_ids import MemberIndex
from pic.planning.ownership.next_register import RegisterBuilder
from pic.planning.ownership.plan_request import PlanRequest

# A new entry, and the old one that stays if the new one does not fit.
type EntryChange = tuple[AnyEntry, AnyEntry | None]
# In bytes. Only namespaces with a small share of a bucket may fill it beyond SOFT_LIMIT.
_HARD_LIMIT = 1_000_000
_SMALL_SHARE_BYTES = 32_000
_PLAIN_ENTRY_BYTES = 1_500  # an entry with the longest names, and without access
_SOURCE_BYTES = 350  # the most that the annotations of one Ingress or route add to an entry
_USER_ID_BYTES = 18  # Pangolin's 15 characters, as an item of a list
_FORMER_NAME_BYTES = 200
_LIST_ITEM_BYTES = 64  # about what one owning namespace, or one approved route, adds to an entry


def fit_into_register(request: PlanRequest, desired: Desired, notices: NoticeLog) -> Desired:
    """Return the desired state without the changes that do not fit into the register.

    This builds the register on trial, and measures each bucket. A new host or record that does not
    fit is dropped, and a changed one stays as it is. The Ingresses or routes that ask for it get a
    notice.
    """
    if not _may_be_full(request, desired):
        return desired
    memory = request.memory
    inventory = Inventory(request.snapshot.live, memory)
    resources = {resource.host: resource for resource in desired.resources}
    records = {make_record_id(record): record for record in desired.records}
    edits = ExplicitEdits(request, HostSubjects(request, inventory, resources), desired)
    builder = RegisterBuilder(
        memory=memory,
        inventory=inventory,
        settings=request.settings,
        cluster_id=request.snapshot.cluster_id,
        serials={},
        members=MemberIndex(request.snapshot.published),
    )
    register = builder.build(
        {host: _decide_on_trial(resource, desired, edits) for host, resource in resources.items()},
        {name: RecordDecision(record) for name, record in records.items()},
    )
    ingresses = request.snapshot.index_sources()
    obstacles = dict(desired.obstacles)
    readable_sources = dict(desired.readable_sources)
    refused = list(desired.refused_records)
    buckets = register.group_by_bucket().values() if register else ()
    for entries in buckets:
        fixed, optional = _split_fixed_and_optional(request, inventory, entries, resources)
        for entry, old in _find_overflowing_changes(fixed, optional):
            message = (
                f"the register has no room for {entry.host}. A new host is not exposed, and an"
                " existing host stays as it is. Shorten the access rules in namespace"
                f" {entry.namespace}, or remove hosts"
            )
            problem = Problem(Reason.REGISTER_FULL, message, entry.host, urgent=True)
            if isinstance(entry, HostEntry):
                owners = _revert_host(resources, entry.host, old, inventory).owners
                obstacles.setdefault(entry.host, problem.stop)
                readable_sources.pop(entry.host, None)  # The entry keeps its old annotations.
            else:
                owners = _revert_record(records, entry.record, old).owners
            for ingress in filter(None, (ingresses.get(owner.about.key) for owner in owners)):
                notices.add(ingress, problem)
                if isinstance(entry, RecordEntry):
                    refused.append(RefusedClaim(ingress, entry.host, problem))
    return replace(
        desired,
        resources=tuple(resources.values()),
        records=tuple(records.values()),
        obstacles=obstacles,
        readable_sources=readable_sources,
        refused_records=tuple(refused),
    )


def _decide_on_trial(resource: Resource, desired: Desired, edits: ExplicitEdits) -> HostDecision:
    """Return the decision for a host if the guard held nothing, with the notes that can be long."""
    fate = Exposed(resource)
    gateways = tuple(sorted(desired.gateways.get((resource.namespace, resource.host), ())))
    notes = EntryNotes(annotations=edits.build_next_baseline(fate), gateways=gateways)
    return HostDecision(fate, notes)


def _revert_host(
    resources: dict[str, Resource], host: str, stored_entry: AnyEntry | None, inventory: Inventory
) -> Resource:
    """Reset a host in `resources` to what is deployed, or drop it. Return the desired resource.

    The deployed form still gets a requested login or block, since each entry has spare bytes for
    them.
    """
    wanted = resources.pop(host)
    if live_objects := inventory.get_own_objects(host):
        kept = make_live_form(live_objects[0])
        # A resource in Pangolin does not say which Ingress or route it comes from, so the one in
        # the stored entry stays its owner. `owner.entry` is that object's kind and name, such as
        # `Ingress/web`.
        old_source = (stored_entry.namespace, stored_entry.source) if stored_entry else None
        owners = kept.owners or tuple(
            owner for owner in wanted.owners if (owner.namespace, owner.entry) == old_source
        )
        live = kept.spec.http
        requested = wanted.spec.http
        http = replace(
            live,
            sso=requested.sso or live.sso,
            block_access=requested.block_access or live.block_access,
        )
        resources[host] = replace(kept, owners=owners, spec=replace(kept.spec, http=http))
    return wanted


def _revert_record(records: dict[str, Record], name: str, old: AnyEntry | None) -> Record:
    """Replace a record in `records` by its old form, or drop it. Return the desired record."""
    wanted = records.pop(name)
    if isinstance(old, RecordEntry) and not old.gone:
        records[name] = Record(old.host, old.ip, owners=(), kept=True)
    return wanted


def _may_be_full(request: PlanRequest, desired: Desired) -> bool:
    """Say whether a bucket may be full. This cheap estimate saves most runs the exact check.

    Each host counts as the longest possible entry without access settings, and each record as half
    of that. The estimate then adds the parts that can be long, such as a host's access settings,
    its owning namespaces and the protection that others have set in Pangolin's dashboard.
    """
    register = request.memory.register
    extra_bytes: Counter[str] = Counter()
    # An entry lists the namespaces that own a host behind a Gateway (`tenants`). It also lists the
    # routes and filters that a user has approved at the host's ingress controller or Gateway
    # (`shared`).
    stored = [
        (entry.host, entry.access, (*entry.tenants, *entry.shared))
        for entry in register.hosts.values()
    ]
    planned = [
        (resource.host, resource.spec.access, resource.tenants) for resource in desired.resources
    ]
    for host, access, list_items in (*stored, *planned):
        if access is not NO_ACCESS or list_items:
            more = len(bucket_data.encode_value(as_json(access))) + _LIST_ITEM_BYTES * len(
                list_items
            )
            more += _USER_ID_BYTES * len(access.users or ())
            extra_bytes[host] = max(extra_bytes[host], more)
    for host, entry in register.hosts.items():
        extra_bytes[host] += _FORMER_NAME_BYTES * len(entry.former_names)
        if entry.unmanaged is not OPEN:
            extra_bytes[host] += len(bucket_data.encode_value(unmanaged.as_json(entry.unmanaged)))
    note_bytes = {
        key: invitations.estimate_note_bytes(source)
        for key, source in request.snapshot.index_sources().items()
    }
    for host, sources in desired.readable_sources.items():
        extra_bytes[host] += _SOURCE_BYTES * len(sources)
        extra_bytes[host] += sum(note_bytes.get(key, 0) for key in sources)
    bucket_bytes: Counter[str] = Counter()
    for host in {*register.hosts, *(resource.host for resource in desired.resources)}:
        bucket_bytes[choose_bucket(host)] += _PLAIN_ENTRY_BYTES + extra_bytes[host]
    for name in {*register.records, *map(make_record_id, desired.records)}:
        bucket_bytes[choose_bucket(name.rpartition("/")[0])] += _PLAIN_ENTRY_BYTES // 2
    # Below the soft limit, every change fits.
    return any(size > SOFT_LIMIT for size in bucket_bytes.values())


def _split_fixed_and_optional(
    request: PlanRequest,
    inventory: Inventory,
    entries: Sequence[AnyEntry],
    resources: Mapping[str, Resource],
) -> tuple[list[AnyEntry], list[EntryChange]]:
    """Return the entries that a bucket gets in any case, and the changes that can be left out.

    A change is a pair: the new entry, and the stored one or None. A change can be left out if it
    adds an entry, or alters a field that may be long. That never applies to a removed host or
    record, to a host that stays as it is deployed anyway (`kept`), or to a deployed host that has
    no stored entry.
    """
    register = request.memory.register
    fixed: list[AnyEntry] = []
    changes: list[EntryChange] = []
    for entry in entries:
        old: AnyEntry | None
        if entry.gone:
            old = None
            is_optional = False
        elif isinstance(entry, HostEntry):
            old = register.hosts.get(entry.host)
            # A host that is deployed already needs an entry in any case.
            is_unregistered = old is None and bool(inventory.get_own_objects(entry.host))
            is_optional = not (resources[entry.host].kept or is_unregistered)
        else:
            old = register.records.get(entry.record)
            is_optional = True
        if is_optional and (old is None or _list_long_fields(old) != _list_long_fields(entry)):
            changes.append((entry, old))
        else:
            fixed.append(entry)
    return fixed, changes


def _list_long_fields(entry: AnyEntry) -> tuple[object, ...]:
    """Return the fields of an entry that can grow by more than the bytes reserved for it."""
    if isinstance(entry, RecordEntry):
        return entry.namespace, entry.source
    return entry.key, entry.source, entry.tunnel, entry.access, entry.tenants, entry.annotations


def _find_overflowing_changes(
    fixed: list[AnyEntry], changes: list[EntryChange]
) -> Iterator[EntryChange]:
    """Yield the changes that do not fit. Namespaces that need the least room are served first.

    Namespaces with a small share of the bucket may fill it up to `_HARD_LIMIT`. All others must
    stay within `SOFT_LIMIT`, so that no large namespace can crowd out the small ones.
    """
    if not changes or _measure_bucket(fixed, changes, len(changes)) <= SOFT_LIMIT:
        return
    shares: Counter[str] = Counter()
    for entry in (*fixed, *(new for new, _ in changes)):
        shares[entry.namespace] += _measure_entry(entry)

    def rank_change(change: EntryChange) -> tuple[int, str, int, str]:
        """Return a sort key: by the size of the namespace, and then by the growth of the entry."""
        new, old = change
        return (
            shares[new.namespace],
            new.namespace,
            _measure_entry(new) - _measure_entry(old),
            new.host,
        )

    ordered = sorted(changes, key=rank_change)
    small_count = sum(shares[new.namespace] <= _SMALL_SHARE_BYTES for new, _ in ordered)
    count = _count_fitting_changes(fixed, ordered, low=0, high=small_count, limit=_HARD_LIMIT)
    if count == small_count:
        count = _count_fitting_changes(
            fixed, ordered, low=small_count, high=len(ordered), limit=SOFT_LIMIT
        )
    yield from ordered[count:]


def _count_fitting_changes(
    fixed: list[AnyEntry], changes: list[EntryChange], low: int, high: int, limit: int
) -> int:
    """Return how many changes fit within `limit` bytes: at least `low`, and at most `high`.

    It searches by bisection. Changes that take no further room always fit.
    """
    limit = max(limit, _measure_bucket(fixed, changes, low))
    middle = high
    while low < high:
        if _measure_bucket(fixed, changes, middle) <= limit:
            low = middle
        else:
            high = middle - 1
        middle = (low + high + 1) // 2
    return low


def _measure_bucket(fixed: list[AnyEntry], changes: list[EntryChange], count: int) -> int:
    """Return the bytes that a bucket needs if only the first `count` changes are made."""
    made = changes[:count]
    left_out = changes[count:]
    entries = [*fixed, *(new for new, _ in made), *(old for _, old in left_out if old)]
    return measure_bucket(entries)


def _measure_entry(entry: AnyEntry | None) -> int:
    """Return the bytes of a bucket with only this entry; 0 for None."""
    return bucket_data.count_bytes(bucket_data.serialise(Bucket(), [entry])) if entry else 0
