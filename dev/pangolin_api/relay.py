"""Lets tests that expect a simulated Pangolin run against a real one.

The relay listens where the simulator would, so it has a log, faults and a watch. It passes each
request on and translates names: the organisation is `home`, its base domain `example.com`, its site
`home`, and all ids count from 1. What a test would do in the database of the simulator skips it.
"""

import json
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import urlsplit

from dev.pangolin_api.messages import Answer, Request
from dev.pangolin_api.policies import LOCKS
from dev.pangolin_api.real import OPENAPI, Real, UnfitError
from dev.pangolin_api.server import ORG
from dev.pangolin_api.tampering import objects
from dev.pangolin_api.targets import is_checked

BASE, DOMAIN = "example.com", "domain1"
# An id that no test has seen must not be the id of anything real.
NOWHERE = 10**9

_KINDS = {
    "resourceId": "resource",
    "targetId": "target",
    "ruleId": "rule",
    "siteResourceId": "site-resource",
    "siteId": "site",
    "siteIds": "site",
    "clientId": "client",
    "clientIds": "client",
    **{lock: lock for lock in LOCKS},
    "redirectId": "redirects",
    "labelId": "label",
    "roleId": "role",
    "roleIds": "role",
}
_ID = re.compile(r"/((?:public-|site-|private-)?resource|target|rule|redirects|label)/(\d+)")
_ALIASES = {"public-resource": "resource", "private-resource": "site-resource"}
_WORDS = re.compile(r"(Resource|Target|Site|rule|Label) (with I[Dd]) (\d+)")


@dataclass
class Names:
    """The ids of the real Pangolin, by kind, in the order in which tests have seen them."""

    seen: dict[str, list[int]] = field(default_factory=dict)

    def shown(self, kind: str, number: int) -> int:
        """Return the id that tests see."""
        if number >= NOWHERE:
            return number - NOWHERE
        numbers = self.seen.setdefault(kind, [])
        if number not in numbers:
            numbers.append(number)
        return numbers.index(number) + 1

    def real(self, kind: str, number: int) -> int:
        """Return the id of the real Pangolin; that of nothing if no test has seen it."""
        numbers = self.seen.get(kind, [])
        return numbers[number - 1] if 0 < number <= len(numbers) else NOWHERE + number


