"""Parses and writes single lines of `dns.hosts`. No I/O."""

import ipaddress
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import lru_cache
from itertools import takewhile

from pic.core.ip_addresses import format_ip
from pic.core.text import is_visible
from pic.model.resources import Family

# Characters. A line must fit into a URL, where a space takes three bytes: Pi-hole accepts 11 KB.
LONGEST_LINE = 4_000
_PLAIN = re.compile(r"[A-Za-z0-9._-]+")
_SHARED = re.compile(r"[2-9]|[1-9][0-9]{1,3}")
_LONGEST_NAME = 255
_LONGEST_LABEL = 63


@dataclass(frozen=True, slots=True)
class Line:
    """The content of a line.

    Attributes:
        ip: The address in its normal form.
        names: In lower case, without a trailing dot and without duplicates.
        comment: The text after a space and `#`, stripped; None without a comment.
    """

    ip: str
    names: tuple[str, ...]
    comment: str | None = None

    @property
    def family(self) -> Family:
        """The type of its records."""
        return Family.of(self.ip)


# Cached, because a write reads the same lines several times and parses each of them twice.
@lru_cache(maxsize=65536)
def parse(text: str) -> Line | None:
    """Return the content of a line; None if it is not an address with names."""
    # Pi-hole copies the text into a hosts file. A line break in it would make two lines there.
    if not is_visible(text.replace("\t", " ")):
        return None
    entry, sign, comment = text.partition("#")
    tokens = entry.split()
    ip = normalise_address(tokens[0]) if tokens else None
    if ip is None or len(tokens) == 1:
        return None
    names = tuple(dict.fromkeys(normalise_name(token) for token in tokens[1:]))
    return Line(ip, names, comment.strip() if sign and entry[-1].isspace() else None)


def describe_problem(text: str, *, utf8: bool = False) -> str:
    """Return why Pi-hole refuses a list with this line; empty if it accepts the line.

    Args:
        text: The line.
        utf8: Whether it accepts names beyond ASCII, which FTL 6.7 does not.
    """
    address, *tokens = text.split() or [""]
    names = list(takewhile(lambda token: not token.startswith("#"), tokens))
    if "%" in address or normalise_address(address) is None:
        return f"{address!r} is no IP address"
    if not names:
        return "it has no host name"
    for name in names:
        if not _is_accepted(re.sub(r"[^\x00-\x7f]", "x", name) if utf8 else name):
            return f"{name!r} is not a host name"
    return ""


def _is_accepted(name: str) -> bool:
    # As measured: Pi-hole checks only the labels before the last dot.
    labels = name.split(".")[:-1]
    plain = _PLAIN.fullmatch(name) is not None and len(name) <= _LONGEST_NAME
    return plain and all(0 < len(label) <= _LONGEST_LABEL for label in labels)


def is_ours(text: str, marker: str) -> bool:
    """Return whether pic wrote a line with this marker; a user may have taken names out."""
    line = parse(text)
    return line is not None and len(line.names) <= count_written_names(line, marker)


def count_written_names(line: Line, marker: str) -> int:
    """Return with how many names pic wrote a line, by its comment; 0 without this marker."""
    if line.comment == marker:
        return 1
    before, _, count = (line.comment or "").rpartition("*")
    return int(count) if before == marker and _SHARED.fullmatch(count) else 0


def format_shared_line(ip: str, names: Sequence[str], marker: str) -> str:
    """Return the line of ours with some names."""
    count = "" if len(names) == 1 else f"*{len(names)}"
    return f"{ip} {' '.join(names)} # {marker}{count}"


def format_shared_lines(ip: str, names: Sequence[str], marker: str) -> Iterator[str]:
    """Yield the lines of ours that some names need, each as long as a line may be."""
    batch: list[str] = []
    for name in names:
        if batch and len(format_shared_line(ip, [*batch, name], marker)) > LONGEST_LINE:
            yield format_shared_line(ip, batch, marker)
            batch = []
        batch.append(name)
    if batch:
        yield format_shared_line(ip, batch, marker)


def compact(lines: Sequence[str], marker: str) -> tuple[str, ...]:
    """Return lines with our names on as few lines as possible; foreign lines come first."""
    names: dict[str, set[str]] = {}
    foreign = []
    for text in lines:
        line = parse(text)
        if line and is_ours(text, marker):
            names.setdefault(line.ip, set()).update(line.names)
        else:
            foreign.append(text)
    shared = (format_shared_lines(ip, sorted(names[ip]), marker) for ip in sorted(names))
    return *foreign, *(text for group in shared for text in group)


def normalise_address(text: str) -> str | None:
    """Return an address in its normal form; None if it is none."""
    try:
        return format_ip(ipaddress.ip_address(text))
    except ValueError:
        return None


def normalise_name(text: str) -> str:
    """Return a host name as pic compares it."""
    return text.lower().removesuffix(".")
