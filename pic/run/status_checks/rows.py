"""Adds the checks that all targets share to the status rows that a target reports."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from pic.cluster.status import StatusReport, StatusRow, sort_rows
from pic.core import wording
from pic.core.remedies import Deploy
from pic.core.text import format_first_names
from pic.model import field_paths
from pic.model.notices import Reason
from pic.model.problems import HostProblem, Link, ReadyState, Risk, make_remark
from pic.model.snapshot import Snapshot
from pic.planning.sources.paths import format_as_written
from pic.run.context import RunContext
from pic.run.status_checks import age, kept, outages, protection, uncontrolled
from pic.run.status_checks.backends import Backends
from pic.run.status_checks.host import HostUnderCheck, list_hosts_to_check
from pic.run.status_checks.in_force import ExpectedAccess, find_gaps
from pic.run.status_checks.troubles import TroubleCollector
from pic.run.status_checks.written import WrittenAccessReader
lazy from pic.run.status_checks import proxy_routes

if TYPE_CHECKING:
    from pic.planning.hosts.proxies.virtual_hosts import VirtualHost


def build_checked_report(
    context: RunContext,
    rows: Iterable[StatusRow],
    *,
    by_plan: bool,
    just_written: Collection[str] = (),
) -> StatusReport:
    """Return the status report: a target's rows, with the problems that pic's own checks find.

    The checks compare each host with the register, and with `by_plan` also with the plan.
    An operator has had no time to answer for the hosts in `just_written`.
    """
    snapshot = context.snapshot
    by_key = {row.key: row for row in rows}
    backends = Backends(snapshot, context.settings)
    reader = WrittenAccessReader(context)
    for host in list_hosts_to_check(context, reader, by_plan=by_plan):
        if row := by_key.get(host.live.key):
            virtual_host = backends.find_virtual_host(host)
            row = _with_missing_protections(
                row, host, virtual_host if by_plan else None, reader, just_written
            )
            row = row.with_problems(*backends.find_problems(host), *kept.find_problems(host))
            row = row.with_problems(*outages.find_problems(host, virtual_host, snapshot))
            row = row.with_problems(
                *_check_tunnel_exists(host, snapshot), *_check_against_plan(host, row)
            )
            row = row.with_problems(*_check_unknown_members(host), *_name_closed_paths(host))
            by_key[row.key] = age.with_age(replace(row, owners=host.owners), host, snapshot.now)
    for row in uncontrolled.list_rows(context, reader) if by_plan else ():
        by_key[row.key] = by_key.get(row.key, row).with_problems(*row.problems)
    for key, row in by_key.items():
        if why := context.changes.failed.get(row.host):
            message = f"its last change failed: {why}"
            by_key[key] = row.with_problems(HostProblem(Link.RESOURCE, ReadyState.ERROR, message))
    return sort_rows(TroubleCollector(context).with_troubles([*by_key.values()], by_plan=by_plan))


def list_risky_rows(
    context: RunContext,
    rows: Iterable[StatusRow],
    just_written: Collection[str],
    hosts: Collection[str] | None = None,
) -> Sequence[StatusRow]:
    """Return the rows of `build_checked_report` that have a risk, without its other checks.

    A host that is only predicted to be live needs no row from its target. `hosts` limits the check.
    """
    by_key = {row.key: row for row in rows}
    backends = Backends(context.snapshot, context.settings)
    reader = WrittenAccessReader(context)
    for host in list_hosts_to_check(context, reader, by_plan=True, hosts=hosts):
        live = host.live
        row = by_key.get(live.key) or StatusRow(live.host, *live.key, readiness=ReadyState.READY)
        by_key[live.key] = _with_missing_protections(
            row, host, backends.find_virtual_host(host), reader, just_written
        )
    for row in uncontrolled.list_rows(context, reader):
        by_key[row.key] = by_key.get(row.key, row).with_problems(*row.problems)
    return sort_rows(row for row in by_key.values() if row.risks).rows


def _with_missing_protections(
    row: StatusRow,
    host: HostUnderCheck,
    virtual_host: VirtualHost | None,
    reader: WrittenAccessReader,
    just_written: Collection[str],
) -> StatusRow:
    """Return a target's row with a risk for each protection that is missing or unverified.

    `pic status`, `pic explain`, each deployment and the watcher's alarms only read the risks.
    """
    # The target itself reports the risk of a host that it could not list.
    if row.risks:
        return row
    if host.is_unwanted_port:
        gaps = find_gaps(ExpectedAccess(requires_removal=True), host.live)
        return row.with_problems(*(gap.with_remedy(Deploy()) for gap in gaps))
    if row.host not in just_written and _lacks_confirmation(row, host):
        unverified = (_as_unconfirmed(problem, row) for problem in row.problems)
        row = replace(row, problems=tuple(unverified))
    row = row.with_problems(*protection.find_problems(host))
    if virtual_host is None:
        return row
    return row.with_problems(*proxy_routes.find_problems(host, virtual_host, reader))


def _as_unconfirmed(problem: HostProblem, row: StatusRow) -> HostProblem:
    status = f" (status: {row.phase})" if row.phase else ""
    text = ": ".join(
        filter(None, (f"the operator has not confirmed its protection{status}", problem.message))
    )
    return replace(problem, risk=Risk.UNVERIFIED, message=text)


def _lacks_confirmation(row: StatusRow, host: HostUnderCheck) -> bool:
    """Say whether a host asks for protection, and its operator has failed or has not answered."""
    if host.live.is_observed or not any(expected.restricts for expected in host.expectations):
        return False
    # An object that the operator calls ready is pending if that status is about an earlier spec.
    return host.live.is_unfinished or row.readiness is ReadyState.PENDING


def _check_against_plan(host: HostUnderCheck, row: StatusRow) -> Iterator[HostProblem]:
    """Yield a problem if a live host differs from the plan in its paths, backends or access.

    A difference is normally pending. It is an error if someone else has edited paths or backends
    that pic had deployed. A difference in access is left out if the row already reports a missing
    or unverified protection (`risks`).
    """
    if host.planned is None:
        # The host will be removed. Report that if a source still asks for it but is not allowed to.
        for notice in host.select_notices(Reason.HOST_NOT_ALLOWED)[:1]:
            message = f"the next deployment removes it: {notice.message}"
            yield HostProblem(Link.RESOURCE, ReadyState.PENDING, message)
        return
    if any(field_paths.is_routing(path) for path in host.differing):
        state = ReadyState.PENDING
        message = "its paths or backends differ from the plan"
        changes_site = any(field_paths.is_site(path) for path in host.differing)
        if host.was_deployed and not changes_site:
            state = ReadyState.ERROR
            message = "its paths or backends are not as pic set them"
        yield HostProblem(Link.RESOURCE, state, message).with_remedy(host.repair)
    elif any(field_paths.is_access(path) for path in host.differing) and not row.risks:
        message = "its access or its settings differ from its annotations"
        yield HostProblem(Link.RESOURCE, ReadyState.PENDING, message).with_remedy(host.repair)


def _check_unknown_members(host: HostUnderCheck) -> Iterator[HostProblem]:
    """Yield a remark for each list of roles or users that pic deploys without an unknown name."""
    if host.planned is None or host.planned.kept or host.live.port:
        return
    # Any other invalid value is about a whole source, or keeps the host as it is.
    notices = host.select_notices(Reason.INVALID_ANNOTATION)
    for stop in dict.fromkeys(notice.stop for notice in notices if notice.host):
        yield replace(make_remark(stop.message), repeats=stop)


def _name_closed_paths(host: HostUnderCheck) -> Iterator[HostProblem]:
    """Yield a remark if a host is deployed with paths that no backend serves."""
    if host.planned is None or any(map(field_paths.is_routing, host.differing)):
        return
    closed = (backend for backend in host.planned.shown_backends if backend.is_closed)
    if shown := sorted(format_as_written(backend.path, backend.match) for backend in closed):
        yield HostProblem(Link.RESOURCE, ReadyState.READY, f"it closes {format_first_names(shown)}")


def _check_tunnel_exists(host: HostUnderCheck, snapshot: Snapshot) -> Iterator[HostProblem]:
    """Yield an error if the site or tunnel that a live host uses no longer exists.

    A typo in a new tunnel's name is no such error, because the host keeps working.
    """
    live = host.live
    # `host.stop` says why planning keeps the host as it is.
    if host.stop.reason != Reason.TUNNEL_NOT_FOUND:
        return
    # Pangolin deletes a site's backends together with the site. A bare host has no backend left.
    is_lost = live.is_bare
    # An operator's host names a PangolinTunnel, which pic can look up.
    if key := live.tunnel_key:
        is_lost = all((tunnel.namespace, tunnel.name) != key for tunnel in snapshot.tunnels or ())
    if is_lost:
        advice = f"Once the host has a {live.kind.tunnel} that exists, {wording.advise(Deploy())}"
        yield HostProblem(
            Link.SITE, ReadyState.ERROR, host.stop.message, advice=advice, repeats=host.stop
        )
