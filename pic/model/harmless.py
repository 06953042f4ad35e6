"""Says which headers and redirects keep nobody out, whatever carries them. No I/O.

Every response header is harmless too.
"""

from urllib.parse import unquote

# A backend learns nothing about who the visitor is from these.
_ANONYMOUS_HEADERS = frozenset(
    {"accept", "accept-encoding", "accept-language", "cache-control", "pragma", "if-range", "range"}
)
_WELL_KNOWN = "/.well-known/"


def is_harmless_request_header(name: str, value: object) -> bool:
    """Say whether a header can carry no identity, or is one that Pangolin sets anyway."""
    name = name.lower()
    return name in _ANONYMOUS_HEADERS or (name, value) == ("x-forwarded-proto", "https")


def is_harmless_redirect(path: str, destination: str, *, is_exact: bool) -> bool:
    """Say whether a redirect is a well-known one, or leads from an exact path to one below it."""
    if f"{path}/".startswith(_WELL_KNOWN):
        return True
    leads_below = destination.startswith(f"{path.rstrip('/')}/") and destination != path
    return is_exact and leads_below and ".." not in unquote(destination).split("/")
