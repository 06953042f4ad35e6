"""Reads the annotations in which a Service lists its public ports, such as `15432:5432, 2222:ssh`.

An entry that cannot be read costs no other entry its port.
"""

import re
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from pic.core.text import not_filled_in
from pic.model import names
from pic.model.notices import Reason
from pic.model.ports import Port
from pic.planning.sources.annotations import LONGEST_VALUE, PREFIX
from pic.planning.trail import Problem

_HOLDS = "a live port that it may mean stays as it is"
_HIGHEST = 65535
_ENTRY = re.compile(r"(?i)([0-9]{1,9})(?::([-a-z0-9]{1,63}))?(?:/(tcp|udp))?")


class Entry(NamedTuple):
    """One public port.

    Attributes:
        host: Its `Port.name`; empty if the entry does not say which port it means.
        backend: The port of the Service, by number or by name.
        problem: Why it cannot be used.
    """

    protocol: str
    host: str = ""
    backend: int | str | None = None
    problem: Problem | None = None


def read(annotations: Mapping[str, str | None]) -> list[Entry]:
    """Return the entries of both lists, each public port once."""
    ports: dict[str, Entry] = {}
    unknown = []
    for key in sorted(filter(names.is_port_list, annotations)):
        for entry in _entries(key, annotations[key] or ""):
            if not entry.host:
                unknown.append(entry)
            elif (first := ports.setdefault(entry.host, entry)) != entry and not first.problem:
                what = f"lists {entry.host} twice, with different ports of the Service: remove one"
                ports[entry.host] = first._replace(problem=_invalid(key, what, entry.host))
    return [*ports.values(), *unknown]


def _entries(key: str, value: str) -> Iterator[Entry]:
    protocol = key.partition("/")[2][:3].lower()
    if key != (right := f"{PREFIX}{protocol}-ports"):
        message = f"{key} is not a known annotation; did you mean {right}? Until then {_HOLDS}"
        yield Entry(protocol, problem=Problem(Reason.UNKNOWN_ANNOTATION, message))
    elif len(value) > LONGEST_VALUE:
        yield Entry(protocol, problem=_invalid(key, f"is over {LONGEST_VALUE} characters long"))
    elif variable := not_filled_in(value):
        yield Entry(protocol, problem=_invalid(key, f"has a {variable}"))
    else:
        yield from (_entry(key, protocol, word) for word in _words(value))


def _words(value: str) -> Iterator[str]:
    """Yield the entries of a list with commas, in lines, or in the syntax of YAML."""
    bare = re.sub(r"""(?m)#.*|^[ \t]*- |["'\[\]{}]""", "", value)
    # Blanks alone separate nothing: `15432 5432` would open a port that was meant as a backend.
    for item in re.split(r"[,;\n]", bare):
        if word := ":".join(part.strip() for part in item.split(":")):
            yield word


def _entry(key: str, protocol: str, word: str) -> Entry:
    match, shown = _ENTRY.fullmatch(word), f"has the entry {word[:80]!r}"
    if match is None:
        what = (
            f"{shown}, but each must be a public port and a port of the Service, with commas"
            " between entries, such as 15432:5432, 2222:ssh"
        )
        return Entry(protocol, problem=_invalid(key, what))
    number, backend, written = int(match[1]), match[2] or match[1], (match[3] or protocol).lower()
    if not 1 <= number <= _HIGHEST:
        what = f"{shown}, but a public port must be from 1 to {_HIGHEST}"
        return Entry(protocol, problem=_invalid(key, what))
    host = Port(protocol, number).name
    if written != protocol:
        what = f"{shown}, which belongs in {PREFIX}{written}-ports"
        return Entry(protocol, host, problem=_invalid(key, what, host))
    return Entry(protocol, host, int(backend) if backend.isdecimal() else backend)


def _invalid(key: str, what: str, host: str | None = None) -> Problem:
    return Problem(Reason.INVALID_ANNOTATION, f"{key} {what}. Until then {_HOLDS}", host, key)
