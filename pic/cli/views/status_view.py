"""Holds the content of `pic status`, and prints it as text or JSON."""

import argparse
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace

from pic.cli.review import reporting
from pic.cli.views import record_view, status_failures
from pic.cluster import status
from pic.cluster.status import StatusReport
from pic.core import wording
from pic.core.errors import RefusedError
from pic.core.remedies import Deploy
from pic.core.text import make_visible
from pic.model.access_control.policy import WITHOUT_LOGIN, AccessLevel
from pic.model.host_status import label_hosts
from pic.model.notices import Ending, Held, Level, Notice, Reason, SourceAccount
from pic.model.plan import Plan
from pic.model.read_failures import ReadFailure, are_hosts_unread, serialise_read_failures
from pic.model.register import RegisterStatus
from pic.model.serialise import Json, dump_held
from pic.model.troubles import Effect, Trouble
from pic.planning.guard import refusals as guard
from pic.planning.host_views import (
    build_host_views,
    find_dns_only_hosts,
    label_absent_hosts,
)
from pic.report import troubles as words
from pic.report.layout import wrapping
from pic.report.layout.message_table import MessageRow, render_rows
from pic.report.plans import accounts, text
from pic.report.plans.offers import Offer, list_offers
from pic.report.plans.text import View
from pic.run.context import RunContext
from pic.run.status_checks import records
from pic.run.status_checks.records import RecordRow
from pic.run.status_checks.troubles import TroubleCollector

_UNSEEN = (accounts.PLANNED, accounts.UNKNOWN)


