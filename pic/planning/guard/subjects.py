"""Defines the subjects of the guard, which are hosts and DNS records, and their guarded changes.

A subject has an id, a live form, a planned form, and an entry in the register. This module
describes how the live and the planned form differ. Digests hash these descriptions, so their text
must stay.

`owners` lists the sources of a resource, but the owning namespaces of an entry or a subject.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from operator import attrgetter

from pic.model.access_control.policy import AccessPolicy, Part
from pic.model.access_control.secrets import Stamp
from pic.model.access_control.widening import restrict_policy
from pic.model.notices import Ref, Verdict
from pic.model.plan import LiveRecord, LiveResource, Record, Resource
from pic.model.ports import Port
from pic.model.register import HostEntry, RecordEntry
from pic.model.resource_types import KIND
from pic.planning.guard.objections import Objection
from pic.planning.hosts import effective_access, protections
from pic.planning.ownership import moves, write_notes
from pic.planning.ownership.next_register import format_tunnel

# The old and the new value of a change, as a report shows them.
Difference = tuple[str, str]
REMOVALS = (Verdict.REMOVED, Verdict.OUTSIDE)
# The address and the port of a backend. A `Spec` calls its backends `targets`, as Pangolin does.
_ADDRESS = attrgetter("ip", "port")


@dataclass(frozen=True, slots=True)
class HostSubject:
    """A host that the guard judges, with its register entry, its live form and its planned form.

    Attributes:
        id: The host name.
        entry: Its entry in the register. For an unregistered host, it is made from the live object.
        live: Its live object of this stack; None if it has none.
        planned: The resource that the sources ask for; None if the host would be removed.
        stack: The other stack whose register has the entry; empty for this stack.
        objects: `live`, and each other object whose protection counts: a second one, one that the
            plan takes over, or one that is being deleted.
        is_confirmed: Whether its last write is known to be complete.
        credentials_to_clear: The credentials that an unconfirmed write was to remove.
        is_awaited: Whether its source may just not have arrived yet, as in a rebuilt cluster.
    """

    id: str
    entry: HostEntry
    live: LiveResource | None
    planned: Resource | None
    stack: str = ""
    objects: tuple[LiveResource, ...] = ()
    is_confirmed: bool = True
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
        if self.live and self.planned and not self.is_confirmed:
            entry = write_notes.without_withdrawn_protection(entry, self.live, self.planned)
        policy = effective_access.compute_approved_policy(
            entry, self.objects, is_confirmed=self.is_confirmed
        )
        # If a hold kept these credentials, the old namespace's password would open the new backend.
        # Release 0.2.0 recorded a move only in `moved_from`, which `is_moving` does not read.
        if self.credentials_to_clear and (self.is_moving or self.entry.moved_from):
            for credential in self.credentials_to_clear:
                policy = policy.with_part(Part(credential), None)
        if self.live and self.planned:
            policy = effective_access.with_adopted_rules(policy, entry, self.live, self.planned)
        return policy

    def compare_access(self, resource: Resource) -> tuple[AccessPolicy, AccessPolicy]:
        """Return the host's approved access, and the access that a planned resource gives it."""
        before = self.approved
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
    def place(self) -> str:
        """The host's owners and access as a report shows them, such as `shop (login)`."""
        owners = " and ".join(self.owners) or self.entry.owners_text
        return f"{owners} ({protections.describe_policy(self.approved)})"

    @property
    def hashed_place(self) -> str:
        """The host's owners and access, as the text that a digest hashes."""
        owners = " and ".join(self.owners) or self.entry.owners_text
        return f"{owners} ({protections.describe_for_digest(self.approved)})"

    @property
    def digest_place(self) -> str:
        """The host's namespace and access, as the text that the digests of 0.1.0 and 0.2.0 hash.

        pic still accepts those digests, so that an approval survives an upgrade.
        """
        return _format_place_for_0_2_digest(self.namespace, self.entry.declared)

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

    def find_planned_move(self) -> "GuardedChange | None":
        """Return the move to another namespace that the plan makes; None if the host stays.

        Its difference reads like `shop (login)` to `blog (public)`.
        """
        entry = self.entry
        planned = self.planned
        if planned is None or not moves.is_move(entry, planned):
            return None
        old_owner = _describe_namespace(entry.namespace, self.stack)
        new_owner = planned.namespace
        # Digests of 0.1.0 and 0.2.0 stay valid. They name only the access that pic itself sets.
        difference_0_2 = (
            _format_place_for_0_2_digest(old_owner, entry.declared),
            _format_place_for_0_2_digest(new_owner, planned.spec.policy),
        )
        source = planned.owners[0].about.title
        reason = f"{source} asks for the host from another namespace"
        old_access = self.approved
        new_access = effective_access.compute_policy_after(planned, self.current)
        # Behind a Gateway, the owners are the tenants, and not the namespace of the object.
        if moves.changes_owners(entry, planned):
            old_owner = _describe_namespace(entry.owners_text, self.stack)
            if planned.tenants:
                new_owner = " and ".join(planned.tenants)
                reason = f"the routes of {new_owner} ask for the host through {source}"
        elif self.live:
            # What the owners take away is gone during the hold. The move is measured
            # from there, so that the next run finds the same digest.
            old_access = restrict_policy(old_access, new_access)
        difference = (
            f"{old_owner} ({protections.describe_policy(old_access)})",
            f"{new_owner} ({protections.describe_policy(new_access)})",
        )
        return GuardedChange(
            verdict=Verdict.MOVED,
            subject=self,
            difference=difference,
            hashed_difference=(
                f"{old_owner} ({protections.describe_for_digest(old_access)})",
                f"{new_owner} ({protections.describe_for_digest(new_access)})",
            ),
            reason=reason,
            difference_0_2=difference_0_2,
        )

    def find_foreign_secrets(self) -> dict[Part, str]:
        """Return each credential that would newly use a Secret outside the owners' namespaces.

        The values name the Secrets as `namespace/name`. This happens only behind a Gateway, where a
        guest's route could name its own Secret, and so choose the password of the whole host.
        """
        planned = self.planned
        if planned is None or not planned.tenants or not self.entry.owners:
            return {}
        # The Gateway may name a Secret for all its hosts, and a Secret in use has been approved.
        trusted_namespaces = {planned.namespace, *planned.tenants}
        credentials_in_force = self.entry.access.credentials
        # A withheld host's entry also has credentials that pic removed, such as a former owner's.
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

    def find_tunnel_move(self) -> Difference | None:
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

    def find_address_change(self) -> Difference | None:
        """Return the old and the new backends if the host loses a backend or a site; else None.

        A site is a network that Pangolin reaches through a tunnel. A host that only gains a backend
        or a site needs no approval.
        """
        if self.live is None or self.planned is None or self.planned.kept:
            return None
        if self.has_former_backend:
            return None  # its move has passed the guard, and only has to be finished
        old = self.live.spec
        new = self.planned.spec
        loses_site = False
        if old.tunnel and new.tunnel:
            loses_site = not set(old.tunnel.sites).issubset(new.tunnel.sites)
        lost_backends = set(map(_ADDRESS, old.targets)) - set(map(_ADDRESS, new.targets))
        if loses_site or lost_backends:
            return moves.describe_backends(old), moves.describe_backends(new)
        return None

    def describe_backends_with_tunnels(self, addresses: Difference) -> Difference:
        """Return the old and the new backends, each with its tunnel if the tunnel changes too.

        `addresses` has both lists of backends as text. A result reads like `10.0.0.1:80 through
        home`.
        """
        old_tunnel = self.live.spec.tunnel if self.live else None
        new_tunnel = self.planned.spec.tunnel if self.planned else None
        if not old_tunnel or not new_tunnel or old_tunnel.name == new_tunnel.name:
            return addresses
        old_backends, new_backends = addresses
        return (
            f"{old_backends} through {old_tunnel.name}",
            f"{new_backends} through {new_tunnel.name}",
        )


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
        """False, because pic can make every DNS record again."""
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
    def place(self) -> str:
        """The live address of the record; empty if the record is not live."""
        return self.live.ip if self.live else ""

    # The digests of earlier releases name a record by its address too.
    digest_place = place

    @property
    def about(self) -> Ref:
        """The reference to the record in notices. It lists the planned and the old sources."""
        sources = [owner.about for owner in self.planned.owners] if self.planned else []
        # The register has the old source as `Ingress/web`, or has none.
        kind, _, name = self.entry.source.partition("/")
        if name:
            sources.append(Ref(kind, self.entry.namespace, name))
        return Ref("DNS record", "", self.id, sources=tuple(dict.fromkeys(sources)))

    def find_planned_move(self) -> "GuardedChange | None":
        """Return the move to another namespace that the plan makes; None if the record stays."""
        entry = self.entry
        planned = self.planned
        if planned is None or not planned.owners or not entry.namespace:
            return None
        owner = planned.owners[0]
        if owner.namespace in ("", entry.namespace):
            return None
        old = _describe_namespace(entry.namespace, self.stack)
        difference = (f"{old} ({entry.ip})", f"{owner.namespace} ({planned.ip})")
        reason = f"{owner.about.title} asks for the record from another namespace"
        return GuardedChange(Verdict.MOVED, self, difference, reason)

    def find_tunnel_move(self) -> Difference | None:
        """Return None: a record has no tunnel."""
        return None

    def find_address_change(self) -> Difference | None:
        """Return the live and the planned address if they differ; else None.

        It is also None if the record has its address from the same proxy as before. Then only the
        proxy's own address has changed, which needs no approval.
        """
        live = self.live
        planned = self.planned
        if planned and planned.proxy and planned.proxy == self.entry.proxy:
            return None
        if live and planned and live.ip != planned.ip:
            return live.ip, planned.ip
        return None


