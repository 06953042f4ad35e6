"""Says how a stack gets its hosts and DNS records back after its id or its cluster has changed.

pic cannot tell a cluster that is gone from one that still runs a stack with the same name. So it
only names the settings, and the user decides.
"""

from collections.abc import Sequence

from pic.core import wording
from pic.core.remedies import Adopt, Remedy, Set
from pic.model.names import STACK_ID_LABEL
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Maker, Plan
from pic.planning.desired import Desired
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.memory import PlanRequest
from pic.settings.field import TakeOver
from pic.settings.parse import Settings

_IN_MARK = 8  # characters of the id


def advice(settings: Settings, steps: Sequence[Remedy], *, has_records: bool = True) -> str:
    """Return a sentence that advises steps for a new cluster, with one for Pi-hole if needed."""
    if has_records and settings.capabilities.records and settings.pihole_take_over is TakeOver.NONE:
        steps = [*steps, Set("piholeTakeOver", "pic")]
    return f"Only if the old cluster is gone for good, {', and '.join(map(wording.step, steps))}"


def report(request: PlanRequest, desired: Desired, plan: Plan, notices: NoticeLog) -> None:
    """Log which settings to change, if this stack may have made a wanted host under another id.

    The same goes for DNS records, and for records that this stack made in another cluster.
    """
    snapshot, settings = request.snapshot, request.settings
    refused = desired.conflicts | desired.foreign_records
    records = [it for it in snapshot.records or () if it.stack_id and not it.ours]
    lives = (it for it in snapshot.live if it.is_observed and it.host in refused)
    ids = [it.labels.get(STACK_ID_LABEL, "")[:_IN_MARK] for it in lives]
    ids += [it.stack_id for it in records if it.host in refused]
    # `ids` has the id of each stack whose host or record is in the way. A stack with a register in
    # this cluster is not gone, so its id cannot be a former one of this stack.
    buckets = (
        it for register in (snapshot.registers or {}).values() for it in register.buckets.values()
    )
    own_id = settings.stack_id[:_IN_MARK]
    present_ids = {"", own_id, *(it.stack_id[:_IN_MARK] for it in buckets)}
    former_id = next((it for it in ids if it not in present_ids), own_id)
    has_records = any(
        it.stack_id == former_id and it.maker is Maker.OTHER_CLUSTER for it in records
    )
    if former_id == own_id and not (has_records and settings.pihole_take_over is TakeOver.NONE):
        return
    steps: list[Remedy] = []
    key, found = "piholeTakeOver", "Pi-hole has DNS records of this stack from another cluster."
    if former_id != own_id:
        key = "stackId"
        found = (
            f"a stack with the id {former_id} has created hosts or DNS records that this stack asks"
            " for. That may be this stack, before its cluster was rebuilt or its id was lost."
        )
        steps.append(Set("stackId", f'"{former_id}"'))
        if plan.register and plan.register.buckets and not wording.is_component():
            # What the stack has made under its present id has to come along.
            steps.append(Adopt(request.stack.partition(".")[2]))
            has_records |= bool(plan.records)
    how = advice(settings, steps, has_records=has_records)
    message = f"{found} {how} (docs/state.md#a-new-cluster)"
    notices.put(Notice(Reason.STACK_REBUILT, Ref("Setting", "", key), message, urgent=True))