@dataclass(frozen=True, slots=True, kw_only=True)
class Shown:
    """The hosts, records, holds and warnings that `pic status` prints.

    Attributes:
        asked: The hosts that Ingresses ask for, and that are not exposed as asked.
        absent: The planned hosts that are not live, each with the label of its state.
        is_direct: Whether the rows are of Pangolin itself, and not of the operator.
        warnings: About hosts that may be ready all the same.
        offers: The warnings that a user may approve besides the held changes.
        dns_only: The hosts that have a planned DNS record, and that pic does not expose.
        doubts: The warnings about the register, on which all the rest depends.
        labels: The state of each host that is not simply exposed and live.
        troubles: What is wrong with hosts, including what is accepted.
    """

    report: StatusReport
    held: Sequence[Held] = ()
    sources: Sequence[SourceAccount] = ()
    asked: Sequence[Json] = ()
    absent: Mapping[str, str] = frozendict()
    unread: Sequence[ReadFailure] = ()
    is_direct: bool = False
    warnings: Sequence[Json] = ()
    offers: Sequence[Offer] = ()
    records: Sequence[RecordRow] = ()
    dns_only: Sequence[str] = ()
    doubts: Sequence[str] = ()
    labels: Mapping[str, str] = frozendict()
    troubles: Sequence[Trouble] = ()

    @classmethod
    def of(cls, context: RunContext, report: StatusReport) -> Shown:
        """Return the state of the live hosts, with the plan's account of the other hosts."""
        plan = context.plan
        absent = label_absent_hosts(build_host_views(plan, context.changes))
        troubles = [trouble for row in report.rows for trouble in row.troubles]
        troubles += TroubleCollector(context).list_without_row(report.rows)
        return cls(
            report=report,
            held=plan.held,
            sources=plan.sources,
            asked=_list_unexposed_hosts(context),
            absent=absent,
            unread=plan.unread,
            is_direct=context.settings.capabilities.direct,
            warnings=[
                _serialise_warning(notice)
                for notice in words.omit_cited(plan.notices, troubles)
                if _concerns_the_status(notice, plan)
            ],
            offers=list_offers(plan.notices),
            records=records.build_rows(context),
            dns_only=_list_dns_only_hosts(context),
            doubts=_list_register_warnings(context),
            labels={} if context.lacks_hosts else absent | label_hosts(plan.statuses),
            troubles=troubles,
        )

    @property
    def none_exposed(self) -> str:
        """The line that says that hosts are asked for in vain; empty if that is not so."""
        return "" if self.report.rows else accounts.describe_none_exposed(self.sources, self.absent)

    @property
    def failures(self) -> list[str]:
        """Why a pipeline may not go on; empty if it may."""
        accepted = [trouble for trouble in self.troubles if trouble.is_accepted]
        asked = _omit_explained(self.asked, accepted)
        failures = status_failures.list_failures(self.report, asked, self.records, self.troubles)
        if self.none_exposed and (asked or not accepted):
            failures.append("no host is exposed")
        return failures

    @property
    def is_well(self) -> bool:
        """Whether a pipeline may go on."""
        return not self.failures

    def with_added_age(self, seconds: int) -> Shown:
        """Return a copy for a later reader, to whom each earlier reading is older still."""
        rows = (replace(row, age=row.age + seconds) if row.age else row for row in self.report.rows)
        return replace(self, report=StatusReport(tuple(rows)))

    def select_hosts(self, namespace: str, access: str) -> Shown:
        """Return the part of the status that matches the filters; an empty filter matches all.

        Args:
            namespace: Only this namespace.
            access: Only hosts with this access. Then nothing but the live objects is shown.
                `login` includes `login-or-rule`, and `public` includes `rules-only`.
        """
        kinds = WITHOUT_LOGIN if access == AccessLevel.PUBLIC else (access,)
        rows = tuple(
            row
            for row in self.report.rows
            if row.is_in_namespace(namespace) and row.access.startswith(kinds)
        )
        hosts = {row.host for row in rows}
        if access:
            return Shown(
                report=StatusReport(rows),
                unread=self.unread,
                is_direct=self.is_direct,
                doubts=self.doubts,
                troubles=[trouble for trouble in self.troubles if trouble.host in hosts],
            )
        named = hosts | {str(host["host"]) for host in self.asked if host["namespace"] == namespace}
        return Shown(
            report=StatusReport(rows),
            held=[
                change
                for change in self.held
                if namespace in ("", change.namespace) or change.host in hosts
            ],
            sources=[
                source for source in self.sources if namespace in ("", source.about.namespace)
            ],
            asked=[host for host in self.asked if namespace in ("", host["namespace"])],
            absent=self.absent,
            unread=self.unread,
            is_direct=self.is_direct,
            warnings=[
                warning for warning in self.warnings if namespace in ("", warning["namespace"])
            ],
            offers=[offer for offer in self.offers if namespace in ("", offer.namespace)],
            records=[record for record in self.records if namespace in ("", *record.namespaces)],
            dns_only=self.dns_only,
            doubts=self.doubts,
            labels={
                host: label for host, label in self.labels.items() if not namespace or host in named
            },
            troubles=[
                it for it in self.troubles if it.host in hosts or namespace in ("", *it.owners)
            ],
        )

    def format_text(self, none: str, view: View) -> str:
        """Return the whole status as text.

        Args:
            none: The line to show without a live object.
            view: How much a reader wants to see.
        """
        # A hold has its own lines below, with its digest.
        holds = {
            (Ending.HELD, change.host.partition("/")[0], change.verdict) for change in self.held
        }
        # If another resource serves a refused host, its trouble does not say that it is refused.
        served = {
            row.host for row in self.report.rows if self.labels.get(row.host) == Ending.REFUSED
        }
        explaining = [trouble for trouble in self.troubles if trouble.host not in served]
        asked = [
            host
            for host in _omit_explained(self.asked, explaining)
            if (host["state"], host["host"], host["reason"]) not in holds
        ]
        outcomes = [outcome for source in self.sources for outcome in source.hosts]
        kept = {outcome.host for outcome in outcomes if outcome.is_kept}
        # The rows of their records say that already.
        asked = [
            host
            for host in asked
            if host["host"] not in self.dns_only or host["state"] not in _UNSEEN
        ]
        down = ", ".join(sorted({str(host["host"]) for host in self.asked if host.get("down")}))
        counts = (
            status.format_counts(self.report) if self.report.rows else "",
            record_view.format_counts(self.records) if self.records else "",
            accounts.describe_left_out(self.sources, self.labels),
        )
        parts = (
            text.render_read_failures(self.unread),
            *(
                wrapping.wrap_message(f"Warning: {make_visible(doubt)}", view.width)
                for doubt in self.doubts
            ),
            status.format_report(
                self.report,
                view.width,
                none="" if self.unread or self.records else none,
                whole=self.is_direct,
                waiting=accounts.select_waiting(self.labels),
                troubles=self.troubles,
            ),
            record_view.format_records(self.records, view.width),
            _format_unexposed_hosts(asked, kept, view.width),
            _format_offers(self.offers),
            *(
                wrapping.wrap_message(
                    f"Warning about {_format_source(warning)}:"
                    f" {make_visible(str(warning['message']))}",
                    view.width,
                )
                for warning in self.warnings
            ),
            text.render_sources(self.sources, view),
            words.format_accepted(self.troubles),
            text.render_held(self.held),
            down and f"A hold takes or keeps these hosts down: {down}",
            self.none_exposed and f"{self.none_exposed}.",
            words.format_failure(self.troubles, "Failed"),
            "; ".join(filter(None, counts)),
        )
        return "\n\n".join(filter(None, parts))