Subject = HostSubject | RecordSubject


@dataclass(frozen=True, slots=True)
class GuardedChange:
    """A change of one host or DNS record that may need an approval.

    Attributes:
        verdict: The kind of the change, such as a removal or a move.
        difference: The old and the new value, as a report shows them.
        reason: The sentence that tells the user why the change is held.
        is_given_up: Whether the owner has given the subject up, so that it is removed while its
            move to another namespace is held.
        hashed_difference: The digest's texts in place of a `difference` that names an access.
        difference_0_2: The texts that the digests of release 0.2.0 hash in place of `difference`;
            None if they are the same. pic accepts those digests, so approvals survive an upgrade.
        older_difference: For a widening, the texts that 0.1.0 and the first release of 0.2.0 hash.
            They compared with the access before the run, without the run's own restrictions.
        parts: The parts of the host's access that must not widen while the change is held.
        ends_login_or_block: Whether the change ends a login or a block, unlike other widenings.
        ignores_limit: Whether it is held however many changes of its kind the settings allow.
        credentials_from_other_namespace: The credentials that would use another namespace's Secret.
            Such a change has the verdict `MOVED`, although the host itself does not move by it.
        passes_in_time: Whether it only waits until earlier removals leave `pic:removalWindow`.
        tokens: For a change at a proxy, such as Traefik, the short names of the routes or filters
            that it is about. The register stores them once the change is approved.
        cause: The routes and filters behind a change at a proxy. Many hosts may share them.
        is_take_over: Whether pic would take over a resource that someone else has made. No part of
            such a change is deployed during its hold.
        only_drops_paths: Whether it is a take-over that waits for nothing but a dropped path.
        closes: Whether it is a deletion for which the host is closed during the hold.
        loses: The hand-made settings that its approval deletes, or gives to another namespace.
        meanwhile: The state of the subject during the hold, such as "stays as it is"; empty if
            the usual text for the verdict applies.
        is_withheld: Whether the host is blocked or unpublished during the hold.
        opens: Whether the change would make the host public.
        member_lists: The roles, users, addresses or rules before and after, if only those widen.
        objection: Why `pic:autoApprove` does not approve a widening; None if it does.
        may_be_rename: Whether it may create the new name of a closed host as a separate resource.
    """

    verdict: Verdict
    subject: Subject
    difference: Difference
    reason: str
    is_given_up: bool = False
    hashed_difference: Difference | None = None
    difference_0_2: Difference | None = None
    older_difference: Difference | None = None
    parts: frozenset[Part] = frozenset()
    ends_login_or_block: bool = False
    ignores_limit: bool = False
    credentials_from_other_namespace: frozenset[Part] = frozenset()
    passes_in_time: bool = False
    tokens: tuple[str, ...] = ()
    cause: str = ""
    is_take_over: bool = False
    only_drops_paths: bool = False
    closes: bool = False
    loses: tuple[str, ...] = ()
    meanwhile: str = ""
    is_withheld: bool = False
    opens: bool = False
    member_lists: tuple[str, ...] = ()
    objection: Objection | None = None
    may_be_rename: bool = False

    @property
    def ends_login(self) -> bool:
        """Whether the host loses its last login method."""
        return self.ends_login_or_block and Part.SSO in self.parts

    @property
    def is_about_access(self) -> bool:
        """Whether the change concerns only access, so that new backends pass while it is held.

        That is so for a credential from another namespace's Secret, and for a widening in Pangolin.
        A change with `tokens` is at a proxy, and does not count.
        """
        return bool(self.credentials_from_other_namespace) or (
            self.verdict is Verdict.WEAKENED and not self.tokens
        )

    @property
    def digest_difference(self) -> Difference:
        """The old and the new value that the digest of this change hashes."""
        return self.hashed_difference or self.difference

    @property
    def legacy_difference(self) -> Difference:
        """The old and the new value that release 0.2.0 hashed into the digest of this change."""
        return self.difference_0_2 or self.digest_difference


def collect_subject_ids(changes: Iterable[GuardedChange]) -> set[str]:
    """Return the hosts and the ids of the records that some changes are about."""
    return {change.subject.id for change in changes}


def _describe_namespace(namespace: str, stack: str) -> str:
    """Return a text such as `shop of stack prod`. `stack` is empty for this stack."""
    return f"{namespace} of stack {stack}" if stack else namespace


def _format_place_for_0_2_digest(namespace: str, policy: AccessPolicy) -> str:
    """Return a text such as `shop (login)`, exactly as the digests of 0.1.0 and 0.2.0 hash it."""
    return f"{namespace} ({protections.format_digest_token(policy)})"
