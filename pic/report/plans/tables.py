"""Makes the tables of plans and of notices, and words the values in them.

Text, Markdown and the page take their words from here, so that they agree on the same plan.
"""

import json
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace

from pic.model import field_paths
from pic.model.access import CREDENTIALS
from pic.model.backends import Backend
from pic.model.notices import Notice
from pic.model.plan import (
    UNKNOWN_ACCESS,
    FieldChange,
    LiveResource,
    Plan,
    Record,
    Resource,
    record_id,
)
from pic.model.register import HostEntry
from pic.model.secrets import Stamp
from pic.planning.changes import Update
from pic.planning.ownership import unconfirmed_writes
from pic.report.layout import groups
from pic.report.layout.sections import Column, Row, Section

BY_HAND = "(not set by pic)"
_CREDENTIAL_FIELDS = {
    field_paths.of_lock(credential): label for credential, label in CREDENTIALS.items()
}


def waiting(plan: Plan) -> frozenset[str]:
    """Return the hosts, and the ids of the DNS records, that wait for an acknowledgement."""
    return frozenset(held.host for held in plan.held)


def stays(item: Resource | Record, waits: Collection[str]) -> str:
    """Return the word for what stays as it is: held if it is among `waits`, else kept."""
    name = record_id(item) if isinstance(item, Record) else item.host
    return "held" if name in waits else "kept"


def access_of(resource: Resource, waits: Collection[str] = ()) -> str:
    """Return who can open a host, and whether the host is held or kept."""
    level = resource.policy.label
    extra = ", ".join(_limits(resource))
    shown = f"{level} ({extra})" if extra else level
    return f"{shown} ({stays(resource, waits)})" if resource.held else shown


def level_of(resource: LiveResource | None) -> str:
    """Return the access level of a resource outside pic; `unknown` if pic cannot read it."""
    return resource.policy.level if resource else "unknown"


def _limits(resource: Resource) -> Iterator[str]:
    """Yield how many values of access as code a host has, as what it needs few words."""
    parts = resource.spec.access
    if resource.port:
        yield "a port has no login"
    # Any one method lets a visitor in, so a lock must not look like the only one.
    if parts.credentials and resource.spec.http.sso:
        yield "sso"
    yield from map(CREDENTIALS.__getitem__, parts.credentials)
    counts = {
        "role": parts.roles,
        "user": parts.users,
        "email": parts.emails,
        "rule": parts.rules,
    }
    for noun, values in counts.items():
        if values:
            yield f"{len(values)} {noun}{'' if len(values) == 1 else 's'}"


def backends(resource: Resource | LiveResource) -> list[str]:
    """Return each path of a host with the backend that serves it."""
    if resource.port:
        return [f"{backend.ip}:{backend.port}" for backend in resource.spec.targets]
    return [
        f"{backend.path or '/'} → {scheme(backend)}{backend.ip}:{backend.port}"
        for backend in resource.spec.targets
    ]


def scheme(backend: Backend) -> str:
    """Return the scheme of a backend with its separator; empty if a live object does not say it."""
    return f"{backend.method}://" if backend.method else ""


def tunnel(resource: Resource | LiveResource) -> str:
    """Return the tunnel of a host; empty if the host has none."""
    ref = resource.spec.tunnel
    if ref is None:
        return ""
    return f"{ref.namespace}/{ref.name}" if ref.namespace else ", ".join(ref.sites)


def _section(title: str, columns: tuple[Column, ...], rows: Iterable[tuple[str, Row]]) -> Section:
    """Return a section.

    Args:
        title: Its title.
        columns: Its columns.
        rows: The rows, each with its namespace.
    """
    pairs = list(rows)
    return Section(
        title, columns, tuple(row for _, row in pairs), tuple(namespace for namespace, _ in pairs)
    )


_LEVEL_AND_REASON = (Column("Level", literal=False), Column("Reason", literal=False))


def collected(entry: HostEntry) -> str:
    """Say how a host went that Kubernetes has deleted."""
    kind, _, name = entry.source.partition("/")
    source = f"{kind} {entry.namespace}/{name}" if name else "its Ingress"
    return f"Kubernetes deleted its object together with {source}"