def print_status(
    options: argparse.Namespace,
    shown: Shown,
    more: Mapping[str, object] | None = None,
    watcher_failures: Sequence[str] = (),
) -> None:
    """Print a status in the format of the flags.

    `more` has further keys for JSON, and `watcher_failures` further causes for the last line.
    """
    if options.output == "json":
        sources = accounts.as_json(shown.sources, rows=options.all)
        if are_hosts_unread(shown.unread):
            # Without the hosts of Pangolin, pic cannot say what became of an Ingress.
            sources = {**sources, "counts": dict.fromkeys(map(str, Ending))}
        extra: dict[str, object] = {
            "asked": shown.asked,
            "sources": sources,
            **serialise_read_failures(shown.unread),
            **(more or {}),
        }
        if shown.records:
            extra["records"] = record_view.as_json(shown.records, shown.dns_only)
        lists = {
            "findings": list(map(words.as_json, shown.troubles)),
            "registerWarnings": shown.doubts,
            "warnings": shown.warnings,
        }
        extra |= {key: items for key, items in lists.items() if items}
        if shown.unread and not shown.report.rows:
            extra["counts"] = dict.fromkeys(state.value for state in shown.report.counts)
        print(status.as_json(shown.report, [dump_held(change) for change in shown.held], extra))
    else:
        is_part = options.namespace or options.access
        none = "No live host of this stack matches the filter." if is_part else status.NONE_LIVE
        view = reporting.make_view(options)
        print(shown.format_text(none, view))
        targets = dict.fromkeys(failure.target for failure in shown.unread)
        unread = [f"pic could not read all of {target}" for target in targets]
        if failures := [*watcher_failures, *unread, *shown.failures]:
            print(wrapping.wrap_message(status_failures.format_last_line(failures), view.width))


def find_guard_refusal(context: RunContext) -> RefusedError | None:
    """Return why the guard refuses the next run; None if it does not."""
    if context.lacks_hosts:
        return None
    try:
        guard.check_run(context.changes, context.settings)
    except RefusedError as error:
        return error
    return None


def _list_unexposed_hosts(context: RunContext) -> list[Json]:
    """Return the hosts that are not exposed as asked.

    A host is marked as `lost` if its resource has gone, and as `down` if a hold keeps it down.
    """
    entries = context.memory.stored.hosts.values()
    deployed = {entry.host for entry in entries if not entry.gone and not entry.withheld}
    lost = deployed & {resource.host for resource in context.changes.created}
    message = (
        f"the register has it, but its resource is missing. {wording.format_sentence(Deploy())}"
    )
    hosts = list(accounts.serialise_unexposed_hosts(context.plan, context.changes))
    down = {it.host for it in context.plan.troubles if it.effect is Effect.HELD_DOWN}
    unreturned = {it.host for it in context.plan.troubles if it.effect is Effect.LOST}
    for host in hosts:
        if host["state"] == Ending.HELD and host["host"] in down:
            host.update(down=True)
        if host["state"] == accounts.PLANNED and host["host"] in lost:
            host.update(lost=True, message=message)
        if host["host"] in unreturned:
            host.update(lost=True)
    return hosts


