"""Reads over the API of a real Pangolin what tests read in the database of the simulated one."""

import json
import re
from typing import Any, NoReturn

import pytest

from dev.pangolin_api import V1_19, Policy, Version
from dev.pangolin_api.kinds.locks import COLUMNS, secret_of
from dev.pangolin_api.messages import Answer, Request, plain
from dev.pangolin_api.policies import FLAGS, LOCKS
from dev.pangolin_api.real import data_of, listing
from dev.pangolin_api.relay import BASE, DOMAIN, Relay
from dev.pangolin_api.server import ORG

ALL = "limit=1000&offset=0"
_WRITE = re.compile(r"/v1/(resource|target)/(\d+)(/[a-z-]+)?")


class Rows(dict[int, dict[str, Any]]):
    """Rows that were read; a test that writes them wants a database."""

    def __setitem__(self, *_: object) -> NoReturn:
        _no_database("rows to write")

    def pop(self, *_: object) -> NoReturn:
        _no_database("rows to delete")

    def __delitem__(self, _: int) -> NoReturn:
        _no_database("rows to delete")

    def clear(self) -> NoReturn:
        _no_database("rows to delete")


class Row(dict[str, Any]):
    """A row that was read."""

    def __setitem__(self, *_: object) -> NoReturn:
        _no_database("rows to write")

    def update(self, *_: object, **__: object) -> NoReturn:
        _no_database("rows to write")


