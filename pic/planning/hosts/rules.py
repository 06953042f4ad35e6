"""Defines the questions that planning asks the target of the hosts."""

from abc import ABC, abstractmethod
from dataclasses import dataclass, replace
from typing import ClassVar

from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.access_control.former_names import FormerName
from pic.model.notices import Problem
from pic.model.operators import Organization
from pic.model.pass_through import SSO_PROVIDER
from pic.model.resources import LiveResource
from pic.model.snapshot import Snapshot
from pic.model.spec import TunnelRef
from pic.planning.ownership.owner_kinds import OwnerKind
from pic.planning.sources.files import Absences


@dataclass(frozen=True, slots=True)
class ResolvedTunnel:
    """A tunnel that exists and may be used.

    Attributes:
        organization: The organisation of the tunnel; None if organisations were not read or the
            tunnel names none.
        waiting: The status of a tunnel that is not ready, `none` without one; else empty.
        doubt: Why a tunnel that manifest files lack is unlikely to exist.
    """

    ref: TunnelRef
    organization: Organization | None = None
    waiting: str = ""
    doubt: Problem | None = None


@dataclass(frozen=True, slots=True)
class MemberHistory:
    """The roles and users that a host has had.

    Attributes:
        deployed: The members in the register, by their present names.
        former_names: The names under which pic has deployed members who are now called otherwise.
        unproven_roles: The deployed roles of which pic cannot tell yet whether they were renamed.
    """

    deployed: Access = NO_ACCESS
    former_names: tuple[FormerName, ...] = ()
    unproven_roles: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class ResolvedMembers:
    """The access to deploy for sources that may name unknown roles or users.

    Attributes:
        problems: A warning for each list with an unknown name.
        followed: The former names by which the sources ask for members.
    """

    access: Access
    problems: tuple[Problem, ...] = ()
    followed: tuple[FormerName, ...] = ()


@dataclass(frozen=True, slots=True)
class DomainPlacement:
    """A host with its base domain, and the Pangolin organisation that should have that domain.

    Attributes:
        domain: The base domain that pic would use.
        unverified: No verified domain covers the host, and no annotation names its base domain.
        is_live: Whether the host exists already.
    """

    host: str
    domain: str
    organization: Organization
    unverified: bool
    is_live: bool


@dataclass(frozen=True, slots=True)
class Applicant:
    """A namespace that asks for a host, as a public or as a private one."""

    host: str
    namespace: str
    is_private: bool


class HostRules(ABC):
    """Answers planning's questions about the tunnels, domains, roles and resources of a target.

    The capabilities of a target that do not depend on its contents are in `Schema`.

    Attributes:
        tries_uncovered: Whether a new host is declared although it fails `check_domain_coverage`.
        absences: Collects the objects that manifest files lack, for the target and for planning.
        secrets: As in `Snapshot`.
        published: As in `Snapshot`.
    """

    tries_uncovered: ClassVar[bool] = False

    def __init__(self, snapshot: Snapshot) -> None:
        self.absences = Absences(snapshot.files)
        self.secrets = snapshot.secrets
        self.published = snapshot.published

    # Tunnels

    @abstractmethod
    def find_tunnel(self, reference: str, namespace: str) -> ResolvedTunnel | Problem:
        """Find a tunnel, or say why it cannot be used.

        Args:
            reference: The tunnel as the Ingress names it: `name` or `namespace/name`.
            namespace: The namespace of the Ingress.
        """

    @property
    def keeps_live_tunnels(self) -> bool:
        """Whether live hosts keep their tunnels, so that planning asks `find_kept_tunnel` first."""
        return False

    def find_kept_tunnel(
        self, reference: str, namespace: str, live: TunnelRef
    ) -> ResolvedTunnel | Problem | None:
        """Return the tunnel that a live host keeps, or why that tunnel cannot be used.

        `reference` is the tunnel that a source in `namespace` names, and `live` is the one that its
        host has. None tells the caller to look the tunnel up with `find_tunnel`. That is the
        default, which a target may override.
        """
        del reference, namespace, live
        return None

    @abstractmethod
    def describe_unready_tunnel(self, tunnel: ResolvedTunnel) -> str:
        """Return the message for the hosts of a tunnel that is not ready."""

    def can_check_health(self, tunnel: TunnelRef) -> bool:
        """Say whether a tunnel can run health checks on backends. A target may override this."""
        del tunnel
        return True

    def check_private_tunnel(self, tunnel: TunnelRef, host: str) -> list[Problem]:
        """Return a warning for each site of a tunnel that would leave a private host unserved."""
        del tunnel, host
        return []

    # Obstacles to a host

    @abstractmethod
    def check_domain_coverage(self, placement: DomainPlacement) -> Problem | None:
        """Return a problem if the organisation has no verified domain for a host."""

    def check_host_reservation(self, host: str) -> Problem | None:
        """Return why a new host cannot be created, although no live resource has the name.

        By default no name is reserved, and the result is None. A target may override this.
        """
        del host
        return None

    def make_conflict_problem(
        self, applicant: Applicant, other: LiveResource, kind: OwnerKind, way_out: str
    ) -> Problem | None:
        """Return the target's own message that another owner's resource has a host.

        By default the result is None, and planning writes a general message.

        Args:
            applicant: Who asks for the host.
            other: The resource that has the host.
            kind: Who owns that resource.
            way_out: Advice on how to end the conflict; empty for the kind's usual advice.
        """
        del applicant, other, kind, way_out
        return None

    # Roles and users

    def check_members(self, access: Access, host: str) -> Problem | None:
        """Return a problem if the target lacks a role, a user or the identity provider of `access`.

        By default every name is accepted. A target that has roles and users overrides this.
        """
        del access, host
        return None

    def resolve_members(self, access: Access, history: MemberHistory, host: str) -> ResolvedMembers:
        """Return the roles and users of an existing host. By default no name is unknown."""
        del history, host
        return ResolvedMembers(access)

    def without_unknown_parts(self, access: Access) -> Access:
        """Return `access` without the roles, users, rules or identity provider that pic cannot set.

        If one role does not exist in the target, all roles become None, which leaves the live roles
        as they are. The same holds for users and for rules.
        """
        # The empty host would only appear in the message, which is not used.
        if self.check_members(Access(roles=access.roles), ""):
            access = replace(access, roles=None)
        if self.check_members(Access(rules=access.rules), ""):
            access = replace(access, rules=None)
        if self.check_members(Access(pass_through=access.pass_through), ""):
            access = replace(
                access, pass_through=access.pass_through.with_values({SSO_PROVIDER: None})
            )
        is_unknown = self.check_members(Access(users=access.users), "")
        return replace(access, users=None) if is_unknown else access

    def list_unknown_values(self, access: Access) -> list[str]:
        """Return the annotations whose kind of rule or identity provider the target lacks."""
        unknown = []
        if access.rules and self.check_members(Access(rules=access.rules), ""):
            unknown.append("rules")
        if access.pass_through.provider:
            problem = self.check_members(Access(pass_through=access.pass_through), "")
            if problem and not problem.unread:
                unknown.append(SSO_PROVIDER.annotation)
        return unknown

    def normalise_users(self, access: Access) -> Access:
        """Return `access` with each user spelt as the target does; unchanged by default."""
        return access


def describe_crd(*, on_cluster: bool) -> str:
    """Return how a message names the CRD that limits the fields which pic can declare."""
    return "the installed CRD" if on_cluster else "the CRD that pic assumes for files"
