"""Defines the subjects of the guard: the hosts and DNS records whose changes it judges.

The guard holds a risky change, which means that the change is not deployed until a user approves
it. To judge a change, the guard compares three views of a host or record, and a subject puts them
together. The live form is what is deployed. The planned form is what its sources ask for, which are
Ingresses, HTTPRoutes or Services. The entry is what pic has noted about it in the register, the
ConfigMaps that pic keeps between runs.

A planned resource is `kept` if it only repeats the live form, because its change is held or its
source has an error.

Note that `owners` has two meanings. On a resource, it lists the sources. On an entry or a subject,
it lists the owning namespaces. Behind a Gateway, the resource is in the Gateway's namespace, and
the namespaces of the routes that own the host are called its `tenants`.
"""

from collections.abc import Collection
from dataclasses import dataclass, replace
from operator import attrgetter

from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.access_control.policy import LISTS, LOGINS, OPEN, AccessPolicy, Part
from pic.model.access_control.secrets import Stamp
from pic.model.marks import FlagMark
from pic.model.notices import Ref
from pic.model.ports import Port
from pic.model.register import HostEntry, RecordEntry
from pic.model.resource_types import KIND
from pic.model.resources import LiveRecord, LiveResource, Record, Resource
from pic.model.spec import Spec
from pic.planning.hosts import effective_access
from pic.planning.ownership import moves, write_notes
from pic.planning.ownership.live_entries import format_tunnel
lazy from pic.planning.hosts import cut_lists

# The address and the port of a backend. A `Spec` calls its backends `targets`, as Pangolin does.
_ADDRESS = attrgetter("ip", "port")


