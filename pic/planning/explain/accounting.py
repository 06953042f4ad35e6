"""Finds the outcome of each Ingress and of each of its hosts in the log of the decisions.

Every Ingress that was read has a row, whatever its class is, so none is silently left out.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping

from pic.model.ingress import Ingress, Key
from pic.model.names import ASKING_KINDS, DNS_REGISTER
from pic.model.notices import (
    NO_STOP,
    Ending,
    Held,
    HostOutcome,
    Ignored,
    Reason,
    Ref,
    SourceAccount,
    Stop,
    choose_best_ending,
)
from pic.model.plan import Plan, Record, Resource, make_record_id
from pic.model.snapshot import Unreadable
from pic.planning.decision_log import FullDecisionLog
from pic.planning.desired import Desired, group_refusals_by_source
from pic.planning.hosts.claims import Claim
from pic.planning.notice_log import DnsName, ReachedThrough
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import unused
from pic.planning.sources.selection import Selected

# pic leaves these to another Ingress: nothing is wrong with them.
_SOLVER_OR_CANARY = frozenset({Reason.SOLVER_IGNORED, Reason.CANARY_IGNORED})
_NO_HOSTS = Stop(Reason.NO_HOSTS, "it asks for no host")
_NO_RECORDS = Stop(Ignored.NO_RECORDS, f"it has no annotation {DNS_REGISTER} that is true")


def build_source_accounts(
    request: PlanRequest, plan: Plan, log: FullDecisionLog
) -> tuple[SourceAccount, ...]:
    """Return the outcome of each source (exposed, held, refused or ignored), sorted by name.

    Sources that cannot be parsed get a row too, and so do other objects whose annotations for pic
    have no effect.
    """
    snapshot = request.snapshot
    if snapshot.hosts_unread:
        return ()  # Pangolin has not answered, so planning has looked at no source.
    accountant = Accountant(plan, log)
    rows = [
        *map(accountant.build_account, snapshot.ingresses),
        *(
            accountant.build_unreadable_account(ingress)
            for ingress in snapshot.unreadable
            if ingress.kind in ASKING_KINDS
        ),
        *unused.build_source_accounts(snapshot, request.settings),
    ]
    return tuple(sorted(rows, key=lambda row: row.about))


def count_refused_hosts(plan: Plan, desired: Desired) -> int:
    """Return how many hosts are asked for and get nothing. This needs no log of the decisions."""
    # A rule without a usable host counts for its source.
    refused = {
        refusal.host or refusal.ingress.key
        for refusal in desired.refused_hosts
        if refusal.problem.reason not in _SOLVER_OR_CANARY
    }
    refused.update(desired.obstacles)
    with_record = {record.host for record in plan.records}
    refused.update(
        refusal.host for refusal in desired.refused_records if refusal.host not in with_record
    )
    return len(
        refused - {resource.host for resource in plan.resources} - {held.host for held in plan.held}
    )


class Accountant:
    """Builds the account of each source from the plan and the log of the decisions."""

    def __init__(self, plan: Plan, log: FullDecisionLog) -> None:
        self._log = log
        self._desired = log.desired
        self._refused_hosts = group_refusals_by_source(log.desired.refused_hosts)
        self._refused_records = group_refusals_by_source(log.desired.refused_records)
        self._resources: Mapping[str, Resource] = {
            resource.host: resource for resource in plan.resources
        }
        self._held: Mapping[str, Held] = {held.host: held for held in plan.held}
        self._records: dict[str, list[Record]] = defaultdict(list)
        for record in plan.records:
            self._records[record.host].append(record)

    def build_account(self, ingress: Ingress) -> SourceAccount:
        """Return the account of an Ingress: which hosts are exposed, held, refused or ignored.

        If the Ingress is not selected, its DNS records count in place of hosts. If it asks for none
        either, it is ignored, and the account says why.
        """
        about = ingress.about
        key = ingress.key
        if self._log.get_last_decision(Selected, key):
            outcomes = tuple(self.list_host_outcomes(key)) or (
                HostOutcome("", Ending.REFUSED, _NO_HOSTS),
            )
            return _build_account_from_hosts(about, outcomes, ingress.origin)
        if outcomes := tuple(self._list_record_outcomes(key)):
            return _build_account_from_hosts(about, outcomes, ingress.origin)
        stop = self._desired.ignored.get(key)
        # pic ignores the Ingress, but visitors of an exposed host reach its paths anyway.
        if stop and (reached := self._log.get_decisions(ReachedThrough, key)):
            stop = Stop(Reason.HOST_SHARED, f"{reached[0].text}, although {stop.message}")
        return SourceAccount(about, Ending.IGNORED, stop or _NO_RECORDS, origin=ingress.origin)

    def build_unreadable_account(self, ingress: Unreadable) -> SourceAccount:
        """Return the account of an Ingress that cannot be parsed. Its live hosts stay unchanged.

        Without such hosts, the Ingress counts as refused, with the parser's problem as the reason.
        """
        about = Ref(ingress.kind, ingress.namespace, ingress.name)
        stop = Stop(Reason.INVALID_OBJECT, ingress.problem)
        outcomes = tuple(self.list_host_outcomes(about.key)) or (
            HostOutcome("", Ending.REFUSED, stop),
        )
        return _build_account_from_hosts(about, outcomes, "")

    def list_host_outcomes(self, key: Key) -> Iterator[HostOutcome]:
        """Yield the outcome for each host of the Ingress with this key, each host once.

        The hosts that it did not get come first. They count as ignored, and not as refused, if the
        Ingress is a solver of cert-manager or a canary.
        """
        refused = self._refused_hosts.get(key, {})
        for host, stop in refused.items():
            ending = Ending.IGNORED if stop.reason in _SOLVER_OR_CANARY else Ending.REFUSED
            yield HostOutcome(host, ending, stop)
        claimed = {claim.host: claim.ingress for claim in self._log.get_decisions(Claim, key)}
        for host, ingress in claimed.items():
            if host not in refused:
                yield self._compute_host_outcome(host, ingress)

    def _list_record_outcomes(self, key: Key) -> Iterator[HostOutcome]:
        """Yield the outcome of each host for which an Ingress requests DNS records.

        The host is exposed if the Ingress owns a planned record of it, held if a record stays as it
        is live, and otherwise refused.
        """
        refused = self._refused_records.get(key, {})
        requested = (request.host for request in self._log.get_decisions(DnsName, key))
        for host in dict.fromkeys((*refused, *requested)):
            records = self._records.get(host, ())
            owners = (owner for record in records if not record.held for owner in record.owners)
            if any(owner.about.key == key for owner in owners):
                yield HostOutcome(host, Ending.EXPOSED)
                continue
            is_held = any(record.held for record in records)
            stop = refused.get(host, NO_STOP)
            # Kept means that the record stays because of a problem, and waits for no approval.
            is_kept = is_held and not any(
                make_record_id(record) in self._held for record in records
            )
            yield HostOutcome(host, Ending.HELD if is_held else Ending.REFUSED, stop, is_kept)

    def _compute_host_outcome(self, host: str, ingress: Ingress) -> HostOutcome:
        """Return whether a host that an Ingress has claimed is exposed, held or refused."""
        obstacle = self._desired.obstacles.get(host, NO_STOP)
        resource = self._resources.get(host)
        # A change of the host waits for an approval.
        if held_change := self._held.get(host):
            return HostOutcome(host, Ending.HELD, held_change.stop)
        if resource is None:
            return HostOutcome(host, Ending.REFUSED, obstacle)
        # The host stays as it is live because of a problem, and waits for no approval.
        if resource.held:
            return HostOutcome(host, Ending.HELD, obstacle, is_kept=True)
        # The host is planned for other Ingresses only, for example while this one is being deleted.
        if ingress.owner not in resource.owners:
            return HostOutcome(host, Ending.REFUSED, obstacle)
        return HostOutcome(host, Ending.EXPOSED)


def _build_account_from_hosts(
    about: Ref, outcomes: tuple[HostOutcome, ...], origin: str
) -> SourceAccount:
    """Return the outcome of a source from the outcomes of its hosts.

    The source gets the best outcome, and the stop of the first host that is not exposed.
    """
    ending = choose_best_ending(outcome.ending for outcome in outcomes)
    stop = next(
        (outcome.stop for outcome in outcomes if outcome.ending is not Ending.EXPOSED), NO_STOP
    )
    return SourceAccount(about, ending, stop, outcomes, origin=origin)
