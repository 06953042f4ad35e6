"""Sets the password, the PIN and the basic login of a resource, and makes its share links."""

import hashlib
import re
import time

from dev.pangolin_api import bodies, rows, schema
from dev.pangolin_api.installation import Installation
from dev.pangolin_api.listing import offset_page
from dev.pangolin_api.messages import Answer, Request, Row, success
from dev.pangolin_api.schema import Field, Fields

_WORD = Field("string", required=True, nullable=True, least=4, most=100)
_PIN = Field("string", required=True, nullable=True, accepts=re.compile("[0-9]{6}").fullmatch)
_CHALLENGE = Field("boolean", required=True, nullable=True)
BODIES: dict[str, Fields] = {
    "password": {"password": _WORD},
    "pincode": {"pincode": _PIN},
    "header-auth": {"user": _WORD, "password": _WORD, "extendedCompatibility": _CHALLENGE},
}
COLUMNS = {"password": "passwordId", "pincode": "pincodeId", "header-auth": "headerAuthId"}
_TITLES = {
    "password": "Resource password",
    "pincode": "Resource PIN code",
    "header-auth": "Header Authentication",
}
_LINK: Fields = {
    "validForSeconds": Field("number", least=1),
    **dict.fromkeys(("title", "path", "description", "userId"), Field("string")),
    "persistSession": Field("boolean"),
}
_MONTH = 30 * 24 * 3600


def secret_of(body: Row) -> str | None:
    """Return what a visitor must know for the lock that a body sets; any null removes the lock."""
    if None in body.values():
        return None
    return ":".join(body[name] for name in ("user", "password", "pincode") if name in body)


class Locks:
    """The handlers of what lets in a visitor who is no user."""

    def __init__(self, installation: Installation) -> None:
        self._installation, self._store = installation, installation.store

    def set(self, name: str, request: Request) -> Answer:
        """Delete a lock and insert another, with a new id. On SQLite, others see the gap."""
        kind = request.path.rpartition("/")[2]
        body, column = schema.check(request.json, BODIES[kind]), COLUMNS[kind]
        policy, secret = self._store.written(int(name)), secret_of(body)
        had, policy.flags[column] = policy.flags[column], None
        if secret is not None:
            if had and not self._installation.postgres:
                self._installation.midway()
            policy.flags[column], policy.secrets[column] = self._store.next_id(column), secret
        if kind == "header-auth":
            policy.challenges = bool(body["extendedCompatibility"])
        return success({}, f"{_TITLES[kind]} set successfully", 201)

    def share(self, name: str, request: Request) -> Answer:
        """Make a share link; only this answer has its token."""
        body, now = schema.check(request.json, _LINK), int(time.time() * 1000)
        number, seconds = self._store.next_id("link"), body.get("validForSeconds")
        self._store.links[number] = {
            "accessTokenId": f"link{number}",
            "accessToken": f"token-of-link-{number}",
            "orgId": self._store.resources[int(name)]["orgId"],
            "resourceId": int(name),
            **{it: body.get(it) or None for it in ("userId", "title", "path", "description")},
            "persistSession": body.get("persistSession", False),
            "sessionLength": (seconds or _MONTH) * 1000,
            "createdAt": now,
            "expiresAt": seconds and now + seconds * 1000,
        }
        return success(
            dict(self._store.links[number]), "Resource access token generated successfully"
        )

    def links(self, name: str, request: Request) -> Answer:
        """List the links of the whole organisation: for a key, the resource is ignored."""
        return self.all_links(self._store.resources[int(name)]["orgId"], request)

    def all_links(self, org: str, request: Request) -> Answer:
        """List the links of an organisation that have not expired."""
        links = [row for row in self._store.links_of(None) if row["orgId"] == org]
        schema.check_keys(request.query, bodies.OFFSETS)
        # The total that Pangolin names is that of the resources, and not of the links.
        total = sum(row["orgId"] == org for row in self._store.resources.values())
        listed = [self._listed(row) for row in links]
        return offset_page("accessTokens", listed, request, "Access tokens", total)

    def _listed(self, link: Row) -> Row:
        resource = self._store.resources[link["resourceId"]]
        user = self._store.users.get(link["userId"], {})
        return rows.without(link, "accessToken", "path") | {
            "tokenHash": hashlib.sha256(link["accessToken"].encode()).hexdigest(),
            "userName": user.get("name"),
            "username": user.get("username"),
            "userEmail": user.get("email"),
            "resourceName": resource["name"],
            "resourceNiceId": resource["niceId"],
            # Pangolin joins the site whose id equals that of the resource.
            "siteName": self._store.sites.get(link["resourceId"], {}).get("name"),
        }
