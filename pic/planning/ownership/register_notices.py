"""Reports a register that is missing, new, stale or damaged, and a stack without an id.

The register is pic's record of who owns each host and how the host is protected. It is stored in up
to 16 ConfigMaps, called buckets. Each bucket has a serial that rises with each write, and Pulumi's
state remembers the serials of the last deployment.
"""

from collections.abc import Iterator

from pic.core import wording
from pic.core.remedies import Init
from pic.model.notices import Notice, Reason, Ref
from pic.model.register import (
    RegisterStatus,
)
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.owner_kinds import OwnerKind
from pic.planning.ownership.plan_request import PlanRequest
from pic.settings.kinds import choose_register_namespace


def report_problems(request: PlanRequest, notices: NoticeLog) -> None:
    """Add notices if the register is missing, new, stale or damaged, or the stack has no id.

    A bucket is stale if its serial is lower than the one in the state, as after a restored backup.
    """
    # A plan from manifest files has no register to report on. Its snapshot has no `now`, which is
    # the API server's time.
    if not request.snapshot.now:
        return
    notices.put(*_check_register_exists(request))
    stored = request.memory.stored
    state = request.snapshot.state
    serials = state.serials if state else {}
    stale = {
        digit
        for digit, serial in serials.items()
        if digit in stored.buckets and stored.buckets[digit].serial < serial
    }
    for digit in sorted(stale.union(stored.unreadable)):
        message = (
            f"part {digit} of the register is not what pic last wrote. pic completes it from the"
            " state and the live hosts"
        )
        notices.put(_make_register_notice(Reason.REGISTER_STALE, message))
    if not request.settings.stack_id and stored.status is not RegisterStatus.UNSET:
        message = (
            "the stack has no id, so pic cannot tell it from another with its name:"
            f" {wording.advise(Init('stackId'))}"
        )
        notices.put(Notice(Reason.STACK_ID_MISSING, Ref("Setting", "", "stackId"), message))


def _check_register_exists(request: PlanRequest) -> Iterator[Notice]:
    """Yield a notice if the register is not configured, not readable, missing or new."""
    memory = request.memory
    namespace = choose_register_namespace(request.settings)
    match memory.stored.status:
        case RegisterStatus.UNSET:
            advice = f"set {wording.name_setting('registerNamespace')}"
            if not wording.is_component():
                advice = f"run {wording.format_command('init')}, or {advice}"
            yield _make_register_notice(
                Reason.REGISTER_MISSING,
                "no setting names a namespace for the register, so pic cannot remember who owns a"
                f" host. To fix this, {advice}",
            )
        case RegisterStatus.FORBIDDEN:
            yield _make_register_notice(
                Reason.REGISTER_MISSING,
                f"pic may not list ConfigMaps in namespace {namespace}, so it can neither read nor"
                " update its record of who owns a host. If the state has a copy, a deployment uses"
                " it and accepts no approval. Grant that permission (docs/permissions.md)",
            )
        # Pulumi's state has the buckets in another namespace.
        case RegisterStatus.ABSENT if request.snapshot.state and request.snapshot.state.moving:
            yield _make_register_notice(
                Reason.REGISTER_BEGUN, f"the register moves to namespace {namespace}"
            )
        # `strict` means here that existing objects bear this stack's id. Only a run with a register
        # sets that id, so there has been a register.
        case RegisterStatus.ABSENT if memory.strict:
            message = (
                f"the register is missing from namespace {namespace}."
                f" {wording.name_deployer()} writes it again from the state and the live hosts"
            )
            if request.snapshot.state is None:
                message += ". Until then, pic cannot tell what that run would change or hold"
            yield _make_register_notice(Reason.REGISTER_MISSING, message)
        # The stack has hosts already, but has never had a register. A new stack gets no notice,
        # since it simply begins its register with its first host.
        case RegisterStatus.ABSENT if any(
            memory.classify_owner(live) is OwnerKind.OURS for live in request.snapshot.live
        ):
            yield _make_register_notice(
                Reason.REGISTER_BEGUN,
                f"{wording.name_deployer()} creates the register, its record of who owns which"
                f" host, in namespace {namespace}",
            )
        case _:
            return


def _make_register_notice(reason: Reason, message: str) -> Notice:
    """Return a notice about the register as a whole."""
    return Notice(reason, Ref("Register", "", "register"), message)
