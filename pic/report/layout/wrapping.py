"""Breaks a line of a report for a screen: between words, and never within a command."""

import re

# A command is copied, so it stays whole even if it is wider than the screen.
_FLAG = r" --[\w-]+(?: (?:'[^']*'|(?!--)[^ ]+))?"
_COMMAND = (
    rf"(?:PIC_\w+=[^ ]+ )?\b(?:pic|picctl|pulumi) [a-z]+(?:{_FLAG})+"
    r"|(?:PIC_\w+=[^ ]+ )?\b(?:pic|picctl|pulumi)"
    r" (?:up|destroy|init|diff|plan|status|doctor|drift)\b"
    r"|\b(?:pic|picctl) (?:help|explain|acknowledge) [^ ]+"
    r"|(?:PULUMI_\w+=[^ ]+ )?\b(?:kubectl|helm|git|pipx?|curl|chmod|export|unset"
    r"|pulumi (?:cancel|config|install|login|plugin|refresh|stack|state))"
    r" (?:'[^']*'|[^ ]*[^ .,;] )*[^ ]*"
)
_INTERPRETER = r"python[\d.]*'? -m (?=pic\b)"
_WORD = re.compile(rf"( *)((?:{_INTERPRETER}|{_COMMAND}|[^ ])+)")
_HEAD = re.compile(r"  [-+~!=*] ")
_BELOW_HEAD = 6


def wrap_message(message: str, width: int) -> str:
    """Return a message with its prose wrapped; unchanged if `width` is 0."""
    rows: list[str] = []
    for line in message.split("\n"):
        # Two spaces indent a line that users copy, or separate the columns of a table.
        rows += [line] if "  " in line else wrap_line(line, width)
    return "\n".join(rows)


def wrap_line(line: str, width: int) -> list[str]:
    """Return the rows of a line, indented like the line; one row if `width` is 0."""
    if not width or len(line) <= width:
        return [line]
    indent = " " * (_BELOW_HEAD if _HEAD.match(line) else len(line) - len(line.lstrip(" ")))
    first, *words = _WORD.findall(line) or [("", "")]
    rows = ["".join(first)]
    for space, word in words:
        is_sign = len(rows[-1].strip()) == 1
        if is_sign or len(rows[-1]) + len(space) + len(word) <= width:
            rows[-1] += space + word
        else:
            rows.append(indent + word)
    return rows
