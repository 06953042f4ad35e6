"""Makes the register entry of a host from its resource, still without a time and a serial.

A resource is `kept` if it only repeats the live host, because its change is held or its source has
an error. It then lacks some facts and may include edits by others, so the old entry completes it.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from pic.model import serialise
from pic.model.access_control.policy import OPEN, make_declared_policy
from pic.model.decisions import Blocked, HostDecision, Unpublished
from pic.model.marks import FlagMark
from pic.model.names import GATEWAY
from pic.model.register import HostEntry
from pic.model.resources import LiveResource, Resource
from pic.planning.ownership import edits, moves, write_notes
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.live_entries import (
    compute_protection_by_others,
    format_first_source,
    format_tunnel,
)
from pic.planning.ownership.memory import Memory


@dataclass(frozen=True, slots=True, kw_only=True)
class HostEntries:
    """Makes the entries of the hosts that stay in the register.

    Attributes:
        is_direct: Whether the stack uses the Integration API.
        keeps_protection: Whether entries keep their old login and block, since the installed CRD of
            the operator has no fields for them.
    """

    memory: Memory
    inventory: Inventory
    is_direct: bool
    keeps_protection: bool

    def make_entry(self, resource: Resource, decision: HostDecision) -> HostEntry:
        """Return the entry of a host that has the access of its resource."""
        host = resource.host
        spec = resource.spec
        notes = decision.notes
        registered = self.memory.register.hosts.get(host)
        lives = self.inventory.get_own_objects(host)
        old = registered if resource.kept else None
        sso, block = self._choose_login_and_block(resource, old, lives)
        source = format_first_source(resource)
        # A kept resource in Pangolin may name no source. The old entry then supplies it.
        if not source and old and self.is_direct:
            source = old.source
        former_names = resource.former_names
        # A hold may keep a list of roles or users that no source has at the moment. The plan then
        # lacks their former names, so the old entry supplies them.
        if registered and not registered.gone and (resource.kept or decision.shows_digest):
            former_names = registered.former_names
        set_by_others = resource.unmanaged
        # In Pangolin itself, only others disable a host, so that counts among their protection.
        if spec.enabled is False and self.is_direct:
            set_by_others = replace(set_by_others, enabled=False)
        # Dropping `require-login` needs an approval. So an invalid or misspelt annotation must not
        # begin the requirement, or removing that mistake would be held.
        requires_login = resource.requires_login
        if notes.has_unclear_requirement:
            requires_login = registered is not None and registered.requires_login
        recorded = old.recorded_sources if old else {}
        second_name_of, bypassed = notes.bypass
        opened_at = registered.opened_at if registered else ""
        if notes.is_auto_opened:
            opened_at = self.memory.now
        entry = HostEntry(
            host=host,
            namespace=resource.namespace,
            name=resource.name,
            source=source,
            # The declaration of a kept host may lack the tunnel, so the old entry supplies it.
            tunnel=old.tunnel if old else format_tunnel(resource),
            sso=sso,
            block_access=block,
            spec_hash=self._choose_spec_hash(resource, registered, lives, decision),
            access=spec.access.in_force,
            tenants=_choose_tenants(resource, old, notes.approved_owners),
            # After a failed move, the host is still in the namespace that it was to leave.
            moved_from="" if notes.moved_from == resource.namespace else notes.moved_from,
            former_names=former_names,
            unmanaged=set_by_others,
            former_uid=_find_former_uid(resource, registered, lives),
            shared=resource.shared,
            proxy=resource.proxy,
            login_by_default=sso and notes.login_by_default,
            gateways=old.gateways if old and old.gateways else notes.gateways,
            last_move=moves.find_move_to_record(resource, lives, self.memory),
            requires_login=requires_login,
            reopened=bool(lives) and self._had_temporary_block(registered, is_blocked=block),
            annotations=notes.annotations,
            former_sources={key: recorded[key] for key in recorded if key not in notes.annotations},
            former_annotations=notes.former_annotations,
            second_name_of=second_name_of,
            bypassed=bypassed,
            opened_behind_block=notes.opened_behind_block,
            displaced_rules=notes.displaced_rules,
            cut_lists=notes.cut_lists,
            excused_signs=notes.excused_signs,
            guarded_paths=notes.guarded_paths,
            opened_at="" if spec.policy.has_login else opened_at,
        )
        if registered and lives and lives[0].is_observed:
            is_confirmed = self.memory.is_confirmed(host)
            entry = write_notes.with_notes(entry, registered, lives[0], is_confirmed=is_confirmed)
        # pic can detect edits of a kept host only if the old and the new `spec_hash` are real
        # hashes, and not placeholders such as `UNSETTLED`.
        if old and all(
            serialise.parse_deployed_hash(version.spec_hash) for version in (old, entry)
        ):
            return self._without_edits(entry, old, resource)
        return entry

    def make_withheld_entry(self, fate: Blocked | Unpublished, decision: HostDecision) -> HostEntry:
        """Return the entry of a blocked or unpublished host, which has its approved access.

        If the host has no resource or no backend, only the entry's field `unmanaged` remembers the
        protection that others had set, such as a password from the dashboard.
        """
        resource = fate.resource
        if isinstance(fate, Blocked):
            resource = replace(resource, unmanaged=fate.unmanaged)
        is_live = isinstance(fate, Blocked) and bool(resource.spec.targets)
        entry = self.make_entry(resource, decision)
        approved = fate.approved
        access = replace(
            approved.to_access(entry.access), private=approved.private or None
        ).in_force
        # A login or a block that others had set must still count as theirs, and not as pic's.
        last = None if is_live else self.memory.find_last_entry(entry.host)
        earlier_by_others = last.unmanaged if last else OPEN
        set_by_pic = make_declared_policy(
            access,
            sso=approved.sso and not earlier_by_others.sso,
            blocked=approved.blocked and not earlier_by_others.blocked,
        )
        return replace(
            entry,
            sso=set_by_pic.sso,
            block_access=set_by_pic.blocked,
            access=access,
            # This hash matches no plan, so each run reads the host again.
            spec_hash=serialise.UNSETTLED if entry.spec_hash else "",
            unmanaged=entry.unmanaged
            if is_live
            else compute_protection_by_others(approved, own=set_by_pic),
            withheld=True,
            reopened=False,
            second_name_of=(last or entry).second_name_of,
            bypassed=(last or entry).bypassed,
        )

    def _had_temporary_block(self, old: HostEntry | None, *, is_blocked: bool) -> bool:
        """Say whether the last run has blocked a host for now, or may have failed to lift that."""
        if old is None:
            return False
        if FlagMark.IMPOSED_BLOCK in old.marks and not is_blocked:
            return True
        return old.has_temporary_block(is_confirmed=self.memory.is_confirmed(old.host))

    def _choose_login_and_block(
        self, resource: Resource, old: HostEntry | None, lives: Sequence[LiveResource]
    ) -> tuple[bool, bool]:
        """Return whether the entry of a planned host has a login, and whether it has a block.

        `old` is the host's old entry if the host is kept, and `lives` are its live objects.
        """
        sso = bool(resource.spec.http.sso)
        block = bool(resource.spec.http.block_access)
        # A kept object of an operator keeps its live login and block. With the Integration API,
        # a hold may cover only the backends, so the plan decides. The plan
        # also decides for a withheld host, since pic has set its live block only for the hold.
        if resource.kept and not (self.is_direct or (old and old.withheld)):
            for live in lives:
                sso |= bool(live.spec.http.sso)
                block |= bool(live.spec.http.block_access)
        remembered = self.memory.find_entry(resource.host) if self.keeps_protection else None
        if remembered and not moves.is_move(remembered, resource):
            return sso or remembered.sso, block or remembered.block_access
        return sso, block

    def _without_edits(self, entry: HostEntry, old: HostEntry, resource: Resource) -> HostEntry:
        """Return the entry of a kept host, without the edits that someone has made in Pangolin.

        A kept host is declared as it is live, edits included. Its entry must not record those as
        pic's own work. So the entry keeps the old hash if the backends were edited. The suffix
        `EDITED` on the hash makes later runs read the host again.
        """
        lives = [
            live
            for live in self.inventory.get_own_objects(resource.host)
            if live.key == resource.key
        ]
        if not any(edits.has_edited_backends(live, old) for live in lives):
            return entry
        spec_hash = serialise.parse_deployed_hash(old.spec_hash)
        return replace(entry, spec_hash=spec_hash + serialise.EDITED)

    def _choose_spec_hash(
        self,
        resource: Resource,
        old: HostEntry | None,
        lives: Sequence[LiveResource],
        decision: HostDecision,
    ) -> str:
        """Return the hash of a planned resource, by which a later run can skip reading the host.

        If the host must be read in every run, the result is `UNSETTLED`, which matches no resource.
        """
        if not self.is_direct:
            return ""
        if old and serialise.is_of_old_release(old.spec_hash) and decision.shows_digest:
            # Release 0.1.0 left Pangolin's default login on at new hosts. Its format of the hash
            # lets the next run name that as the likely cause of the hold.
            return old.spec_hash
        # An unchanged hash does not prove an unchanged access if the host uses a shared policy of
        # Pangolin, if its access is unknown (`why`), or if it has a second resource (`ambiguity`).
        if any(live.policy.shared or live.access.why or live.ambiguity for live in lives):
            return serialise.UNSETTLED
        return serialise.hash_spec(resource.spec)


def _choose_tenants(
    resource: Resource, old: HostEntry | None, approved: Sequence[str]
) -> tuple[str, ...]:
    """Return the namespaces that own a host behind a Gateway; empty for other hosts.

    A kept host keeps its former owners, and gains the `approved` ones. `old` is its entry, and None
    for a host that is not kept.
    """
    if resource.tenants or old is None:
        return resource.tenants
    # The host was not behind a Gateway, and is not about to be. During a held change to a
    # Gateway, that Gateway would already be among the sources.
    if not old.tenants and not any(owner.kind == GATEWAY for owner in resource.owners):
        return ()
    return tuple(sorted({*old.owners, *approved}))


def _find_former_uid(
    resource: Resource, old: HostEntry | None, lives: Sequence[LiveResource]
) -> str:
    """Return the uid of the object that a host's new object replaces; empty if there is none.

    pic writes the register before a move. From then on the entry names the new object, and only
    this uid proves that the old one is this stack's too.
    """
    for live in lives:
        # A resource in Pangolin moves in place. Only an operator's object is replaced.
        if live.key != resource.key and not live.kind.moves_in_place:
            return live.uid
    return old.former_uid if old and old.key == resource.key else ""
