"""Defines the contents of a Pangolin organisation, as planning needs them. No I/O.

`pic.targets.pangolin_api.client` reads them over the Integration API, and
`pic.targets.pangolin_api.live` makes live resources of them.

Pangolin's list of all resources leaves out paths and much of the protection. For those, pic asks a
`Question` about one resource, and gets a `HostReading`.
"""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field
from enum import IntEnum
from functools import cached_property

from pic.model.access_control.access import NO_ACCESS, NO_HEADERS, Access, AccessRule, HeaderNames
from pic.model.access_control.policy import AccessPolicy, Part
from pic.model.backends import Backend
from pic.model.old_members import SeenMembers
from pic.model.ports import HostOrPort
from pic.model.resource_id import ResourceId

_LONGEST_STACK = 60  # characters of its name in a marker
# In a reference to a site, it comes before the id.
BY_ID = "#"
# How the niceId of a resource begins that a stack of pic has made or taken over.
MARK = "pic-"

# `#7` stands for the role or user with the id 7, where pic knows no name.
BY_ID = "#"


@dataclass(frozen=True, slots=True)
class Site:
    """A site: the tunnel of `pic:defaultTunnel`, the classes and the annotations.

    Attributes:
        online: Whether it is connected; always true for a kind that does not report it.
        checks: Whether it is of the kind newt, which alone checks health and has private hosts.
        wireguard: Whether it is of that kind, whose backends must be addresses of its own subnet.
        bare_address: Whether Pangolin lists its address without a prefix length. newt rejects such
            an address, and then serves no private host.
    """

    id: int
    nice_id: str
    name: str
    _: KW_ONLY
    online: bool = True
    checks: bool = True
    wireguard: bool = False
    bare_address: bool = False

    @property
    def reference(self) -> str:
        """Its name in a `TunnelRef`: its niceId, unless that would read as a list or an id."""
        is_plain = "," not in self.nice_id and not self.nice_id.startswith(BY_ID)
        return self.nice_id if is_plain else f"{BY_ID}{self.id}"


@dataclass(frozen=True, slots=True)
class Role:
    """A role of the organisation.

    Attributes:
        admin: Whether it is the one of administrators, who have access to everything.
    """

    id: int
    name: str
    admin: bool = False


@dataclass(frozen=True, slots=True)
class User:
    """An account in the organisation. Each identity provider has its own, even for one address.

    Attributes:
        origin: `local`, or the name of its identity provider, for messages. It is empty if
            unknown, as in a snapshot file.
    """

    id: str
    email: str
    username: str = ""
    origin: str = field(default="", compare=False)


@dataclass(frozen=True)
class Members:
    """The roles and users that can be named to pass a login.

    Attributes:
        unread: Why Pangolin did not list its `roles` or its `users`, by that name.
    """

    roles: tuple[Role, ...] = ()
    users: tuple[User, ...] = ()
    unread: Mapping[str, str] = frozendict()

    @cached_property
    def user_names(self) -> Mapping[str, str]:
        """The name by which plans and the register know each user, by id.

        It is the first of address, username and `#ID` that fits no other account.
        """
        return {
            user.id: next(
                name
                for name in (user.email.lower(), user.username, BY_ID + user.id)
                if self.find_user_ids(name) == (user.id,)
            )
            for user in self.users
        }

    def find_user_ids(self, name: str) -> tuple[str, ...]:
        """Return the ids of all accounts that a written name fits."""
        return self._ids_by_name.get(fold_user_name(name), ())

    @cached_property
    def _ids_by_name(self) -> Mapping[str, tuple[str, ...]]:
        by_address: dict[str, tuple[str, ...]] = {}
        by_username: dict[str, tuple[str, ...]] = {}
        for user in dict.fromkeys(self.users):
            for index, name in ((by_address, user.email), (by_username, user.username)):
                if name:
                    index[name.lower()] = (*index.get(name.lower(), ()), user.id)
        # A name is a username only if no account has it as its address.
        return by_username | by_address | {BY_ID + user.id: (user.id,) for user in self.users}

    def list_namesakes(self, name: str, part: Part) -> list[str]:
        """Return the present name of each role or user that a written name fits."""
        if part is Part.ROLES:
            roles = (role for role in self.roles if not role.admin)
            return [role.name for role in roles if name in (role.name, f"{BY_ID}{role.id}")]
        return [self.user_names[user_id] for user_id in self.find_user_ids(name)]

    def drop_departed_users(self, names: tuple[str, ...]) -> tuple[str, ...]:
        """Return a list without the users who are known to be outside the organisation.

        Pangolin leaves their ids on its resources, but does not let them in.
        """
        if not names or Part.USERS in self.unread:
            return names
        return tuple(name for name in names if self.find_user_ids(name))