class RemoteStore:
    """What tests read in the database of the simulator, read over the API.

    Each request costs the server an argon2, and a watcher looks at all hosts after each one. So an
    answer is kept until a write concerns it: every write of a test passes `answer`.
    """

    def __init__(self, relay: Relay, key: str, version: Version) -> None:
        self._relay, self._key, self._version = relay, key, version
        self._kept: dict[str, Any] = {}
        # No answer tells what opens a lock or a link, so it is noted on its way.
        self._secrets: dict[int, dict[str, str]] = {}
        self._links: list[dict[str, Any]] = []
        self.served = ()
        self.nice_ids: dict[str, int] = {}

    def answer(self, request: Request) -> Answer:
        if request.method == "GET":
            return self._relay.answer(request)
        self.forget(self._concerned(plain(request.path)))
        answer = self._relay.answer(request)
        *_, number, part = request.path.split("/")
        if answer.status < 300 and part in COLUMNS:
            self._secrets.setdefault(int(number), {})[COLUMNS[part]] = secret_of(request.json) or ""
        if answer.status < 300 and part == "access-token":
            self._links.append(data_of(answer))
        if answer.status < 300 and part in ("resource", "public-resource"):
            created = data_of(answer)
            self.nice_ids[created["niceId"]] = created["resourceId"]
        return answer

    def links_of(self, resource: int) -> list[dict[str, Any]]:
        return [row for row in self._links if row["resourceId"] == resource]

    @property
    def private(self) -> Rows:
        def members(number: int, kind: str) -> list[Any]:
            rows = self._read(f"/site-resource/{number}/{kind}s")[f"{kind}s"]
            return [row[f"{kind}Id"] for row in rows]

        listed = self._read(listing(ORG, "site-resources"))["siteResources"]
        kinds = ("role", "user", "client")
        return Rows(
            (number, Row(row | {f"{kind}Ids": members(number, kind) for kind in kinds}))
            for number, row in sorted((row["siteResourceId"], row) for row in listed)
        )

    def forget(self, paths: str) -> None:
        self._kept = {path: it for path, it in self._kept.items() if not re.search(paths, path)}

    def _concerned(self, path: str) -> str:
        """Return a regular expression for the paths whose answers a write can change."""
        match = _WRITE.match(path)
        if match is None:
            return "/site-resource" if "/site-resource" in path else "/resources"
        if match[1] == "target":
            lists = {at: it["targets"] for at, it in self._kept.items() if "/targets" in at}
            own = [
                at for at, rows in lists.items() for it in rows if it["targetId"] == int(match[2])
            ]
            return "|".join(["^$", *map(re.escape, own)])
        one = f"/resource/{match[2]}"
        if (match[3] or "").removeprefix("/") in COLUMNS:
            return f"{one}/policies|/resources"
        return f"{one}({match[3]}|/policies)" if match[3] else f"{one}$|/resources"

    def _send(self, method: str, path: str, body: object = None) -> Any:
        content = b"" if body is None else json.dumps(body).encode()
        return data_of(self.answer(Request(method, f"/v1{path}", f"Bearer {self._key}", content)))

    def _read(self, path: str) -> Any:
        data = self._kept.get(path) or self._send("GET", path)
        self._kept[path] = data
        return data

    def _listed(self, kind: str, key: str) -> Rows:
        return Rows((row[key], Row(row)) for row in self._read(listing(ORG, kind))[kind])

    def _part(self, resource: int, kind: str) -> list[Row]:
        one, query = f"/resource/{resource}", f"?{ALL}" if kind in {"rules", "targets"} else ""
        if kind == "users" and self._version >= V1_19:
            rows = self._read(f"{one}/policies")["defaultPolicy"]["users"]
        else:
            rows = self._read(f"{one}/{kind}{query}")[kind]
        if kind == "targets":
            # PostgreSQL lists them in any order, SQLite and the simulation by their ids.
            rows = sorted(rows, key=lambda row: row["targetId"])
        return [Row({**row, "resourceId": resource}) for row in rows]

    def _parts(self, kind: str) -> list[Row]:
        return [
            row for it in self._listed("resources", "resourceId") for row in self._part(it, kind)
        ]

    @property
    def resources(self) -> Rows:
        return Rows(
            (it, self._resource(row)) for it, row in self._listed("resources", "resourceId").items()
        )

    def _resource(self, listed: dict[str, Any]) -> Row:
        whole = self._read(f"/resource/{listed['resourceId']}")
        return Row(
            {"mode": "http" if whole.get("http", True) else whole["protocol"]}
            | {"headers": whole.get("requestHeaders"), **whole}
            | {name: listed[name] for name in LOCKS}
            | {name: bool(whole[name]) for name in ("sso", "emailWhitelistEnabled", "applyRules")}
        )

    def in_force(self, resource: int) -> Policy:
        """Return the access of a resource, without the parts that are switched off."""
        row = self._resource(self._listed("resources", "resourceId")[resource])

        def part(kind: str, flag: str) -> list[Row]:
            return self._part(resource, kind) if row[flag] else []

        return Policy(
            {name: row[name] for name in (*FLAGS, *LOCKS)},
            rules=dict(enumerate(part("rules", "applyRules"))),
            roles=[it["roleId"] for it in part("roles", "sso")],
            users=[it["userId"] for it in part("users", "sso")],
            emails=[it["email"] for it in part("whitelist", "emailWhitelistEnabled")],
            secrets=self._secrets.get(resource, {}),
        )

    @property
    def targets(self) -> Rows:
        return Rows((row["targetId"], row) for row in self._parts("targets"))

    def targets_of(self, resource: int) -> list[Row]:
        return self._part(resource, "targets")

    @property
    def rules(self) -> Rows:
        return Rows(sorted((row["ruleId"], row) for row in self._parts("rules")))

    @property
    def sites(self) -> Rows:
        return self._listed("sites", "siteId")

    @property
    def roles(self) -> Rows:
        return self._listed("roles", "roleId")

    @property
    def users(self) -> Rows:
        return self._listed("users", "id")

    @property
    def role_resources(self) -> list[tuple[int, int]]:
        return [(row["roleId"], row["resourceId"]) for row in self._parts("roles")]

    @property
    def user_resources(self) -> list[tuple[str, int]]:
        return [(row["userId"], row["resourceId"]) for row in self._parts("users")]

    @property
    def whitelist(self) -> list[tuple[str, int]]:
        return [(row["email"], row["resourceId"]) for row in self._parts("whitelist")]

    def resource(self, org: str, **columns: Any) -> Row:
        """Make a resource over the API, as a person would."""
        host = columns.pop("fullDomain", "")
        if org != ORG or not host.endswith(f".{BASE}"):
            _no_database("second organisation or domain")
        if any(
            row["fullDomain"] == host for row in self._listed("resources", "resourceId").values()
        ):
            _no_database("way to insert a second resource of a host")
        body = {"name": columns.pop("name", host), "http": True, "protocol": "tcp"}
        body |= {"domainId": DOMAIN, "subdomain": host.removesuffix(f".{BASE}")}
        if "mode" in columns:
            if self._version < V1_19:
                pytest.skip("resources have a mode from Pangolin 1.19 on")
            body["mode"] = columns.pop("mode")
        created = self._send("PUT", f"/org/{ORG}/resource", body)
        path = f"/resource/{created['resourceId']}"
        return Row(self._send("POST", path, columns) if columns else created)

    def delete_resource(self, resource: int) -> None:
        self._send("DELETE", f"/resource/{resource}")

    def role(self, org: str, name: str) -> int:
        """Return a role that the organisation has, and let tests see it."""
        if org != ORG:
            _no_database("second organisation")
        self.forget("/org/")
        try:
            return self._relay.show(name)
        except LookupError:
            pytest.skip(f"the organisation for tests has no role {name}")

    def site(self, org: str, name: str, kind: str = "newt", *, online: bool = True) -> int:
        """Let tests see another site of the organisation under this name."""
        if org != ORG or kind != "newt":
            _no_database("site of another organisation or kind")
        self.forget("/org/")
        try:
            return self._relay.site(name, online=online)
        except LookupError:
            pytest.skip("the organisation for tests has no other such site")

    def user(self, org: str, email: str) -> str:
        """Let a user of the organisation have this email."""
        if org != ORG:
            _no_database("second organisation")
        self.forget("/org/")
        try:
            return self._relay.lend(email)
        except LookupError:
            pytest.skip("the organisation for tests has no other user with an email")

    def __getattr__(self, name: str) -> NoReturn:
        _no_database(_NEEDS.get(name, f"store.{name}"))


_NEEDS = {
    "keys": "other key, or one with other actions",
    "org": "second organisation",
    "domain": "second base domain",
    "domains": "base domain to change",
    "policy": "shared policy",
    "attach": "shared policy",
    "inline": "rows to write",
    "migrate": "resource from before 1.19",
}


def _no_database(what: str) -> NoReturn:
    pytest.skip(f"only the simulated Pangolin gives tests this: {what}")
