"""Intersects the hostnames of routes and listeners.

An empty hostname stands for any. `*.example.com` is a suffix of any depth, and does not include
`example.com`: see `Hostname` in the reference of the Gateway API.
"""


def covers(pattern: str, hostname: str) -> bool:
    """Say whether a hostname includes every host that another one includes."""
    return pattern in ("", hostname) or (
        pattern.startswith("*.") and hostname.endswith(pattern[1:])
    )


def intersection(one: str, other: str) -> str | None:
    """Return the more specific of two hostnames; None if they have no host in common."""
    if covers(one, other):
        return other
    return one if covers(other, one) else None


def is_pattern(hostname: str) -> bool:
    """Say whether a hostname stands for many hosts."""
    return not hostname or hostname.startswith("*.")
