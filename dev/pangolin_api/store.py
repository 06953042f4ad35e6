"""Holds the rows of Pangolin's database. A failing call keeps what it has written, as on SQLite."""

import random
import time
from dataclasses import dataclass, field
from typing import TYPE_CHECKING
from uuid import UUID

from dev.pangolin_api.messages import Row
from dev.pangolin_api.policies import FLAGS, LOCKS, Policy, in_force

if TYPE_CHECKING:
    from dev.pangolin_api.routes import Route

PORTS = ("tcp", "udp")  # the modes of raw resources
ACTIONS = (
    "listOrgDomains",
    "listSites",
    "getSite",
    "createSite",
    "listResources",
    "getResource",
    "createResource",
    "updateResource",
    "deleteResource",
    "listTargets",
    "createTarget",
    "updateTarget",
    "deleteTarget",
    "listResourceRules",
    "createResourceRule",
    "updateResourceRule",
    "deleteResourceRule",
    "listRoles",
    "listUsers",
    "getOrgUser",
    "listResourceRoles",
    "setResourceRoles",
    "listResourceUsers",
    "setResourceUsers",
    "getResourceWhitelist",
    "setResourceWhitelist",
    "getResourcePolicy",
    "setResourcePassword",
    "setResourcePincode",
    "setResourceHeaderAuth",
    "generateAccessToken",
    "listAccessTokens",
    "listSiteResources",
    "getSiteResource",
    "createSiteResource",
    "updateSiteResource",
    "deleteSiteResource",
    "listRedirects",
    "createRedirect",
    "deleteRedirect",
    "createOrgLabel",
    "deleteOrgLabel",
    "attachLabelToItem",
)


@dataclass
class Key:
    """An API key.

    Attributes:
        org: The organisation; None for a root key.
        actions: What is ticked; root keys need it, too.
    """

    secret: str = field(repr=False)
    org: str | None = None
    actions: set[str] = field(default_factory=lambda: set(ACTIONS))


