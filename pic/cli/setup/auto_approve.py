"""Asks whether a new stack deploys deliberate edits without an approval."""

from collections.abc import Mapping

from pic.cli.setup.questions import confirm
from pic.settings.parse import AutoApprove
from pic.targets.base.setup import Ask

QUESTION = """pic holds a change that lets more visitors in, until you approve it.
With pic:autoApprove: explicit, it deploys what an edited annotation asks for,
such as a further user, or sso: "false". It still holds a deleted login.
Deploy such deliberate edits without approval? [Y/n] """


def choose(given: Mapping[str, object], ask: Ask) -> Mapping[str, str]:
    """Return the setting for the user's answer; nothing if the given settings have it."""
    if "autoApprove" in given:
        return {}
    if confirm(ask, QUESTION, default=True):
        return {"autoApprove": AutoApprove.EXPLICIT.value}
    return {"autoApprove": AutoApprove.NONE.value}
