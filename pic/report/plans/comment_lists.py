"""Arranges the blocks of a review as the lists of a comment or a page, as at a terminal."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass

from pic.model.notices import Level, Notice
from pic.planning.classification import Action, find_newly_public_hosts
from pic.report.layout import groups
from pic.report.layout.blocks import Block
from pic.report.plans import change_blocks, notice_blocks, text
from pic.report.plans.review import Review

# A block with its namespace, which is empty if it has none.
type Item = tuple[str, Block]
VERBS = {"+": "Add", "~": "Change", "-": "Remove", "!": "Risk"}
_STILL_SERVED = Block(
    "!", text.STILL_SERVED, details=("Check the Pangolin dashboard, and see docs/operator.md.",)
)


@dataclass(frozen=True, slots=True)
class BlockList:
    """Blocks below a title.

    Attributes:
        signed: Whether the sign of a block says what a deployment does.
        folded: Whether a reader opens the list, because it is long.
    """

    title: str
    items: Sequence[Item]
    signed: bool = False
    folded: bool = False


def build_lists(review: Review) -> list[BlockList]:
    """Return the lists of warnings, changes, kept records and notes; none of them is empty."""
    warnings = [notice for notice in review.further_notices if notice.level is Level.WARNING]
    found = (
        *build_notice_lists(review, Level.WARNING),
        *_build_change_lists(review, warnings if len(warnings) <= groups.FEW else ()),
        build_kept_list(review),
        *build_notice_lists(review, Level.NORMAL),
    )
    return [block_list for block_list in found if block_list.items]


def build_kept_list(review: Review) -> BlockList:
    """Return the DNS records that stay, because their source cannot be understood."""
    items = [
        ("", Block("=", record.host, change_blocks.DNS, record.ip))
        for record in review.held_records
    ]
    return BlockList("Kept as they are", items)


def build_notice_lists(review: Review, level: Level) -> list[BlockList]:
    """Return the notices of a level as one list. Many are listed by reason, and then one by one."""
    chosen = [notice for notice in review.further_notices if notice.level is level]
    opened = find_newly_public_hosts(review.hosts)
    if level is not Level.WARNING:
        return list(_arrange_notices(text.NOTES, chosen, opened, ()))
    served = [("", _STILL_SERVED)] if review.is_still_served else []
    return list(_arrange_notices(text.WARNINGS, chosen, opened, served))


def _arrange_notices(
    title: str, notices: Sequence[Notice], opened: Collection[str], more: Sequence[Item]
) -> Iterator[BlockList]:
    blocks = notice_blocks.build_notice_blocks(notices, opened, each=True)
    each = [(notice.about.namespace, block) for notice, block in zip(notices, blocks, strict=True)]
    if len(notices) <= groups.FEW:
        yield BlockList(title, [*each, *more])
        return
    reasons = [
        ("", block) for block in notice_blocks.build_notice_blocks(notices, opened, each=False)
    ]
    yield BlockList(f"{title} by reason", [*reasons, *more])
    yield BlockList(f"All {title.lower()}", each, folded=True)


def _build_change_lists(review: Review, shown: Sequence[Notice]) -> Iterator[BlockList]:
    """Yield the changes. Many harmless ones are folded, and a risk or a removal never is."""
    remarks = review.select_unshown_remarks(shown)
    namespaces = _find_namespaces(review)
    blocks = change_blocks.ChangeBlocks(review.changes, remarks, review.outside).build_blocks()
    items = [(namespaces.get(block.name, ""), block) for block in blocks]
    routine = [placed_block for placed_block in items if placed_block[1].routine]
    if len(routine) <= groups.FEW:
        yield BlockList(text.CHANGES, items, signed=True)
        return
    yield BlockList(
        text.CHANGES,
        [placed_block for placed_block in items if not placed_block[1].routine],
        signed=True,
    )
    yield BlockList("Changes that make nothing public", routine, signed=True, folded=True)


def _find_namespaces(review: Review) -> Mapping[str, str]:
    """Return the namespace of each host and DNS record that changes, as far as it is known."""
    changes = review.changes
    changed = [change for change in review.hosts if change.action is not Action.KEEP]
    # If a host has two resources, the one that stays names the namespace, so it comes last.
    changed.sort(key=lambda change: change.action is not Action.REMOVE)
    return {
        **{
            record.host: record.owners[0].namespace
            for record in changes.records.written
            if record.owners
        },
        **{exposure.host: exposure.namespace for exposure in review.outside},
        **{entry.host: entry.namespace for entry in changes.collected},
        **{change.host: (change.live or change.subject).namespace for change in changed},
    }
