"""Describes the notices and the held changes of a plan as lines of a log. No I/O."""

import logging
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from pic.core.remedies import Approve
from pic.core.wording import Renderer
from pic.model.ingress import Ingress
from pic.model.notices import Held, Level, Notice, Reason, Ref, format_approval_digests

# An annotation may contain 256 KiB. A log line shows this many characters of its value.
MAX_VALUE = 80

type Values = Mapping[tuple[Ref, str], str]
"""The values of annotations, by object and key."""


@dataclass(frozen=True, slots=True)
class LogLine:
    """One line of the log.

    Attributes:
        level: A level of the module `logging`, such as `logging.INFO`.
        fields: The fields in their order.
    """

    level: int
    message: str
    fields: Mapping[str, str] = frozendict()


def collect_invalid_values(notices: Iterable[Notice], ingresses: Iterable[Ingress]) -> Values:
    """Return the value of each annotation that a notice names, shortened for a log line."""
    annotations = {ingress.key: ingress.annotations for ingress in ingresses}
    return {
        (notice.about, notice.annotation): (annotations[notice.about.key][notice.annotation] or "")[
            :MAX_VALUE
        ]
        for notice in notices
        if notice.annotation in annotations.get(notice.about.key, {})
    }


def build_lines(
    notices: Iterable[Notice], held: Sequence[Held], values: Values, renderer: Renderer
) -> Iterator[LogLine]:
    """Yield a log line for each notice, and for each held change with how to approve it.

    The notice of a held change gets no line of its own. Its fields go into the change's line.
    """
    held_fields: dict[str, Mapping[str, str]] = {change.host: {} for change in held}
    for notice in dict.fromkeys(notices):
        line = build_notice_line(notice, values)
        if notice.reason in (Reason.HELD, Reason.LEFT_OUTSIDE) and notice.host in held_fields:
            held_fields[notice.host] = line.fields
        else:
            yield line
    for change in held:
        step = renderer.advise(Approve(change.approval))
        message = f"{change.host} is held ({change.verdict}). To approve the change, {step}"
        fields = {
            **held_fields[change.host],
            "host": change.host,
            "text": change.reason,
            "verdict": change.verdict.value,
            "digest": change.digest,
        }
        yield LogLine(logging.WARNING, message, fields)
    if len(held) > 1 and (digest := format_approval_digests(held)):
        message = (
            f"{len(held):,} changes are held. To approve all, {renderer.advise(Approve(digest))}"
        )
        yield LogLine(logging.WARNING, message, {"digest": digest})


def build_notice_line(notice: Notice, values: Values) -> LogLine:
    """Return the log line of a notice. A few reasons have a fixed message and their own fields.

    `values` has the values of invalid annotations, by object and key.
    """
    subject = str(notice.about)
    if notice.reason is Reason.NO_HOSTS and not notice.is_loss:
        return LogLine(logging.WARNING, "ingress skipped (no hosts)", {"ingress": subject})
    if notice.reason is Reason.PIHOLE_UNREADABLE:
        fields = {"ingress": "", "operation": "list", "error": notice.message}
        return LogLine(logging.ERROR, "pi-hole api error", fields)
    if (value := values.get((notice.about, notice.annotation))) is not None:
        fields = {"ingress": subject, "annotation": notice.annotation, "value": value}
        return LogLine(logging.WARNING, "invalid annotation", {**fields, "error": notice.message})
    level = logging.WARNING if notice.level is Level.WARNING else logging.INFO
    subject_field = "ingress" if notice.about.kind == "Ingress" else "object"
    host = {"host": notice.host} if notice.host else {}
    fields = {"reason": notice.reason.value, subject_field: subject, **host, "text": notice.message}
    if notice.about.sources:
        fields["ingress"] = ",".join(source.short for source in notice.about.sources)
    return LogLine(level, "notice", fields)
