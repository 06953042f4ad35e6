"""Decides which of password, PIN and basic login stay, go and come. No I/O.

Pangolin replaces a credential by deleting it, hashing the value and storing it. A host whose only
login that is, is open in between, and the proxy's cache keeps it so for seconds.
"""

from dataclasses import dataclass
from typing import NamedTuple

from pic.core.json_values import Raw
from pic.targets.pangolin_api.client.model import CredentialValue, Live, Wanted


class CredentialEndpoint(NamedTuple):
    """The path that sets a credential, the key's action for it, and its id's field in the list."""

    path: str
    action: str
    listed: str


ROUTES = {
    "password": CredentialEndpoint("/password", "setResourcePassword", "passwordId"),
    "pincode": CredentialEndpoint("/pincode", "setResourcePincode", "pincodeId"),
    "basic_auth": CredentialEndpoint("/header-auth", "setResourceHeaderAuth", "headerAuthId"),
}


@dataclass(frozen=True, slots=True)
class CredentialChange:
    """The credentials of a resource, by their names. One that gets another value goes and comes.

    Attributes:
        staying: Includes the credentials that others have set.
    """

    staying: frozenset[str]
    going: frozenset[str]
    coming: frozenset[str]


def compute_change(live: Live, wanted: Wanted) -> CredentialChange:
    """Return which credentials stay, are removed (`going`) and are set (`coming`).

    An empty stamp in `wanted.credentials` asks to remove one. One that is not named there stays.
    """
    have = frozenset(live.credentials)
    asked = frozenset(name for name, stamp in wanted.credentials.items() if stamp)
    coming = (asked - have) | (asked & wanted.renewed)
    unwanted = wanted.credentials.keys() - asked
    going = have & (unwanted | coming)
    return CredentialChange(staying=have - going, going=going, coming=coming)


def build_body(name: str, credential: CredentialValue | None) -> Raw:
    """Return the body that sets a credential, or that removes it if `credential` is None."""
    value = credential.value if credential else None
    if name != "basic_auth":
        return {name: value}
    user = credential.user if credential else None
    # Without the flag, a browser is not asked for the login.
    return {"user": user, "password": value, "extendedCompatibility": True if user else None}
