"""Publishes a case of the table, with the same requests for a real and a simulated Pangolin."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from dev.pangolin_api.decisions.table import BASIC_USER, PASSWORDS, PINCODES, Case, Setup
from dev.pangolin_api.real import listing

type Ask = Callable[[str, str, object], Any]
"""Sends a method, a path and a body to the Integration API, and returns the data of the answer."""


@dataclass(frozen=True)
class Published:
    """A resource, its host or its port as `tcp:15432`, and its share link as `id.token`."""

    number: int
    host: str
    link: str = ""


class Publisher:
    """Makes the resources of cases in an organisation.

    Args:
        ask: The Integration API.
        org: The organisation.
        member: The email of the member.
        lend: Makes the inline policy of the second resource the shared policy of the first.
        backend: The port of the backend on 127.0.0.1.
    """

    def __init__(
        self, ask: Ask, org: str, member: str, lend: Callable[[int, int], None], backend: int
    ) -> None:
        self._ask, self._org, self._lend = ask, org, lend
        kinds = ("domains", "sites", "roles", "users")
        domains, sites, roles, users = (ask("GET", listing(org, it), None)[it] for it in kinds)
        site = next(it["siteId"] for it in sites if it["type"] == "newt" and it["online"])
        self._target = {"siteId": site, "ip": "127.0.0.1", "port": backend}
        self._domain = next(it["domainId"] for it in domains if it["verified"])
        self._roles = {it["name"]: it["roleId"] for it in roles}
        self._member = next(it["id"] for it in users if it["email"] == member)

    def host(self, word: str, case: Case) -> Published:
        """Publish a case as a host with this first label."""
        made = self._create(word)
        one = f"/resource/{made.number}"
        self._write(one, case.inline, "inline")
        self._ask("POST", one, {"enabled": case.enabled, "blockAccess": case.blocked})
        if case.shared:
            lender = self._create(f"{word}-policy").number
            self._write(f"/resource/{lender}", case.shared, "shared")
            self._lend(made.number, lender)
        if case.own:
            self._write(one, case.own, "own")
        self._ask("PUT", f"{one}/target", {**self._target, "method": "http"})
        # No visitor asks for this path, which shows whether a link is limited to its path.
        link = self._ask("POST", f"{one}/access-token", {"path": "/docs"})
        return Published(made.number, made.host, f"{link['accessTokenId']}.{link['accessToken']}")

    def port(self, port: int, case: Case) -> Published:
        """Publish a case as a TCP port."""
        body = {"name": "port", "mode": "tcp", "proxyPort": port}
        number = self._ask("PUT", f"/org/{self._org}/resource", body)["resourceId"]
        one = f"/resource/{number}"
        self._ask("POST", one, {"enabled": case.enabled})
        self._write_secrets(one, case.inline, "inline")
        self._ask("PUT", f"{one}/target", self._target)
        return Published(number, f"tcp:{port}")

    def _create(self, word: str) -> Published:
        body = {"name": word, "mode": "http", "domainId": self._domain, "subdomain": word}
        row = self._ask("PUT", f"/org/{self._org}/resource", body)
        return Published(row["resourceId"], row["fullDomain"])

    def _write(self, one: str, setup: Setup, place: str) -> None:
        if setup.emails:  # Pangolin takes addresses only while the whitelist is on
            self._ask("POST", one, {"emailWhitelistEnabled": True})
            self._ask("POST", f"{one}/whitelist", {"emails": setup.emails})
        # Under a shared policy an update erases the host's own rows, so the rows come after it.
        flags = {"emailWhitelistEnabled": setup.whitelist, "applyRules": setup.apply_rules}
        self._ask("POST", one, {"sso": setup.sso, **flags})
        if setup.roles:
            self._ask("POST", f"{one}/roles", {"roleIds": [self._roles[it] for it in setup.roles]})
        if setup.user:
            self._ask("POST", f"{one}/users", {"userIds": [self._member]})
        for priority, action, match, value, *disabled in map(str.split, setup.rules):
            rule = {"action": action, "match": match, "value": value, "enabled": not disabled}
            self._ask("PUT", f"{one}/rule", {**rule, "priority": int(priority)})
        self._write_secrets(one, setup, place)

    def _write_secrets(self, one: str, setup: Setup, place: str) -> None:
        if setup.password:
            self._ask("POST", f"{one}/password", {"password": PASSWORDS[place]})
        if setup.pincode:
            self._ask("POST", f"{one}/pincode", {"pincode": PINCODES[place]})
        if setup.basic is not None:
            login = {"user": BASIC_USER, "password": PASSWORDS[place]}
            self._ask("POST", f"{one}/header-auth", {**login, "extendedCompatibility": setup.basic})
