"""Reports that records that pic made are missing in Pi-hole, or no longer on a line of pic."""

from collections.abc import Iterable, Sequence

from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import LiveRecord, Maker, Record, record_id
from pic.model.register import RegisterStatus
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership import twins
from pic.planning.ownership.request import PlanRequest


def report(request: PlanRequest, planned: Iterable[Record], notices: NoticeLog) -> None:
    """Report the planned records that the register has and Pi-hole does not.

    A Pi-hole whose pihole.toml is mounted as a file accepts each write and loses it when it starts
    again: it replaces the file, which a mount does not allow. No answer of its API shows that.
    """
    memory, snapshot = request.memory, request.snapshot
    if snapshot.records is None or memory.stored.status is not RegisterStatus.READ:
        return
    _report_edited(request, snapshot.records, notices)
    live = {record_id(record) for record in snapshot.records}
    entries = memory.stored.records
    # The register is written first, so it also has the records that Pi-hole then rejected.
    failed = snapshot.failures.get(memory.ownership.stack, {})
    remembered = [
        name for name in map(record_id, planned) if name in entries and name not in failed
    ]
    lost = sorted(name for name in remembered if name not in live and not entries[name].gone)
    if lost:
        shown = ", ".join(lost[:3]) + (", …" if len(lost) > 3 else "")
        message = f"it lacks {len(lost)} of the records that pic made: {shown}"
        about = Ref("Pi-hole", "", request.settings.pihole_url)
        notices.put(Notice(Reason.RECORDS_LOST, about, message))


def _report_edited(request: PlanRequest, live: Sequence[LiveRecord], notices: NoticeLog) -> None:
    """Report the records of the register that are on a line with names that pic did not write."""
    ours = {record_id(it) for it in live if it.ours}
    made = {(it.record, it.ip) for it in request.memory.stored.records.values() if not it.gone}
    shared = (it for it in live if not it.alone and it.maker is Maker.UNKNOWN)
    if edited := {record_id(it) for it in shared if (record_id(it), it.ip) in made} - ours:
        message = (
            f"the line of {twins.listed(edited)} was edited, so pic neither changes nor deletes it"
            " any more: delete the line, give your own names another one, and run pic up"
        )
        about = Ref("Pi-hole", "", request.settings.pihole_url)
        notices.put(Notice(Reason.RECORD_LINE_EDITED, about, message))
