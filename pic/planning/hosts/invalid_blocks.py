"""Tells a block that a source asks for from one that an invalid value causes. No I/O.

`block-access: "flase"` may have been meant as true, so the host is blocked. But that block is a
temporary one (`guard.temporary_blocks`), which fails each run and ends with the correction.
"""

from collections.abc import Iterable

from pic.model.ingress import Ingress
from pic.model.notices import Notice, Reason, Ref
from pic.model.troubles import Cause
from pic.planning import block_texts
from pic.planning.hosts.claims import ClaimedHost
from pic.planning.ownership.inventory import Inventory
from pic.planning.sources.annotations import IngressOptions
from pic.planning.sources.keys import PREFIX


def find_mistake(sources: Iterable[tuple[Ingress, IngressOptions]]) -> tuple[Ref, Cause] | None:
    """Return a source with an invalid `block-access`; None if one of them asks for the block."""
    blocking = [(source, options) for source, options in sources if options.block_access]
    if not blocking or any(options.asks_for_block for _, options in blocking):
        return None
    source, options = blocking[0]
    key = f"{PREFIX}block-access"
    # Under a misspelt key, the invalid value has no problem of its own.
    usual = Cause(
        Reason.INVALID_ANNOTATION, f"{key} is invalid", "Write true or false", facts=(key,)
    )
    causes = (problem.cause for problem in options.problems if problem.annotation == key)
    return source.about, next(causes, usual).with_source(source.annotated_title)


def make_notice(host: str, source: Ref, cause: Cause) -> Notice:
    """Return the warning that the invalid value of a source blocks a host."""
    return block_texts.make_block_problem(Reason.PROTECTION_MISSING, host, cause).to_notice(source)


def needs_lasting_block(claimed: ClaimedHost, inventory: Inventory) -> bool:
    """Say whether a source asks for a block, or an invalid value keeps one that the host had."""
    blocking = [options for options in claimed.options if options.block_access]
    if not blocking or any(options.asks_for_block for options in blocking):
        return bool(blocking)
    live = claimed.live
    namespace = live.namespace if live else claimed.claims[0].ingress.home
    entry = inventory.find_registered_entry(claimed.host, namespace)
    if entry and entry.has_temporary_block(is_confirmed=inventory.is_confirmed(claimed.host)):
        return entry.block_access
    return bool(entry and entry.policy.blocked) or bool(live and live.policy.blocked)
