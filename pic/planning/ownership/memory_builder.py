"""Builds a run's `Memory`: completes the register from Pulumi's state and from the live hosts.

The register is a set of ConfigMaps, called buckets, with an entry for each host and DNS record. An
entry has the owner and the protection that pic has deployed. Someone may delete the register, or
restore it from an old backup. pic would then forget that wiki.example.com had a login, and could
make it public without an approval. So this module fills the gaps from Pulumi's state.

An entry can also be wrong, for example after a failed write. The live hosts, as pic has just read
them from Pangolin, correct such an entry.
"""

from collections.abc import Iterable, Mapping
from dataclasses import replace

from pic.model import names
from pic.model.marks import FlagMark
from pic.model.register import (
    HostEntry,
    RecordEntry,
    Register,
    RegisterStatus,
    choose_bucket,
    format_time,
    parse_time,
)
from pic.model.resources import LiveResource
from pic.model.snapshot import Snapshot
from pic.model.stored_marks import sort_marks
from pic.model.writes import NO_WRITES
from pic.planning.ownership.later_format import check_format
from pic.planning.ownership.limits import Limits
from pic.planning.ownership.member_ids import MemberIndex
from pic.planning.ownership.memory import NO_REGISTER, Memory
from pic.planning.ownership.other_stacks import find_other_stacks
from pic.planning.ownership.owner_kinds import USABLE, OwnerKind, Ownership
from pic.settings.kinds import choose_register_namespace
from pic.settings.parse import Settings
lazy from pic.model.access_control.widening import find_widenings_to_approve, restrict_policy


def assemble_memory(snapshot: Snapshot, ownership: Ownership, settings: Settings) -> Memory:
    """Return the `Memory` of a run, from the registers and the state in its snapshot.

    Raises:
        RefusedError: A later release has written a register that the run would take entries from.
    """
    registers = snapshot.registers
    register = _with_awaited_entries(
        _find_stored_register(registers, ownership.stack, settings), snapshot
    )
    carried = (
        _with_awaited_entries(snapshot.state.carried, snapshot) if snapshot.state else NO_REGISTER
    )
    adopted = (registers or {}).get(ownership.earlier)
    check_format(register, carried, adopted)
    own_lives = (
        live
        for live in snapshot.live
        if live.is_observed and ownership.classify_by_labels(live) in USABLE
    )
    members = MemberIndex(snapshot.published, own_lives)
    if adopted:
        adopted = members.follow_renames(_with_awaited_entries(adopted, snapshot))
    # The state fills the gaps of the register, after roles and users have got their present names
    # in both. Then the live hosts correct the entries that wrongly say "private", or that have a
    # login which someone has switched off.
    with_state = _with_state(
        members.follow_renames(register),
        members.follow_renames(carried),
        snapshot,
        ownership,
        settings,
    )
    complete = _with_public_hosts_corrected(with_state, snapshot, ownership)
    complete = _drop_undone_logins(complete, snapshot, ownership)
    # Once there has been a register, labels alone no longer prove that an object is ours.
    strict = register.status is RegisterStatus.READ or _bears_our_id(snapshot.live, ownership)
    # Register and state can disagree on the host of an object, for example if the register is from
    # an old backup. The state comes last, so it wins.
    deployed = snapshot.state.hosts if snapshot.state else ()
    host_by_object = {entry.key: entry.host for entry in (*complete.hosts.values(), *deployed)}
    if adopted:
        # The stack in `pic:adoptFrom` supplies the entries that this stack lacks.
        complete = replace(
            complete,
            hosts={**adopted.hosts, **complete.hosts},
            records={**adopted.records, **complete.records},
        )
    memory = Memory(
        ownership=ownership,
        limits=Limits(settings),
        register=complete,
        stored=register,
        strict=strict and bool(ownership.stack),
        hosts=host_by_object,
        earlier_keys=frozenset(entry.key for entry in adopted.hosts.values()) if adopted else None,
        now=format_time(parse_time(snapshot.now)) if snapshot.now else "",
        other_stacks=find_other_stacks(snapshot, (ownership.stack, ownership.earlier), settings),
        # These are the state's copies of the buckets that the register lacks or has in older form.
        carried=carried,
        acceptances=(adopted or NO_REGISTER).acceptances
        | register.acceptances
        | carried.acceptances,
        opt_outs=(adopted or NO_REGISTER).opt_outs | register.opt_outs | carried.opt_outs,
        writes=snapshot.writes.get(ownership.stack, NO_WRITES).with_failed(
            snapshot.failures.get(ownership.stack, ())
        ),
    )
    return memory.follow_renames(
        {live.former_host: live.host for live in snapshot.live if live.former_host}
    )


