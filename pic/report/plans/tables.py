"""Makes the tables of plans and of notices, and formats the values in them.

Text, Markdown and the page take their texts from here, so that they agree on the same plan.
"""

import json
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from pic.core.text import format_count
from pic.model import field_paths
from pic.model.access_control.access import CREDENTIALS
from pic.model.access_control.secrets import Stamp
from pic.model.backends import Backend
from pic.model.host_kinds import OF_OPERATOR, HostKind
from pic.model.host_status import WAITING, PlanState
from pic.model.notices import Notice
from pic.model.plan import Plan
from pic.model.register import HostEntry
from pic.model.resources import UNKNOWN_ACCESS, FieldChange, LiveResource, Record, Resource
from pic.planning.changes import Update
from pic.planning.ownership import unconfirmed_writes
from pic.report.layout import groups
from pic.report.layout.sections import Column, Row, Section

BY_HAND = "(not set by pic)"
_CREDENTIAL_FIELDS = {
    field_paths.make_credential_path(credential): label for credential, label in CREDENTIALS.items()
}


def describe_access(resource: Resource, state: PlanState | None = None) -> str:
    """Return who can open a host, and whether the host is held or kept."""
    level = resource.policy.label
    extra = ", ".join(_describe_access_limits(resource))
    shown = f"{level} ({extra})" if extra else level
    return f"{shown} ({state})" if state in WAITING else shown


def describe_access_level(resource: LiveResource | None) -> str:
    """Return the access level of a resource outside pic; `unknown` if pic cannot read it."""
    return resource.policy.widest_level if resource else "unknown"


def _describe_access_limits(resource: Resource) -> Iterator[str]:
    """Yield the login methods of a host, and the counts of its roles, users, emails and rules."""
    parts = resource.spec.access
    if resource.port:
        yield "a port has no login"
    # Any one method lets a visitor in, so a credential must not look like the only one.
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
            yield format_count(len(values), noun)


def format_backends(resource: Resource | LiveResource) -> list[str]:
    """Return each path of a host with the backend that serves it."""
    if resource.port:
        return [f"{backend.ip}:{backend.port}" for backend in resource.spec.targets]
    backends = resource.shown_backends if isinstance(resource, Resource) else resource.spec.targets
    return [f"{backend.path or '/'} → {format_url(backend)}" for backend in backends]


def format_url(backend: Backend) -> str:
    """Return the scheme, the address and the port of a backend, or that its path is closed."""
    return backend.address if backend.is_closed else f"{format_scheme(backend)}{backend.address}"


def format_scheme(backend: Backend) -> str:
    """Return the scheme of a backend with its separator; empty if a live object does not say it."""
    return f"{backend.method}://" if backend.method else ""


def format_tunnel(resource: Resource | LiveResource) -> str:
    """Return the tunnel of a host; empty if the host has none."""
    ref = resource.spec.tunnel
    if ref is None:
        return ""
    return f"{ref.namespace}/{ref.name}" if ref.namespace else ", ".join(ref.sites)


def _build_section(
    title: str, columns: tuple[Column, ...], rows: Iterable[tuple[str, Row]]
) -> Section:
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


def describe_collected_host(entry: HostEntry) -> str:
    """Say how a host went that Kubernetes has deleted."""
    kind, _, name = entry.source.partition("/")
    source = f"{kind} {entry.namespace}/{name}" if name else "its Ingress"
    return f"Kubernetes deleted its object together with {source}"


def build_plan_sections(plan: Plan, kind: HostKind = OF_OPERATOR) -> list[Section]:
    """Return the tables of a plan that have rows."""
    sections = (
        fold_long_section(_build_hosts_section(plan, kind)),
        fold_long_section(_build_records_section(plan)),
        *build_notice_sections("Notices", plan.notices),
    )
    return [section for section in sections if section.rows]


def fold_long_section(section: Section) -> Section:
    """Return a copy of a section that is folded if it has many rows."""
    return replace(section, folded=len(section.rows) > groups.FEW)


def list_field_changes(update: Update) -> Sequence[FieldChange]:
    """Return the fields of an update, in which a credential that others have set is not absent."""
    had = {
        field_paths.make_credential_path(credential)
        for credential in update.live.policy.credentials
    }
    return [
        replace(change, old=BY_HAND) if change.path in had and not change.old else change
        for change in update.fields
    ]


def _build_records_section(plan: Plan) -> Section:
    rows = (
        (
            _get_record_namespace(record),
            (record.host, format_record_address(record, plan.get_state(record))),
        )
        for record in plan.records
    )
    return _build_section("DNS records", (Column("Host"), Column("Address")), rows)


def _get_record_namespace(record: Record) -> str:
    """Return the namespace of a record; empty if pic does not know its Ingress any more."""
    return record.owners[0].namespace if record.owners else ""


def format_record_address(record: Record, state: PlanState | None = None) -> str:
    """Return the address of a record, and whether the record is held or kept."""
    return f"{record.ip} ({state})" if state in WAITING else record.ip


def _build_hosts_section(plan: Plan, kind: HostKind) -> Section:
    return _build_section(
        "Hosts",
        (
            Column("Host"),
            Column("Source"),
            Column(kind.tunnel.capitalize()),
            Column("Access", literal=False),
            Column("Backends"),
        ),
        (
            (
                resource.namespace,
                (
                    resource.host,
                    groups.format_first_names([owner.about.title for owner in resource.owners])
                    or None,
                    format_tunnel(resource) or None,
                    describe_access(resource, plan.get_state(resource)),
                    ", ".join(format_backends(resource)) or None,
                ),
            )
            for resource in plan.resources
        ),
    )


def build_notice_sections(title: str, notices: Sequence[Notice]) -> Iterator[Section]:
    """Yield the table of notices, if there are any; of many, first how many each reason has."""
    if len(notices) > groups.FEW:
        columns = (*_LEVEL_AND_REASON, Column("Notices", literal=False), Column("Objects"))
        rows = (
            (group.level.value, group.reason.value, f"{len(group.notices):,}", group.objects)
            for group in groups.group_by_reason(notices)
        )
        yield _build_section(f"{title} by reason", columns, (("", row) for row in rows))
    if notices:
        yield fold_long_section(_build_full_notice_section(title, notices))


def _build_full_notice_section(title: str, notices: Sequence[Notice]) -> Section:
    columns = (*_LEVEL_AND_REASON, Column("Object"), Column("Message"))
    return _build_section(
        title,
        columns,
        (
            (
                notice.about.namespace,
                (
                    notice.level.value,
                    notice.reason.value,
                    groups.describe_subject(notice),
                    notice.text,
                ),
            )
            for notice in notices
        ),
    )


def format_place(resource: Resource | LiveResource) -> str:
    """Return the namespace and the name of an object."""
    return "/".join(resource.key)


def describe_field_change(field: FieldChange) -> tuple[str, str | None, str | None]:
    """Return the name of a field and both of its values; a credential is shown by its Secret."""
    if field == UNKNOWN_ACCESS:
        return field.path, "(not read)", "as asked; no difference is known"
    if (label := _CREDENTIAL_FIELDS.get(field.path)) is None:
        return field.path, format_value(field.old), format_value(field.new)
    old, new = (Stamp.of(str(stamp)).title if stamp else None for stamp in (field.old, field.new))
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


def format_value(field: object) -> str | None:
    """Return the value of a field as text; None if the field is absent."""
    # JSON shows an empty string as "", so that it differs from an absent value.
    if field is None or (isinstance(field, str) and field):
        return field
    return json.dumps(field, ensure_ascii=False)