@dataclass(frozen=True, slots=True)
class HostSubject:
    """A host that the guard judges, with its register entry, its live form and its planned form.

    Attributes:
        id: The host name.
        entry: Its entry in the register. For an unregistered host, it is made from the live object.
        live: The object that this stack has deployed for it, which is a resource in Pangolin or a
            PangolinResource in the cluster; None if it has none.
        planned: The resource that the sources ask for; None if the host would be removed.
        stack: The other stack whose register has the entry; empty for this stack.
        objects: `live`, and each other object whose protection counts: a second one, one that the
            plan takes over, or one that is being deleted.
        is_confirmed: Whether pic's last write of the host to Pangolin is known to be complete. A
            write takes several requests, so a failed or killed run may leave it unconfirmed.
        confirmed_lists: The lists for which that is known, since the write has spared them.
        credentials_to_clear: The credentials (password, PIN or basic authentication) that an
            unconfirmed write was meant to remove.
        is_awaited: Whether its source may just not have arrived yet, as in a rebuilt cluster.
    """

    id: str
    entry: HostEntry
    live: LiveResource | None
    planned: Resource | None
    stack: str = ""
    objects: tuple[LiveResource, ...] = ()
    is_confirmed: bool = True
    confirmed_lists: Collection[Part] = LISTS
    credentials_to_clear: frozenset[str] = frozenset()
    is_awaited: bool = False

    @property
    def port(self) -> Port | None:
        """The public port that the subject stands for; None for a host name."""
        return self.entry.port

    @property
    def current(self) -> LiveResource | None:
        """The object that a change of the host is written to; None if it needs a new one.

        That is the first of its objects that is not `going`, which means being deleted.
        """
        return next((live for live in self.objects if not live.going), None)

    @property
    def is_closed(self) -> bool:
        """Whether an earlier run has blocked the host in place of deleting it."""
        return self.live is not None and bool(self.entry.closed)

    @property
    def is_moving(self) -> bool:
        """Whether a run has begun to move the host to another namespace, and may have failed."""
        return moves.is_unfinished(self.entry, self.live, is_confirmed=self.is_confirmed)

    @property
    def has_former_backend(self) -> bool:
        """Whether the host still leads to a backend of the namespace that it has moved from."""
        return moves.has_former_backend(self.entry, self.live)

    @property
    def approved(self) -> AccessPolicy:
        """The access that the host may have without a new approval.

        It combines the access that the register says pic has set with that of the live objects.
        During a move, it leaves out the credentials that an unconfirmed write was meant to remove.
        """
        entry = self.entry
        # A resource without backends serves nobody. If it lacks a protection, that does not show
        # that visitors got in without it, so it must not make the approved access any wider.
        serving = self.live if self.live and not self.live.is_bare else None
        if serving and self.planned and not self.is_confirmed:
            entry = write_notes.without_withdrawn_protection(entry, serving, self.planned)
        policy = effective_access.compute_approved_policy(
            entry, self.objects, is_confirmed=self.is_confirmed
        )
        # A held change keeps the approved access in force. If that included these credentials, the
        # old namespace's password would open the new namespace's backend. Release 0.2.0 recorded a
        # move only in `moved_from`, which `is_moving` does not read.
        if self.credentials_to_clear and (self.is_moving or self.entry.moved_from):
            for credential in self.credentials_to_clear:
                policy = policy.with_part(Part(credential), None)
        if self.live and self.live.is_observed:
            policy = effective_access.without_unnamed_members(policy, entry, self.planned)
        if self.live:
            planned = self.planned
            is_asked = planned and not planned.kept and planned.key == self.live.key
            asked = planned.spec.access if planned and is_asked else NO_ACCESS
            policy = cut_lists.with_live_lists(
                policy, entry, self.live, self.confirmed_lists, asked
            )
        if self.live and self.planned:
            policy = effective_access.with_adopted_rules(policy, entry, self.live, self.planned)
        if serving and self.planned and not self.is_confirmed:
            policy = effective_access.without_withdrawn_rules(policy, entry, serving, self.planned)
        return policy

    @property
    def approved_without_imposed(self) -> AccessPolicy:
        """`approved` without a login or a block that may end with its cause (`imposed_marks`)."""
        policy = self.approved
        if FlagMark.IMPOSED_BLOCK in self.entry.marks:
            policy = replace(policy, blocked=False)
        if FlagMark.IMPOSED_LOGIN in self.entry.marks:
            policy = policy.with_parts_from(OPEN, LOGINS & self.entry.declared.managed)
        return policy

    @property
    def cut_lists(self) -> Access:
        """What an administrator has taken off the host's lists (`hosts.cut_lists`)."""
        # A write of pic's that did not arrive is no edit in the dashboard.
        if self.live:
            return cut_lists.find_cut_lists(self.entry, self.live, self.confirmed_lists)
        return self.entry.cut_lists

    def compare_access(self, resource: Resource) -> tuple[AccessPolicy, AccessPolicy]:
        """Return the host's approved access, and the access that a planned resource gives it."""
        before = self.approved_without_imposed
        wanted = effective_access.compute_policy_after(resource, self.current)
        # A host that was deployed with `require-login` counts as having had a login.
        if self.entry.requires_login and not (resource.requires_login or resource.kept):
            before = replace(before, unseen_login=not wanted.has_login)
        return before, wanted

    @property
    def namespace(self) -> str:
        """The namespace that has the host's object now."""
        return self.live.namespace if self.live else self.entry.namespace

    @property
    def owners(self) -> tuple[str, ...]:
        """The namespaces that own the host now. Behind a Gateway, there may be several."""
        return self.entry.tenants or (self.namespace,)

    def is_moved_by(self, resource: Resource) -> bool:
        """Say whether a resource gives the host other owners, or its object another namespace."""
        if resource.namespace != self.namespace:
            return True
        # Only the owners are left to compare. The entry knows them only if its namespace is that of
        # the live object.
        return self.namespace == self.entry.namespace and moves.is_move(self.entry, resource)

    @property
    def registered_owners(self) -> tuple[str, ...]:
        """The owning namespaces according to the host's entry; empty if the entry names none."""
        if self.entry.tenants:
            return self.entry.tenants
        return (self.entry.namespace,) if self.entry.namespace else ()

    @property
    def known_owners(self) -> tuple[str, ...]:
        """The `owners`, or the registered ones if the live host has no namespace."""
        return self.owners if any(self.owners) else self.registered_owners

    @property
    def is_new_second_name(self) -> bool:
        """Whether the host has no object yet, and would bypass the protection of another host.

        That is so for a public host that leads to the same Service as a host with a password from
        Pangolin's dashboard (see `second_names`).
        """
        return self.current is None and bool(self.entry.second_name_of)

    @property
    def about(self) -> Ref:
        """The object that a notice about the host is attached to.

        That is the host's first source, or else its resource.
        """
        live = self.live
        for resource in (self.planned, live):
            if resource and resource.owners:
                return resource.owners[0].about
        # A resource that pic has read from Pangolin's API has no PangolinResource in the cluster.
        if live and live.is_observed:
            return live.about
        return Ref(KIND, self.entry.namespace, live.name if live else self.id)

    @property
    def has_planned_move(self) -> bool:
        """Whether the plan moves the host to another namespace than the register has."""
        return self.planned is not None and moves.is_move(self.entry, self.planned)

    def find_foreign_secrets(self) -> dict[Part, str]:
        """Return each credential that would newly use a Secret outside the owners' namespaces.

        The values name the Secrets as `namespace/name`. This happens only behind a Gateway, where a
        namespace that does not own the host can add a route to it. That route could name its own
        Secret, and so choose the password of the whole host.
        """
        planned = self.planned
        if planned is None or not planned.tenants or not self.entry.owners:
            return {}
        # The Gateway may name a Secret for all its hosts, and a Secret in use has been approved.
        trusted_namespaces = {planned.namespace, *planned.tenants}
        credentials_in_force = self.entry.access.credentials
        # While pic blocks a host because it cannot write the approved protection (`withheld`), the
        # entry also has credentials that pic has removed, such as those of a former owner. Only
        # those that the live host still has count as in use.
        if self.entry.withheld:
            live_credentials = self.live.policy.credentials if self.live else {}
            credentials_in_force = {
                credential: stamp
                for credential, stamp in credentials_in_force.items()
                if credential in live_credentials
            }
        secrets_in_use = {Stamp.of(stamp).secret for stamp in credentials_in_force.values()}
        stamps = {
            Part(credential): Stamp.of(stamp)
            for credential, stamp in planned.spec.access.credentials.items()
        }
        return {
            credential: stamp.secret
            for credential, stamp in stamps.items()
            if stamp.namespace not in trusted_namespaces and stamp.secret not in secrets_in_use
        }

    def find_tunnel_move(self) -> tuple[str, str] | None:
        """Return the old and the new tunnel if they are in different namespaces; else None.

        Each is written as `namespace/name`. A host that is removed or kept as it is changes no
        tunnel.
        """
        if self.planned is None or self.planned.kept:
            return None
        old = self.entry.tunnel
        new = format_tunnel(self.planned)
        if old and new and old.partition("/")[0] != new.partition("/")[0]:
            return old, new
        return None

    def find_backend_change(self) -> tuple[Spec, Spec] | None:
        """Return the live and the planned spec if the host loses a backend or a site; else None.

        A site is a network that Pangolin reaches through a tunnel. A host that only gains a backend
        or a site needs no approval. Neither does a path that is closed or dropped, since that would
        not wait for one. So the old spec has the backends that a hold leaves.
        """
        if self.live is None or self.planned is None or self.planned.kept:
            return None
        if self.has_former_backend:
            return None  # its move has passed the guard, and only has to be finished
        old = replace(
            self.live.spec, targets=self.planned.waiting_backends or self.live.spec.targets
        )
        new = self.planned.spec
        loses_site = False
        if old.tunnel and new.tunnel:
            loses_site = not set(old.tunnel.sites).issubset(new.tunnel.sites)
        lost_backends = set(map(_ADDRESS, old.serving)) - set(map(_ADDRESS, new.targets))
        if loses_site or lost_backends:
            return old, new
        return None


