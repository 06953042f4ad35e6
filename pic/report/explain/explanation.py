"""Prints the explanation of a host, the whole way from its Ingress to the operator."""

from collections.abc import Iterable, Iterator, Mapping, Sequence

from pic.core import wording
from pic.core.remedies import Deploy
from pic.core.text import make_visible
from pic.model import serialise
from pic.model.access_control.policy import UNKNOWN
from pic.model.backends import Backend
from pic.model.host_kinds import HostKind
from pic.model.knowledge import Basis
from pic.model.names import DNS_REGISTER, SERVICE
from pic.model.notices import Ending, Notice, Reason, SourceAccount
from pic.model.problems import HostProblem, Link, Risk, State
from pic.model.proxies import FilterKind
from pic.model.register import HostEntry
from pic.model.resources import LiveResource, Resource
from pic.model.serialise import Json, dump_held, dump_key, dump_notice, dump_spec
from pic.planning.explain import readings
from pic.planning.explain.explanation import DEFAULT, Claimant, Explanation, Fact, PathFact
from pic.planning.explain.host_index import CREATED, RecordFact
from pic.planning.explain.past import LEFT, REASONS
from pic.planning.explain.steps import LinkResult, find_failure_cause, is_block, is_down, is_shown
from pic.planning.host_views import (
    HostState,
)
from pic.planning.sources import paths
from pic.report.advice.reasons import find_advice
from pic.report.explain import chain
from pic.report.explain.access_summary import AccessMethods
from pic.report.explain.chain import Entry
from pic.report.layout import groups
from pic.report.plans import accounts, ingress_words, tables
from pic.report.plans.text import format_notice_line

VERSION = 1
_WIDTH = 12
WHO = "who gets in"
# The text names these only where someone has set them. JSON has all.
_RARE = frozenset({"block-access", "path-regex"})


def find_remedy(explained: Explanation | SourceAccount) -> str:
    """Return the remedy for a stopped host or source; empty if pic knows none."""
    return find_advice(explained.stop.reason).remedy if explained.stop.reason else ""


def render_source(source: SourceAccount, absent: Mapping[str, str] = accounts.ALL_LIVE) -> str:
    """Return the outcome of an Ingress; `absent` labels the planned hosts that are not live."""
    headline = f"{source.about.title} is {accounts.describe_source_state(source, absent)}"
    return _render_entries(headline, _list_source_entries(source, absent))


def render(explained: Explanation, steps: Sequence[LinkResult] = ()) -> str:
    """Return the explanation of a host as text, with the steps of a request to it."""
    headline = _format_headline(explained, steps) + _describe_risk(steps)
    return _render_entries(headline, list_entries(explained, steps))


def _describe_risk(steps: Sequence[LinkResult]) -> str:
    """Return the end of the headline if another cause would hide a gap in the protection."""
    gaps = [step for step in steps if isinstance(step, HostProblem) and step.risk]
    if not gaps or find_failure_cause(steps) in gaps:
        return ""
    if any(gap.risk is Risk.NOT_IN_FORCE for gap in gaps):
        return ", and its protection is not in force"
    return ", and pic cannot verify its protection"


def _render_entries(headline: str, parts: Iterable[Entry]) -> str:
    return join_visible_lines([headline, *(f"  {name:<{_WIDTH}} {text}" for name, text in parts)])


def join_visible_lines(lines: Sequence[str]) -> str:
    """Return lines without characters that could control a terminal or start another line."""
    return "\n".join(make_visible(line).rstrip() for line in lines)