def _find_stored_register(
    registers: Mapping[str, Register] | None, stack: str, settings: Settings
) -> Register:
    """Return the register of a stack, or an empty one whose status says why there is none.

    `registers` is None if the run has read none, because no setting names their namespace or
    because pic may not list them.
    """
    if registers is not None:
        return registers.get(stack, Register(RegisterStatus.ABSENT))
    configured = bool(choose_register_namespace(settings))
    return Register(RegisterStatus.FORBIDDEN if configured else RegisterStatus.UNSET)


def _with_awaited_entries(register: Register, snapshot: Snapshot) -> Register:
    """Return a register in which each entry that was stored in another cluster is `AWAITED`.

    Such an entry comes from a backup of the namespace, or from the state. If its source, the
    Ingress, HTTPRoute or Service that asks for the name, is absent in this cluster, nobody has
    deleted that source. It may still arrive, which is what the flag `AWAITED` says.
    """
    restored_buckets = {
        digit
        for digit in register.buckets
        if register.is_from_elsewhere(digit, snapshot.cluster_id)
    }
    if not restored_buckets:
        return register

    def with_awaited_flags[Entry: (HostEntry, RecordEntry)](
        entries: Mapping[str, Entry],
    ) -> dict[str, Entry]:
        """Return the entries, with `AWAITED` on each entry in a bucket from another cluster."""
        return {
            name: _with_awaited_flag(entry)
            if choose_bucket(entry.host) in restored_buckets
            else entry
            for name, entry in entries.items()
        }

    return replace(
        register,
        hosts=with_awaited_flags(register.hosts),
        records=with_awaited_flags(register.records),
    )


def _with_awaited_flag[Entry: (HostEntry, RecordEntry)](entry: Entry) -> Entry:
    """Return an entry with the flag `AWAITED`, which says that its source may still arrive.

    An entry with `INFERRED` counts as awaited already. pic knows its host or record only by the
    marker, the stack's id on the resource in Pangolin or on the line in Pi-hole.
    """
    if FlagMark.INFERRED in entry.marks:
        return entry
    return replace(entry, marks=sort_marks((*entry.marks, FlagMark.AWAITED)))


def _find_records_stored_here(snapshot: Snapshot, stack_id: str) -> set[str]:
    """Return the DNS records that a stack has stored in this cluster, under any of its names.

    After `pulumi stack rename`, the register still has the old name. The id of the stack stays.
    """
    known = set()
    for stored in (snapshot.registers or {}).values():
        for name, entry in _with_awaited_entries(stored, snapshot).records.items():
            bucket = stored.buckets.get(choose_bucket(entry.host))
            is_own = bucket is not None and bucket.stack_id == stack_id
            has_seen_source = (
                FlagMark.AWAITED not in entry.marks and FlagMark.INFERRED not in entry.marks
            )
            if is_own and not entry.gone and has_seen_source:
                known.add(name)
    return known


def _with_state(
    register: Register,
    carried: Register,
    snapshot: Snapshot,
    ownership: Ownership,
    settings: Settings,
) -> Register:
    """Return a register with the hosts, records and protections that Pulumi's state adds.

    If both have a host, the result has the protection of both.
    """
    state = snapshot.state
    if state is None:
        return register
    # `carried` has the state's copies of the buckets that are missing or older in the register.
    hosts = {**register.hosts, **carried.hosts}
    buckets = {**register.buckets, **carried.buckets}
    # The state may have a host or record without an entry, as after a refresh. Nothing then says in
    # which cluster its source was, so it gets the flag `AWAITED`. That is not done for a stack that
    # has never had a register, or cannot read it, since such a stack has only the state to go by.
    # With the Integration API, every stack has had a register.
    had_register = bool(state.serials) or settings.capabilities.direct
    is_lost = register.status is RegisterStatus.ABSENT and had_register
    has_register = register.status is RegisterStatus.READ or is_lost
    outdated = {
        digit for digit, bucket in buckets.items() if bucket.serial < state.serials.get(digit, 0)
    }
    for deployed in state.hosts:
        registered = hosts.get(deployed.host)
        if registered is None:
            registered = _with_awaited_flag(deployed) if has_register else deployed
        if registered.is_blocked_by_guard:
            # pic has blocked this host only until a change is approved or its protection can be
            # written. The state has that block and any edit from the dashboard, and neither belongs
            # in the entry.
            continue
        # The entry may be older than the last deployment: its bucket is stale, or pic may not read
        # the register. A run without that permission updates no entries.
        is_stale = (
            choose_bucket(deployed.host) in outdated or register.status is RegisterStatus.FORBIDDEN
        )
        if is_stale and registered.key == deployed.key:
            hosts[deployed.host] = _with_later_restrictions(registered, deployed)
        else:
            hosts[deployed.host] = replace(
                registered,
                sso=registered.sso or deployed.sso,
                block_access=registered.block_access
                or (deployed.block_access and not registered.reopened),
                access=registered.access.with_defaults(deployed.access),
            )
    records = {**register.records, **carried.records}
    only_in_state = [entry for entry in state.records if entry.record not in records]
    known_here = _find_records_stored_here(snapshot, ownership.stack_id) if only_in_state else set()
    for record in only_in_state:
        is_awaited = has_register and record.record not in known_here
        records[record.record] = _with_awaited_flag(record) if is_awaited else record
    return replace(register, hosts=hosts, records=records)


