"""Makes the causes that are about an annotation. No I/O."""

import re

from pic.model.notices import Reason
from pic.model.troubles import Cause
from pic.planning.sources.keys import PREFIX

# How much of a key a message shows.
MOST_SHOWN = 120
# A digest is public, and would let its reader test guesses at such a value.
_MAY_BE_SECRET = re.compile(r"pass|pin|secret|basic|credential|token", re.IGNORECASE)


def list_facts(key: str, value: str | None) -> tuple[str, ...]:
    """Return the facts of an annotation: its key, and each item of its value."""
    if _MAY_BE_SECRET.search(key.rpartition("/")[2]):
        return (key,)
    items = filter(None, map(str.strip, re.split("[,\n]", value or "")))
    return key, *(f"{key}={item}" for item in items)


def make_unknown_key_cause(
    key: str, value: str | None, meant: str, *, is_sure: bool, has_sso: bool = False
) -> Cause:
    """Return the cause for a key that pic does not apply. `meant` is pic's closest annotation."""
    fix = "Correct it, or remove it if it is no protection"
    if not has_sso:
        fix += f". For a login, the key is {PREFIX}sso"
    if meant:
        fix = f"Rename it to {PREFIX}{meant}"
        if not is_sure:
            fix = f"If you mean {PREFIX}{meant}, rename it. Otherwise correct or remove it"
    text = f"pic does not know the annotation {key[:MOST_SHOWN]}"
    return Cause(Reason.UNKNOWN_ANNOTATION, text, fix, facts=list_facts(key, value))