def fold_user_name(name: str) -> str:
    """Return an address or a username in lower case, in which pic compares them."""
    return name if name.startswith(BY_ID) else name.lower()


@dataclass(frozen=True, slots=True)
class BaseDomain:
    """A base domain of the organisation.

    Attributes:
        exact: Whether it covers only itself, and no host below it.
    """

    id: str
    base: str
    verified: bool = True
    exact: bool = False


@dataclass(frozen=True, slots=True)
class PublicBackend:
    """A backend, as Pangolin's list of resources shows it.

    Attributes:
        site: The id of its site.
        health: `healthy`, `unhealthy` or `unknown`.
        id: Only the provider needs it, so a snapshot file does not have it.
    """

    ip: str
    port: int
    site: int
    enabled: bool = True
    health: str = "unknown"
    id: int = field(default=0, compare=False)


@dataclass(frozen=True, slots=True)
class ListedSite:
    """A site, as Pangolin's list of resources shows it.

    Attributes:
        online: None if this version of Pangolin does not say.
    """

    id: int
    nice_id: str
    online: bool | None


@dataclass(frozen=True, slots=True)
class Label:
    """A label from the dashboard. It only sorts the lists there."""

    id: int
    name: str


@dataclass(frozen=True, slots=True)
class DashboardRedirect:
    """A redirect from the dashboard. Pangolin answers it before any login, rule or block.

    Attributes:
        resource: The id of the resource with which it is deleted; 0 if it belongs to a base domain.
        host: The host whose requests it takes. It may begin with `*.`.
        path: The path or the pattern that it takes; empty for all.
        destination: The scheme, the host and the port to which it sends visitors.
    """

    resource: int
    host: str
    path: str
    destination: str
    enabled: bool = True

    def __str__(self) -> str:
        """Return a phrase for reports."""
        state = "" if self.enabled else "disabled "
        return f"the {state}redirect of {self.path or 'all paths'} to {self.destination}"


def format_nice_id_prefix(stack: str, stack_id: str) -> str:
    """Return the prefix of the niceIds of a stack: `pic-<stack>-<8 of stack id>-`.

    Pangolin allows letters, digits and hyphens only. The id tells stacks apart whose names become
    equal.
    """
    name = re.sub(r"[^A-Za-z0-9]+", "-", stack)[:_LONGEST_STACK].strip("-") or "stack"
    short_id = re.sub("[^A-Za-z0-9]", "", stack_id)[:8] or "x"
    return f"{MARK}{name}-{short_id}-"


@dataclass(frozen=True, slots=True)
class PublicResource(HostOrPort):
    """A row in Pangolin's list of resources, which has neither the block nor the paths.

    Attributes:
        nice_id: Marks ours: `pic.targets.pangolin_api.client.naming` makes it.
        host: Its public host in small letters, or a `Port.name`; empty if it has none.
        sso: The login that the proxy uses; None if the list does not say it.
        whitelist: The same for the list of emails.
        domain_id: The id of its base domain; empty if that does not exist any more.
        credentials: Which of `access.CREDENTIALS` it has.
        ssl: Whether it is served over HTTPS.
        http: Whether it carries HTTP, and not SSH or the like.
        sites: The sites of its backends; they confirm pic's memory, and no snapshot file has them.
        credential_ids: The id of each credential, which changes with its value; in no file either.
        certificate: Whether visitors need a client certificate.
        blocked: Whether a private resource is blocked; None for a public one, or if unknown.
        scheme: How a private resource reaches its backend; no snapshot file has it.
        labels: Its labels from the dashboard; in no file either.
    """

    id: ResourceId
    nice_id: str
    name: str
    _: KW_ONLY
    host: str
    enabled: bool = True
    sso: bool | None = True
    targets: tuple[PublicBackend, ...] = ()
    whitelist: bool | None = False
    domain_id: str = ""
    credentials: frozenset[str] = frozenset()
    ssl: bool = True
    http: bool = True
    sites: tuple[ListedSite, ...] = field(default=(), compare=False)
    credential_ids: Mapping[str, int] = field(default_factory=dict, compare=False)
    certificate: bool = False
    blocked: bool | None = None
    scheme: str = ""
    labels: tuple[Label, ...] = field(default=(), compare=False)

    @property
    def private(self) -> bool:
        """Whether only Pangolin's clients reach it."""
        return self.id.private

    @property
    def is_of_pic(self) -> bool:
        """Whether any stack of pic manages it."""
        return self.nice_id.startswith(MARK)