def _omit_explained(asked: Sequence[Json], troubles: Sequence[Trouble]) -> list[Json]:
    """Return the hosts that are not exposed as asked, unless a trouble has the same reason."""
    cited = {(trouble.host, cause.reason) for trouble in troubles for cause in trouble.causes}
    lost = {trouble.host for trouble in troubles if trouble.effect is Effect.LOST}
    return [
        host
        for host in asked
        if (host["host"], host["reason"]) not in cited and host["host"] not in lost
    ]


def _list_dns_only_hosts(context: RunContext) -> list[str]:
    if context.lacks_hosts:
        return []
    return sorted(find_dns_only_hosts(context.plan))


def _list_register_warnings(context: RunContext) -> list[str]:
    if context.memory.stored.status is RegisterStatus.UNSET:
        return []
    reasons = (Reason.REGISTER_MISSING, Reason.REGISTER_STALE)
    return [notice.message for notice in context.plan.notices if notice.reason in reasons]


def _concerns_the_status(notice: Notice, plan: Plan) -> bool:
    if notice.reason in (Reason.ALLOW_LIST_BYPASSED, Reason.UNKNOWN_FILTER, Reason.TUNNEL_FILTERED):
        # A refused host has a row with its reason already.
        is_planned = any(resource.host in notice.named_hosts for resource in plan.resources)
        return is_planned and notice.level is Level.WARNING
    return notice.reason in (
        Reason.STACK_REBUILT,
        Reason.STALE_ADDRESS,
        Reason.PATH_RULE_EVADABLE,
        Reason.RULES_ONLY_ALLOW,
        Reason.INVISIBLE_CHARACTER,
    )


def _serialise_warning(notice: Notice) -> Json:
    return {
        "namespace": notice.about.namespace,
        "ingress": notice.about.key[1],
        "reason": str(notice.reason),
        "message": notice.message,
    }


def _format_offers(offers: Sequence[Offer]) -> str:
    """Return the commands that take the offers, each in one line: a table may wrap them."""
    return "\n".join(
        make_visible(f"To approve {offer.what}: {wording.advise_approval(offer.digest)}")
        for offer in offers
    )


def _format_unexposed_hosts(hosts: Sequence[Json], kept: Collection[str], width: int) -> str:
    """Return the hosts that Ingresses ask for and that are not exposed as asked, as a table."""
    rows = []
    for host in hosts:
        is_kept = host["state"] == Ending.HELD and host["host"] in kept
        cells = {
            "STATE": accounts.KEPT if is_kept else str(host["state"]),
            "HOST": status.format_short_line(str(host["host"] or "-")),
            "SOURCE": _format_source(host),
            "REASON": str(host["reason"] or "-"),
        }
        rows.append(MessageRow(cells, [status.format_one_line(str(host["message"]))]))
    if not rows:
        return ""
    lines = ["Hosts that are not exposed as their Ingress asks:", render_rows(rows, width)]
    if any(row.cells["STATE"] == accounts.KEPT for row in rows):
        lines.append("Until you fix its source, a kept host only gains protection or loses paths.")
    return "\n".join(lines)


def _format_source(host: Json) -> str:
    """Return the source of a host, such as `Service apps/game`. Only an Ingress has no kind."""
    kind, _, name = str(host["ingress"]).rpartition("/")
    place = f"{host['namespace']}/{name}".removeprefix("/")
    return f"{kind or 'Ingress'} {place}"
