"""Keeps a refresh from undoing a protection that the guard has not seen. No I/O.

With PULUMI_RUN_PROGRAM, the engine refreshes a host after pic has planned. If someone protects the
host in the dashboard in between, the refresh alone would cause an update that opens it again. Such
a host is left as it is, and the next run judges the edit.
"""

from pic.core.json_values import Raw
from pic.model.access_control.policy import Part
from pic.model.access_control.widening import find_widenings
from pic.targets.pangolin_api.provider import inputs, resource


def has_unjudged_protection(stored: Raw, refreshed: Raw, declared: Raw) -> bool:
    """Say whether an update would only undo a login, block, switch or rule that the plan missed.

    Args:
        stored: The host's state before the refresh.
        refreshed: Its state afterwards.
        declared: Its inputs in this run.
    """
    is_judged = declared.get(resource.ENDS_BLOCK) or declared.get(resource.ENDS_BARRIER)
    if is_judged or stored == refreshed or any(resource.list_differences(stored, declared)):
        return False
    found = inputs.decode(refreshed).declared
    wanted = inputs.decode(declared).declared
    # If the edit also lets someone in, its repair must not wait.
    if find_widenings(wanted, found):
        return False
    return any(
        widening.ends_login_or_block or widening.part in (Part.ENABLED, Part.RULES)
        for widening in find_widenings(found, wanted)
    )
