"""Says how much of a text a report shows, so that it cuts no command and no digest. No I/O."""

import re

from pic.model.notices import DIGEST_LENGTH

# The author of an Ingress can write what looks like a command, so these texts have a limit too.
LONGEST = 4_000
_TO_COPY = re.compile(rf"\bpic (up|destroy|init)\b|\b[0-9a-f]{{{DIGEST_LENGTH}}}\b")
_ACKNOWLEDGE = re.compile(rf"pic up --acknowledge ([0-9a-f]{{{DIGEST_LENGTH}}})\Z")


def room(text: str, usual: int) -> int:
    """Return how many characters to show: `usual`, unless the text has something to copy."""
    return max(usual, LONGEST) if len(text) > usual and _TO_COPY.search(text) else usual


def offered(message: str) -> str:
    """Return the digest with which a message ends that offers a move; else an empty text."""
    found = _ACKNOWLEDGE.search(message)
    return found[1] if found else ""
