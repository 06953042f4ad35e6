"""Makes the digest of a change: the hash with which a user approves exactly that change.

A digest covers the subject, the verdict, the difference that the report shows, and the result: the
namespace, the whole access, and the routes of a shared host. It also covers the serial of the
subject's entry in the register. An approval raises that serial, so a digest works once. It covers
nothing of another host. Apart from the loss that a held deletion names, it covers nothing that the
review of a pull request cannot know.

A warning about a route that visitors can already reach at a host's proxy has a digest too, whose
approval only ends the warning.
"""

from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, replace

from pic.model.notices import combine_digests, make_digest
from pic.model.plan import LiveResource, Resource
from pic.model.register import AnyEntry, Register
from pic.planning.guard.subjects import REMOVALS, GuardedChange, Subject
from pic.planning.hosts import protections
from pic.planning.ownership.plan_request import PlanRequest


@dataclass(frozen=True, slots=True)
class Digests:
    """The digests of one plan.

    Attributes:
        request: The input of planning.
        routes_at_proxy: Returns the routes that a host exposes at its proxy; None without proxies.
        next_entries: The entries that this run writes for approved subjects, by subject id.
    """

    request: PlanRequest
    routes_at_proxy: Callable[[Resource], list[str]] | None
    next_entries: Mapping[str, AnyEntry]

    def with_next_register(
        self, register: Register | None, approved_ids: Collection[str]
    ) -> "Digests":
        """Return the digests as the next run will compute them.

        `register` is the one that this run writes. `approved_ids` names the hosts and records with
        an approved change. An approval raises the serial of their entries, and so changes their
        digests.
        """
        if register is None or not approved_ids:
            return self
        entries: dict[str, AnyEntry] = {**register.hosts, **register.records}
        return replace(
            self, next_entries={name: entries[name] for name in approved_ids if name in entries}
        )

    def compute_digest(self, change: GuardedChange) -> str:
        """Return the digest of a change: the hash with which a user approves exactly that change.

        It covers the stack, the subject, the verdict and the result. It also covers the serial and
        the start time of the register entry. An approval raises that serial, so a digest works only
        once.
        """
        subject = change.subject
        # `closes` marks a deletion during whose hold the host is blocked. If that host is still
        # planned, a new resource replaces it, so the digest must cover the new resource.
        is_replaced = change.closes and subject.planned is not None
        if change.verdict in REMOVALS and not is_replaced:
            # A block may reach the host while its removal is held, so access does not count.
            # A live host is identified by its uid, and a DNS record by its address (`place`).
            live = subject.live
            identity = live.uid if isinstance(live, LiveResource) else change.digest_difference[0]
            result: list[object] = [subject.namespace, identity]
        else:
            result = [change.digest_difference, self._list_planned_values(subject)]
        # A change with a `cause` is at a proxy. Its `tokens` name the routes or filters to approve.
        if change.cause:
            result.append(change.tokens)
        # `loses` names what the deletion destroys and pic cannot make again, such as a share link.
        if change.loses:
            result.append(change.loses)
        entry = self._choose_entry(subject)
        return self._hash_change(change, result, entry.serial, entry.since)

    def group_by_joint_digest(
        self, warnings: Iterable[GuardedChange]
    ) -> dict[str, list[GuardedChange]]:
        """Return the groups of warnings that have the same cause, by the digest of each group.

        If one filter of Traefik causes warnings for ten hosts, one digest approves all ten. A
        warning that shares its cause with no other is left out.
        """
        by_cause: dict[str, list[GuardedChange]] = {}
        for warning in warnings:
            by_cause.setdefault(warning.cause, []).append(warning)
        groups = [group for group in by_cause.values() if len(group) > 1]
        return {combine_digests(map(self.compute_digest, group)): group for group in groups}

    def compute_earlier_formats(self, change: GuardedChange) -> tuple[str, str, str]:
        """Return the three digests that earlier releases gave a change, the newest format first.

        pic still accepts them, so that an approval survives an upgrade.

        - 0.3.0 has today's format, but without the loss of a deletion. For a change at a proxy,
          which has a `cause`, it hashes the texts of 0.2.0 and no `tokens`. For any other change,
          this is also the digest of 0.4.0.
        - The second release of 0.2.0 hashes its own texts for the old and the new value
          (`legacy_difference`), and not the planned result.
        - 0.1.0 and the first release of 0.2.0 do the same, but may have other texts for a change
          that widens access (`older_difference`).
        """
        entry = change.subject.entry
        difference_0_2 = change.legacy_difference
        difference_0_3 = difference_0_2 if change.cause else change.digest_difference
        difference_0_1 = change.older_difference or difference_0_2
        digest_0_3 = self.compute_digest(
            replace(change, hashed_difference=difference_0_3, cause="", loses=())
        )
        digest_0_2 = self._hash_change(change, *difference_0_2, entry.serial, entry.since)
        digest_0_1 = self._hash_change(change, *difference_0_1, entry.serial, entry.since)
        return digest_0_3, digest_0_2, digest_0_1

    def compute_earlier_warning_digest(self, warning: GuardedChange) -> str:
        """Return the digest that the second release of 0.2.0 gave a warning about a shared host.

        That digest hashes only the names of the exposed routes, and no serial. pic still accepts
        it, so that an approval survives an upgrade.
        """
        # `legacy_difference` has that release's texts for the old and the new value. The new value
        # lists the routes that the host exposes at its proxy.
        exposed_routes = warning.legacy_difference[1].split(", ")
        return self._hash_change(warning, *exposed_routes)

    def _hash_change(self, change: GuardedChange, *values: object) -> str:
        """Return a hash of the cluster, the stack, the subject, the verdict and some values."""
        cluster_id = self.request.snapshot.cluster_id
        stack = self.request.memory.ownership.stack
        return make_digest(cluster_id, stack, change.subject.id, change.verdict, *values)

    def _choose_entry(self, subject: Subject) -> AnyEntry:
        """Return the register entry whose serial and time go into the digests of a subject."""
        # After an approval in this run, the entry that the run writes counts.
        if subject.id in self.next_entries:
            return self.next_entries[subject.id]
        # Only an entry that was stored in a register has a start time, `since`.
        if subject.live or subject.entry.since:
            return subject.entry
        # A removed host or record reserves its name for a while. After that, the name counts as
        # new. Its expired entry still supplies the serial, so a used digest does not work again.
        register = self.request.memory.register
        return register.hosts.get(subject.id) or register.records.get(subject.id) or subject.entry

    def _list_planned_values(self, subject: Subject) -> list[object]:
        """Return the planned values that a digest covers; empty if the subject is not planned.

        For a DNS record, they are the first owner's namespace and the address. For a host, they are
        its namespace, its whole access policy, and the names of all that share the host.
        """
        planned = subject.planned
        if planned is None:
            return []
        if not isinstance(planned, Resource):
            first_namespace = [owner.namespace for owner in planned.owners[:1]]
            return [first_namespace, planned.ip]
        return [
            planned.namespace,
            protections.serialise_policy(planned.spec.policy),
            self._list_sharers(planned),
        ]

    def _list_sharers(self, planned: Resource) -> list[str]:
        """Return the sorted names of the tenants, sources and proxy routes that share a host.

        A tenant is a namespace that owns a host behind a Gateway. The sources (`owners`), such as
        Ingresses, count only if there are several. The list is empty for an ordinary host.
        """
        sharers = set(planned.tenants)
        if len(planned.owners) > 1:
            sharers.update(owner.about.title for owner in planned.owners)
        if self.routes_at_proxy:
            sharers.update(self.routes_at_proxy(planned))
        return sorted(sharers)
