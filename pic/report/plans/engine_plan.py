"""Prints the changes of a review for Pulumi's log, whose own lines show no host's access."""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace

from pic.core import wording
from pic.report.layout import blocks
from pic.report.layout.blocks import Block
from pic.report.plans import change_blocks, summary, text
from pic.report.plans.review import Review

PLANNED = "Planned changes"
REFUSED = "Refused changes, which pic does not deploy"
_RENAMED = "Pulumi lists the old name of a renamed host as deleted. Its resource in Pangolin stays."
OWN_RECORDS = "Any changed ConfigMaps with `register` in their names are pic's own records."
OF_WHOLE_RUN = "This plan is for a pulumi up without --target or --exclude."


def render(review: Review, title: str, *, may_skip: bool = False, details: bool = True) -> str:
    """Return a block for each host and DNS record that changes, and the counts.

    Without any, the text is empty, or only explains Pulumi's steps for the register.

    Args:
        review: What would change.
        title: The heading.
        may_skip: Whether the engine may leave out some of the changes.
        details: Whether to show paths, backends and other values of the sources.
    """
    listed = change_blocks.ChangeBlocks(review.changes).build_blocks()
    if not listed:
        return OWN_RECORDS if review.changes.register else ""
    losing = {host for host, losses in review.changes.deletion_losses.items() if losses}
    shown = list(_limit_blocks_per_kind(listed, losing))
    if not details:
        shown = [replace(block, details=()) for block in shown]
    parts = [blocks.format_section(title, shown)]
    if len(shown) < len(listed):
        # The verbs know a component only as it was last deployed.
        command = (
            "pulumi preview --diff" if wording.is_component() else wording.format_command("diff")
        )
        parts.append(f"  and {len(listed) - len(shown):,} more ({command} shows them)")
    if review.is_still_served:
        parts.append(text.render_warnings((), still_served=True))
    parts.append(summary.format_totals(review))
    if review.changes.register:
        parts.append(OWN_RECORDS)
    if any(update.live.former_host for update in review.changes.rewritten):
        parts.append(_RENAMED)
    if may_skip:
        parts.append(OF_WHOLE_RUN)
    return "\n\n".join(parts)


def _limit_blocks_per_kind(listed: Sequence[Block], losing: set[str]) -> Iterator[Block]:
    """Yield a few blocks of each kind, so that many new hosts hide no lost login and no removal."""
    seen = Counter[tuple[str, bool, bool]]()
    for block in listed:
        kind = block.sign, block.routine, block.label == change_blocks.DNS
        seen[kind] += 1
        # After the run, no command can show what a deletion has lost.
        if seen[kind] <= blocks.MANY or (block.sign == "-" and block.name in losing):
            yield block
