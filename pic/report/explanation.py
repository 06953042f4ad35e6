"""Prints the explanation of a host, the whole way from its Ingress to the operator."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence

from pic.core import wording
from pic.core.remedies import Approve
from pic.core.text import visible
from pic.model import serialise
from pic.model.names import SERVICE
from pic.model.notices import Ending, Source
from pic.model.plan import Resource
from pic.model.policy import UNKNOWN
from pic.model.register import HostEntry
from pic.model.serialise import Json, held_json, notice, spec
from pic.planning.explain.explanation import (
    CREATED,
    Change,
    Claimant,
    Explanation,
    Fact,
    PathFact,
    RecordFact,
)
from pic.planning.explain.past import REASONS
from pic.report import accounts, ingress_words, tables
from pic.report.advice.reasons import advice_on
from pic.report.entrance import Ways
from pic.report.text import notice_line

VERSION = 1
_WIDTH = 12
WHO = "who gets in"
# A message names a path with its place in the Ingress. A list of all paths needs no places.
_WRITTEN = re.compile(r"path (.*?)(?: \(spec\.\S+\))?", re.DOTALL)
Entry = tuple[str, str]


def remedy(explained: Explanation | Source) -> str:
    """Return what would change what stopped something; empty if pic does not know."""
    return advice_on(explained.stop.reason).remedy if explained.stop.reason else ""


def render_source(source: Source, absent: Mapping[str, str] = accounts.ALL_LIVE) -> str:
    """Return what became of an Ingress, in a few lines; `absent` is as in `accounts.line`."""
    headline = f"{source.about.title} is {accounts.state_of(source, absent)}"
    return visible_lines([headline, *_lines(_of_source(source, absent))])


def render(explained: Explanation, operator: Sequence[str] = ()) -> str:
    """Return the explanation of a host as text.

    Args:
        explained: The explanation.
        operator: What the operator says about the object.
    """
    return visible_lines([_headline(explained), *_lines(entries(explained, operator))])


def visible_lines(lines: Sequence[str]) -> str:
    """Return lines without characters that could control a terminal or start another line."""
    return "\n".join(visible(line).rstrip() for line in lines)


def entries(explained: Explanation, operator: Sequence[str] = ()) -> Iterator[Entry]:
    """Yield the explanation of a host: what each entry is about, and what it says.

    Args:
        explained: The explanation.
        operator: What the operator says about the object.
    """
    if ways := Ways.of(explained):
        yield WHO, ways.sentence
    yield from _plan(explained)
    yield from _stop(explained)
    for claimant in explained.claimants:
        yield "source", _source(claimant, explained)
        yield from map(_fact, claimant.facts)
    yield from map(_fact, explained.facts)
    way = "port" if explained.port else "path"
    yield from ((way, _path(path)) for path in explained.paths)
    yield from (("record", _record(record)) for record in explained.records)
    yield from _guard(explained)
    yield from _object(explained)
    speaker = "Pangolin" if explained.live and explained.live.published else "operator"
    yield from ((speaker, line) for line in operator)
    if explained.entry:
        yield "since", _since(explained.entry)
    yield from (("notice", notice_line(told)) for told in explained.notices)


def _lines(parts: Iterable[Entry]) -> Iterator[str]:
    for name, text in parts:
        yield f"  {name:<{_WIDTH}} {text}"


def _of_source(source: Source, absent: Mapping[str, str]) -> Iterator[Entry]:
    if source.origin:
        yield "file", source.origin
    if source.ending is Ending.IGNORED:
        yield from _stop(source)
    for at, fate in enumerate(source.hosts):
        yield "" if at else "host", f"{fate.host or '(no host)'} {accounts.state(fate, absent)}"


def _headline(explained: Explanation) -> str:
    """Say what is live. What a deployment would make of it follows as an entry."""
    host, ending, resource = explained.host, explained.ending, explained.resource
    if not explained.observed and ending is Ending.EXPOSED:
        return f"{host} would be exposed{f': {resource.policy.label}' if resource else ''}"
    word = accounts.KEPT if explained.is_kept else ending
    if now := _live_access(explained):
        return f"{host} is {word if ending is Ending.HELD else Ending.EXPOSED}: {now}"
    if ending is Ending.EXPOSED:
        return f"{host} {_without_object(explained)}"
    return f"{host} is {word or _unasked(explained)}"


def _unasked(explained: Explanation) -> str:
    """Say that no Ingress asks for a host, as far as this stack reads the cluster."""
    if not explained.namespaces:
        return "not requested by any Ingress"
    entry = explained.entry
    if entry and entry.namespace not in explained.namespaces:
        return (
            f"not part of this stack, because {wording.setting('namespaces')} does not list"
            f" {entry.namespace}"
        )
    return f"not requested by any Ingress in {wording.setting('namespaces')}"


def _without_object(explained: Explanation) -> str:
    if explained.is_unknown:
        return "may or may not have a DNS record, because pic has not read Pi-hole"
    if not explained.resource and any(it.change != CREATED for it in explained.records):
        return "has a local DNS record"
    if not explained.failure:
        return "is not exposed yet"
    return (
        "is not exposed, because its deployment failed"
        if explained.resource
        else "has no DNS record"
    )


def _live_access(explained: Explanation) -> str:
    """Return who can open a host now; empty without a live object."""
    live = explained.live
    if live is None or live.is_bare or explained.change == CREATED:
        return ""
    return UNKNOWN if live.unread else live.policy.label


def access_after(explained: Explanation, resource: Resource) -> str:
    """Return who can open a host after a deployment, which leaves what others have set."""
    live = explained.live
    is_unchanged = live and live.published and not explained.change.word
    return (live if live and is_unchanged else resource).policy.label


def _plan(explained: Explanation) -> Iterator[Entry]:
    if explained.failure:
        yield "failed", " ".join(explained.failure.split())
    now, resource = _live_access(explained), explained.resource
    if resource is None and now:
        yield "plan", explained.change.text or "pic does not expose this host"
    elif resource and explained.observed and explained.change.word:
        after = access_after(explained, resource)
        if after != now:
            yield "plan", f"the next deployment sets the access to {after}"


def _stop(explained: Explanation | Source) -> Iterator[Entry]:
    stop = explained.stop
    if stop.message:
        reason = f"{stop.reason}: " if stop.reason else ""
        yield "stopped by", f"{reason}{stop.message}"
    if text := remedy(explained):
        yield "fix", text


def _source(claimant: Claimant, explained: Explanation) -> str:
    source, fate = claimant.source, claimant.fate
    origin = f" ({source.origin})" if source.origin else ""
    word = accounts.state(fate, accounts.ALL_LIVE)
    outcome = "" if fate.ending is explained.ending else f": {word}, {fate.stop.message}"
    noun = "port" if source.about.kind == SERVICE else "rule"
    return f"{source.about.title}{origin}, {noun} {claimant.rule}{outcome}"


def _fact(fact: Fact) -> Entry:
    return fact.name, f"{fact.value} ({fact.origin})"


def _path(path: PathFact) -> str:
    if path.problem:
        return f"{path.problem} ({path.ingress.title})"
    scheme = f" (scheme: {path.scheme_origin})" if path.scheme_origin else ""
    found = _WRITTEN.fullmatch(path.written)
    return f"{found[1] if found else path.written} → {path.backend}{scheme}"


def _change(change: Change) -> str:
    """Return what a deployment does to a host, in the words of its Ingress."""
    names = dict.fromkeys(map(ingress_words.name_of, change.fields))
    return f"the next deployment changes {', '.join(names)}" if names else change.text


def _record(record: RecordFact) -> str:
    state = "stays as it is" if record.held else record.change.text or "as planned"
    return f"{record.family} {record.ip}, {state}"


def _guard(explained: Explanation) -> Iterator[Entry]:
    for held in explained.held:
        approval = f"To approve the change, {wording.step(Approve(held.digest))}"
        yield "guard", f"{held.reason} (held as {held.verdict}). {approval}"
    if explained.judged and explained.resource and not explained.held:
        yield "guard", "no change is held"


def _object(explained: Explanation) -> Iterator[Entry]:
    live, change = explained.live, _change(explained.change)
    if live and live.published:
        yield "resource", f"exists in Pangolin, {f'and {change}' if change else 'as planned'}"
    elif live:
        yield "object", f"{tables.place(live)}, {change or 'as planned'}"
    elif explained.resource and explained.is_direct:
        yield "resource", f"is not in Pangolin yet: {change}"
    elif resource := explained.resource:
        yield "object", f"{tables.place(resource)} is not live: {change}"


def _since(entry: HostEntry) -> str:
    if entry.gone:
        why = f", because {REASONS[entry.gone_by]}" if entry.gone_by else ""
        return f"removed at {entry.gone}{why}. The host belonged to namespace {entry.namespace}"
    return f"{entry.since or 'an unknown time'}, according to the register"


def as_json(explained: Explanation, operator: Mapping[str, object] | None = None) -> Json:
    """Return the explanation of a host as JSON."""
    live, resource, entry = explained.live, explained.resource, explained.entry
    planned = resource.policy.label if resource else None
    ways = Ways.of(explained)
    return {
        "host": explained.host,
        "ending": explained.ending,
        "stoppedBy": _json_stop(explained),
        "access": (_live_access(explained) or None) if explained.observed else planned,
        "plannedAccess": planned,
        **({"whoGetsIn": ways.as_json()} if ways else {}),
        "failure": explained.failure or None,
        "sources": [
            {
                **serialise.source(claimant.source.about),
                "file": claimant.source.origin or None,
                "rule": claimant.rule,
                "ending": claimant.fate.ending,
                "reason": claimant.fate.stop.reason or None,
                "message": claimant.fate.stop.message or None,
                "settings": list(map(_json_fact, claimant.facts)),
            }
            for claimant in explained.claimants
        ],
        "settings": list(map(_json_fact, explained.facts)),
        "paths": list(map(_json_path, explained.paths)),
        "records": list(map(_json_record, explained.records)),
        "held": [held_json(held) for held in explained.held],
        "planned": {**_key(resource.key), "spec": spec(resource.spec)} if resource else None,
        "live": {**_key(live.key), "change": explained.change.text or None} if live else None,
        "operator": operator,
        "register": {
            "namespace": entry.namespace,
            "since": entry.since or None,
            "gone": entry.gone or None,
            "goneBy": entry.gone_by,
        }
        if entry
        else None,
        "notices": [notice(told) for told in explained.notices],
    }


def _json_stop(explained: Explanation | Source) -> Json | None:
    stop = explained.stop
    if not (stop.reason or stop.message):
        return None
    return {
        "reason": stop.reason or None,
        "message": stop.message,
        "remedy": remedy(explained) or None,
    }


def _json_fact(fact: Fact) -> Json:
    return {"name": fact.name, "value": fact.value, "origin": fact.origin}


def _json_path(path: PathFact) -> Json:
    return {
        "path": path.written or None,
        "ingress": path.ingress.short,
        "backend": path.backend or None,
        "schemeOrigin": path.scheme_origin or None,
        "problem": path.problem or None,
    }


def _json_record(record: RecordFact) -> Json:
    return {
        "type": record.family.value,
        "ip": record.ip,
        "held": record.held,
        "change": record.change.text or None,
    }


def _key(key: tuple[str, str]) -> Json:
    return dict(zip(("namespace", "name"), key, strict=True))


def document(hosts: Sequence[Json], source: Source | None) -> Json:
    """Return the JSON of all hosts that a user asks about, with the Ingress if it is about one."""
    about = None
    if source:
        about = {
            **serialise.source(source.about),
            "file": source.origin or None,
            "ending": source.ending,
            "stoppedBy": _json_stop(source),
        }
    return {"version": VERSION, "ingress": about, "hosts": list(hosts)}
