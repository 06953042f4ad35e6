"""Defines a resource as it is wanted and as it is live. `pic.model.published` has the lists."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import KW_ONLY, dataclass, field
from typing import Any

from pic.core.errors import PangolinError
from pic.core.json_values import Raw, as_int, as_str
from pic.model.access_control.access import ALLOW, DENY, PASS, Access, AccessRule
from pic.model.access_control.policy import AccessPolicy, make_declared_policy
from pic.model.backends import Backend
from pic.model.pass_through import NO_VALUES, OptionValues
from pic.model.ports import HostOrPort
from pic.model.resource_id import ResourceId

# The switches of a resource that decide who passes.
SSO = "sso"
WHITELIST = "emailWhitelistEnabled"
RULED = "applyRules"
BLOCK = "blockAccess"
ENABLED = "enabled"
POLICY = "resourcePolicyId"
INLINE = "defaultResourcePolicyId"
# Pangolin's names for the actions of a rule. It writes the kind of a match in capitals too.
ACTIONS = {ALLOW: "ACCEPT", DENY: "DROP", PASS: "PASS"}
_PLANNED_ACTIONS = {api_name: action for action, api_name in ACTIONS.items()}


@dataclass(frozen=True, slots=True, order=True)
class PangolinRule:
    """A rule that comes before the login; the lowest priority counts first.

    Attributes:
        action: `ACCEPT`, `DROP` or `PASS`.
        match: Such as `CIDR`, `PATH` or `COUNTRY_IS_NOT`.
    """

    priority: int
    action: str
    match: str
    value: str
    enabled: bool = True

    @property
    def planned(self) -> AccessRule:
        """The same rule as planning has it."""
        return AccessRule(
            _PLANNED_ACTIONS.get(self.action, self.action), self.match.lower(), self.value
        )


@dataclass(frozen=True, slots=True)
class CredentialValue:
    """The value of a credential.

    Attributes:
        user: Only a basic login has one.
    """

    value: str = field(repr=False)
    user: str = field(default="", repr=False)


@dataclass(frozen=True, slots=True)
class Wanted(HostOrPort):
    """A resource as it should be. A field that is None stays as it is in Pangolin.

    Attributes:
        host: The public host in small letters, or a `Port.name`; also its name.
        nice_id: The marker, from `naming.format_nice_id`.
        domain_id: The id of the base domain.
        subdomain: None for the base domain itself.
        targets: Each backend once for each of its sites, and with its method.
        pass_through: The options to set. An empty value unsets the field in Pangolin.
        rules: None leaves them; none at all switches rules off.
        roles: The ids of roles, without the one of administrators.
        emails: The whitelist; an empty one switches it off.
        headers: All request headers, as lines `Name: value`, like `response_headers`.
        credentials: The stamp of each credential that is pic's, by its name in
            `access.CREDENTIALS`; an empty one removes the credential.
        renewed: The credentials whose stamp is not the one that was written last.
        read_credential: Returns the value for a name and a stamp, or raises a `PangolinError`. To
            write a credential ends its sessions, so only a renewed or missing one is asked for.
        private: Whether it is a private resource, with one address on each site.
    """

    host: str
    nice_id: str
    _: KW_ONLY
    domain_id: str
    subdomain: str | None
    targets: tuple[Backend, ...]
    sso: bool = True
    block: bool = False
    enabled: bool = True
    ssl: bool | None = None
    pass_through: OptionValues = NO_VALUES
    rules: tuple[PangolinRule, ...] | None = None
    roles: frozenset[int] | None = None
    users: frozenset[str] | None = None
    emails: frozenset[str] | None = None
    headers: tuple[str, ...] | None = None
    response_headers: tuple[str, ...] | None = None
    credentials: Mapping[str, str] = frozendict()
    renewed: frozenset[str] = frozenset()
    read_credential: Callable[[str, str], CredentialValue] | None = field(
        default=None, compare=False
    )
    private: bool = False

    @property
    def declared(self) -> AccessPolicy:
        """The access policy that this resource asks for. Roles and users are named by their ids."""
        credentials: dict[str, Any] = dict(self.credentials)
        rules = None if self.rules is None else tuple(rule.planned for rule in sorted(self.rules))
        access = Access(
            roles=None if self.roles is None else _sort_as_strings(self.roles),
            users=None if self.users is None else _sort_as_strings(self.users),
            emails=None if self.emails is None else _sort_as_strings(self.emails),
            rules=rules,
            private=self.private or None,
            **credentials,
        )
        return make_declared_policy(access, sso=self.sso, blocked=self.block, enabled=self.enabled)


@dataclass(frozen=True, slots=True)
class LiveBackend:
    """A backend in Pangolin, with all its fields."""

    id: int
    fields: Raw

    @property
    def is_enabled(self) -> bool:
        """Whether Pangolin uses it."""
        return self.fields.get(ENABLED) is not False


@dataclass(frozen=True, slots=True)
class Live(HostOrPort):
    """A resource in Pangolin, read deeply.

    Attributes:
        host: `fullDomain` in small letters, or a `Port.name`.
        fields: All fields of the resource itself.
        rules: With their ids. Empty, like the next three, if they were not read.
        roles: Without the one of administrators.
        emails: Kept while the whitelist is off.
        hides_users: Why more users may pass than `users` has; None if it has them all.
        unread: The parts that were asked for and could not be read, each with the error.
        credentials: The id of each credential that it has, by its name in `access.CREDENTIALS`.
            Only the list has them, so they are read where `Wanted.credentials` names one.
    """

    id: ResourceId
    host: str
    fields: Raw
    targets: tuple[LiveBackend, ...] = ()
    rules: tuple[tuple[int, PangolinRule], ...] = ()
    roles: frozenset[int] = frozenset()
    users: frozenset[str] = frozenset()
    emails: frozenset[str] = frozenset()
    hides_users: PangolinError | None = None
    unread: Mapping[str, PangolinError] = frozendict()
    credentials: Mapping[str, int] = frozendict()

    def get_flag(self, name: str) -> bool | None:
        """Return a switch; None if Pangolin does not say whether it is on."""
        value = self.fields.get(name)
        return value if isinstance(value, bool) else None

    @property
    def nice_id(self) -> str:
        """The resource's niceId, which is the marker if pic has made it."""
        return as_str(self.fields.get("niceId"))

    @property
    def in_force(self) -> AccessPolicy:
        """The access policy in force, as far as it was read. Roles and users are named by id."""
        credentials: dict[str, Any] = dict.fromkeys(self.credentials, "")
        return AccessPolicy(
            enabled=self.get_flag(ENABLED) is not False,
            blocked=bool(self.get_flag(BLOCK)),
            private=self.id.private,
            rules=tuple(rule.planned for rule in self.rules_in_force),
            sso=bool(self.get_flag(SSO)),
            roles=_sort_as_strings(self.roles),
            users=_sort_as_strings(self.users),
            emails=_sort_as_strings(self.emails) if self.get_flag(WHITELIST) else None,
            **credentials,
        )

    @property
    def policy(self) -> int | None:
        """The id of the shared policy that decides who passes; None if the resource does."""
        return as_int(self.fields.get(POLICY))

    @property
    def has_inline_policy(self) -> bool:
        """Whether the resource has a policy of its own, as resources do from Pangolin 1.19 on."""
        return self.fields.get(INLINE) is not None

    @property
    def rules_in_force(self) -> tuple[PangolinRule, ...]:
        """The rules that the proxy uses, in the order in which they count."""
        rows = sorted(
            (rule.priority, rule_id, rule) for rule_id, rule in self.rules if rule.enabled
        )
        return tuple(rule for _, _, rule in rows) if self.get_flag(RULED) else ()


def _sort_as_strings(values: Iterable[object]) -> tuple[str, ...]:
    return tuple(sorted(map(str, values)))
