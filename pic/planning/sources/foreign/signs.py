"""Turns the annotations by which other controllers protect a source into signs. No I/O."""

from collections.abc import Iterator, Mapping

from pic.model.notices import Ref
from pic.model.proxies import Filter, FilterKind
from pic.model.signs import Sign
from pic.planning.sources.foreign import foreign_annotations
from pic.planning.sources.foreign.foreign_annotations import GUESSED, ForeignAnnotation
from pic.planning.sources.foreign.table import AnnotationEffect, Topic
from pic.planning.sources.key_causes import list_facts
lazy from pic.planning.sources.foreign import filters, values

type Annotations = Mapping[str, str | None]

_KIND_BY_TOPIC = {
    **dict.fromkeys(
        (Topic.LOGIN, Topic.BASIC, Topic.SECRET, Topic.MEMBERS, Topic.EMAILS), FilterKind.LOGIN
    ),
    **dict.fromkeys((Topic.ALLOWED, Topic.CERTIFICATE), FilterKind.ADDRESS_LIST),
}
_MIDDLEWARE_KEYS = (foreign_annotations.MIDDLEWARES, foreign_annotations.SERVICE_MIDDLEWARES)


def list_annotation_signs(annotations: Annotations, on: Ref | None = None) -> tuple[Sign, ...]:
    """Return the signs among the annotations of a source, or of the object `on`."""
    return tuple(
        sign
        for found in foreign_annotations.read(annotations)
        if found.effect is AnnotationEffect.PROTECTS
        for sign in _make_signs(found, annotations, on)
    )


def _make_signs(
    found: ForeignAnnotation, annotations: Annotations, on: Ref | None
) -> Iterator[Sign]:
    value = annotations[found.key] or ""
    if found.key.lower() in _MIDDLEWARE_KEYS:
        names = filter(None, map(str.strip, value.split(",")))
        yield from (Sign(found.key, on, middleware=name) for name in names)
        return
    facts = list_facts(str(Sign(found.key, on)), None if on else value)
    yield Sign(found.key, on, filters=(_make_filter(found, value, annotations),), facts=facts)


def _make_filter(found: ForeignAnnotation, value: str, annotations: Annotations) -> Filter:
    """Return what a protecting annotation does under its own controller."""
    row = found.row
    kind = _KIND_BY_TOPIC.get(row.topic, FilterKind.UNKNOWN)
    whole_host = filters.concerns_whole_host(found.controller, row, annotations)
    content = ""
    if row.purpose == GUESSED:
        kind = FilterKind.UNKNOWN
    elif row.topic is Topic.SNIPPET:
        summary = values.summarise_value(found.controller, row, value)
        kind = FilterKind.LOGIN if summary.is_total else kind
        whole_host, content = whole_host or summary.escapes, summary.check
    elif row.topic is Topic.PLUGINS and not row.retired:
        content = values.hash_value(value)
    is_partial = values.has_open_rules(row, value)
    return Filter(kind, row.key, content=content, whole_host=whole_host, is_partial=is_partial)


def has_topic(sign: Sign, *topics: Topic) -> bool:
    """Say whether a sign is an annotation about one of some topics."""
    match = foreign_annotations.find_row(sign.key)
    return match is not None and match[1].topic in topics
