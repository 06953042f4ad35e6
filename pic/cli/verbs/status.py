"""Implements `pic status`: shows what the Pangolin operator reports on each host."""

import argparse
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import field, replace
from functools import partial

from pic.cli import common, exits, reporting
from pic.cluster import listing, status, wait
from pic.cluster.status import StatusReport
from pic.core.clock import Clock
from pic.core.errors import FailedError
from pic.core.frozen import frozen
from pic.core.text import table
from pic.model.notices import Ending, Held, Reason, Source
from pic.model.plan import Gap, gaps_json, hosts_unread
from pic.model.policy import AccessLevel
from pic.model.serialise import Json, held_json
from pic.planning.guard import refusals as guard
from pic.planning.trail import FullTrail
from pic.report import accounts, commands, text
from pic.report.review import WITHOUT_LOGIN
from pic.report.text import View
from pic.run import probing, published_status
from pic.run.reading import Closer, Cluster
from pic.run.situation import gather


def add(verbs: common.Verbs) -> None:
    """Add the verb."""
    verb = common.add(
        verbs,
        "status",
        "Show each live host of the stack, whether it is ready, and who can open it. Hosts with"
        " errors come first. Below them are the hosts that are not exposed as their Ingress asks,"
        " and the held changes that need your approval. This command changes nothing.\n\nThe"
        " command exits with code 0 if all hosts are ready, and with code 5 if a target cannot be"
        " read. It exits with code 6 if a host is pending or has an error, if a change has"
        " failed, if a host exposes an Ingress that nobody has approved, or if Ingresses"
        " ask for hosts and none is exposed.",
        "  pic status --stack prod\n  pic status --stack prod --wait 300    wait up to five"
        " minutes for all hosts\n  pic status --stack prod --namespace shop --access public   "
        " list its public hosts\n  pic status --stack prod --probe               send a request to"
        " each host\n  pic status --stack prod --output json",
    )
    common.add_output(verb)
    reporting.add_all(verb)
    verb.add_argument(
        "--namespace",
        type=common.namespace,
        default="",
        metavar="NAME",
        help="show only this namespace",
    )
    verb.add_argument(
        "--access",
        choices=tuple(map(str, AccessLevel)),
        default="",
        metavar="ACCESS",
        help=f"show only the live hosts with this access: {', '.join(AccessLevel)}",
    )
    common.add_wait(verb, "wait at most this long until all hosts are ready (default: 0)")
    common.add_probe(verb)
    verb.set_defaults(run=run)


def run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    """Print the status, after the wait that the user requested.

    Raises:
        TargetError: A target was not read.
    """
    stack, config = common.load(options, environment)
    common.progress(options, "reading the cluster")
    access = listing.resolve(config.settings, environment)
    transport = listing.connect_to(access)
    cluster_id = listing.read_cluster_id(transport, config.settings)
    guard.check_cluster(cluster_id, config.settings, access.pinned.place)
    plan = partial(gather, config, Cluster(transport, Closer(environment)), FullTrail)
    # Objects show their state without a plan, which is then made last, to be fresh after a wait.
    situation = plan() if config.settings.capabilities.direct else None
    read = partial(wait.read_report, transport, config.ownership, config.settings)
    if situation:
        read = partial(published_status.read_again, situation)
    if options.probe:
        read = partial(probing.probed, read, probing.asking(), options.namespace)
    report = StatusReport() if situation and situation.snapshot.silent else read()
    if options.wait and not report.is_ready:
        keys = [row.key for row in report.rows]
        clock = Clock(lambda line: common.say(options, line))
        report = wait.wait_for(read, keys, options.wait, clock)
    situation = situation or plan()
    planned, changes = situation.plan, situation.changes
    asked, absent = (
        list(accounts.unexposed(planned, changes)),
        accounts.absent_hosts(planned, changes),
    )
    report = status.with_failures(report, changes.failed)
    everything = _Shown(report, planned.held, planned.sources, asked, absent, planned.unread)
    shown = replace(
        everything.only(options.namespace, options.access),
        is_direct=config.settings.capabilities.direct,
    )
    _print(options, shown, f"pic up --stack {stack} --acknowledge {{}}")
    reporting.end_if_unread(planned.unread, is_shown=options.output != "json")
    return 0 if shown.is_well else FailedError.exit_code


