"""Lays a report out as sections of blocks: one block for each host, DNS record or notice."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby

from pic.core.remedies import Remedy
from pic.core.text import make_visible

# A section with more blocks than this says once what several of them have in common.
MANY = 20
# One long name must not push the other columns of every block off the screen.
_WIDEST_NAME = 34
_GAP = "   "
_DETAIL = "      "


@dataclass(frozen=True, slots=True)
class Block:
    """A line in columns, and the lines below it.

    Attributes:
        sign: `+` for new, `~` for changed, `-` for removed, `=` for kept, `!` for a risk, `*` for
            a note.
        label: The most important fact, such as who can open the host.
        source: What it comes from, such as an Ingress.
        routine: Whether a long section on a screen may count it instead of naming it.
        remedy: The step that its details advise.
        lead: The lines that it shares with its neighbours. They stand once, above the first.
    """

    sign: str
    name: str
    label: str = ""
    source: str = ""
    details: tuple[str, ...] = ()
    routine: bool = False
    remedy: Remedy | None = None
    lead: tuple[str, ...] = ()


def format_section(
    title: str, blocks: Sequence[Block], *, most: int = 0, whole: bool = False
) -> str:
    """Return blocks below their title; empty without blocks.

    Args:
        title: The heading.
        blocks: The blocks, in their order.
        most: How many routine blocks of a kind a long section names; 0 for all.
        whole: Whether each block keeps its own details, also in a long section.
    """
    if not blocks:
        return ""
    names = max((len(block.name) for block in blocks if len(block.name) <= _WIDEST_NAME), default=0)
    labels = max((len(block.label) for block in blocks if block.source), default=0)
    lines = [title]
    for lead, neighbours in groupby(blocks, key=lambda block: block.lead):
        lines += ["", *(f"  {line}" for line in lead)]
        if whole or len(blocks) <= MANY:
            runs = [[block] for block in neighbours]
        else:
            runs = _group_alike_blocks(list(neighbours))
        lines += [line for run in runs for line in _format_group(run, names, labels, most)]
    # The texts come from the cluster, and a control character could move the cursor.
    return "\n".join(map(make_visible, lines))


def _group_alike_blocks(blocks: Sequence[Block]) -> list[list[Block]]:
    runs: dict[tuple[str, tuple[str, ...], bool], list[Block]] = {}
    for block in blocks:
        runs.setdefault((block.sign, block.details, block.routine), []).append(block)
    return list(runs.values())


def _format_group(run: Sequence[Block], names: int, labels: int, most: int) -> Iterator[str]:
    first = run[0]
    shown = run[:most] if most and first.routine else run
    for block in shown:
        cells = (block.name.ljust(names), block.label.ljust(labels), block.source)
        yield f"  {block.sign} {_GAP.join(filter(None, cells))}".rstrip()
    if rest := len(run) - len(shown):
        yield f"  {first.sign} and {rest:,} more (--verbose shows them)"
    if len(run) > 1 and first.details:
        yield f"{_DETAIL}For each of these {len(run):,}:"
    yield from (_DETAIL + line for line in first.details)


def format_sentence(text: str) -> str:
    """Return a clause as a sentence. A name at its start keeps its case."""
    first = text.partition(" ")[0]
    if first.isalpha() and first.islower() and first not in ("pic", "picctl", "kubectl"):
        text = text[0].upper() + text[1:]
    return text if text.endswith((".", "?")) else f"{text}."