def list_entries(explained: Explanation, steps: Sequence[LinkResult] = ()) -> Iterator[Entry]:
    """Yield the explanation of a host as pairs of a label and a text."""
    yield from chain.describe_cause(steps)
    if summary := AccessMethods.of(explained):
        yield WHO, summary.sentence
    yield from _list_plan_entries(explained, steps)
    yield from chain.describe_links(steps)
    yield from _list_path_entries(explained, steps)
    yield from (("record", _describe_record(record)) for record in explained.records)
    if explained.unserved_dns_sources:
        yield "record", _describe_unmanaged_record(explained)
    for claimant in explained.claimants:
        yield "source", _describe_claimant(claimant, explained)
        yield from (_make_fact_entry(fact, explained.kind) for fact in claimant.facts)
    for fact in explained.facts:
        if fact.origin != DEFAULT or fact.name not in _RARE:
            yield _make_fact_entry(fact, explained.kind)
    if explained.kind.object_kind and (shown := explained.live or explained.resource):
        yield "object", f"{explained.kind.object_kind} {'/'.join(shown.key)}"
    # The register calls a host removed that has left pic, and is still in Pangolin.
    if explained.entry and not explained.is_foreign:
        yield "since", _describe_lifetime(explained.entry)
    yield from (
        ("notice", format_notice_line(other)) for other in _select_other_notices(explained, steps)
    )


def _select_other_notices(explained: Explanation, steps: Sequence[LinkResult]) -> Iterator[Notice]:
    """Yield the notices that no other entry repeats."""
    has_logins = (
        explained.virtual_host and explained.virtual_host.logins and AccessMethods.of(explained)
    )
    for told in groups.omit_hold_notices(explained.held, explained.notices):
        if told.stop.cause == explained.stop.cause or is_shown(told.stop, steps):
            continue
        if told.reason is Reason.UNKNOWN_FILTER and steps and _only_lacks_filters(explained):
            continue  # an approval would not bring the Middleware back
        if not (told.reason is Reason.CONTROLLER_LOGIN and has_logins):
            yield told


def _only_lacks_filters(explained: Explanation) -> bool:
    """Say whether each filter that pic does not know is a Middleware that does not exist."""
    virtual_host = explained.virtual_host
    if virtual_host is None or not virtual_host.missing_middlewares:
        return False
    unknown = (
        *virtual_host.select_filters(FilterKind.UNKNOWN),
        *virtual_host.select_filters(FilterKind.UNLISTED),
    )
    return all(check.filter.name in virtual_host.missing_middlewares.values() for check in unknown)


def _list_source_entries(source: SourceAccount, absent: Mapping[str, str]) -> Iterator[Entry]:
    if source.origin:
        yield "file", source.origin
    if source.ending is Ending.IGNORED:
        yield from _list_stop_entries(source)
    for at, outcome in enumerate(source.hosts):
        yield (
            "" if at else "host",
            f"{outcome.host or '(no host)'} {accounts.describe_host_state(outcome, absent)}",
        )


def _format_headline(explained: Explanation, steps: Sequence[LinkResult]) -> str:
    """Describe the live state of a host. Its planned change follows as an entry."""
    host = explained.host
    ending = explained.ending
    resource = explained.resource
    if explained.is_pangolin_unread:
        return f"{host} may or may not be exposed"
    if not explained.observed and ending is Ending.EXPOSED:
        return f"{host} would be exposed{f': {resource.policy.label}' if resource else ''}"
    if fault := _describe_fault(explained, steps):
        return f"{host} is {fault}"
    label: str | None = explained.view.planned or ending
    if now := _describe_live_access(explained):
        state = "is kept" if explained.is_kept else "has a held change"
        text = f"{state} (access now: {now})" if ending is Ending.HELD else f"is exposed: {now}"
        return f"{host} {text}"
    if ending is Ending.EXPOSED:
        return f"{host} {_describe_host_without_object(explained)}"
    # A refused host has the conflict as its cause.
    if explained.is_foreign and ending is not Ending.REFUSED:
        label = f"in Pangolin, but pic does not manage it. See {wording.format_command('import')}"
    return f"{host} is {label or _describe_unrequested_host(explained)}"


