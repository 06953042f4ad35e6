"""Checks what only some stacks need of Pangolin: for locks, private hosts and ports.

Like the rest of the doctor it changes nothing: each write has a body that Pangolin refuses.
"""

from collections.abc import Iterator, Sequence

from pic.cluster import listing
from pic.core.errors import ClusterError, FailureClass, PangolinError
from pic.core.http import Timeouts
from pic.core.json_values import Raw
from pic.model import names
from pic.model.published import PublicResource
from pic.report.findings import USAGE, Finding, failed, passed, skipped
from pic.settings.parse import Settings
from pic.settings.ports import allows
from pic.snapshot import assemble
from pic.snapshot.assemble import RawSnapshot
from pic.targets.base.doctor_context import DoctorContext
from pic.targets.pangolin_api import needs
from pic.targets.pangolin_api.client import locks, private
from pic.targets.pangolin_api.client.reading import Reader

LOCKS, PRIVATE, PORTS = "pangolin locks", "pangolin private", "pangolin ports"
# An absent value might count as none, which removes a lock.
_REFUSED = {"password": 0, "pincode": 0}


def sources(context: DoctorContext, settings: Settings) -> RawSnapshot:
    """Return the objects of the cluster; none if it cannot be read, which other checks report."""
    try:
        access = listing.resolve(settings, context.environment)
        transport = listing.connect_to(access, Timeouts(read=context.seconds, retries=0))
        return listing.read_snapshot(transport, settings)
    except ClusterError:
        return RawSnapshot()


def examine(
    reader: Reader, raw: RawSnapshot, ours: Sequence[PublicResource], settings: Settings
) -> Iterator[Finding]:
    """Yield a finding for each feature that the objects of a cluster use."""
    used = needs.of(raw)
    if used.locks and settings.read_secrets:
        yield from _locks(reader, [locks.ROUTES[it] for it in sorted(used.locks)], ours)
    if used.private:
        yield _private(reader)
    if settings.port_policy:
        yield from _ports(raw, settings)


def forbidden(
    reader: Reader, action: str, request: tuple[str, str], body: Raw | None = None
) -> str:
    """Return why the key may not do something; empty if it may."""
    method, path = request
    try:
        reader.request(method, path, action, None if method == "GET" else body or {})
    except PangolinError as error:
        return str(error) if error.kind is FailureClass.AUTH else ""
    return ""


def _locks(
    reader: Reader, routes: Sequence[locks.Route], ours: Sequence[PublicResource]
) -> Iterator[Finding]:
    actions = ", ".join(route.action for route in routes)
    row = next((it for it in ours if it.http), None)
    if row is None:
        yield skipped(LOCKS, f"only a host of this stack shows whether the key may {actions}")
        return
    tries = ((it.action, ("POST", f"{reader.path(row.id)}{it.path}")) for it in routes)
    problems = [why for it in tries if (why := forbidden(reader, *it, _REFUSED))]
    yield from (failed(LOCKS, problem, exit_code=USAGE) for problem in problems)
    if not problems:
        yield passed(LOCKS, f"the key may {actions}")


def _private(reader: Reader) -> Finding:
    try:
        count = len(private.resources(reader))
    except PangolinError as error:
        return failed(PRIVATE, str(error), exit_code=USAGE)
    if problem := forbidden(reader, private.CREATE, ("PUT", f"{reader.org_path}/site-resource")):
        return failed(PRIVATE, problem, exit_code=USAGE)
    advice = f"only a change shows whether it may {private.UPDATE}, {private.DELETE}"
    return passed(PRIVATE, f"the key may {private.CREATE}, and lists {count} of them", advice)


def _ports(raw: RawSnapshot, settings: Settings) -> Iterator[Finding]:
    asked = {
        port
        for source in assemble.snapshot(raw).ingresses
        for host in source.hosts
        if (port := names.port_of(host)) and allows(settings.port_policy, source.namespace, *port)
    }
    if not asked:
        return
    # Pangolin accepts a port without its entry point, and only Traefik's log tells.
    points = ", ".join(f"{it}-{number} at :{number}/{it}" for it, number in sorted(asked))
    yield skipped(
        PORTS,
        "pic cannot see whether Pangolin has flags.allow_raw_resources: true, and whether Traefik's"
        f" static configuration has the entry points {points} (docs/ports.md)",
    )
