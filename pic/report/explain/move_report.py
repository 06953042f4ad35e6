"""Prints the effects of moving another controller's Ingresses to pic, as text and as Markdown."""

from collections import Counter
from collections.abc import Iterator, Sequence

from pic.core import wording
from pic.core.text import format_count, make_visible
from pic.model.ingress import IngressPath
from pic.model.names import HTTP_ROUTE, INGRESS, SERVICE
from pic.planning.explain.moving import Migration, Moves, is_pattern
from pic.planning.sources.annotations import PREFIX
from pic.planning.sources.foreign.foreign_annotations import ForeignAnnotation
from pic.planning.sources.foreign.table import AnnotationEffect
from pic.planning.sources.paths import describe_path
from pic.report.layout.markup import format_code

_KINDS = (INGRESS, HTTP_ROUTE, SERVICE)
_UNCHANGED = {INGRESS: "nothing but its class changes"}
_NOTHING_LOST = "nothing in its annotations is lost"
_LABELS = {
    AnnotationEffect.PROTECTS: "this protection is lost",
    AnnotationEffect.LOST: "no effect with pic",
    AnnotationEffect.NONE: "nothing to do",
}


def render_text(moves: Moves) -> str:
    """Return the moves as plain text, one paragraph for each Ingress, and a summary."""
    return "\n\n".join([*map(_format_paragraph, moves.moves), "\n".join(_summarise_moves(moves))])


def render_markdown(moves: Moves) -> str:
    """Return the moves as Markdown. Texts that users choose are printed as code."""
    summary = (f"- {line}" for line in _summarise_moves(moves))
    lines = [f"### Moving from {moves.controller.title}", "", *summary]
    for move in moves.moves:
        kind = "" if move.kind == INGRESS else f"{move.kind} "
        lines += [
            "",
            f"#### {kind}{format_code(f'{move.namespace}/{move.name}')}",
            "",
            *_format_bullets(move),
        ]
    return "\n".join([*lines, ""])


def _format_paragraph(move: Migration) -> str:
    hosts = ", ".join(move.hosts) or "no hosts"
    of_class = f" (class {move.class_name or 'none'})" if move.kind == INGRESS else ""
    head = f"{move.kind} {move.namespace}/{move.name}{of_class}: {hosts}"
    return "\n".join(make_visible(line) for line in (head, *_format_text_lines(move)))


def _format_text_lines(move: Migration) -> Iterator[str]:
    if move.exposes:
        yield "  ! its hosts would become public"
    for found in move.found:
        sign = "!" if _is_protection(found) else "-"
        yield f"  {sign} {found.key}{_format_purpose(found)}"
        yield f"      {_describe_effect(move, found)}"
    for pattern in move.patterns:
        yield f"  - {describe_path(pattern)} {_format_pattern_advice(pattern)}"
    for doubt in move.doubts:
        yield f"  ! {doubt}"
    if not (move.found or move.patterns or move.doubts):
        yield f"  {_UNCHANGED.get(move.kind, _NOTHING_LOST)}"


def _format_purpose(found: ForeignAnnotation) -> str:
    return f" ({found.row.purpose})" if found.row.purpose else ""


def _format_pattern_advice(pattern: IngressPath) -> str:
    # Kong marks a regular expression with /~.
    mark = ", and leave out /~" if pattern.path.startswith("/~") else ""
    return (
        "looks like a regular expression, but pic matches it as plain text."
        f' Set {PREFIX}path-regex: "true"{mark}'
    )


def _describe_effect(move: Migration, found: ForeignAnnotation) -> str:
    if _is_protection(found) and move.safeguard:
        is_unexposed = move.kind == SERVICE and not move.hosts
        return (
            f"{move.safeguard}: {move.describe_replacement(found)}"
            if is_unexposed
            else move.safeguard
        )
    if found.effect is AnnotationEffect.NONE and found.row.effect is not AnnotationEffect.NONE:
        return "nothing to do, because this value has no effect"
    return f"{_LABELS[found.effect]}: {move.describe_replacement(found)}"


def _format_bullets(move: Migration) -> Iterator[str]:
    of_class = f", class: {format_code(move.class_name)}" if move.kind == INGRESS else ""
    yield f"Hosts: {format_code(', '.join(move.hosts))}{of_class}"
    yield ""
    if move.exposes:
        yield "- **Its hosts would become public.**"
    for found in move.found:
        yield f"- {format_code(found.key)}{_format_purpose(found)}: {_describe_effect(move, found)}"
    for pattern in move.patterns:
        yield f"- {format_code(describe_path(pattern))} {_format_pattern_advice(pattern)}"
    for doubt in move.doubts:
        yield f"- {format_code(doubt)}"
    if not (move.found or move.patterns or move.doubts):
        yield f"- {_UNCHANGED.get(move.kind, _NOTHING_LOST).capitalize()}."


def _summarise_moves(moves: Moves) -> Iterator[str]:
    controller = moves.controller
    kinds = {move.kind for move in moves.moves}
    exposed = [move for move in moves.moves if move.exposes]
    losing = [
        move
        for move in moves.moves
        if any(annotation.effect is AnnotationEffect.LOST for annotation in move.found)
    ]
    count = _format_kind_counts(moves.moves) or format_count(0, controller.kinds[0])
    yield f"Found {count} of {controller.title}, and {moves.others} of other controllers"
    if exposed:
        tools = {
            annotation.controller
            for move in exposed
            for annotation in move.found
            if _is_protection(annotation)
        }
        tool = controller.title if tools == {controller} else "another tool"
        yield f"{_format_kind_counts(exposed)} would make hosts public that {tool} protects"
    if losing:
        yield f"{_format_kind_counts(losing)} with annotations that have no effect with pic"
    matching = "a class that matches " if is_pattern(moves.own_class) else ""
    steps = {
        INGRESS: f"set spec.ingressClassName to {matching}{moves.own_class}",
        HTTP_ROUTE: (
            f"list httproute in {wording.name_setting('sources')} and the Gateways of the routes in"
            f" {wording.name_setting('gateways')}, which exposes every route of those Gateways"
        ),
    }
    how = ", and ".join(step for kind, step in steps.items() if kind in kinds)
    if how:
        yield f"To move them, {how}."
    if kinds:
        yield f"The annotations of {controller.title} are documented at {controller.source}"


def _is_protection(found: ForeignAnnotation) -> bool:
    return found.effect is AnnotationEffect.PROTECTS


def _format_kind_counts(moves: Sequence[Migration]) -> str:
    counts = Counter(move.kind for move in moves)
    return " and ".join(format_count(counts[kind], kind) for kind in _KINDS if counts[kind])
