"""Makes the outputs of a stack, in which a run tells the next one what it has deployed."""

from collections.abc import Awaitable, Mapping

import pulumi

from pic.core.errors import EngineError
from pic.engine import remembering, scope
from pic.engine.engine import Engine
from pic.report import event_texts
from pic.run import fingerprint
from pic.run.situation import Situation

DIGEST = "digest"
# They change with every plan, and tell a reader of a preview nothing.
BOOKKEEPING = frozenset(
    {
        DIGEST,
        "deployed",
        "told",
        fingerprint.DEEP_READ,
        remembering.OUTPUT,
        scope.MEANS,
        scope.SINCE,
    }
)


def of(situation: Situation) -> dict[str, object]:
    """Return the outputs of a run."""
    plan = situation.plan
    outputs: dict[str, object] = {
        "resources": len(plan.resources),
        DIGEST: fingerprint.digest(plan, situation.settings, situation.changes.going),
        "deployed": fingerprint.conditions(situation),
        "told": event_texts.digests(situation.warnings),
    }
    if scope.is_large(situation):
        outputs[scope.MEANS] = scope.means(situation)
    if read := fingerprint.deep_read(plan):
        outputs[fingerprint.DEEP_READ] = read
    if plan.register:
        buckets = plan.register.buckets.items()
        outputs[remembering.OUTPUT] = {digit: bucket.serial for digit, bucket in buckets}
    return outputs


async def vouching(registering: Awaitable[frozenset[str]]) -> frozenset[str]:
    """Return the names that fail to register, and withdraw the digest unless all succeed.

    Only the digest tells the next run of a failure that leaves everything looking as planned: an
    import into the state, or a block or a path, which the list of Pangolin does not show.
    """
    failed = None
    try:
        failed = await registering
    finally:
        if failed != frozenset():
            pulumi.export(DIGEST, "")
    return failed


def shown(engine: Engine) -> Mapping[str, object]:
    """Return the outputs that a preview shows as the last deployment stored them."""
    try:
        outputs = engine.outputs() or {}
    except EngineError:
        return {}
    return {name: value for name, value in outputs.items() if name in BOOKKEEPING}
