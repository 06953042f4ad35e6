"""Lets through only the Markdown that pic itself writes, and shows each other line as code. No I/O.

The author of a pull request can write its artifact freely, and the comment has the rights of the
bot. GitLab runs a line that begins with a slash as a quick action. Both forges make mentions,
references and links of text that is not code. What they recognise grows with their versions, so
this names what may stay, and not what must go.
"""

import re
from collections.abc import Iterator

from pic.core.text import is_visible
from pic.report.layout import markup

_CODE = re.compile(
    r"(?<!`)`[^\s`|\\][^`|\\]*+`(?!`)"
    r"|<code>(?:[A-Za-z0-9 ]|&#(?!64;)[1-9][0-9]{0,6};|<span>&#64;</span>)++</code>"
)
_START = re.compile(r"#{3,4} |> \[!(?:WARNING|CAUTION)\]$|>$|> ")
# A dot or colon within a word could make an address or an emoji.
_WORDS = re.compile(r"(?:[A-Za-z0-9 ,;?()'|*_—→-]|[.:](?![*_]*+[A-Za-z0-9+-]))*+")
# Up to the next empty line, what follows a tag is HTML, where backticks make no code.
_BLOCK = re.compile(
    r"> ```sh\n> pic up --stack [\w./-]+ --acknowledge [0-9a-f,]+\n> ```$"
    r"|<details>\n<summary>(?P<title>[^\n`<]*)</summary>\n$"
    r"|</details>\n$",
    re.MULTILINE | re.ASCII,
)


def split_and_escape(report: str) -> Iterator[str]:
    """Yield the report in lines, or a few at once. A comment may end after each piece."""
    start = 0
    while start < len(report):
        block = _BLOCK.match(report, start)
        if block and _is_prose(block["title"] or ""):
            end = block.end()
            yield block[0]
        else:
            end = report.find("\n", start)
            end = len(report) if end < 0 else end
            line = report[start:end]
            yield line if _is_inert(line) else markup.format_code(line)
        start = end + 1


def _is_inert(line: str) -> bool:
    prefix = _START.match(line)
    # A word in its place, so that the text on both sides is not joined.
    rest = _CODE.sub("x", line[prefix.end() if prefix else 0 :])
    return is_visible(line) and _is_prose(rest)


def _is_prose(text: str) -> bool:
    return bool(_WORDS.fullmatch(text)) and not markup.REFERENCE.search(text)
