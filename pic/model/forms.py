"""Names what a host has in Pangolin by a short text, which the register remembers. No I/O.

The list of Pangolin shows only the addresses of targets, and nothing of access as code. So pic
remembers a text that is the same only for the same of both, and reads a resource on its own where
the plan has another one.
"""

import hashlib
import json

from pic.model import access, serialise
from pic.model.plan import Spec

_LENGTH = 12  # hexadecimal digits
# The first releases read no access back, and wrote no prefix. So each of their hosts is read once.
_PREFIX = "2-"
# Is the form of no plan, so the host is read in every run.
UNSETTLED = f"{_PREFIX}unsettled"


def form(spec: Spec) -> str:
    """Return a text that is the same only for the same targets and the same access."""
    content: list[object] = [
        serialise.target(target) for target in sorted(spec.targets, key=serialise.order)
    ]
    content += filter(None, [access.as_json(spec.access.kept)])
    digest = hashlib.sha256(json.dumps(content, sort_keys=True).encode()).hexdigest()
    return f"{_PREFIX}{digest[:_LENGTH]}"


def is_unconfirmed(text: str) -> bool:
    """Say whether a release wrote a form that left Pangolin's own login on at a new host."""
    return bool(text) and not text.startswith(_PREFIX)