def plan_sections(plan: Plan) -> list[Section]:
    """Return the tables of a plan that have rows."""
    waits = waiting(plan)
    sections = (
        folding(_resources(plan.resources, waits)),
        folding(_records(plan.records, waits)),
        *notice_sections("Notices", plan.notices),
    )
    return [section for section in sections if section.rows]


def folding(section: Section) -> Section:
    """Return a section that is folded if it is long. What takes something away never is."""
    return replace(section, folded=len(section.rows) > groups.FEW)


def all_fields(update: Update) -> Sequence[FieldChange]:
    """Return the fields of an update, in which a lock that others have set is not absent."""
    had = {field_paths.of_lock(credential) for credential in update.live.policy.credentials}
    return [
        replace(it, old=BY_HAND) if it.path in had and not it.old else it for it in update.fields
    ]


def _records(records: Sequence[Record], waits: Collection[str]) -> Section:
    rows = ((_record_namespace(it), (it.host, address(it, waits))) for it in records)
    return _section("DNS records", (Column("Host"), Column("Address")), rows)


def _record_namespace(record: Record) -> str:
    """Return the namespace of a record; empty if pic does not know its Ingress any more."""
    return record.owners[0].namespace if record.owners else ""


def address(record: Record, waits: Collection[str] = ()) -> str:
    """Return the address of a record, and whether the record is held or kept."""
    return f"{record.ip} ({stays(record, waits)})" if record.held else record.ip


def _resources(resources: Sequence[Resource], waits: Collection[str]) -> Section:
    return _section(
        "Hosts",
        (
            Column("Host"),
            Column("Source"),
            Column("Tunnel"),
            Column("Access", literal=False),
            Column("Backends"),
        ),
        (
            (
                resource.namespace,
                (
                    resource.host,
                    groups.listed([it.about.title for it in resource.owners]) or None,
                    tunnel(resource) or None,
                    access_of(resource, waits),
                    ", ".join(backends(resource)) or None,
                ),
            )
            for resource in resources
        ),
    )


def notice_sections(title: str, notices: Sequence[Notice]) -> Iterator[Section]:
    """Yield the table of notices, if there are any; of many, first how many each reason has."""
    if len(notices) > groups.FEW:
        columns = (*_LEVEL_AND_REASON, Column("Notices", literal=False), Column("Objects"))
        rows = (
            (it.level.value, it.reason.value, f"{len(it.notices):,}", it.objects)
            for it in groups.grouped(notices)
        )
        yield _section(f"{title} by reason", columns, (("", row) for row in rows))
    if notices:
        yield folding(_each_notice(title, notices))


def _each_notice(title: str, notices: Sequence[Notice]) -> Section:
    columns = (*_LEVEL_AND_REASON, Column("Object"), Column("Message"))
    return _section(
        title,
        columns,
        (
            (
                notice.about.namespace,
                (
                    notice.level.value,
                    notice.reason.value,
                    groups.subject(notice),
                    notice.text,
                ),
            )
            for notice in notices
        ),
    )


def place(resource: Resource | LiveResource) -> str:
    """Return the namespace and the name of an object."""
    return "/".join(resource.key)


def worded(field: FieldChange) -> tuple[str, str | None, str | None]:
    """Return the name of a field and both of its values; a lock is shown by its Secret."""
    if field == UNKNOWN_ACCESS:
        return field.path, "(not read)", "as asked; no difference is known"
    if (label := _CREDENTIAL_FIELDS.get(field.path)) is None:
        return field.path, value(field.old), value(field.new)
    old, new = (Stamp.of(str(it)).title if it else None for it in (field.old, field.new))
    if field.old == BY_HAND:
        old = BY_HAND
    if field.old in (unconfirmed_writes.BY_OTHERS, unconfirmed_writes.UNCONFIRMED):
        old = f"({field.old})"
    if old and new:
        # A basic login is sent with each request, and has no session.
        is_basic = label == CREDENTIALS["basic_auth"]
        ends = "the old one stops working" if is_basic else "visitors must log in again"
        new = f"{new} ({ends})"
    return label, old, new


def value(field: object) -> str | None:
    """Return the value of a field as text; None if the field is absent."""
    # JSON shows an empty string as "", so that it differs from an absent value.
    if field is None or (isinstance(field, str) and field):
        return field
    return json.dumps(field, ensure_ascii=False)
