"""Makes the digest of a change that needs an approval.

A digest is a hash of the subject, the verdict, what the report shows, and the result: the
namespace, the whole access, and the routes of a shared host. It also covers the serial of the
subject's entry in the register. An approval raises that serial, so a digest works once. It covers
nothing of another host, and nothing that the review of a pull request cannot know.
"""

from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import replace

from pic.model.notices import digest_of, digest_of_all
from pic.model.plan import Resource
from pic.model.register import HostEntry, RecordEntry, Register
from pic.planning.guard.subjects import REMOVALS, GuardedChange, HostSubject, Subject
from pic.planning.hosts import protections
from pic.planning.ownership.memory import PlanRequest

Entry = HostEntry | RecordEntry


class Digests:
    """The digests of one plan.

    Args:
        request: What the plan is made for.
        routes_at_proxy: Returns the routes that a host exposes at its proxy; None without proxies.
        next_entries: The entries that this run writes for approved subjects, by subject id.
    """

    def __init__(
        self,
        request: PlanRequest,
        routes_at_proxy: Callable[[Resource], list[str]] | None = None,
        next_entries: Mapping[str, Entry] | None = None,
    ) -> None:
        self._request, self._routes_at_proxy = request, routes_at_proxy
        self._next_entries = next_entries or {}
        self._stack = request.snapshot.cluster_id, request.memory.ownership.stack

    def after(self, register: Register | None, approved_ids: Collection[str]) -> "Digests":
        """Return the digests as the next run will compute them.

        `register` is the one that this run writes. `approved_ids` names the hosts and records with
        an approved change. An approval raises the serial of their entries, and so changes their
        digests.
        """
        if register is None or not approved_ids:
            return self
        entries: dict[str, Entry] = {**register.hosts, **register.records}
        return Digests(
            self._request,
            self._routes_at_proxy,
            {name: entries[name] for name in approved_ids if name in entries},
        )

    def of(self, change: GuardedChange) -> str:
        """Return the digest of a change: the hash with which a user approves exactly that change.

        It covers the stack, the subject, the verdict and the result. It also covers the serial and
        the start time of the register entry. An approval raises that serial, so a digest works only
        once.
        """
        subject = change.subject
        if change.verdict in REMOVALS:
            # A block may reach the host while its removal is held, so access does not count.
            result = [subject.namespace, _removed_object(subject)]
        else:
            result = [change.difference, self._result(subject)]
        if change.cause:
            result.append(change.tokens)
        entry = self._entry(subject)
        return digest_of(
            *self._stack, subject.id, change.verdict, result, entry.serial, entry.since
        )

    def for_all(self, warnings: Iterable[GuardedChange]) -> dict[str, list[GuardedChange]]:
        """Return the warnings of each cause that several hosts share, by one digest for all."""
        by_cause: dict[str, list[GuardedChange]] = {}
        for warning in warnings:
            by_cause.setdefault(warning.cause, []).append(warning)
        return {digest_of_all(map(self.of, it)): it for it in by_cause.values() if len(it) > 1}

    def earlier(self, change: GuardedChange) -> tuple[str, str, str]:
        """Return the digests that the releases 0.3, 0.2 and those before gave a change.

        They stay valid after an upgrade. They hash other words for the old and the new value:
        `legacy_difference` in release 0.2, and `older_difference`, if there is one, before that.
        Release 0.3 differs only for a change at a proxy.
        """
        entry = change.subject.entry
        subject = *self._stack, change.subject.id, change.verdict
        difference = change.legacy_difference if change.cause else change.difference
        return (
            self.of(replace(change, difference=difference, cause="")),
            digest_of(*subject, *change.legacy_difference, entry.serial, entry.since),
            digest_of(
                *subject,
                *(change.older_difference or change.legacy_difference),
                entry.serial,
                entry.since,
            ),
        )

    def earlier_warning(self, warning: GuardedChange) -> str:
        """Return the digest that release 0.2 gave the warning about a shared host."""
        # The new value of such a warning lists the routes that the host exposes at its proxy.
        exposed_routes = warning.legacy_difference[1].split(", ")
        return digest_of(*self._stack, warning.subject.id, warning.verdict, *exposed_routes)

    def _entry(self, subject: Subject) -> Entry:
        """Return the register entry whose serial and time go into the digests of a subject."""
        # After an approval in this run, the entry that the run writes counts.
        if subject.id in self._next_entries:
            return self._next_entries[subject.id]
        # Only an entry that was stored in a register has a start time, `since`.
        if subject.live or subject.entry.since:
            return subject.entry
        # After its reservation has ended, a name counts as new. Its expired entry still supplies
        # the serial, so that a used digest does not work again.
        register = self._request.memory.register
        return register.hosts.get(subject.id) or register.records.get(subject.id) or subject.entry

    def _result(self, subject: Subject) -> list[object]:
        """Return the planned values that a digest covers; empty if the subject is not planned.

        For a DNS record, they are the first owner's namespace and the address. For a host, they are
        its namespace, its whole policy, and the sources that it exposes.
        """
        planned = subject.planned
        if planned is None:
            return []
        if not isinstance(planned, Resource):
            return [[it.namespace for it in planned.owners[:1]], planned.ip]
        return [planned.namespace, protections.in_full(planned.spec.policy), self._routes(planned)]

    def _routes(self, planned: Resource) -> list[str]:
        """Return the sorted names of the tenants, sources and proxy routes that share a host.

        The sources count only if there are several. The list is empty for an ordinary host.
        """
        routes = set(planned.tenants)
        if len(planned.owners) > 1:
            routes.update(it.about.title for it in planned.owners)
        if self._routes_at_proxy:
            routes.update(self._routes_at_proxy(planned))
        return sorted(routes)


def _removed_object(subject: Subject) -> object:
    """Return what identifies a removed subject: the uid of a live host, or a record's address.

    A host without a live object is identified by its `place`: its owners and access in words.
    """
    if isinstance(subject, HostSubject) and subject.live:
        return subject.live.uid
    return subject.place