def _describe_fault(explained: Explanation, steps: Sequence[LinkResult]) -> str:
    """Return the state of a live host with a broken link; empty for any other host."""
    live = explained.live
    # A host whose protection is not in force still answers.
    is_broken = any(
        step.state is State.BROKEN and step.link is not Link.PROTECTION for step in steps
    )
    if any(map(is_block, steps)):
        return f"down (access: {_describe_live_access(explained)})"
    if live is None or explained.change == CREATED or not is_broken:
        return ""
    if live.is_bare or not live.policy.enabled:
        return "down"
    state = "down" if is_down(steps) else "broken"
    return f"{state} (access: {_describe_live_access(explained)})"


def _describe_unrequested_host(explained: Explanation) -> str:
    """Say that no Ingress asks for a host, as far as this stack reads the cluster."""
    if explained.unserved_dns_sources:
        return "requested only as a DNS record"
    if not explained.namespaces:
        return "not requested by any Ingress"
    entry = explained.entry
    if entry and entry.namespace not in explained.namespaces:
        return (
            f"not part of this stack, because {wording.name_setting('namespaces')} does not list"
            f" {entry.namespace}"
        )
    return f"not requested by any Ingress in {wording.name_setting('namespaces')}"


def _describe_host_without_object(explained: Explanation) -> str:
    if explained.is_unknown:
        return "may or may not have a DNS record, because pic has not read Pi-hole"
    if not explained.resource and explained.view.presence is HostState.LIVE:
        return "has a local DNS record"
    if not explained.resource and (
        explained.failure or any(record.error for record in explained.records)
    ):
        return "has no DNS record"
    if explained.failure:
        return "is not exposed, because its deployment failed"
    was_deployed = explained.entry and not explained.entry.gone
    return "is not exposed" if was_deployed else "is not exposed yet"


def _describe_live_access(explained: Explanation) -> str:
    """Return who can open a host now; empty without a live object."""
    live = explained.live
    if live is None or live.is_bare or explained.change == CREATED:
        return ""
    return UNKNOWN if live.access.why else live.policy.label


def describe_planned_access(explained: Explanation, resource: Resource) -> str:
    """Return the access of a host after a deployment, which keeps the settings of others."""
    live = explained.live
    is_unchanged = live and live.is_observed and not explained.change.action
    return (live if live and is_unchanged else resource).policy.label


def _list_plan_entries(explained: Explanation, steps: Sequence[LinkResult]) -> Iterator[Entry]:
    """Yield the failure, planned change, holds and stop of a host, unless a step shows them."""
    if explained.failure and not steps and not any(record.error for record in explained.records):
        yield "failed", " ".join(explained.failure.split())
    if text := _describe_next_deployment(explained, steps):
        yield "plan", text
    if explained.is_kept and explained.live:
        yield "kept", "pic gives it no new backend until the problem is solved"
    for held in explained.held:
        if not is_shown(held.stop, steps):
            yield "held", f"{held.reason} ({held.verdict}). {explained.describe_approval(held)}"
    stop = explained.stop
    is_hold = any(held.stop == stop for held in explained.held)
    is_step = bool(stop.reason) and any(step.reason == stop.reason for step in steps)
    if not (is_hold or is_step or is_shown(stop, steps)):
        yield from _list_stop_entries(explained)


def _describe_next_deployment(explained: Explanation, steps: Sequence[LinkResult]) -> str:
    now = _describe_live_access(explained)
    resource = explained.resource
    if resource is None:
        return explained.change.text or ("pic does not expose this host" if now else "")
    if not (explained.observed and explained.change.action):
        return ""
    run = "the next deployment"
    if any(isinstance(step, HostProblem) and step.remedy == Deploy("--full") for step in steps):
        run = "a full deployment"
    # The changed fields are named as in the Ingress.
    names = dict.fromkeys(
        ingress_words.format_field_name(path, explained.kind) for path in explained.change.fields
    )
    text = f"{run} changes {', '.join(names)}" if names else explained.change.text
    after = describe_planned_access(explained, resource)
    return text if after == now else f"{text}, and sets the access to {after}"


