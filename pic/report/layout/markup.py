"""Writes any text as Markdown that does nothing but show it.

The author of a pull request chooses its hosts, paths and annotations. All but plain words are
printed as code, where they are neither markup nor a mention, and cannot end the code early.
"""

import re
from collections.abc import Sequence

from pic.core.text import clip_text, make_visible
from pic.model import formats

# An annotation may be 256 KiB long.
MAX_TEXT = 400
ABSENT = formats.EMPTY_CELL
# References that need no sign: a ticket such as GH-1, a commit, and a web address.
REFERENCE = re.compile(r"[A-Za-z0-9_]-[0-9]|[0-9a-fA-F]{7}|(?i:www)(?:\.|$)")
_LONGEST_END = 120
# Matches text that is safe between backticks, in a table as well.
_TAME = re.compile(r"[^\s`|\\]([^`|\\]*[^\s`|\\])?")
_PLAIN = re.compile(r"[A-Za-z0-9 ]")
# A list of values, such as rules, stays in one piece although it has spaces.
_PIECE = re.compile(r'\["[^\[\]]*"\]\S*|\S+')
# So does a value in quotes.
_QUOTED_PIECE = re.compile(rf"""\(?(?:'[^']*'|"[^"]*")(?!\w)\S*|{_PIECE.pattern}""")
_WORD = re.compile(r"[A-Za-z0-9][A-Za-z0-9',-]*|→")


def format_code(text: str, limit: int = MAX_TEXT) -> str:
    """Return a text as code that is safe in a paragraph, a list and a table.

    Args:
        text: Any text.
        limit: How many characters of it to show.
    """
    shown = make_visible(text)
    if not _TAME.fullmatch(shown):
        # Each character may become an entity of up to 18 characters.
        limit = MAX_TEXT
    shown = _shorten_middle(shown, limit)
    if _TAME.fullmatch(shown):
        return f"`{shown}`"
    return f"<code>{''.join(map(_escape_character, shown))}</code>" if shown else ABSENT


def _escape_character(char: str) -> str:
    if char == "@":
        # GitHub turns an e-mail address into a link even in code, unless the @ has its own element.
        return "<span>&#64;</span>"
    return char if _PLAIN.match(char) else f"&#{ord(char)};"


def _shorten_middle(text: str, limit: int) -> str:
    return clip_text(text, limit, end=_LONGEST_END, gap=f"… ({len(text):,} characters)")


def format_prose(text: str, limit: int = MAX_TEXT, *, joins_quoted: bool = True) -> str:
    """Return a text as words, in which only names, paths and the like are code.

    Args:
        text: Any text.
        limit: How many characters of it to show.
        joins_quoted: Whether a value in quotes is one piece of code.
    """
    pattern = _QUOTED_PIECE if joins_quoted else _PIECE
    words = pattern.findall(_shorten_middle(make_visible(text), limit))
    # Neighbours, such as a flag and its value, become one piece of code.
    shown = " ".join(_format_word(word, limit) for word in words).replace("` `", " ")
    if len(shown) > 2 * limit:
        # Such a text is mostly markup, and its entities would fill the comment.
        return format_code(text, limit)
    return shown or ABSENT


def _format_word(word: str, limit: int) -> str:
    core = word.lstrip("(").rstrip(".,:;?)")
    if not core or "(" in core:
        return format_code(word, limit)
    if _WORD.fullmatch(core) and not REFERENCE.search(core):
        return word
    return word.replace(core, format_code(core, limit), 1)


def format_header(titles: Sequence[str]) -> str:
    """Return the two lines that begin a table."""
    return f"{format_row(titles)}\n{format_row(['---'] * len(titles))}"


def format_row(cells: Sequence[str]) -> str:
    """Return a line of a table."""
    return f"| {' | '.join(cells)} |"
