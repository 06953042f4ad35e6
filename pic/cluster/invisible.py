"""Names the kinds of character in a value that its owner cannot see. No I/O."""

import codecs
import re
import unicodedata

# Unicode counts some of these as letters or marks, so their category does not give them away.
_NAMED = {
    "a byte order mark": re.compile(r"[\ufeff\ufffe]"),
    "a line break": re.compile(r"[\n\r\x85\u2028\u2029]"),
    "a tab": re.compile(r"\t"),
    "a no-break space": re.compile(r"[\xa0\u2007\u202f]"),
    "a soft hyphen": re.compile(r"\xad"),
    "a zero-width character": re.compile(r"[\u034f\u17b4\u17b5\u180e\u200b-\u200d\u2060]"),
    "a mark of writing direction": re.compile(r"[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]"),
    "a blank filler": re.compile(r"[\u115f\u1160\u2800\u3164\uffa0\ufffc\U0001d159]"),
    "a variation selector": re.compile(r"[\u180b-\u180f\ufe00-\ufe0f\U000e0100-\U000e01ef]"),
    "a format character": re.compile(r"[\u2065\ufff0-\ufff8\U000e0000-\U000e0fff]"),
}
_CATEGORIES = {"Cc": "a control character", "Cf": "a format character", "Zs": "an unusual space"}
_WIDE_MARKS = (codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE, codecs.BOM_UTF32_BE)


def list_character_kinds(value: str) -> list[str]:
    """Return the kinds of invisible character in a value. They are sorted, to hide their order."""
    found = {_classify_character(character) for character in set(value) - {" "}}
    if value != value.strip(" "):
        found.add("a leading or trailing space")
    return sorted(found - {""})


def _classify_character(character: str) -> str:
    for kind, pattern in _NAMED.items():
        if pattern.match(character):
            return kind
    return _CATEGORIES.get(unicodedata.category(character), "")


def is_wide(content: bytes) -> bool:
    """Say whether bytes look like UTF-16 or UTF-32, as Windows PowerShell writes its files."""
    # In these encodings, each Latin letter or digit comes with at least one null byte.
    return content.startswith(_WIDE_MARKS) or content.count(0) > len(content) / 3