class Relay:
    """Answers requests as the simulator does, by asking the real Pangolin.

    Attributes:
        health: What newt is said to report; empty if a test has said nothing.

    Raises:
        UnfitError: The organisation has resources, or no site or base domain.
    """

    def __init__(self, real: Real) -> None:
        self._real, self._names = real, Names()
        self._people: dict[str, str] = {}
        self._checked: dict[int, bool] = {}
        self.health = ""
        domains = [row for row in real.rows("domains") if row["verified"]]
        sites = [row for row in real.rows("sites") if row["type"] == "newt" and row["online"]]
        if not (domains and sites):
            raise UnfitError(
                f"organisation {real.org} needs a verified base domain and an online site"
            )
        real.clear()
        self._base, self._domain = domains[0]["baseDomain"], domains[0]["domainId"]
        self._words: dict[str, str] = {}
        self._sites: dict[tuple[str, str], str] = {}
        self.site("Home")
        for name in ("Admin", "Member"):
            self.show(name)

    def show(self, role: str) -> int:
        """Let tests see a role of the organisation, and return the id that it has for them.

        Raises:
            LookupError: The organisation has no such role.
        """
        for row in self._real.rows("roles"):
            if row["name"] == role:
                return self._names.shown("role", row["roleId"])
        raise LookupError

    def site(self, name: str, *, online: bool = True) -> int:
        """Let tests see one more site of the kind newt under a name, and return its id for them.

        Raises:
            LookupError: The organisation has no other such site.
        """
        for row in self._real.rows("sites"):
            is_free = row["siteId"] not in self._names.seen.get("site", ())
            if is_free and (row["type"], row.get("online")) == ("newt", online):
                # By field, since a site's name may equal its niceId.
                nice_id = name.lower().replace(" ", "-")
                for key in ("niceId", "siteNiceId", "siteNiceIds"):
                    self._sites[key, row["niceId"]] = nice_id
                for key in ("name", "siteName", "siteNames"):
                    self._sites[key, row["name"]] = name
                return self._names.shown("site", row["siteId"])
        raise LookupError

    def lend(self, email: str) -> str:
        """Let a user of the organisation have an email, and return the id that tests see.

        Raises:
            LookupError: All users with an email are lent.
        """
        for row in sorted(self._real.rows("users"), key=lambda row: bool(row["isOwner"])):
            if row["email"] and row["id"] not in self._people:
                self._people[row["id"]] = f"user-{len(self._people) + 1}"
                self._words[row["email"]] = email
                return self._people[row["id"]]
        raise LookupError

    def is_public(self, _: Request) -> bool:
        """Say that no request waits here."""
        return True

    def answer(self, request: Request) -> Answer:
        """Pass a request on, and translate it and its answer."""
        if (request.method, request.target) == ("GET", OPENAPI):
            return self._real.openapi
        target = _ID.sub(lambda it: self._numbered(it, self._names.real), request.target)
        target = target.replace(BASE, self._base).replace(f"/org/{ORG}/", f"/org/{self._real.org}/")
        body = request.body
        if body:
            body = json.dumps(_translated(json.loads(body), self._sent)).encode()
        answer = self._real.send(Request(request.method, target, request.authorization, body))
        if isinstance(answer.body, str):
            page = answer.body.replace(f"/org/{self._real.org}/", f"/org/{ORG}/")
            return Answer(answer.status, self._told(page), answer.headers)
        shown = _translated(self._own(urlsplit(target).path, answer.body), self._returned)
        self._report_health(shown)
        return Answer(answer.status, shown, answer.headers)

    def _report_health(self, body: object) -> None:
        """Stand in for newt, which tests do not run."""
        for row in objects(body):
            if "hcInterval" in row:
                self._checked[row["targetId"]] = is_checked(row)
            if self.health and self._checked.get(row.get("targetId", 0)):
                row.update({it: self.health for it in ("hcHealth", "healthStatus") if it in row})

    def _told(self, text: str) -> str:
        """Translate the ids in a message."""
        text = _ID.sub(lambda it: self._numbered(it, self._names.shown), text)
        return _WORDS.sub(
            lambda it: f"{it[1]} {it[2]} {self._names.shown(it[1].lower(), int(it[3]))}", text
        )

    def _numbered(self, match: re.Match[str], translate: Callable[[str, int], int]) -> str:
        return f"/{match[1]}/{translate(_ALIASES.get(match[1], match[1]), int(match[2]))}"

    def _sent(self, key: str, value: Any) -> Any:
        if key == "domainId":
            return self._domain if value == DOMAIN else value
        if key in {"password", "user"}:
            return value
        if isinstance(value, str):
            mine = {shown: real for real, shown in {**self._people, **self._words}.items()}
            is_user = key in {"userIds", "emails"}
            return mine.get(value, value) if is_user else value.replace(BASE, self._base)
        return self._names.real(_KINDS[key], value) if key in _KINDS else value

    def _returned(self, key: str, value: Any) -> Any:
        match key:
            case "domainId" | "resourceDomainId":
                return DOMAIN if value == self._domain else value
            case "orgId":
                return ORG if value == self._real.org else value
            case "id" if isinstance(value, int):  # only a policy's basic login has such an id
                return self._names.shown("headerAuthId", value)
            case "id" | "userId":
                return self._people.get(value, value)
            case _ if key in _KINDS:
                return self._names.shown(_KINDS[key], value)
            case _:
                return self._named(key, value) if isinstance(value, str) else value

    def _named(self, key: str, text: str) -> str:
        known = self._sites.get((key, text)) or self._words.get(text)
        return known or self._told(text.replace(self._base, BASE))

    def _own(self, path: str, body: Mapping[str, Any]) -> Mapping[str, Any]:
        """Leave out of a list what the simulated Pangolin does not have."""
        kind = path.removeprefix(f"/v1/org/{self._real.org}/")
        keep = {
            "sites": lambda row: row["siteId"] in self._names.seen["site"],
            "domains": lambda row: row["domainId"] == self._domain,
            "roles": lambda row: row["roleId"] in self._names.seen["role"],
            "users": lambda row: row["id"] in self._people,
        }.get(kind)
        data = body.get("data")
        if not keep or not data:
            return body
        rows = [*filter(keep, data[kind])]
        pagination = {**data.get("pagination", {}), "total": len(rows)}
        return {**body, "data": {**data, kind: rows, "pagination": pagination}}


def _translated(value: Any, leaf: Callable[[str, Any], Any], key: str = "") -> Any:
    match value:
        case dict():
            return {name: _translated(part, leaf, name) for name, part in value.items()}
        case list():
            return [_translated(part, leaf, key) for part in value]
        case None:
            return None
        case _:
            return leaf(key, value)