@dataclass(frozen=True, slots=True)
class Detail:
    """The settings of a resource that only a reading of that one resource shows.

    Attributes:
        domain_id: The id of its base domain.
        sso: None if Pangolin does not say it.
        access: The parts of access as code that were read.
        policy: The id of the shared policy that decides who passes; 0 for none.
        hides_users: Whether more users may pass than `access` has.
        role_ids: The roles of `access` by their ids, like `user_ids`: a name may not say which.
        forwarding: A report's phrase for each setting that changes requests, by Pangolin's field.
        disabled_rules: The rules that are not in force. They are read only if pic sets the rules.
        headers: The headers that the resource sets, whoever has added them.
        vital_checks: The parts of health checks that no annotation can say, and without which they
            may fail, by the address, port and path of their backend.
        members_if_old: Its members, if they are to change or others made it, and it may be older
            than Pangolin 1.19.
        redirects: Those that belong to it or take its requests. Only the level WHOLE reads them.
        redirects_unread: Why that level did not get them; empty if it did.
    """

    enabled: bool
    sso: bool | None
    domain_id: str
    targets: tuple[Backend, ...] = ()
    access: Access = NO_ACCESS
    policy: int = 0
    hides_users: bool = False
    role_ids: frozenset[int] = frozenset()
    user_ids: frozenset[str] = frozenset()
    forwarding: Mapping[str, str] = frozendict()
    disabled_rules: tuple[AccessRule, ...] = ()
    headers: HeaderNames = NO_HEADERS
    vital_checks: Mapping[tuple[str, int, str | None], Sequence[str]] = frozendict()
    members_if_old: SeenMembers | None = None
    redirects: tuple[DashboardRedirect, ...] = ()
    redirects_unread: str = ""


class DetailLevel(IntEnum):
    """How much pic reads of one resource. Each level includes those before it, but for POLICY.

    LIST: Its row in the list of resources.
    POLICY: Its rules, its whitelist and the members that pic sets, and its block if pic sets rules.
        Of the higher levels, only SETTINGS and WHOLE include these members.
    RULES: Its block and its rules.
    PROTECTION: Its whitelist too, and so all that keeps visitors out.
    SETTINGS: All that pic sets, such as the paths.
    WHOLE: Every way in, whoever has set it.
    """

    LIST = 0
    POLICY = 1
    RULES = 2
    PROTECTION = 3
    SETTINGS = 4
    WHOLE = 5


@dataclass(frozen=True, slots=True)
class Question:
    """A request to read one resource at a level of detail.

    Attributes:
        managed: The parts of access as code that pic sets. Only some levels read them.
    """

    row: PublicResource
    level: DetailLevel
    managed: Access = NO_ACCESS

    @property
    def has_managed_parts(self) -> bool:
        """Whether its level reads the lists in `managed`."""
        return self.level is DetailLevel.POLICY or self.level >= DetailLevel.SETTINGS


@dataclass(frozen=True, slots=True)
class HostReading:
    """The result of reading one resource from Pangolin.

    Attributes:
        at: When it was read, in RFC 3339.
        policy: Who gets in; None if Pangolin has rejected the question.
        detail: None in that case too, and below `DetailLevel.SETTINGS`.
        problem: Why pic does not know who passes; empty if it does.
        failure: Why Pangolin did not answer a request that the key may send; empty if it did.
        is_final: Whether pic does not ask again in spite of a problem.
    """

    question: Question
    at: str
    policy: AccessPolicy | None = None
    detail: Detail | None = None
    problem: str = ""
    failure: str = ""
    is_final: bool = False

    def covers(self, question: Question) -> bool:
        """Say whether this reading has every part that a question asks for, to save a new one."""
        asked = self.question
        if asked.level < question.level or asked.row != question.row:
            return False
        if question.has_managed_parts and not (
            asked.has_managed_parts and asked.managed == question.managed
        ):
            return False
        if self.is_final:
            return True
        # A reading that failed in other parts still answers for the block and the rules.
        if self.problem and self.policy and question.level is DetailLevel.RULES:
            return self.policy.is_read(Part.BLOCKED) and self.policy.is_read(Part.RULES)
        return not self.problem


