"""Has every text that reaches a digest or the register. These are formats, and not messages.

Never reword one. A changed text voids the approvals that users have been given, or no longer
matches what a release has stored. A report may show a format, but no digest hashes a message.
"""

import re

# The marks and notes of a register's entries.

INFERRED_MARK = "inferred"
AWAITED_MARK = "awaited"
OPTED_OUT_MARK = "opted-out"
MANY_LOGINS_MARK = "logins"
_NUMBER_IN_MARK = re.compile(r"\d+(?:\.\d+)?(?:e-\d+)?")

# The recorded values of an annotation that is a switch. Off also stands for `visibility: public`.
SWITCH_ON = "true"
SWITCH_OFF = "false"
# pic applies the switch because of another annotation, a misspelt key or an unreadable value.
SWITCH_IMPLIED = "implied"

# The keys of the notes beside a source's recorded annotations (`guard.rollbacks`).
# This note names the annotations whose old value is no longer in force.
REVOKED_NOTE = "(revoked)"
# No source has asked for the host in some run, so only a rollback counts, and no other edit.
LEFT_NOTE = "(left)"


def format_limit_mark(verdict: str, count: int, ratio: float | None) -> str:
    """Return the mark of a limit, such as `weakened:5` or `removed:5/0.2`."""
    if ratio is None:
        return f"{verdict}:{count}"
    return f"{verdict}:{count}/{format_limit_ratio(ratio)}"


def format_limit_ratio(ratio: float) -> str:
    """Return the ratio in the mark of a limit, which has at most six significant digits."""
    return f"{ratio:g}"


def split_limit_mark(text: str) -> tuple[str | None, list[str]]:
    """Return the verdict and the numbers of a mark. Without a colon, it has no verdict."""
    verdict, colon, limit = text.partition(":")
    if not colon:
        return None, []
    return verdict, _NUMBER_IN_MARK.findall(limit)


def format_revoked_note(names: set[str]) -> str:
    """Return the value of `REVOKED_NOTE`."""
    return " ".join(sorted(names))


def parse_revoked_note(text: str) -> list[str]:
    """Return the names in a value of `REVOKED_NOTE`."""
    return text.split()


# Access and its widenings.

LOGIN = "login"
BLOCK = "access block"
PUBLIC = "public"
PRIVATE = "private"
RULES_ONLY = "rules-only"
NO_LONGER_PRIVATE = "no longer private"
ENABLED_AGAIN = "enabled again"
CERTIFICATE_DROPPED = "client certificate no longer needed"
UNREAD_RULES_REMOVED = "unread rules removed"
# The digest of a whole run, like the JSON of a review, has other names for these two losses.
LOSSES_OF_RUN = {LOGIN: "sso", BLOCK: "blockAccess"}
# One way past a login, by the part of a policy that has it.
WAYS_IN = {
    "sso": "sso",
    "password": "password",
    "pincode": "PIN",
    "basic_auth": "basic login",
    "roles": "role",
    "users": "user",
    "emails": "email",
    "links": "share link",
    "clients": "machine client",
}


def format_access(protection: str | None, *, is_blocked: bool) -> str:
    """Return the access of a host, such as `public` or `login and access block`."""
    if protection is None:
        return BLOCK if is_blocked else PUBLIC
    return f"{protection} and {BLOCK}" if is_blocked else protection


def format_way_in(part: str, member: str | None = None) -> str:
    """Return a login method or a member, such as `PIN` or `role Devs`."""
    return WAYS_IN[part] if member is None else f"{WAYS_IN[part]} {member}"


def format_addition(added: str) -> str:
    """Return the token for a new rule or way in."""
    return f"{added} added"


def format_rule_removal(rule: str) -> str:
    """Return the token for a removed rule."""
    return f"{rule} removed"


def format_rule_swap(rule: str, overtaken: str) -> str:
    """Return the token for a rule that has moved ahead of another."""
    return f"{rule} before {overtaken}"


def format_replaced_credential(part: str) -> str:
    """Return the token for a credential that replaces one from the dashboard."""
    return f"{WAYS_IN[part]} replaced"


def format_detached_policy(policy_id: int) -> str:
    """Return the token for the end of a shared policy."""
    return f"shared policy {policy_id} detached"


# Backends, proxies, and settings from the dashboard.


# The old and the new value of a guarded change.