@dataclass(frozen=True, slots=True)
class RecordSubject:
    """A DNS record that the guard judges. `HostSubject` describes the fields."""

    id: str
    entry: RecordEntry
    live: LiveRecord | None
    planned: Record | None
    stack: str = ""
    is_awaited: bool = False

    @property
    def port(self) -> None:
        """None, because a DNS record never stands for a public port."""
        return None

    @property
    def is_closed(self) -> bool:
        """False, because pic can recreate any DNS record, and need not block one to keep it."""
        return False

    @property
    def namespace(self) -> str | None:
        """The namespace that owns the record; None if the register does not say."""
        return self.entry.namespace or None

    @property
    def owners(self) -> tuple[str, ...]:
        """The namespace that owns the record, as a tuple; empty if the register does not say."""
        return (self.entry.namespace,) if self.entry.namespace else ()

    @property
    def live_address(self) -> str:
        """The live address of the record; empty if the record is not live."""
        return self.live.ip if self.live else ""

    @property
    def about(self) -> Ref:
        """The reference to the record in notices. It lists the planned and the old sources."""
        sources = [owner.about for owner in self.planned.owners] if self.planned else []
        # The register has the old source as `Ingress/web`, or has none.
        kind, _, name = self.entry.source.partition("/")
        if name:
            sources.append(Ref(kind, self.entry.namespace, name))
        return Ref("DNS record", "", self.id, sources=tuple(dict.fromkeys(sources)))

    @property
    def has_planned_move(self) -> bool:
        """Whether the plan moves the record to another namespace than the register has."""
        planned = self.planned
        if planned is None or not planned.owners or not self.entry.namespace:
            return False
        return planned.owners[0].namespace not in ("", self.entry.namespace)

    def find_address_change(self) -> tuple[str, str] | None:
        """Return the live and the planned address if they differ; else None.

        The result is also None if the record takes its address from the same ingress class or
        Gateway (`proxy`) as before. Then only the address of that ingress controller or Gateway has
        changed, which needs no approval.
        """
        live = self.live
        planned = self.planned
        if planned and planned.proxy and planned.proxy == self.entry.proxy:
            return None
        if live and planned and live.ip != planned.ip:
            return live.ip, planned.ip
        return None


type Subject = HostSubject | RecordSubject