def _with_public_hosts_corrected(
    register: Register, snapshot: Snapshot, ownership: Ownership
) -> Register:
    """Return a register with the live access for each host that failed to become private.

    A private host is one that only Pangolin's VPN clients reach. pic writes the register before the
    host. So after a failure, an entry says "private" while the host is still on the internet.
    Nothing is corrected if Pangolin's private resources were not read.
    """
    to_correct = {host for host, entry in register.hosts.items() if entry.access.private}
    if not to_correct or snapshot.published is None or snapshot.published.private_unread:
        return register
    lives = [live for live in snapshot.live if live.host in to_correct]
    # These were planned as private. Those that have become private need no correction.
    to_correct -= {live.host for live in lives if live.pangolin_id.private}
    hosts = dict(register.hosts)
    for live in lives:
        if (
            live.host in to_correct
            and live.is_observed
            and ownership.classify_by_labels(live) is OwnerKind.OURS
        ):
            sso = bool(live.spec.http.sso)
            access = live.spec.access.in_force
            hosts[live.host] = replace(hosts[live.host].with_access(access), sso=sso)
    return replace(register, hosts=hosts)


def _drop_undone_logins(register: Register, snapshot: Snapshot, ownership: Ownership) -> Register:
    """Return a register without each SSO login that the dashboard has set and then removed.

    While a change of a host waits for an approval, pic copies an SSO login from Pangolin's
    dashboard into the entry. If someone then switches that login off, pic would restore it from the
    entry, although no Ingress asks for it.
    """
    corrected = {}
    for live in snapshot.live:
        entry = register.hosts.get(live.host)
        # If the host uses a policy that several resources share in Pangolin, the entry does not
        # tell who has asked for the login.
        if entry is None or not entry.unmanaged.sso or entry.unmanaged.shared:
            continue
        is_off = not (live.spec.http.sso or live.policy.shared or live.read_failure or live.is_bare)
        if is_off and live.is_observed and ownership.classify_by_labels(live) is OwnerKind.OURS:
            by_others = replace(entry.unmanaged, sso=False)
            corrected[live.host] = replace(entry, sso=False, unmanaged=by_others)
    return replace(register, hosts={**register.hosts, **corrected}) if corrected else register


def _with_later_restrictions(stale: HostEntry, deployed: HostEntry) -> HostEntry:
    """Return a stale entry, updated with each restriction that was deployed after it.

    `stale` is from an outdated register, and `deployed` is from Pulumi's state. A new login in
    `deployed` is copied, for example. A widening, which is a change that may let in someone new, is
    not copied if it needs an approval.
    """
    policy = deployed.declared
    # Undo the widenings if any of them needs an approval.
    if find_widenings_to_approve(stale.declared, policy):
        policy = restrict_policy(stale.declared, policy)
    access = policy.to_access(stale.access.with_defaults(deployed.access)).in_force
    return replace(stale.with_access(access), sso=policy.sso, block_access=policy.blocked)


def _bears_our_id(live: Iterable[LiveResource], ownership: Ownership) -> bool:
    """Say whether some live object has this stack's label and id.

    Only a run with a register sets the id, so such an object shows that there has been a register.
    """
    return bool(ownership.stack_id) and any(
        resource.labels.get(names.STACK_LABEL) == ownership.stack
        and resource.labels.get(names.STACK_ID_LABEL) == ownership.stack_id
        for resource in live
    )