def _list_stop_entries(explained: Explanation | SourceAccount) -> Iterator[Entry]:
    stop = explained.stop
    if stop.message:
        reason = f"{stop.name}: " if stop.reason else ""
        yield "stopped by", f"{reason}{stop.message}"
    if text := find_remedy(explained):
        yield "fix", text


def _describe_claimant(claimant: Claimant, explained: Explanation) -> str:
    source = claimant.source
    host_outcome = claimant.outcome
    origin = f" ({source.origin})" if source.origin else ""
    state = accounts.describe_host_state(host_outcome, accounts.ALL_LIVE)
    outcome = (
        "" if host_outcome.ending is explained.ending else f": {state}, {host_outcome.stop.message}"
    )
    noun = "port" if source.about.kind == SERVICE else "rule"
    return f"{source.about.title}{origin}, {noun} {claimant.rule}{outcome}"


def _make_fact_entry(fact: Fact, kind: HostKind) -> Entry:
    label = kind.tunnel if fact.name == "tunnel" else fact.name
    return label, f"{fact.value} ({fact.origin})"


def _list_path_entries(explained: Explanation, steps: Sequence[LinkResult]) -> Iterator[Entry]:
    """Yield the paths that are in force, and the requested paths where they differ."""
    name = "port" if explained.port else "path"
    asked = [path.backend for path in explained.paths if path.backend]
    in_force = [
        _format_route(backend, explained) for backend in _get_live_backends(explained.live) or ()
    ]
    # For Pangolin itself, pic respells some paths.
    forms = [
        {_format_route(backend, explained) for backend in form}
        for form in (asked, paths.with_servable_paths(asked))
    ]
    if explained.live and set(in_force) not in forms:
        yield from ((name, f"{route} (in force)") for route in dict.fromkeys(in_force))
        name = f"{name} wanted"
    for path in explained.paths:
        if path.backend is None:
            # A host with steps has this problem among them, or as a notice.
            if not steps:
                yield name, f"{path.problem} ({path.ingress.title})"
        elif path.scheme_origin in ("", DEFAULT):
            yield name, _format_route(path.backend, explained)
        else:
            yield name, f"{_format_route(path.backend, explained)} (scheme: {path.scheme_origin})"


def _get_live_backends(live: LiveResource | None) -> Sequence[Backend] | None:
    """Return the backends of a live host; None if pic has not read them."""
    return live.spec.targets if live and live.routing.is_read else None


def _format_route(backend: Backend, explained: Explanation) -> str:
    return (
        f"{explained.host if explained.port else ingress_words.format_path(backend)}"
        f" → {tables.format_url(backend)}"
    )


def _describe_record(record: RecordFact) -> str:
    state = "stays as it is" if record.stays else record.change.text or "as planned"
    return f"{record.family} {record.ip}, {record.error or state}"


def _describe_unmanaged_record(explained: Explanation) -> str:
    sources = groups.format_first_names([source.title for source in explained.unserved_dns_sources])
    return (
        f"{DNS_REGISTER} of {sources} asks for a DNS record, but this stack does not manage"
        f" Pi-hole. Unless another stack does, add pihole to {wording.name_setting('targets')}"
    )


def _describe_lifetime(entry: HostEntry) -> str:
    if entry.gone:
        why = f", because {REASONS[entry.gone_by]}" if entry.gone_by else ""
        end = f"removed at {entry.gone}{why}"
        if entry.has_left:
            end = f"not managed since {entry.gone}, when {LEFT}"
        return f"{end}. The host belonged to namespace {entry.namespace}"
    return f"{entry.since or 'an unknown time'}, according to the register"


