"""Decides what becomes of each DNS record. A record with a held change stays as it is live."""

from collections.abc import Sequence

from pic.model.decisions import RecordDecision
from pic.model.notices import Verdict
from pic.model.register import GoneBy
from pic.model.resources import Record, make_record_id
from pic.planning.guard import hold_marks, kinds
from pic.planning.guard.findings.verdicts import Verdicts
from pic.planning.guard.kinds import REMOVALS, GuardedChange, collect_subject_ids
from pic.planning.guard.rules.cases import GuardRun
from pic.planning.guard.subject_indexes import RecordSubjects
from pic.planning.guard.subjects import RecordSubject
from pic.planning.ownership import markers


def decide_records(
    run: GuardRun,
    records: RecordSubjects,
    verdicts: Verdicts,
    held: Sequence[GuardedChange],
    approved: Sequence[GuardedChange],
) -> dict[str, RecordDecision]:
    """Return a decision for each record that is planned, held or registered, by its id."""
    request = run.request
    registered = request.memory.register.records
    declared = _list_declared_records(run, records, held)
    removed_by = _find_removal_causes(run, records, verdicts, approved)
    held_by_id = kinds.group_by_subject(held)
    approved_ids = collect_subject_ids(approved)
    decisions = {}
    for name in dict.fromkeys((*declared, *registered)):
        record = declared.get(name)
        entry = registered.get(name)
        of_record = held_by_id.get(name, ())
        live = records.find_live(name) if record and not record.owners else None
        decisions[name] = RecordDecision(
            record,
            gone_by=removed_by.get(name, GoneBy.PIC),
            is_untouched=request.protects_only and entry is not None,
            is_taken=name.partition("/")[0] in run.desired.foreign_records,
            is_held=bool(of_record),
            shows_digest=bool(of_record),
            uses_digest=name in approved_ids,
            marks=hold_marks.compute_next_marks(request, entry, of_record, record, live),
        )
    return decisions


def _list_declared_records(
    run: GuardRun, records: RecordSubjects, held: Sequence[GuardedChange]
) -> dict[str, Record]:
    """Return the planned records without their held changes, by id."""
    declared = dict(records.planned)
    # If only another namespace still asks for a record, it can have two held changes. Holding the
    # move drops the record, and holding the removal puts it back. So the move comes first.
    for change in sorted(held, key=lambda change: not kinds.is_given_up(change)):
        if isinstance(change.subject, RecordSubject):
            _hold_record(declared, change, change.subject)
    if not run.request.protects_only:
        return declared
    # A refused run declares each of this stack's records as it is, and no other.
    ours = markers.select_managed_records(run.request.snapshot.records or (), declared)
    return {make_record_id(live): Record(live.host, live.ip, owners=(), kept=True) for live in ours}


def _hold_record(
    declared: dict[str, Record], change: GuardedChange, subject: RecordSubject
) -> None:
    """Declare a record with its live address; drop it if it is not live, or its owner has left."""
    if subject.live is None or kinds.is_given_up(change):
        declared.pop(subject.id, None)
        return
    # The planned sources stay the owners only if nothing but the address would change. If the
    # record would also move, they are in the new namespace.
    keeps_owners = change.verdict is Verdict.RETARGETED and not subject.has_planned_move
    owners = declared[subject.id].owners if keeps_owners else ()
    declared[subject.id] = Record(subject.live.host, subject.live.ip, owners, kept=True)


def _find_removal_causes(
    run: GuardRun, records: RecordSubjects, verdicts: Verdicts, approved: Sequence[GuardedChange]
) -> dict[str, GoneBy]:
    """Return who has caused each removal that does not count towards the limit on removals."""
    removed_by = {}
    for record in verdicts.removed:
        if records.loses_conflict(record):
            removed_by[record.id] = GoneBy.OWNER
        elif records.is_disabled(record, run.desired):
            removed_by[record.id] = GoneBy.RENAMED
    for change in approved:
        if change.verdict in REMOVALS:
            removed_by[change.subject.id] = GoneBy.ACKNOWLEDGED
    return removed_by
