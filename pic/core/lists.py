"""Splits the text of an annotation or a setting into the items of a list. No I/O.

These spellings are the same list, and may be mixed:

    home, office        home        - home        [home, office]        ["home", "office"]
                        office      - office

A YAML parser would refuse `- *@example.com`, and would take the role `Dev: Berlin` for a map.
Spaces separate nothing, because the names of roles and sites may have some.
"""

import json
import re
from collections.abc import Callable, Iterator

# The limit keeps the time linear for a text that is full of quotes which never close.
_QUOTED = r""" "(?:[^"\\\n]|\\.){0,320}+" | '(?:[^'\n]|''){0,320}+' """
# `C# team` and `Team #1` are names. `#- home` is an item that is commented out.
_COMMENT = r"(?<!\S)\#(?![^\s-])"
_IN_QUOTES = re.compile(_QUOTED, re.VERBOSE)
_IN_BRACKETS = re.compile(rf"\[ ((?:{_QUOTED} | [^\[\]])*+) \] (\s+\#.*)?", re.VERBOSE)
_TOKEN = re.compile(
    rf"{_COMMENT}.* | -(?!\S) | ((?:{_QUOTED} | [^\s,]) (?:(?!{_COMMENT})[^,\n])*+)", re.VERBOSE
)
# In YAML, each # after a space begins a comment, unless it is within quotes.
_QUOTED_OR_YAML_COMMENT = re.compile(rf"(?<![^\s,\[]) ({_QUOTED}) | (?<!\S)\#.*", re.VERBOSE)
_DASH = re.compile(r"^[ \t]*- ", re.MULTILINE)
# The first word of a comment, with the dash, quote or bracket that an item may have before it.
_FIRST_WORD = re.compile(r"""^[#\s]+-?[\s\["']*\w*""")


def split_items(text: str) -> list[str]:
    """Return the items of a list in their order. An item is empty only if it is written as `""`."""
    bracketed = _IN_BRACKETS.fullmatch(text.strip())
    tokens = _TOKEN.findall(bracketed[1] if bracketed else text)
    return [_unquote_item(token.strip()) for token in tokens if token]


def find_doubtful_comments(
    text: str, *, is_yaml: bool = False, has_item: Callable[[str], bool] | None = None
) -> list[str]:
    """Return the comments of a list that may have swallowed later items.

    YAML joins the lines below `>-`, so a comment there runs on to the end of the text, or to the
    next empty line.

    Args:
        text: The list.
        is_yaml: Whether a YAML parser reads the list, and not `split_items`.
        has_item: Says whether a text has a whole item. Without it, any words may be an item.
    """
    text = text.strip()
    has_dashes = bool(_DASH.search(text))
    doubtful = []
    for start, comment in _find_comments(text, is_yaml=is_yaml):
        line_before = text[text.rfind("\n", 0, start) + 1 : start]
        has_own_line = "\n" in text and not line_before.strip(" \t-[")
        # An item that begins such a line is commented out on purpose.
        suspect = _FIRST_WORD.sub("", comment) if has_own_line else comment
        if has_dashes and not re.search(r",\s", line_before):
            suspect = suspect.partition(" - ")[2]  # A later item would have brought its dash.
        if has_item:
            is_doubtful = has_item(suspect)
        else:
            has_separator = "," in comment or " - " in comment
            is_doubtful = "\n" not in text or (has_separator and not has_own_line)
        if suspect and is_doubtful:
            doubtful.append(comment.rstrip())
    return doubtful


def _find_comments(text: str, *, is_yaml: bool) -> Iterator[tuple[int, str]]:
    """Yield the position and the text of each comment."""
    if "#" not in text:
        return
    bracketed = None if is_yaml else _IN_BRACKETS.fullmatch(text)
    start, end = bracketed.span(1) if bracketed else (0, len(text))
    for token in (_QUOTED_OR_YAML_COMMENT if is_yaml else _TOKEN).finditer(text[start:end]):
        if token[1] is None and token[0].startswith("#"):
            yield start + token.start(), token[0]
    if bracketed and (last := (bracketed[2] or "").lstrip()):
        yield len(text) - len(last), last


def format_with_commas(text: str) -> str:
    """Return a list on one line, with commas between its items.

    A text that is already written so stays as it is, because it may be one name with a comma.
    """
    listed = split_items(text)
    plain = [part.strip() for part in text.split(",")]
    is_plain = "\n" not in text and listed == [part for part in plain if part]
    return text if is_plain else ", ".join(listed)


def _unquote_item(item: str) -> str:
    if not _IN_QUOTES.fullmatch(item):
        return item
    if item.startswith("'"):
        return item[1:-1].replace("''", "'")
    try:
        return str(json.loads(item))
    except ValueError:
        return item[1:-1]
