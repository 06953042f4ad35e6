"""Chooses whether requests to a Pangolin server go through an HTTP proxy.

pic does not follow HTTPS_PROXY, because many have set it and still reach their Pangolin directly.
The URL of a proxy may have a password, so no message quotes it.
"""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from urllib.parse import urlsplit

from pic.core.errors import FailureClass, PangolinError

VARIABLE = "PANGOLIN_PROXY"
# A password with a raw `/`, `?` or `#` would be read as a host and a path.
_URL = re.compile(
    r"https?://([^/?#\s]*@)?([\w.-]+|\[[0-9a-f:.]+\])(:\d+)?/?", re.ASCII | re.IGNORECASE
)


@dataclass(frozen=True, slots=True)
class ProxyChoice:
    """How this machine reaches Pangolin.

    Attributes:
        url: The URL of the proxy, which may have a login; empty for a direct connection.
        ignored: The name of a variable by which other programs use a proxy; empty for none.
    """

    url: str = field(default="", repr=False)
    ignored: str = ""

    def with_advice(self, message: str) -> str:
        """Return the message of a failed connection, with a sentence if a proxy may be why."""
        if self.url:
            return f"{message}. pic connects through the proxy in {VARIABLE}"
        if self.ignored:
            return (
                f"{message}. pic does not use {self.ignored} for Pangolin. If you need that proxy,"
                f" set {VARIABLE} to the same value, which works for an https:// address"
            )
        return message


DIRECT = ProxyChoice()


def choose_proxy(environment: Mapping[str, str]) -> ProxyChoice:
    """Return the proxy that the environment names for Pangolin.

    Raises:
        PangolinError: The variable is no URL of an HTTP proxy.
    """
    url = environment.get(VARIABLE, "").strip()
    if not url:
        ignored = (name for name in ("HTTPS_PROXY", "https_proxy") if environment.get(name))
        return ProxyChoice(ignored=next(ignored, ""))
    if not _is_proxy_url(url):
        raise PangolinError(
            f"{VARIABLE} must be a URL such as http://proxy:3128 or http://USER:PASSWORD@proxy:3128."
            " Percent-encode special characters in the password, such as %2F for a slash",
            kind=FailureClass.INVALID,
        )
    return ProxyChoice(url)


def _is_proxy_url(url: str) -> bool:
    try:
        return bool(_URL.fullmatch(url)) and urlsplit(url).port != 0
    except ValueError:
        return False  # The error may quote the password.
