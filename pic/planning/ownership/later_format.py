"""Keeps a stack from using its own register after a later release has written it. No I/O.

This release may misread such a register, and would drop the fields that it does not know. A plan
from it could open a host that the later release keeps closed. So pic makes no plan at all, and no
approval changes that.
"""

from pic.core import wording
from pic.core.errors import RefusedError
from pic.core.version import RELEASE
from pic.model.register import FORMAT, Register


def check_format(*registers: Register | None) -> None:
    """Refuse to go on if a later release has written any bucket of the given registers.

    Raises:
        RefusedError: A bucket has a higher format than this release knows.
    """
    buckets = (bucket for register in registers if register for bucket in register.buckets.values())
    newest = max((bucket.format for bucket in buckets), default=FORMAT)
    if newest > FORMAT:
        raise RefusedError(
            f"A later release of pic has written the register of this stack, in format {newest}."
            f" This release, {RELEASE}, knows only the formats up to {FORMAT}, and could lose the"
            " protection of hosts. Nothing was changed. Install the later release here too"
            f" ({wording.format_command('help')} upgrading)."
        )