@frozen
class _Shown:
    """What the verb prints.

    Attributes:
        asked: The hosts that Ingresses ask for, and that are not exposed as asked.
        absent: The planned hosts that are not live, each with the word for it.
        is_direct: Whether the rows are of Pangolin itself, and not of the operator.
    """

    report: StatusReport
    held: Sequence[Held] = ()
    sources: Sequence[Source] = ()
    asked: Sequence[Json] = ()
    absent: Mapping[str, str] = field(default_factory=dict)
    unread: Sequence[Gap] = ()
    is_direct: bool = False

    @property
    def none_exposed(self) -> str:
        """The line that says that hosts are asked for in vain; empty if that is not so."""
        return "" if self.report.rows else accounts.none_exposed(self.sources, self.absent)

    @property
    def is_well(self) -> bool:
        """Whether a pipeline may go on."""
        has_failed = any(it["state"] in (accounts.FAILED, accounts.SHARED) for it in self.asked)
        return self.report.is_ready and not has_failed and not self.none_exposed

    def only(self, namespace: str, access: str) -> "_Shown":
        """Return what a user wants to see; an empty text wants all.

        Args:
            namespace: Only this namespace.
            access: Only hosts with this access. Then nothing but the live objects is shown.
                `login` includes `login-or-rule`, and `public` includes `rules-only`.
        """
        kinds = WITHOUT_LOGIN if access == AccessLevel.PUBLIC else (access,)
        rows = tuple(
            row
            for row in self.report.rows
            if namespace in ("", row.namespace) and row.access.startswith(kinds)
        )
        if access:
            return _Shown(StatusReport(rows), unread=self.unread)
        return _Shown(
            StatusReport(rows),
            [it for it in self.held if namespace in ("", it.namespace)],
            [it for it in self.sources if namespace in ("", it.about.namespace)],
            [it for it in self.asked if namespace in ("", it["namespace"])],
            self.absent,
            self.unread,
        )

    def as_text(self, command: str, none: str, view: View, worded: Callable[[str], str]) -> str:
        """Return all of it as text.

        Args:
            command: The command that acknowledges what is held, with `{}` for the digest.
            none: What to say without a live object.
            view: How much a reader wants to see.
            worded: Changes advice. A table may wrap a message, so it gets them changed.
        """
        rows = tuple(replace(row, message=worded(row.message)) for row in self.report.rows)
        # A hold has its own lines below, with its digest.
        holds = {(Ending.HELD, it.host, it.verdict) for it in self.held}
        asked = [
            {**it, "message": worded(str(it["message"]))}
            for it in self.asked
            if (it["state"], it["host"], it["reason"]) not in holds
        ]
        kept = {fate.host for it in self.sources for fate in it.hosts if fate.is_kept}
        parts = (
            text.unread(self.unread),
            status.as_text(
                replace(self.report, rows=rows),
                view.width,
                none="" if self.unread else none,
                whole=self.is_direct,
                kept=kept,
            ),
            _asked(asked, kept, view.width),
            _offers(self.asked, command),
            text.sources(self.sources, view),
            text.render_held(self.held, command),
            self.none_exposed and f"{self.none_exposed}.",
            accounts.line(self.sources, self.absent),
        )
        return worded("\n\n".join(filter(None, parts)))


def _print(options: argparse.Namespace, shown: _Shown, command: str) -> None:
    if options.output == "json":
        sources = accounts.as_json(shown.sources, rows=options.all)
        if hosts_unread(shown.unread):
            # Without the hosts of Pangolin, pic cannot say what became of an Ingress.
            sources = {**sources, "counts": dict.fromkeys(map(str, Ending))}
        extra: dict[str, object] = {
            "asked": shown.asked,
            "sources": sources,
            **gaps_json(shown.unread),
        }
        if shown.unread and not shown.report.rows:
            extra["counts"] = dict.fromkeys(state.value for state in shown.report.counts)
        print(status.as_json(shown.report, [held_json(change) for change in shown.held], extra))
    else:
        is_part = options.namespace or options.access
        none = "No live host of this stack matches the filter." if is_part else status.NONE_LIVE
        worded = partial(exits.worded, options=options)
        print(shown.as_text(command, none, reporting.view(options), worded))


def _offers(hosts: Sequence[Json], command: str) -> str:
    """Return the commands that move hosts, each in one line: a table may wrap them."""
    return "\n".join(
        f"To move {status.short_line(str(host['host']))} to {host['namespace']}:"
        f" {command.format(digest)}"
        for host in hosts
        if host["reason"] == Reason.HOST_CONFLICT
        and (digest := commands.offered(str(host["message"])))
    )


def _asked(hosts: Sequence[Json], kept: Collection[str], width: int) -> str:
    """Return the hosts that Ingresses ask for and that are not exposed as asked, as a table."""
    rows = [
        {
            "STATE": accounts.KEPT
            if host["state"] == Ending.HELD and host["host"] in kept
            else str(host["state"]),
            "HOST": status.short_line(str(host["host"] or "-")),
            "SOURCE": _source(host),
            "REASON": str(host["reason"] or "-"),
            "MESSAGE": status.one_line(str(host["message"])),
        }
        for host in hosts
    ]
    if not rows:
        return ""
    lines = ["Hosts that are not exposed as their Ingress asks:", table(rows, width)]
    if any(row["STATE"] == accounts.KEPT for row in rows):
        lines.append("A kept host stays as it was deployed until you fix its source.")
    return "\n".join(lines)


def _source(host: Json) -> str:
    """Return what asks for a host, such as `Service apps/game`. Only an Ingress has no kind."""
    kind, _, name = str(host["ingress"]).rpartition("/")
    return f"{kind or 'Ingress'} {host['namespace']}/{name}"
