"""Makes a resource over Pangolin's API, as a person or another controller would."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any, Self

from dev.pangolin_api import Pangolin
from pic.model.access_control.policy import AccessPolicy
from pic.model.published import Members, PublicResource
from pic.targets.pangolin_api.client import policies
from pic.targets.pangolin_api.client.reading import Reader
from tests.support.pangolin_client import client_of

HOST = "web.example.com"
ELSEWHERE = {"ip": "192.0.2.7", "port": 8080}
# The backend of the Ingresses in `tests.support.api`.
WEB = {"ip": "web.prod.svc", "port": 80}


@dataclass
class HandMade:
    reader: Reader
    id: int
    nice_id: str

    @classmethod
    def of(
        cls,
        pangolin: Pangolin,
        subdomain: str = "web",
        targets: Iterable[Mapping[str, Any]] = (ELSEWHERE,),
        **switches: Any,
    ) -> Self:
        """Make one with targets; it is public unless the switches say otherwise."""
        reader = client_of(pangolin).reader
        body = {"name": "Wiki", "http": True, "protocol": "tcp", "subdomain": subdomain}
        body["domainId"] = reader.fetch_domains()[0].id
        row: Any = reader.send_request("PUT", f"{reader.org_path}/resource", "", body)
        made = cls(reader, row["resourceId"], row["niceId"])
        made.send("POST", "", **{"sso": False, **switches})
        site = reader.fetch_sites()[0].id
        for target in targets:
            made.send("PUT", "/target", **{"siteId": site, "method": "http", **target})
        return made

    @classmethod
    def protected(cls, pangolin: Pangolin) -> Self:
        """Make one with sso, a role, a password, a rule and a share link."""
        known = [it.id for it in client_of(pangolin).reader.fetch_roles() if it.name == "Devs"]
        role = known[0] if known else pangolin.store.role("home", "Devs")
        made = cls.of(pangolin, sso=True, applyRules=True)
        made.send("POST", "/roles", roleIds=[role])
        made.send("POST", "/password", password="made by hand")  # noqa: S106 - of a test
        made.send("PUT", "/rule", action="DROP", match="PATH", value="/admin", priority=1)
        made.send("POST", "/access-token")
        return made

    def send(self, verb: str, path: str, /, **body: Any) -> None:
        self.reader.send_request(
            verb, f"{self.reader.format_resource_path(self.id)}{path}", "", body
        )

    def row(self) -> PublicResource:
        [row] = (it for it in self.reader.fetch_resources() if it.id == self.id)
        return row

    def entrance(self) -> AccessPolicy:
        members = Members(self.reader.fetch_roles(), self.reader.fetch_users())
        return policies.fetch_policy(self.reader, self.row(), members, policies.EVERYTHING)
