"""Defines the spec of a host, which live and planned resources share. No I/O."""

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from functools import cached_property

from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.access_control.policy import AccessPolicy, make_declared_policy
from pic.model.backends import Backend
from pic.model.register import HostEntry


@dataclass(frozen=True, slots=True)
class TunnelRef:
    """`spec.tunnelRef`; a `namespace` of None means the namespace of the PangolinResource.

    Attributes:
        name: The stored form, as the object, the register and the plan have it.
        sites: The names in it. In Pangolin itself there may be several, and each backend is then on
            each of them.
    """

    name: str
    namespace: str | None = None
    sites: tuple[str, ...] = field(init=False, compare=False, repr=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "sites", tuple(self.name.split(",")))

    @classmethod
    def from_sites(cls, names: Iterable[str]) -> TunnelRef:
        """Return the reference to some sites, by `Site.reference`, which has no comma."""
        return cls(",".join(sorted(set(names))))

    @classmethod
    def from_entry(cls, entry: HostEntry) -> TunnelRef | None:
        """Return the tunnel that the register has for a host; None if it has none.

        The entry stores it as `NAMESPACE/NAME`.
        """
        if not entry.tunnel:
            return None
        namespace, _, name = entry.tunnel.partition("/")
        is_in_namespace_of_host = namespace == entry.namespace
        return cls(name, None if is_in_namespace_of_host else namespace)


def parse_site_list(text: str) -> tuple[str, ...]:
    """Return the names in a list of sites, as an annotation or a setting writes it."""
    return tuple(name.strip() for name in text.split(","))


@dataclass(frozen=True, slots=True)
class HttpConfig:
    """`spec.httpConfig`; None is an absent field.

    Attributes:
        domain_name: The base domain, which the organization has verified.
        domain_id: The id of the base domain in Pangolin. There are operators that take another
            domain if it is absent.
        subdomain: The rest of the public host before the base domain.
        sso: Whether Pangolin asks for a login.
        block_access: Whether Pangolin blocks all access.
    """

    domain_name: str | None = None
    subdomain: str | None = None
    sso: bool | None = None
    block_access: bool | None = None
    domain_id: str | None = None


@dataclass(frozen=True)
class Spec:
    """The fields of `spec` that pic writes; None is an absent field.

    Fields of other managers are not part of it, so pic neither compares nor removes them.

    Attributes:
        http: `httpConfig`; all its fields are None if it is absent.
        single: Whether the object has the older field `target` with one backend, not `targets`.
        access: Access as code, which no operator knows.
    """

    enabled: bool | None = None
    name: str | None = None
    protocol: str | None = None
    tunnel: TunnelRef | None = None
    http: HttpConfig = HttpConfig()
    targets: tuple[Backend, ...] = ()
    single: bool = False
    access: Access = NO_ACCESS

    @property
    def serving(self) -> tuple[Backend, ...]:
        """The backends without those of closed paths."""
        return tuple(backend for backend in self.targets if not backend.is_closed)

    @cached_property
    def policy(self) -> AccessPolicy:
        """Who gets into the host according to this spec alone."""
        sso = bool(self.http.sso)
        blocked = bool(self.http.block_access)
        # In the CRD, an absent `enabled` means true.
        return make_declared_policy(
            self.access, sso=sso, blocked=blocked, enabled=self.enabled is not False
        )

    def with_policy(self, policy: AccessPolicy) -> Spec:
        """Return a copy that declares a policy's login, block, `enabled` and managed parts.

        A private host stays private and a public one public, whatever the policy says. A private
        host keeps only its roles and users, since nothing else of `Access` applies to it.
        """
        current = self.policy
        http = self.http
        access = policy.to_access(self.access)
        # A switch that is absent stays so while it is off.
        if policy.sso != current.sso:
            http = replace(http, sso=policy.sso)
        if policy.blocked != current.blocked:
            http = replace(http, block_access=policy.blocked)
        if access.private:
            access = Access(roles=access.roles, users=access.users, private=True)
        enabled = self.enabled if policy.enabled == current.enabled else policy.enabled
        if access == NO_ACCESS:
            access = NO_ACCESS  # `Access` has shortcuts for this very object.
        return replace(self, enabled=enabled, http=http, access=access)
