"""Finds the outcome of each Ingress and of each of its hosts in the log of the decisions.

Every Ingress that was read has a row, whatever its class is, so none is silently left out.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping

from pic.model.host_status import NO_STATUS, PlanState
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
from pic.model.plan import Plan
from pic.model.resources import Record, Resource
from pic.model.snapshot import Unreadable
from pic.planning.decision_log import FullDecisionLog
from pic.planning.desired import group_refusals_by_source
from pic.planning.host_statuses import SOLVER_OR_CANARY
from pic.planning.hosts.claims import Claim
from pic.planning.notice_log import DnsName, ReachedThrough
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import unused
from pic.planning.sources.selection import Selected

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


class Accountant:
    """Builds the account of each source from the plan and the log of the decisions."""

    def __init__(self, plan: Plan, log: FullDecisionLog) -> None:
        self._log = log
        self._desired = log.desired
        self._statuses = plan.statuses
        self._decisions = plan.decisions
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
            ending = Ending.IGNORED if stop.reason in SOLVER_OR_CANARY else Ending.REFUSED
            yield HostOutcome(host, ending, stop)
        claimed = {claim.host: claim.ingress for claim in self._log.get_decisions(Claim, key)}
        for host, ingress in claimed.items():
            if host not in refused:
                yield self._compute_host_outcome(host, ingress)

    def _list_record_outcomes(self, key: Key) -> Iterator[HostOutcome]:
        """Yield the outcome of each host for which an Ingress requests DNS records."""
        refused = self._refused_records.get(key, {})
        requested = (request.host for request in self._log.get_decisions(DnsName, key))
        for host in dict.fromkeys((*refused, *requested)):
            yield self._compute_record_outcome(host, key, refused.get(host, NO_STOP))

    def _compute_record_outcome(self, host: str, key: Key, stop: Stop) -> HostOutcome:
        """Return the state of a name in Pi-hole, or a refusal if it is not this Ingress's name."""
        status = self._statuses.get(host, NO_STATUS)
        records = self._records.get(host, ())
        is_owner = any(owner.about.key == key for record in records for owner in record.owners)
        match status.dns:
            case PlanState.HELD if records or not stop.reason:
                family = next(name for name, state in status.records if state is PlanState.HELD)
                cause = stop if stop.reason else self._held[f"{host}/{family}"].stop
                return HostOutcome(host, Ending.HELD, cause, lacks_record=not records)
            case PlanState.KEPT:
                return HostOutcome(host, Ending.HELD, stop, is_kept=True)
            case PlanState.EXPOSED if is_owner:
                return HostOutcome(host, Ending.EXPOSED)
            case _:
                return HostOutcome(host, Ending.REFUSED, stop)

    def _compute_host_outcome(self, host: str, ingress: Ingress) -> HostOutcome:
        """Return the state of a claimed host, or a refusal if it is not this Ingress's host."""
        obstacle = self._desired.obstacles.get(host, NO_STOP)
        if obstacle is NO_STOP and host in self._decisions:
            # The guard may leave a host unpublished that planning has let pass.
            for cause in self._decisions[host].causes[:1]:
                obstacle = Stop(cause.reason, str(cause), typed_cause=cause)
        match self._statuses.get(host, NO_STATUS).exposure:
            case PlanState.HELD:
                return HostOutcome(host, Ending.HELD, self._held[host].stop)
            case PlanState.KEPT:
                return HostOutcome(host, Ending.HELD, obstacle, is_kept=True)
            # Otherwise it is planned for other Ingresses only, as while this one is being deleted.
            case PlanState.EXPOSED if ingress.owner in self._resources[host].owners:
                return HostOutcome(host, Ending.EXPOSED)
            case _:
                return HostOutcome(host, Ending.REFUSED, obstacle)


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
