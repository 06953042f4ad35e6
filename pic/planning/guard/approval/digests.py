"""Makes the digest of a change: the hash with which a user approves exactly that change.

A digest covers the subject (a host or a DNS record), the verdict (the kind of change), the old and
new `hashed_values`, and the result: the namespace, all access settings, and the routes of a shared
host. So a digest does not approve a result that differs from the one that the user has seen.

A digest also covers the serial of the subject's entry in the register, the ConfigMaps in which pic
remembers each subject. An approval raises that serial, so a digest works once.

A digest covers nothing of another host. The review of a pull request must compute the same digest
as the deployment, so a digest covers only what the review can know. The one exception is the list
of settings from Pangolin's dashboard that a deletion would lose.

A host may lead to a proxy, which is an ingress controller or a Gateway. A warning about a route
that visitors can already reach there has a digest too, whose approval only ends the warning.
"""

from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, replace
from typing import assert_never

from pic.model.notices import combine_digests, make_digest
from pic.model.register import AnyEntry, Register
from pic.model.resources import LiveResource, Resource
from pic.planning.guard import kinds
from pic.planning.guard.approval import hashed_values
from pic.planning.guard.kinds import REMOVALS, GuardedChange
from pic.planning.guard.subjects import Subject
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
    ) -> Digests:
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
        result = self._list_result(change)
        if hashed_values.covers_proxy_tokens(change):
            result.append(hashed_values.list_proxy_tokens(change))
        if change.loss:
            result.append(hashed_values.list_lost_settings(change.loss))
        entry = self._choose_entry(change.subject)
        stack = self.request.snapshot.cluster_id, self.request.memory.ownership.stack
        return make_digest(
            *stack, change.subject.id, change.verdict, result, entry.serial, entry.since
        )

    def _list_result(self, change: GuardedChange) -> list[object]:
        """Return the values that name the result of a change."""
        subject = change.subject
        difference = hashed_values.format_difference(change)
        # pic blocks a host instead of deleting it if settings from the dashboard would be lost. If
        # the host is still planned, for example as a private one, a new resource replaces the old
        # one. The digest must then cover the new resource.
        is_replaced = isinstance(change, kinds.ClosingDeletion) and subject.planned is not None
        if change.verdict not in REMOVALS or is_replaced:
            return [difference, self._list_planned_values(subject)]
        # pic may block the host while its removal is held, which must not change the digest. So the
        # access settings are left out. A host in Pangolin is identified by its uid, and a DNS
        # record by its address, which is its old value.
        live = subject.live
        return [subject.namespace, live.uid if isinstance(live, LiveResource) else difference[0]]

    def group_by_joint_digest(
        self, warnings: Iterable[kinds.ProxyExposure]
    ) -> dict[str, list[kinds.ProxyExposure]]:
        """Return the groups of warnings that have the same cause, by the digest of each group.

        If one filter of Traefik, such as an external authentication check, causes warnings for ten
        hosts, one digest approves all ten. A warning that shares its cause with no other is left
        out.
        """
        by_cause: dict[frozenset[str], list[kinds.ProxyExposure]] = {}
        for warning in warnings:
            by_cause.setdefault(_collect_causes(warning), []).append(warning)
        groups = [group for group in by_cause.values() if len(group) > 1]
        return {combine_digests(map(self.compute_digest, group)): group for group in groups}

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


def _collect_causes(warning: kinds.ProxyExposure) -> frozenset[str]:
    """Return the names of the routes and filters behind a warning, which many hosts may share."""
    match warning:
        case kinds.LostProxyFilter():
            return frozenset(warning.filters)
        case kinds.ExposedRoutes():
            return frozenset(exposed.cause for exposed in warning.unapproved.items)
        case _:
            assert_never(warning)
