"""Defines what a plan decides for each host and DNS record. No I/O.

The guard makes one decision for each. The declaration for Pulumi, the entry in the register and the
status in reports all follow from it. docs/architecture.md has a table of the fates.
"""

from dataclasses import dataclass, field
from typing import assert_never

from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.access_control.policy import OPEN, AccessPolicy
from pic.model.access_control.rule_lists import Rules
from pic.model.marks import EntryMark
from pic.model.register import AccessAnnotations, Barrier, GoneBy, GuardedPath, HostEntry
from pic.model.resources import Record, Resource
from pic.model.troubles import Cause


@dataclass(frozen=True, slots=True)
class Exposed:
    """The host is deployed as its sources ask, even if they ask for a block."""

    resource: Resource


@dataclass(frozen=True, slots=True)
class Waiting:
    """The host stays online without an edit, which is held or has an error."""

    resource: Resource


@dataclass(frozen=True, slots=True)
class Blocked:
    """pic blocks the host for now. The block ends with its cause, and that needs no approval.

    Attributes:
        approved: The access that the register remembers in place of the block.
        reason: Why the host is blocked until its held change is approved, as the beginning of a
            sentence. It is empty if no approval would end the block.
        unmanaged: The protection of others that the register remembers beside `approved`.
    """

    resource: Resource
    approved: AccessPolicy
    reason: str
    unmanaged: AccessPolicy = OPEN


@dataclass(frozen=True, slots=True)
class Unpublished:
    """As `Blocked`, but the host has no resource that pic could block, and does not get one.

    Its entry must not expire meanwhile, or time alone would make pic forget its protection.
    """

    resource: Resource
    approved: AccessPolicy
    reason: str


@dataclass(frozen=True, slots=True)
class Closed:
    """pic blocks the host in place of deleting it, to save its settings from the dashboard.

    Attributes:
        entry: The entry that the host had, since no source says what it should be.
    """

    resource: Resource
    entry: HostEntry


@dataclass(frozen=True, slots=True)
class Absent:
    """The host is removed or was never published. If it has an entry, that notes the removal."""

    gone_by: GoneBy = GoneBy.PIC


@dataclass(frozen=True, slots=True)
class Untouched:
    """The run declares nothing for the host, and leaves its entry as it is."""


Declared = Exposed | Waiting | Blocked | Closed
type Fate = Declared | Unpublished | Absent | Untouched


def make_planned_fate(resource: Resource | None) -> Fate:
    """Return the fate that planning has given a host, before any rule of the guard."""
    if resource is None:
        return Absent()
    return Waiting(resource) if resource.kept else Exposed(resource)


def get_declared_resource(fate: Fate) -> Resource | None:
    """Return the resource that Pulumi gets. With None, Pulumi deletes a live one."""
    match fate:
        case Exposed() | Waiting() | Blocked() | Closed():
            return fate.resource
        case Unpublished() | Absent() | Untouched():
            return None
        case _:
            assert_never(fate)


def get_remembered_resource(fate: Fate) -> Resource | None:
    """Return the resource for whose namespace the register keeps a host; None if for nobody."""
    return fate.resource if isinstance(fate, Unpublished) else get_declared_resource(fate)


@dataclass(frozen=True, slots=True, kw_only=True)
class EntryNotes:
    """What the entry of a host remembers beyond its resource. `HostEntry` describes most fields.

    Attributes:
        approved_owners: The namespaces that this run approves as further owners.
        has_unclear_requirement: Whether its `require-login` is only invalid or misspelt.
        is_auto_opened: Whether `pic:autoApprove` lets this run remove its login.
        bypass: The fields `second_name_of` and `bypassed`.
    """

    annotations: AccessAnnotations = field(default_factory=dict)
    former_annotations: AccessAnnotations = field(default_factory=dict)
    gateways: tuple[str, ...] = ()
    moved_from: str = ""
    approved_owners: tuple[str, ...] = ()
    login_by_default: bool = False
    has_unclear_requirement: bool = False
    is_auto_opened: bool = False
    bypass: tuple[str, Barrier] = ("", Barrier.LOGIN)
    opened_behind_block: bool = False
    displaced_rules: Rules | None = None
    cut_lists: Access = NO_ACCESS
    excused_signs: tuple[str, ...] = ()
    guarded_paths: tuple[GuardedPath, ...] = ()


NO_NOTES = EntryNotes()


@dataclass(frozen=True, slots=True, kw_only=True)
class GuardDecision:
    """What a run does about the approvals of a host or a DNS record.

    Attributes:
        is_held: Whether a change of it waits for an approval.
        shows_digest: Whether the run prints a digest for it, of a held change or of a warning.
        uses_digest: Whether the run uses up a digest for it.
        marks: The notes by which later runs go on holding a change.
    """

    is_held: bool = False
    shows_digest: bool = False
    uses_digest: bool = False
    marks: tuple[EntryMark, ...] = ()


@dataclass(frozen=True, slots=True)
class HostDecision(GuardDecision):
    """What becomes of one host.

    Attributes:
        removed_access: The access of a live resource that the run deletes. The register keeps it,
            in case the host comes back.
        causes: Why the guard blocks it, leaves it unpublished, or finds it lost. A hold is none.
    """

    fate: Fate
    notes: EntryNotes = NO_NOTES
    removed_access: AccessPolicy | None = None
    causes: tuple[Cause, ...] = ()

    @property
    def is_waiting(self) -> bool:
        """Whether an edit of the host is not deployed, because it is held or has an error."""
        resource = get_declared_resource(self.fate)
        return self.is_held or (resource is not None and resource.kept)


@dataclass(frozen=True, slots=True)
class RecordDecision(GuardDecision):
    """What becomes of one DNS record.

    Attributes:
        record: The record that Pulumi gets; None if there is none.
        gone_by: Who has caused that there is none.
        is_untouched: Whether its entry stays as it is in either case.
        is_taken: Whether a source asks for its name, which someone else has in Pi-hole.
    """

    record: Record | None
    gone_by: GoneBy = GoneBy.PIC
    is_untouched: bool = False
    is_taken: bool = False
