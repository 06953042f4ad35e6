"""Collects the troubles of the live hosts: the gaps that the check finds, and those of the plan.

A trouble of the plan counts only once it is a fact, so a block that is not deployed yet is none.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import cached_property

from pic.cluster.status import StatusRow
from pic.model.ingress import Ingress, Key
from pic.model.problems import HostProblem, Link, ReadyState
from pic.model.resources import LiveResource
from pic.model.troubles import Effect, Trouble
from pic.planning import block_claims
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.memory import Memory
from pic.report import troubles as words
from pic.run import acceptances
from pic.run.context import RunContext

_LASTING = (Effect.STALE, Effect.BLOCKED, Effect.LOST, Effect.LOCKED_OUT, Effect.IMPOSED)


class TroubleCollector:
    """Collects and judges the troubles of one context."""

    def __init__(self, context: RunContext) -> None:
        self._context = context

    def collect(self, rows: Iterable[StatusRow], *, needs_answer: bool = True) -> list[Trouble]:
        """Return the troubles of some checked rows, and the lasting ones of the plan.

        With `needs_answer`, a protection counts as unverified until the operator has answered.
        """
        found = self.collect_gaps(rows, needs_answer=needs_answer)
        for trouble in self._context.plan.troubles:
            is_planned = trouble.effect is Effect.BLOCKED and trouble.host not in self._blocked
            if trouble.effect in _LASTING and not is_planned:
                found.append(self.complete(trouble))
        return found

    def collect_gaps(
        self, rows: Iterable[StatusRow], *, needs_answer: bool = True
    ) -> list[Trouble]:
        """Return a trouble for each gap in the protection of some checked rows."""
        found = []
        for row in rows:
            for gap in row.risks:
                if needs_answer or not _awaits_operator(gap):
                    host = row.host or "/".join(row.key)
                    found.append(self.complete(Trouble(host, gap.effect, (gap.cause,)), row))
        return found

    def complete(self, trouble: Trouble, row: StatusRow | None = None) -> Trouble:
        """Return a trouble with its source, its owners, and what visitors meet."""
        host = trouble.host
        claimants = self._context.log.desired.claimants.get(host)
        keys = claimants.keys if claimants else ()
        titles = [cause.source for cause in trouble.causes]
        titles += (self._sources[key].about.title for key in keys if key in self._sources)
        live = self._lives.get(host)
        titles += (owner.about.title for owner in (live.sources if live else ()))
        entry = (self._context.plan.register or self._memory.register).hosts.get(host)
        owners = tuple(sorted({namespace for namespace, _ in keys})) or (row.owners if row else ())
        if entry and not entry.gone:
            owners = entry.owners or (entry.namespace,)
        # A row without a live host of the stack is that of a resource which pic does not control.
        is_foreign = row is not None and (live is None or live.key != row.key)
        visitors = words.describe_level(row.access) if row and is_foreign else None
        return replace(
            trouble,
            source=next(filter(None, titles), ""),
            owners=owners,
            visitors=visitors
            or words.describe_visitors(live, has_old_members=bool(entry and entry.has_old_leavers)),
        )

    def judge(self, troubles: Sequence[Trouble]) -> list[Trouble]:
        """Return the troubles as reports show them: merged, and accepted or with a digest."""
        if not troubles:
            return []
        context = self._context
        stack = context.snapshot.cluster_id, self._memory.ownership.stack
        can_accept = context.plan.register is not None
        known = self._memory.acceptances
        return acceptances.judge_troubles(troubles, known, stack if can_accept else None)

    def with_troubles(self, rows: Sequence[StatusRow], *, by_plan: bool) -> Iterator[StatusRow]:
        """Yield each row with a problem for each cause of its troubles."""
        by_host = defaultdict(list)
        for trouble in self.judge(self.collect(rows) if by_plan else self.collect_gaps(rows)):
            by_host[trouble.host].append(trouble)
        for row in rows:
            troubles = by_host.get(row.host or "/".join(row.key))
            yield row.with_troubles(troubles) if troubles else row

    def list_without_row(self, rows: Iterable[StatusRow]) -> list[Trouble]:
        """Return the troubles of the hosts that are offline, and so have no row."""
        listed = {row.host for row in rows}
        return [trouble for trouble in self.judge(self.collect(())) if trouble.host not in listed]

    @cached_property
    def _memory(self) -> Memory:
        return self._context.memory

    @cached_property
    def _lives(self) -> dict[str, LiveResource]:
        return {
            live.host: live for live in Inventory(self._context.snapshot.live, self._memory).ours
        }

    @cached_property
    def _sources(self) -> dict[Key, Ingress]:
        return dict(self._context.snapshot.index_sources())

    @cached_property
    def _blocked(self) -> set[str]:
        return block_claims.find_deployed_blocks(self._context.plan, self._context.snapshot.live)


def _awaits_operator(gap: HostProblem) -> bool:
    return gap.link is Link.RESOURCE and gap.readiness is ReadyState.PENDING
