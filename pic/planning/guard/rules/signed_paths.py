"""Closes the live paths that surely rely on a protection which Pangolin does not apply.

Planning has found them. Only the guard knows whether strangers would get there, because a held
change or the dashboard may leave the host a login.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from pic.core.text import format_first_names
from pic.model.backends import Backend
from pic.model.decisions import Exposed, Fate, Waiting
from pic.model.notices import Reason, make_loss
from pic.model.resources import Resource
from pic.model.serialise import rank_backend
from pic.model.signs import SignedPath
from pic.model.troubles import merge_causes
from pic.planning.desired import Desired
from pic.planning.guard.kinds import LostSign
from pic.planning.guard.rules import temporary_blocks
from pic.planning.guard.rules.cases import HostCase
from pic.planning.guard.subjects import HostSubject
lazy from pic.planning.sources import path_patterns, paths


def close_signed_paths(case: HostCase, fate: Fate) -> Fate:
    """Close each such path that strangers would reach, and block a host that has no other."""
    host, planned = case.subject, case.requested
    if not (host and planned and isinstance(fate, Exposed | Waiting)):
        return fate
    resource = fate.resource
    to_close = _find_paths_to_close(case, host, planned, resource)
    if not to_close:
        return fate
    closing = [backend for signed in to_close for backend in signed.closing or ()]
    if closed := _close_paths(resource, {signed.key for signed in to_close}, closing):
        _report_losses(case, to_close)
        return replace(fate, resource=closed)
    first, *others = merge_causes(signed.cause for signed in to_close)
    fate = temporary_blocks.block_and_warn(case, fate, to_close[0].source, first)
    case.causes.extend(others)
    return fate


def would_block(desired: Desired, planned: Resource) -> bool:
    """Say whether sure signs leave a host no path, once nothing else keeps strangers out."""
    sure = {it.key for it in desired.signed_paths.get(planned.host, ()) if it.closing is not None}
    return bool(sure) and _close_paths(planned, sure, ()) is None


def keep_held_paths_closed(case: HostCase, fate: Fate) -> Fate:
    """Close each path whose first opening is held, and block a host that has no other."""
    held = [path for change in case.held if isinstance(change, LostSign) for path in change.paths]
    if not (held and isinstance(fate, Exposed | Waiting)):
        return fate
    closing = [backend for path in held for backend in path.closing]
    keys = set(map(paths.make_path_key, paths.with_servable_paths(closing)))
    # No other path could get the requests of the root, so it needs no backend to be closed.
    closing = [backend for backend in closing if backend.path]
    planned = fate.resource.spec
    backends = (*planned.targets, *_list_absorbed_backends(case, planned.targets, keys))
    closed = _close_paths(
        replace(fate.resource, spec=replace(planned, targets=backends)), keys, closing
    )
    if closed and case.run.request.snapshot.schema.routes_by_path:
        return Waiting(closed)
    return temporary_blocks.block_for_now(case, fate, "No other path can serve")


def _list_absorbed_backends(
    case: HostCase, planned: Sequence[Backend], held: Collection[str]
) -> Iterator[Backend]:
    """Yield the live backends that a held path would take over, as when `/app` becomes `/`."""
    live = case.subject.current if case.subject else None
    if live is None or live.policy.blocked or not live.routing.is_read:
        return
    written = set(map(paths.make_path_key, planned))
    others = [backend for backend in planned if paths.make_path_key(backend) not in held]
    for key, backends in paths.index_serving_backends(live.kept_spec.targets).items():
        addresses = {f"{backend.ip}:{backend.port}" for backend in backends}
        with_held, without = (
            path_patterns.find_answering_addresses(it, backends[:1]) for it in (planned, others)
        )
        if key not in written and addresses == with_held != without:
            yield from backends


def _close_paths(
    resource: Resource, keys: Collection[str], closing: Sequence[Backend]
) -> Resource | None:
    """Return a host with `closing` in place of some paths; None if no path would be left."""
    staying = [
        backend for backend in resource.spec.targets if paths.make_path_key(backend) not in keys
    ]
    if "" in keys or all(backend.is_closed for backend in staying):
        return None
    backends = sorted(paths.add_servable_paths(staying, closing), key=rank_backend)
    spec = replace(resource.spec, targets=tuple(backends))
    return replace(resource, spec=spec, closes_root=resource.closes_root or "/" in keys)


def _find_paths_to_close(
    case: HostCase, host: HostSubject, planned: Resource, resource: Resource
) -> list[SignedPath]:
    signed_paths = case.run.desired.signed_paths.get(case.name, ())
    sure = [signed for signed in signed_paths if signed.closing is not None]
    # While its move is held, the signs of the new namespace do not count. And a proxy goes on
    # applying its own protections while the host leads there.
    if not sure or (resource.kept and (host.entry.proxy or host.is_moved_by(planned))):
        return []
    if resource.spec.policy.blocked:
        return []
    policy = temporary_blocks.predict_unblocked_access(resource, host)
    # An administrator's rule that skips the login is reported, and stays.
    policy = (
        replace(policy, rules=()) if policy.has_login and not planned.spec.access.rules else policy
    )
    serving = paths.index_serving_backends(resource.spec.targets) if resource.spec.targets else None
    return [signed for signed in sure if signed.is_open(policy, serving)]


def _report_losses(case: HostCase, closed: Sequence[SignedPath]) -> None:
    by_cause: dict[object, list[SignedPath]] = {}
    for signed in closed:
        by_cause.setdefault((signed.source, signed.cause), []).append(signed)
    for first, *others in by_cause.values():
        shown = format_first_names(sorted({signed.shown for signed in (first, *others)}))
        loss = f"loses {shown}, which pic closes because {first.cause.text}"
        reason, fix = Reason.FOREIGN_PROTECTION, first.cause.fix
        case.run.notices.put(make_loss(reason, first.source, case.name, loss, fix))
