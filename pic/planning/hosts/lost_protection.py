"""Says which protection a planned host loses."""

from collections.abc import Iterator, Sequence

from pic.model.plan import LiveResource, Resource
from pic.planning.hosts import weakening
from pic.planning.hosts.weakening import Posture


def lost(resource: Resource, objects: Sequence[LiveResource]) -> Iterator[str]:
    """Yield what a resource loses or loosens, compared with the live objects of its host."""
    spec = resource.spec
    if any(live.spec.has_login for live in objects) and not spec.has_login:
        yield "sso"
    if any(live.spec.http.block_access for live in objects) and not spec.http.block_access:
        yield "blockAccess"
    if spec.access.protects:
        before, after = (Posture.of(live.spec) for live in objects), Posture.of(spec)
        yield from dict.fromkeys(it for old in before for it in weakening.phrases(old, after))
