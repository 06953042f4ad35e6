"""Has the texts and recipes of the digests that earlier releases printed. No I/O.

pic still accepts those digests, so that an approval survives an upgrade. Like `formats`, this
module has no messages: never reword a text here.
"""

import hashlib
import json
from collections.abc import Mapping, Sequence

from pic.model import formats

_Rows = Sequence[Sequence[str]]


def compute_run_digest(  # noqa: PLR0913 - one argument for each key of the format
    *,
    stack: str,
    cluster_id: str,
    removed: _Rows,
    moved: _Rows,
    weakened: _Rows,
    closing: Mapping[str, str],
    removed_records: _Rows,
) -> str:
    """Return the digest of a whole run in the releases before 0.3."""
    content: dict[str, object] = {
        "stack": stack,
        "cluster": cluster_id,
        "removed": removed,
        "moved": moved,
        "weakened": weakened,
    }
    # Those releases removed such a host, so none of their digests lifts a refusal to close it.
    if closing:
        content["closing"] = dict(closing)
    # Without removed records the key is absent, so a digest does not depend on whether Pi-hole is
    # a target.
    if removed_records:
        content["records"] = removed_records
    text = json.dumps(content, sort_keys=True)
    return hashlib.sha256(text.encode()).hexdigest()[: formats.RUN_DIGEST_LENGTH]


def format_login_and_block(*, has_login: bool, is_private: bool, is_blocked: bool) -> str:
    """Return the access of a host in the releases before 0.3, for which its rules did not count."""
    login = formats.PRIVATE if is_private else formats.LOGIN
    return formats.format_access(login if has_login else None, is_blocked=is_blocked)


# The comments that open pull requests still have.

COMMENT_COLUMNS = ("Host", "Verdict", "Now", "If approved", "Why", "Digest")


def format_comment_opening(commit: str) -> str:
    """Return the line after a comment's marker."""
    return f"Planned for commit {commit}.\n"


def format_comment_row(host: str, verdict: str, old: str, new: str, digest: str) -> str:
    """Return the row with which a comment has offered a held change."""
    new_cell = f"`{new}`" if new else formats.EMPTY_CELL
    return f"| `{host}` | {verdict} | `{old}` | {new_cell} | `{digest}` |"


def list_change_values_0_3(result: list[object], serial: int, since: str) -> list[object]:
    """Return what 0.3.0 hashed for a held change: its result, without a loss or a proxy's tokens.

    For a change that is not at a proxy, 0.4.0 hashed the same.
    """
    return [result, serial, since]


def list_change_values_0_2(difference: tuple[str, str], serial: int, since: str) -> list[object]:
    """Return what 0.1.0 and 0.2.0 hashed for a held change: both values, but no planned result."""
    return [*difference, serial, since]


def list_warning_values_0_2(difference: tuple[str, str]) -> list[str]:
    """Return what 0.2.0 hashed for a warning at a proxy: each exposed route, but no serial."""
    _, exposed_routes = difference
    return exposed_routes.split(", ")


def format_place_0_2(namespace: str, access: str, stack: str = "") -> str:
    """Return a host's namespace and access as 0.1.0 and 0.2.0 hashed them: `shop (login)`."""
    owner = f"{namespace} of stack {stack}" if stack else namespace
    return f"{owner} ({access})"