class Store:
    """The tables, each by the id of its rows.

    Attributes:
        newts: The id and the secret of each site that the API has created, by the site's id.
        resources: Each row also has the flags of the inline policy.
        inline: The inline policy of each resource.
        own: The columns and rows of each resource that policies have replaced.
        provider_orgs: The organisations that each identity provider belongs to or has a policy for.
        shared: The shared policies, by their id.
        private: The private resources, each with `siteIds`, `roleIds`, `userIds` and `clientIds`.
        links: The share links.
        attached_labels: The name of a resource's id, such as `resourceId`, that id, and a label.
        served: What Traefik served before a sticky TCP port made its configuration unreadable.
        random: Picks what a real Pangolin picks at random.
        nice_ids: The niceId that each resource got at its creation, with the resource's id.
    """

    def __init__(self) -> None:
        self.keys: dict[str, Key] = {}
        self.orgs: set[str] = set()
        self.domains: dict[str, Row] = {}
        self.sites: dict[int, Row] = {}
        self.newts: dict[int, Row] = {}
        self.roles: dict[int, Row] = {}
        self.users: dict[str, Row] = {}
        self.providers: dict[int, Row] = {}
        self.provider_orgs: dict[int, tuple[str, ...]] = {}
        self.resources: dict[int, Row] = {}
        self.targets: dict[int, Row] = {}
        self.inline: dict[int, Policy] = {}
        self.own: dict[int, Policy] = {}
        self.shared: dict[int, Policy] = {}
        self.private: dict[int, Row] = {}
        self.clients: dict[int, Row] = {}
        self.links: dict[int, Row] = {}
        self.redirects: dict[int, Row] = {}
        self.labels: dict[int, Row] = {}
        self.attached_labels: set[tuple[str, int, int]] = set()
        self.served: tuple[Route, ...] = ()
        self.nice_ids: dict[str, int] = {}
        self._last: dict[str, int] = {}
        self.random = random.Random(7)  # noqa: S311 - names and ports, no secrets

    @property
    def rules(self) -> dict[int, Row]:
        """The rules of all inline policies, to read."""
        return {
            key: row | {"resourceId": number}
            for number, it in self.inline.items()
            for key, row in it.rules.items()
        }

    @property
    def role_resources(self) -> list[tuple[int, int]]:
        """The roles of all inline policies, each with its resource, to read."""
        return [(role, number) for number, it in self.inline.items() for role in it.roles]

    @property
    def user_resources(self) -> list[tuple[str, int]]:
        """The users of all inline policies, each with its resource, to read."""
        return [(user, number) for number, it in self.inline.items() for user in it.users]

    @property
    def whitelist(self) -> list[tuple[str, int]]:
        """The emails of all inline policies, each with its resource, to read."""
        return [(email, number) for number, it in self.inline.items() for email in it.emails]

    def written(self, resource: int) -> Policy:
        """Return the place that the routes of a resource read and write."""
        is_shared = self.resources[resource]["resourcePolicyId"] is not None
        return (self.own if is_shared else self.inline)[resource]

    def deciding(self, resource: int) -> Policy:
        """Return the shared policy of a resource, or else the inline one."""
        shared = self.resources[resource]["resourcePolicyId"]
        return self.inline[resource] if shared is None else self.shared[shared]

    def in_force(self, resource: int) -> Policy:
        """Return what the proxy uses for a resource."""
        deciding, inline = self.deciding(resource), self.inline[resource]
        policy = in_force(deciding, self.own[resource], None if deciding is inline else inline)
        policy.needs_certificate &= self.resources[resource]["ssl"]
        # A policy still lists a user who has left the organisation, but the proxy refuses them.
        org = self.resources[resource]["orgId"]
        policy.users = [user for user in policy.users if self.users[user]["orgId"] == org]
        return policy

    def remove_user(self, user: str, *, has_policies: bool) -> None:
        """Take a user out of the organisation and off its resources, but not off any policy."""
        self.users[user]["orgId"] = None
        # Before 1.19 there are no policies, so `inline` stands for a resource's own rows.
        for access in (self.own if has_policies else self.inline).values():
            access.users = [other for other in access.users if other != user]
        for row in self.private.values():
            row["userIds"] = [other for other in row["userIds"] if other != user]

    def demand_certificate(self, policy: Policy) -> None:
        """Add an authority to a policy and ask for client certificates, as the dashboard can."""
        policy.has_authority = policy.needs_certificate = True

    def policy(self, **flags: object) -> Policy:
        """Add a shared policy that lets everyone in, unless its flags say otherwise."""
        off = {"sso": False, "emailWhitelistEnabled": False, "applyRules": False}
        policy = Policy(dict.fromkeys((*FLAGS, *LOCKS)) | off | flags, self.next_id("policy"))
        self.shared[policy.number] = policy
        return policy

    def rule(self, policy: Policy, action: str, match: str, value: str, priority: int = 1) -> Row:
        """Add a rule to a policy; the rules of a resource's own count separately."""
        number = self.next_id("rule" if policy.number else "own rule")
        row = {"action": action, "match": match, "value": value, "priority": priority}
        policy.rules[number] = {"ruleId": number, "enabled": True, **row}
        return policy.rules[number]

    def attach(self, resource: int, policy: Policy | None) -> None:
        """Put a resource under a shared policy, or with None take it back, as the dashboard can."""
        self.resources[resource]["resourcePolicyId"] = policy.number if policy else None
        self.erase_own(resource)

    def erase_own(self, resource: int) -> None:
        """Erase a resource's own rules, members and passwords; the administrators stay."""
        own = self.own[resource]
        admins = [role for role in own.roles if self.roles[role]["isAdmin"]]
        self.own[resource] = Policy(own.flags | dict.fromkeys(LOCKS), roles=admins)

    def migrate(self, resource: int) -> None:
        """Make a resource one from before 1.19: its present members are also in its own rows."""
        inline, own = self.inline[resource], self.own[resource]
        own.roles, own.users = list(inline.roles), list(inline.users)
        inline.named_after = self.resources[resource]["niceId"]

    def next_id(self, table: str) -> int:
        """Return the next id of a table, which is never used again."""
        self._last[table] = self._last.get(table, 0) + 1
        return self._last[table]

    def org(self, org: str) -> None:
        """Add an organisation with the roles that each one has."""
        self.orgs.add(org)
        for name in ("Admin", "Member"):
            self.role(org, name, is_admin=name == "Admin")

    def role(self, org: str, name: str, *, is_admin: bool = False) -> int:
        """Add a role and return its id."""
        role = self.next_id("role")
        self.roles[role] = {
            "roleId": role,
            "orgId": org,
            "isAdmin": is_admin or None,
            "name": name,
            "description": f"The role {name}",
        }
        return role

    def provider(self, name: str, *orgs: str) -> int:
        """Add an identity provider that is linked to some organisations, and return its id."""
        number = self.next_id("provider")
        self.provider_orgs[number] = orgs
        self.providers[number] = {
            "idpId": number,
            "name": name,
            "type": "oidc",
            "variant": "oidc",
            "orgCount": len(orgs),
            "autoProvision": False,
            "tags": None,
        }
        return number

    def delete_provider(self, number: int) -> None:
        """Delete an identity provider, and with it each redirect to it."""
        del self.providers[number], self.provider_orgs[number]
        for policy in (*self.inline.values(), *self.own.values(), *self.shared.values()):
            if policy.flags.get("skipToIdpId") == number:
                policy.flags["skipToIdpId"] = None

    def user(self, org: str, email: str) -> str:
        """Add a user and return the id."""
        user = f"user-{self.next_id('user')}"
        row = {"orgId": org, "email": email, "username": email, "name": None, "type": "internal"}
        self.users[user] = {"id": user, **row}
        return user

    def client(self, org: str, name: str) -> int:
        """Add a machine client and return its id."""
        client = self.next_id("client")
        row = {"orgId": org, "name": name, "subnet": f"100.90.128.{client}/24"}
        self.clients[client] = {"clientId": client, **row}
        return client

    def domain(self, org: str, base: str, kind: str = "wildcard", *, verified: bool = True) -> str:
        """Add a base domain and return its id."""
        domain = f"domain{self.next_id('domain')}"
        self.domains[domain] = {
            "domainId": domain,
            "orgId": org,
            "baseDomain": base,
            "verified": verified,
            "type": kind,
            "failed": False,
            "tries": 0,
            "configManaged": kind == "wildcard",
            "certResolver": None,
            "preferWildcardCert": None,
            "errorMessage": None,
        }
        return domain

    def site(self, org: str, name: str, kind: str = "newt", *, online: bool = True) -> int:
        """Add a site, whose niceId is its name in small letters, and return its id."""
        site = self.next_id("site")
        self.sites[site] = {
            "siteId": site,
            "orgId": org,
            "niceId": name.lower().replace(" ", "-"),
            "name": name,
            "type": kind,
            "online": online,
            "subnet": "100.89.128.4/30",
        }
        return site

    def resource(self, org: str, **columns: object) -> Row:
        """Insert a resource with the defaults of its columns."""
        number = self.next_id("resource")
        nice_id = self._nice_id(number)
        row: Row = {
            "resourceId": number,
            "resourceGuid": str(UUID(int=number)),
            "orgId": org,
            "niceId": nice_id,
            "name": "",
            "domainId": None,
            "subdomain": None,
            "fullDomain": None,
            "mode": "http",
            "proxyPort": None,
            "ssl": True,
            "sso": True,
            "blockAccess": False,
            "enabled": True,
            "emailWhitelistEnabled": False,
            "applyRules": False,
            "stickySession": False,
            "tlsServerName": None,
            "setHostHeader": None,
            "headers": None,
            "responseHeaders": None,
            "resourcePolicyId": None,
            "skipToIdpId": None,
            "postAuthPath": None,
            "wildcard": False,
            "passwordId": None,
            "pincodeId": None,
            "headerAuthId": None,
            **columns,
        }
        self.resources[number] = row
        self.inline[number], self.own[number] = Policy(row, self.next_id("policy")), Policy()
        self.inline[number].named_after = nice_id
        return row

    def delete_resource(self, resource: int) -> None:
        """Delete a resource with all that belongs to it."""
        del self.resources[resource], self.inline[resource], self.own[resource]
        self.targets = {k: row for k, row in self.targets.items() if row["resourceId"] != resource}
        self.links = {k: row for k, row in self.links.items() if row["resourceId"] != resource}
        self.redirects = {
            number: row for number, row in self.redirects.items() if row["resourceId"] != resource
        }

    def list_labels(self, id_name: str, resource: int) -> list[Row]:
        """Return the labels of a resource, whose kind `id_name` says, such as `resourceId`."""
        return [
            {"labelId": number, "name": row["name"], "color": row["color"], id_name: resource}
            for number, row in self.labels.items()
            if (id_name, resource, number) in self.attached_labels
        ]

    def links_of(self, resource: int | None) -> list[Row]:
        """Return the share links that have not expired, of a resource or of all."""
        return [
            row
            for row in self.links.values()
            if resource in {None, row["resourceId"]}
            and (row["expiresAt"] is None or row["expiresAt"] > time.time() * 1000)
        ]

    def targets_of(self, resource: int) -> list[Row]:
        """Return the targets of a resource, oldest first."""
        return [row for row in self.targets.values() if row["resourceId"] == resource]

    def port(self) -> int:
        """Pick the port at which newt listens."""
        return self.random.randint(40_000, 65_534)

    def _nice_id(self, number: int) -> str:
        words = ("amber", "brisk", "calm", "dusty", "eager", "frosty", "gentle", "hollow")
        nice_id = f"{'-'.join(self.random.choices(words, k=2))}-{number}"
        self.nice_ids[nice_id] = number
        return nice_id
