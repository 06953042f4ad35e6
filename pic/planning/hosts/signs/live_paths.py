"""Says which written paths of a host are live, so that an unclear sign leaves them alone."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from pic.model import serialise
from pic.model.access_control.policy import AccessLevel
from pic.model.backends import Backend
from pic.model.register import HostEntry
from pic.model.resources import LiveResource, Resource
from pic.planning.hosts import effective_access
from pic.planning.hosts.backends.routes import WrittenPath
from pic.planning.sources import paths


@dataclass(frozen=True, slots=True)
class LivePaths:
    """The paths that a host serves, or has served until its resource was lost.

    Attributes:
        backends: The serving ones by the key of their path; empty if the host counts as new.
        is_new: Whether the host serves nothing yet.
        is_known: False while pic has yet to read the backends.
        ignores_paths: Whether the host has one backend for all paths, as with an older CRD.
    """

    backends: Mapping[str, Sequence[Backend]]
    is_new: bool = False
    is_known: bool = True
    ignores_paths: bool = False

    def has_path(self, written: WrittenPath) -> bool:
        """Say whether a path is live."""
        return self.has_backends(written) if self.ignores_paths else written.key in self.backends

    def has_backends(self, written: WrittenPath) -> bool:
        """Say whether a path is live, and names no backend that it lacks."""
        live = self.backends.get("/" if self.ignores_paths else written.key, ())
        addresses = {(backend.ip, backend.port) for backend in live}
        return bool(live) and all((it.ip, it.port) in addresses for it in written.named)


def find_live_paths(
    planned: Resource, live: LiveResource | None, entry: HostEntry | None, *, can_close: bool
) -> LivePaths:
    """Return the live paths of a host. `planned` is its resource if no sign counted."""
    is_deployed = (
        entry is not None
        and not (entry.gone or entry.closed)
        and serialise.parse_deployed_hash(entry.spec_hash) == serialise.hash_spec(planned.spec)
    )
    as_planned = paths.index_serving_backends(planned.spec.targets)
    if live is None or live.is_bare:
        return LivePaths(as_planned if is_deployed else {}, is_new=True)
    # A closed host still has its backends, but no visitor reaches them.
    is_public = effective_access.compute_policy_after(planned, live).level is AccessLevel.PUBLIC
    if entry and entry.closed and is_public:
        return LivePaths({}, is_new=True)
    if not live.routing.is_read:
        return LivePaths(as_planned) if is_deployed else LivePaths({}, is_known=False)
    # An operator gets the paths as they are translated.
    backends = live.spec.targets if can_close else paths.with_servable_paths(live.spec.targets)
    return LivePaths(paths.index_serving_backends(backends), ignores_paths=planned.spec.single)
