"""Has every text that reaches a digest or the register. These are formats, and not messages.

Never reword one. A changed text voids the approvals that users have been given, or no longer
matches what a release has stored. A report may show a format, but no digest hashes a message.
"""

# The marks and notes of a register's entries.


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
