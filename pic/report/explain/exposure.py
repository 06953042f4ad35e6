"""Builds each host's row of the exposure page from its explanation, and decides nothing again.

The page shows texts that anyone who can write an Ingress chooses. Every text is clipped here, and
`pic.report.page` escapes it.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field, replace
from datetime import timedelta

from pic.core.remedies import get_offered_digest
from pic.core.text import clip_text, format_count, make_visible
from pic.model.access_control.policy import AccessLevel
from pic.model.host_kinds import OF_OPERATOR, HostKind
from pic.model.notices import Ending, Level, Notice, SourceAccount
from pic.model.read_failures import ReadFailure, are_hosts_unread
from pic.model.register import parse_time
from pic.model.resources import LiveResource, Resource
from pic.model.troubles import Trouble
from pic.planning.classification import Action
from pic.planning.explain.explanation import Claimant, Explainer, Explanation
from pic.planning.explain.host_index import CREATED
from pic.planning.explain.past import HostHistory, What
from pic.planning.explain.steps import LinkResult, list_troubles
from pic.planning.host_views import (
    HostState,
)
from pic.report import troubles as words
from pic.report.explain import chain, explanation
from pic.report.explain.access_summary import AccessMethods
from pic.report.explain.chain import Entry
from pic.report.explain.explanation import describe_planned_access
from pic.report.layout import blocks, groups
from pic.report.plans import ingress_words, notice_blocks, summary, tables

# A host name has at most 253 characters; a refused name may be longer.
LONGEST_CELL = 253
LONGEST_ENTRY = 1000
LONGEST_SENTENCE = 4000
MOST_IN_CELL = 3
LATELY = timedelta(days=7)
DNS_ONLY = "dns"

_CHANGES = ("held", "removed", "moved", "changed", "new", "")
_TO_APPROVE = "To approve"
# pic does not look after these, so a page shows them only if it is asked for everything.
ASIDE = frozenset({HostState.IGNORED, HostState.GONE})


@dataclass(frozen=True, slots=True)
class Concern:
    """A reason why a host needs attention.

    Attributes:
        digest: Approves a held change, or accepts a finding.
        lead: The words before the command with that digest.
    """

    text: str
    digest: str = ""
    lead: str = _TO_APPROVE


@dataclass(frozen=True, slots=True)
class HostRow:
    """One host of the page; an empty text stands for nothing.

    Attributes:
        access: Who can open it: an `AccessLevel`, or `dns` for a host that has DNS records only.
        before: Who could open it before, where a deployment changes that.
        change: What a deployment does to it, in one word.
        sources: The Ingresses with a rule for it, with their namespace if it is another one.
        since: Since when it is exposed, in RFC 3339.
        notices: The reasons of the notices about it, each of them once.
        warns: Whether one of them is a warning.
        story: Its explanation.
        is_new: Whether it has no object yet.
        after: Who can open it after a deployment, where `access` is what is live and differs.
        who: Who gets in, as a sentence; empty unless it is in Pangolin itself.
        concerns: Why the host needs attention.
        readiness: Its state in `pic status`; empty if it has no row there.
        waiting: `held` or `kept`, as `pic status` adds it to that state.
    """

    host: str
    _: KW_ONLY
    state: HostState
    access: str = ""
    before: str = ""
    change: str = ""
    tunnel: str = ""
    backends: tuple[str, ...] = ()
    sources: tuple[str, ...] = ()
    namespace: str = ""
    since: str = ""
    notices: tuple[str, ...] = ()
    warns: bool = False
    story: tuple[Entry, ...] = ()
    is_new: bool = field(default=False, compare=False)
    after: str = ""
    who: str = ""
    concerns: tuple[Concern, ...] = ()
    readiness: str = ""
    waiting: str = ""

    @property
    def state_name(self) -> str:
        """Its state for a reader. A live host has that of `pic status`, such as `ready (held)`."""
        if not self.readiness:
            return self.state.value
        if self.waiting:
            return f"{self.readiness} ({self.waiting})"
        if self.change == Action.REMOVE:
            return f"{self.readiness} ({HostState.LEAVING})"
        return self.readiness


@dataclass(frozen=True, slots=True, kw_only=True)
class ExposureReport:
    """The content of the exposure page.

    Attributes:
        title: Its heading.
        rows: The hosts.
        notices: The notices that no row shows.
        sources: The outcome of each Ingress.
        past: The history of the hosts; None for files alone.
        now: The time of the reading, in RFC 3339; empty if it is unknown.
        footer: The text at the end.
        cut: Whether an older deployment of this week may be missing from the past.
        unread: The targets that were not read.
        labels: The state of each host that is not simply exposed and live.
        stack: The stack to name in a command; empty for files alone.
        kind: The kind of its hosts.
    """

    title: str
    rows: tuple[HostRow, ...]
    notices: tuple[Notice, ...] = ()
    sources: tuple[SourceAccount, ...] = ()
    past: HostHistory | None = None
    now: str = ""
    footer: str = ""
    cut: bool = False
    unread: tuple[ReadFailure, ...] = ()
    labels: Mapping[str, str] = frozendict()
    stack: str = ""
    kind: HostKind = OF_OPERATOR


# Returns the state of a host in `pic status`, and the steps of a request to it.
type StatusLookup = Callable[[Explanation], tuple[str, Sequence[LinkResult]]]
SILENT: tuple[str, Sequence[LinkResult]] = ("", ())


def build_rows(
    explainer: Explainer, says: StatusLookup = lambda _: SILENT, *, everything: bool = False
) -> tuple[HostRow, ...]:
    """Return a row for each host, by its name.

    Args:
        explainer: Explains the hosts.
        says: Returns the readiness of a host, and the steps of a request to it.
        everything: Whether to show also hosts of ignored Ingresses, and hosts that are gone.
    """
    made = (build_row(explainer.explain(host), says) for host in sorted(explainer.hosts))
    return tuple(row for row in made if everything or row.state not in ASIDE)


def with_live_access(shown: Iterable[HostRow]) -> tuple[HostRow, ...]:
    """Return the rows with the live access in `access`, and the planned access in `after`."""
    return tuple(
        replace(row, access=row.before, before="", after=row.access)
        if row.before or row.is_new
        else row
        for row in shown
    )


def sort_by_change(shown: Iterable[HostRow]) -> tuple[HostRow, ...]:
    """Return the rows of a review: held and removed hosts, other changes, then the rest."""
    return tuple(sorted(shown, key=lambda row: _CHANGES.index(row.change)))


def select_unplaced_notices(
    notices: Iterable[Notice], shown: Iterable[HostRow]
) -> tuple[Notice, ...]:
    """Return the notices that no row shows."""
    hosts = {row.host for row in shown}
    return tuple(notice for notice in notices if hosts.isdisjoint(notice.named_hosts))


def build_row(explained: Explanation, says: StatusLookup = lambda _: SILENT) -> HostRow:
    """Return the row of a host."""
    readiness, steps = says(explained)
    errors = list(chain.select_broken_links(steps)) if readiness == HostState.ERROR else []
    shown = explained.resource or explained.live
    namespace = _find_namespace(explained, shown)
    # The state says that a change is held.
    notices = groups.omit_hold_notices(explained.held, explained.notices)
    reasons = dict.fromkeys(notice.reason.value for notice in notices)
    # The row shows who gets in already.
    story = (
        (name, _format_cell(text, LONGEST_ENTRY))
        for name, text in explanation.list_entries(explained, steps)
        if name != explanation.WHO
    )
    return HostRow(
        _format_cell(explained.host),
        state=explained.view.choose_state(readiness),
        access=_describe_access(explained, shown),
        before=_describe_previous_access(explained),
        change=_describe_change(explained),
        tunnel=_format_cell(_find_tunnel(explained, shown)),
        backends=_shorten_list(_describe_backends(shown)),
        sources=_shorten_list(
            _format_source(claimant, namespace) for claimant in explained.claimants
        ),
        namespace=namespace,
        since=_get_register_time(explained),
        notices=tuple(reasons),
        warns=any(notice.level is Level.WARNING for notice in explained.notices),
        story=tuple(story),
        is_new=explained.change == CREATED,
        who=_format_cell(access.sentence, LONGEST_SENTENCE)
        if (access := AccessMethods.of(explained))
        else "",
        concerns=tuple(_list_concerns(explained, errors, list_troubles(steps))),
        readiness=readiness,
        waiting=explained.view.waiting,
    )


def _list_concerns(
    explained: Explanation, errors: Sequence[LinkResult], troubles: Sequence[Trouble]
) -> Iterator[Concern]:
    for held in explained.held:
        [block] = notice_blocks.build_held_blocks([held])
        text = " ".join(block.details)
        # The reason of such a change says who would get in, which the label would only repeat.
        if not notice_blocks.only_admits_more(held):
            text = f"This {'DNS record' if '/' in held.host else 'host'} {block.label}. {text}"
        digest = "" if held.digest in explained.unoffered else held.approval
        yield Concern(_format_cell(text, LONGEST_SENTENCE), digest)
    for trouble in troubles:
        subject = "Accepted: this host" if trouble.is_accepted else "This host"
        text = f"{subject} {words.describe_trouble(trouble)}"
        lead = words.describe_acceptance(trouble)
        yield Concern(_format_cell(text, LONGEST_SENTENCE), trouble.digest, lead)
    texts = [f"The last deployment failed. {explained.failure}"] if explained.failure else []
    texts += [error.message for error in errors]
    quoted = {error.repeats.cause for error in errors if error.repeats}
    quoted.update(cause for trouble in troubles for cause in trouble.causes)
    if explained.ending is Ending.REFUSED and explained.stop.cause not in quoted:
        texts.append(explained.stop.message)
        quoted.add(explained.stop.cause)
    is_offer = dict.fromkeys(filter(None, texts), False)
    for notice in groups.omit_hold_notices(explained.held, explained.notices):
        if notice.level is Level.WARNING and notice.typed_cause not in quoted:
            is_offer[notice.message] = bool(get_offered_digest(notice.remedy))
    for text, ends_with_command in is_offer.items():
        line = " ".join(text.split())
        # A reader copies the command at the end of an offer, so no full stop may follow it.
        yield Concern(
            _format_cell(
                line if ends_with_command else blocks.format_sentence(line), LONGEST_SENTENCE
            )
        )


@dataclass(frozen=True, slots=True)
class Attention:
    """A host at the top of the page.

    Attributes:
        label: Its state, or `public` if it is there because it becomes public.
    """

    host: str
    label: str
    concerns: tuple[Concern, ...]


_TROUBLED = (HostState.HELD, HostState.FAILED, HostState.ERROR, HostState.REFUSED, HostState.KEPT)
_URGENCY = (HostState.HELD, AccessLevel.PUBLIC, *_TROUBLED[1:], "warning")


def list_hosts_needing_attention(shown: Iterable[HostRow]) -> list[Attention]:
    """Return the hosts that need attention: held hosts, newly public hosts, then the rest."""
    found = filter(None, (_build_attention(row) for row in shown if row.state not in ASIDE))
    return sorted(found, key=lambda attention: _URGENCY.index(attention.label))


def _build_attention(shown: HostRow) -> Attention | None:
    concerns = shown.concerns
    label = shown.state.value if shown.state in _TROUBLED else "warning" if concerns else ""
    if shown.after == AccessLevel.PUBLIC:
        concerns = (Concern("The next deployment makes this host public."), *concerns)
        label = AccessLevel.PUBLIC
    if any(concern.digest and concern.lead == _TO_APPROVE for concern in concerns):
        label = HostState.HELD
    return Attention(shown.host, label, concerns) if label else None


def _find_dns_action(explained: Explanation) -> str:
    """Return the action on the first DNS record of a host that a deployment changes."""
    return next((record.change.action for record in explained.records if record.change.action), "")


def _describe_access(explained: Explanation, shown: Resource | LiveResource | None) -> str:
    if isinstance(shown, Resource):
        return describe_planned_access(explained, shown)
    if shown:
        return shown.policy.label
    return DNS_ONLY if explained.records else ""


def _describe_previous_access(explained: Explanation) -> str:
    """Return who could open a host, where a deployment changes that."""
    live = explained.live
    resource = explained.resource
    if not (live and resource and explained.change.action):
        return ""
    before = live.policy.label
    return "" if before == describe_planned_access(explained, resource) else before


def _describe_change(explained: Explanation) -> str:
    held = "held" if explained.held else ""
    return explained.change.action or held or _find_dns_action(explained)


def _describe_backends(shown: Resource | LiveResource | None) -> Sequence[str]:
    if isinstance(shown, Resource):
        return ingress_words.format_routes(shown)
    return tables.format_backends(shown) if shown else ()


def _find_tunnel(explained: Explanation, shown: Resource | LiveResource | None) -> str:
    if shown:
        return tables.format_tunnel(shown)
    named = next((fact.value for fact in explained.facts if fact.name == "tunnel"), "")
    # As for a host with an object, so that the filter has each tunnel once.
    return named.removeprefix(f"{_find_namespace(explained, shown)}/")


def _find_namespace(explained: Explanation, shown: Resource | LiveResource | None) -> str:
    if shown:
        return shown.namespace
    if explained.claimants:
        return explained.claimants[0].source.about.namespace
    return explained.entry.namespace if explained.entry else ""


def _format_source(claimant: Claimant, namespace: str) -> str:
    about = claimant.source.about
    return about.key[1] if about.namespace == namespace else about.short


def _get_register_time(explained: Explanation) -> str:
    entry = explained.entry
    return (entry.gone or entry.since) if entry else ""


def _shorten_list(texts: Iterable[str]) -> tuple[str, ...]:
    """Return the first texts, and how many more there are."""
    every = list(texts)
    more = len(every) - MOST_IN_CELL
    rest = (f"and {more:,} more",) if more > 0 else ()
    return (*map(_format_cell, every[:MOST_IN_CELL]), *rest)


def _format_cell(text: str, longest: int = LONGEST_CELL) -> str:
    return clip_text(make_visible(text[:longest]), longest - 1)


def format_counts(exposure: ExposureReport) -> str:
    """Return the page in one line: the number of hosts, of public hosts and of recent changes."""
    rows = [row for row in exposure.rows if row.state not in ASIDE]
    # A host can be held and in error at once.
    states = Counter(state for host in rows for state in {host.state, host.readiness, host.waiting})
    parts = [
        *summary.describe_unread_targets(exposure.unread),
        *_describe_host_counts(rows, exposure.unread),
    ]
    told = (
        HostState.FAILED,
        HostState.UNKNOWN,
        HostState.HELD,
        HostState.KEPT,
        HostState.REFUSED,
        HostState.ERROR,
    )
    parts += [
        f"{states[state]:,} {_STATE_LABELS.get(state, state)}" for state in told if states[state]
    ]
    aside = len(exposure.rows) - len(rows)
    others = format_count(aside, "other host is", "other hosts are")
    more = [f"{others} ignored or no longer exposed"] if aside else []
    return ". ".join(
        [", ".join(parts), *more, *_describe_recent_changes(exposure, {row.host for row in rows})]
    )


_STATE_LABELS = {HostState.ERROR: "in error"}


def _describe_host_counts(
    shown: Sequence[HostRow], read_failures: Sequence[ReadFailure]
) -> Iterator[str]:
    """Yield how many hosts there are, and how many of them have no login, as far as it is known."""
    hosts = format_count(len(shown), "host")
    if shown or not read_failures:
        yield f"at least {hosts}" if read_failures else hosts
    kinds = Counter(row.access for row in shown)
    if are_hosts_unread(read_failures):
        yield "access unknown"
    elif kinds[AccessLevel.PUBLIC] or not read_failures:
        yield f"{kinds[AccessLevel.PUBLIC]:,} public"
    if kinds[AccessLevel.RULES_ONLY]:
        yield f"{kinds[AccessLevel.RULES_ONLY]:,} {AccessLevel.RULES_ONLY}"


def _describe_recent_changes(exposure: ExposureReport, hosts: set[str]) -> Iterator[str]:
    """Yield how many of the hosts changed within a week, and how many others were removed."""
    past = exposure.past
    now = exposure.now
    if past is None or not now or not (past.deployments or past.happenings):
        return
    first = parse_time(now) - LATELY
    recent = [
        happening
        for happening in past.happenings
        if happening.time and parse_time(happening.time) >= first
    ]
    changed = len({happening.host for happening in recent} & hosts)
    removed = len(
        {happening.host for happening in recent if happening.what is What.REMOVED} - hosts
    )
    at_least = "at least " if exposure.cut and parse_time(past.since) > first else ""
    others = format_count(removed, "other host was", "other hosts were")
    end = f", and {at_least}{others} removed" if removed else ""
    yield f"In the last week, {at_least}{changed:,} of the listed hosts changed{end}"
