"""Says how a stack gets its hosts and DNS records back after its id or its cluster has changed.

pic puts a marker with the first characters of `pic:stackId` on its resources in Pangolin and on its
records in Pi-hole. A stack that is set up again with a new id therefore takes its own hosts for
another stack's, and leaves them alone. The stack's register, a set of ConfigMaps (buckets) that
list its hosts, notes the id too. So the registers show which ids are in use in this cluster.

pic cannot tell a cluster that is gone from one that still runs a stack with the same name. So it
only names the settings to change, and the user decides.
"""

from collections.abc import Sequence

from pic.core import wording
from pic.core.remedies import Adopt, Remedy, Set
from pic.model.names import STACK_ID_LABEL
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Plan
from pic.model.resources import Maker
from pic.planning.desired import Desired
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.plan_request import PlanRequest
from pic.settings.field import TakeOver
from pic.settings.parse import Settings

_ID_LENGTH = 8  # the characters of a stack's id that a marker has


def format_advice(settings: Settings, steps: Sequence[Remedy], *, has_records: bool = True) -> str:
    """Return a sentence that advises steps for a new cluster, with one for Pi-hole if needed.

    The extra step is to set `pic:piholeTakeOver`, so that the stack takes over the DNS records that
    it made from the old cluster.
    """
    if has_records and settings.capabilities.records and settings.pihole_take_over is TakeOver.NONE:
        steps = [*steps, Set("piholeTakeOver", "pic")]
    return f"Only if the old cluster is gone for good, {', and '.join(map(wording.advise, steps))}"


def report_rebuilt_cluster(
    request: PlanRequest, desired: Desired, plan: Plan, notices: NoticeLog
) -> None:
    """Advise which settings to change if the cluster seems to have been rebuilt.

    One sign is that a wanted host or DNS record has the id of a stack that has no register here.
    That may be this stack's former id. The other sign is a DNS record that this stack made from
    another cluster.
    """
    snapshot = request.snapshot
    settings = request.settings
    # This stack's Ingresses, routes or Services ask for these hosts, but someone else has the host
    # or its DNS record.
    taken_hosts = desired.conflicts | desired.foreign_records
    foreign_records = [
        record for record in snapshot.records or () if record.stack_id and not record.ours
    ]
    lives = (live for live in snapshot.live if live.is_observed and live.host in taken_hosts)
    ids_in_the_way = [live.labels.get(STACK_ID_LABEL, "")[:_ID_LENGTH] for live in lives]
    ids_in_the_way += [record.stack_id for record in foreign_records if record.host in taken_hosts]
    # A stack with a register in this cluster is not gone, so its id cannot be a former one of ours.
    buckets = (
        bucket
        for register in (snapshot.registers or {}).values()
        for bucket in register.buckets.values()
    )
    own_id = settings.stack_id[:_ID_LENGTH]
    present_ids = {"", own_id, *(bucket.stack_id[:_ID_LENGTH] for bucket in buckets)}
    former_id = next(
        (stack_id for stack_id in ids_in_the_way if stack_id not in present_ids), own_id
    )
    has_old_records = any(
        record.stack_id == former_id and record.maker is Maker.OTHER_CLUSTER
        for record in foreign_records
    )
    needs_take_over = has_old_records and settings.pihole_take_over is TakeOver.NONE
    # Nothing to advise: no former id was found, and no old record needs `pic:piholeTakeOver`.
    if former_id == own_id and not needs_take_over:
        return
    steps: list[Remedy] = []
    setting = "piholeTakeOver"
    finding = "Pi-hole has DNS records of this stack from another cluster."
    if former_id != own_id:
        setting = "stackId"
        finding = (
            f"a stack with the id {former_id} has created hosts or DNS records that this stack asks"
            " for. That may be this stack, before its cluster was rebuilt or its id was lost."
        )
        steps.append(Set("stackId", f'"{former_id}"'))
        if plan.register and plan.register.buckets and not wording.is_component():
            # After the change of id, the stack must adopt what it has made under its present id.
            # The component `pic.Exposure`, which runs in a user's own program, cannot do that.
            steps.append(Adopt(request.stack.partition(".")[2]))
            has_old_records |= bool(plan.records)
    how = format_advice(settings, steps, has_records=has_old_records)
    message = f"{finding} {how} (docs/state.md#a-new-cluster)"
    notices.put(Notice(Reason.STACK_REBUILT, Ref("Setting", "", setting), message, urgent=True))