def as_json(
    explained: Explanation,
    operator: Mapping[str, object] | None = None,
    steps: Sequence[LinkResult] = (),
) -> Json:
    """Return the explanation of a host as JSON."""
    live = explained.live
    resource = explained.resource
    entry = explained.entry
    planned = resource.policy.label if resource else None
    summary = AccessMethods.of(explained)
    return {
        "host": explained.host,
        "ending": explained.ending,
        "stoppedBy": _serialise_stop(explained),
        **chain.as_json(steps),
        "access": (_describe_live_access(explained) or None) if explained.observed else planned,
        "plannedAccess": planned,
        **({"whoGetsIn": summary.as_json()} if summary else {}),
        "failure": explained.failure or None,
        "sources": [
            {
                **serialise.dump_source(claimant.source.about),
                "file": claimant.source.origin or None,
                "rule": claimant.rule,
                **accounts.serialise_ending(claimant.outcome),
                "settings": list(map(_serialise_fact, claimant.facts)),
            }
            for claimant in explained.claimants
        ],
        "settings": list(map(_serialise_fact, explained.facts)),
        "paths": list(map(_serialise_path, explained.paths)),
        "pathsInForce": _serialise_live_paths(live),
        "knowledge": _serialise_knowledge(live, explained.now)
        if live and live.is_observed
        else None,
        "records": list(map(_serialise_record, explained.records)),
        "recordProblem": _describe_unmanaged_record(explained)
        if explained.unserved_dns_sources
        else None,
        "held": [dump_held(held) for held in explained.held],
        "planned": {**dump_key(resource.key), "spec": dump_spec(resource.spec)}
        if resource
        else None,
        "live": {**dump_key(live.key), "change": explained.change.text or None} if live else None,
        "operator": operator,
        "register": {
            "namespace": entry.namespace,
            "since": entry.since or None,
            "gone": entry.gone or None,
            "goneBy": entry.gone_by,
        }
        if entry
        else None,
        "notices": [dump_notice(told) for told in explained.notices],
    }


def _serialise_stop(explained: Explanation | SourceAccount) -> Json | None:
    stop = explained.stop
    if not (stop.reason or stop.message):
        return None
    return {
        "reason": stop.reason or None,
        "message": stop.message,
        "remedy": find_remedy(explained) or None,
    }


def _serialise_fact(fact: Fact) -> Json:
    return {"name": fact.name, "value": fact.value, "origin": fact.origin}


def _serialise_path(path: PathFact) -> Json:
    return {
        "path": path.written or None,
        "ingress": path.ingress.short,
        "backend": tables.format_url(path.backend) if path.backend else None,
        "schemeOrigin": path.scheme_origin or None,
        "problem": path.problem or None,
    }


def _serialise_live_paths(live: LiveResource | None) -> list[Json] | None:
    backends = _get_live_backends(live)
    if live is None or backends is None:
        return None
    return [
        {
            "path": None if live.port else ingress_words.format_path(backend),
            "backend": tables.format_url(backend),
        }
        for backend in backends
    ]


def _serialise_knowledge(live: LiveResource, now: str) -> list[Json]:
    """Return how pic knows the parts of a host. Parts that it knows alike share one entry."""
    alike = {live.routing: ["paths"]}
    for part, knowledge in readings.map_access_knowledge(live).items():
        alike.setdefault(knowledge, []).append(part.value)
    entries: list[Json] = []
    for shared_knowledge, parts in alike.items():
        at = shared_knowledge.at or (now if shared_knowledge.basis is Basis.READ else "")
        entries.append(
            {
                "parts": parts,
                "basis": shared_knowledge.basis.value,
                "at": at or None,
                "why": shared_knowledge.why or None,
            }
        )
    return entries


def _serialise_record(record: RecordFact) -> Json:
    return {
        "type": record.family.value,
        "ip": record.ip,
        "held": record.stays,
        "error": record.error or None,
        "change": record.change.text or None,
    }


def build_document(hosts: Sequence[Json], source: SourceAccount | None) -> Json:
    """Return the JSON of all hosts that a user asks about, with the Ingress if it is about one."""
    about = None
    if source:
        about = {
            **serialise.dump_source(source.about),
            "file": source.origin or None,
            "ending": source.ending,
            "stoppedBy": _serialise_stop(source),
        }
    return {"version": VERSION, "ingress": about, "hosts": list(hosts)}