@dataclass(frozen=True, slots=True)
class Published:
    """The sites, domains, resources and members of one organisation.

    Attributes:
        url: The Integration API that was asked, for messages.
        resources: All resources that have a host, ours or not.
        readings: The readings of single resources, by their id.
        members: Who can be named; None if no Ingress names anyone, so that it was not read.
        resource_segment: The segment for a resource in the API's URL paths, which depends on the
            version of Pangolin.
        deep_read: When a deployment last read all of ours on their own; empty if unknown.
        due: Whether it is time to read all of ours on their own.
        private_asked: Whether pic has asked for the list of private resources too.
        private_refused: Whether the key may not list them, in a stack that needs none.
        private_unread: Why Pangolin did not list its private resources; empty if it did, or if
            nothing made pic ask.
        response_headers: Whether it can set them; None if nothing made pic ask.
        missing_rule_kinds: The names of the kinds of rule that it is known not to have.
        providers: The id of each identity provider by its name, or an empty id if several have
            that name; None if nothing made pic ask.
        providers_unread: Why Pangolin did not list them; empty if it did.
        own_providers: Those of their names that are known to serve the organisation. A message may
            show no others. None if Pangolin does not tell which they are.
        attaches_labels: Whether the key may attach labels; None if nothing made pic ask.
        absences: What pic has deployed and the lists lack, as far as it has asked for that alone.
    """

    url: str = ""
    org: str = ""
    _: KW_ONLY
    sites: tuple[Site, ...] = ()
    domains: tuple[BaseDomain, ...] = ()
    resources: tuple[PublicResource, ...] = ()
    readings: Mapping[ResourceId, HostReading] = frozendict()
    members: Members | None = None
    resource_segment: str = ""
    deep_read: str = ""
    due: bool = False
    private_asked: bool = False
    private_refused: bool = False
    private_unread: str = ""
    response_headers: bool | None = None
    missing_rule_kinds: frozenset[str] = frozenset()
    providers: Mapping[str, str] | None = None
    providers_unread: str = ""
    own_providers: tuple[str, ...] | None = None
    attaches_labels: bool | None = None
    absences: frozenset[tuple[str, str]] = field(default=frozenset(), compare=False)

    def get_level(self, resource: ResourceId) -> DetailLevel:
        """Return how much pic has asked about a resource."""
        reading = self.readings.get(resource)
        return reading.question.level if reading else DetailLevel.LIST

    def get_detail(self, resource: ResourceId) -> Detail | None:
        """Return the settings of a resource, if they were read."""
        reading = self.readings.get(resource)
        return reading.detail if reading else None

    def get_role_ids(self, resource: ResourceId) -> frozenset[int] | None:
        """Return the ids of a resource's roles; None if they were not read."""
        detail = self.get_detail(resource)
        if detail is None or detail.access.roles is None:
            return None
        return detail.role_ids

    def find_sites_by_name(self, text: str) -> tuple[Site, ...]:
        """Return the sites whose niceId is `text`, or else the sites with that name.

        Several sites can have one name, and the text is then ambiguous.
        """
        by_nice_id = tuple(site for site in self.sites if site.nice_id == text)
        return by_nice_id or tuple(site for site in self.sites if site.name == text)

    def resolve_sites(self, references: Iterable[str]) -> list[Site]:
        """Return the sites of a `TunnelRef`, as far as they exist."""
        return [
            site for reference in references for site in self.sites if site.reference == reference
        ]

    def find_verified_domain(self, base: str) -> BaseDomain | None:
        """Return the verified base domain with a name, or None."""
        return next(
            (domain for domain in self.domains if domain.verified and domain.base == base), None
        )


@dataclass(frozen=True, slots=True)
class Known:
    """The facts that pic remembers of an organisation.

    Attributes:
        url: The Integration API, as in `Published`, like `org` and `resource_segment`.
        stack_id: `pic:stackId` of the stack that remembers it.
        read: When pic last read all of its resources on their own, in RFC 3339.
    """

    url: str
    org: str
    stack_id: str
    resource_segment: str
    read: str
