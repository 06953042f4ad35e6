"""Reads the annotations in which a Service lists its public ports, such as `15432:5432, 2222:ssh`.

An entry may be a range, such as `2456-2458`. One that cannot be read costs no other entry its port.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from pic.core import lists
from pic.core.text import describe_unfilled
from pic.model import names
from pic.model.notices import Problem, Reason
from pic.model.ports import Port
from pic.planning.sources.annotations import LONGEST_VALUE, PREFIX

_PORTS_STAY = "any open port that the entry may refer to stays as it is"
_HIGHEST_PORT = 65535
# Each port is a resource in Pangolin, and an entry point of its Traefik.
MOST_IN_RANGES = 1000
_NUMBERS = re.compile(r"[0-9]{1,9}(?:-[0-9]{1,9})?")
_ITEM = re.compile(rf"(?i)({_NUMBERS.pattern})(?::([-a-z0-9]{{1,63}}))?(?:/(tcp|udp))?")


class PortEntry(NamedTuple):
    """One public port in the list of a Service.

    Attributes:
        host: The port's name, such as `tcp:15432`; empty if the entry is too broken to tell.
        backend: The port of the Service, by number or by name.
        problem: Why the entry cannot be used.
    """

    protocol: str
    host: str = ""
    backend: int | str | None = None
    problem: Problem | None = None


def parse(annotations: Mapping[str, str | None]) -> list[PortEntry]:
    """Return the ports that `tcp-ports` and `udp-ports` list, with each public port once.

    A port that is listed twice with different backends gets a problem. Items that are too broken to
    name a port come last, with an empty `host`.
    """
    ports: dict[str, PortEntry] = {}
    without_port = []
    for key in sorted(filter(names.is_port_list, annotations)):
        for port in _parse_annotation(key, annotations[key] or ""):
            if not port.host:
                without_port.append(port)
            elif (first := ports.setdefault(port.host, port)) != port and not first.problem:
                what = (
                    f"lists {port.host} twice, with different ports of the Service. Remove one of"
                    " the entries"
                )
                ports[port.host] = first._replace(
                    problem=_make_annotation_problem(key, what, port.host)
                )
    return [*ports.values(), *without_port]


def _parse_annotation(key: str, value: str) -> Iterator[PortEntry]:
    """Yield the ports of one annotation. An unreadable one gives a `PortEntry` with the problem.

    `key` is `tcp-ports` or `udp-ports` with its prefix, or a misspelling of one.
    """
    # The first three letters after the prefix are "tcp" or "udp".
    protocol = key.partition("/")[2][:3].lower()
    if key != (correct_key := f"{PREFIX}{protocol}-ports"):
        message = (
            f"{key} is not a known annotation; did you mean {correct_key}? Until then {_PORTS_STAY}"
        )
        yield PortEntry(protocol, problem=Problem(Reason.UNKNOWN_ANNOTATION, message))
    elif len(value) > LONGEST_VALUE:
        yield PortEntry(
            protocol,
            problem=_make_annotation_problem(key, f"is over {LONGEST_VALUE} characters long"),
        )
    elif variable := describe_unfilled(value):
        yield PortEntry(protocol, problem=_make_annotation_problem(key, f"has a {variable}"))
    else:
        ports_left = MOST_IN_RANGES
        for item in _split_items(value):
            ports = _parse_item(key, protocol, item, ports_left)
            # Only ranges count towards the limit, and single ports do not.
            ports_left -= len(ports) if len(ports) > 1 else 0
            yield from ports


def _split_items(value: str) -> Iterator[str]:
    """Yield the items of a list that is written with commas, in lines, or in the syntax of YAML."""
    # Drop comments, quotes and brackets.
    bare = re.sub(r"""#.*|["'\[\]{}]""", "", value).replace(";", ",")
    # Do not split at blanks: in `15432 5432`, the backend 5432 would become a public port. Only
    # remove the blanks around `:` and `-`.
    for written in lists.split_items(bare):
        if item := "".join(part.strip() for part in re.split(r"([:-])", written)):
            yield item


def _parse_item(key: str, protocol: str, item: str, ports_left: int) -> list[PortEntry]:
    """Return a `PortEntry` for each port of one item in the annotation `key`.

    An item is `PUBLIC[:BACKEND][/PROTOCOL]`, such as `2222:ssh` or `2456-2458/udp`. The backend
    defaults to the public port. A range may have at most `ports_left` ports. An invalid item gives
    a single `PortEntry` with the problem.
    """
    match = _ITEM.fullmatch(item)
    shown = f"has the entry {item[:80]!r}"
    if match is None:
        what = (
            f"{shown}, but each entry must be a public port and a port of the Service, with commas"
            " between entries, such as 15432:5432, 2222:ssh, 2456-2458"
        )
        return [PortEntry(protocol, problem=_make_annotation_problem(key, what))]
    public = _parse_range(match[1])
    backend = match[2] or match[1]
    item_protocol = (match[3] or protocol).lower()
    backends = _parse_range(backend) if _NUMBERS.fullmatch(backend) else [backend]
    if flaw := _describe_range_flaw(public, backends, ports_left):
        return [PortEntry(protocol, problem=_make_annotation_problem(key, f"{shown}, but {flaw}"))]
    hosts = [Port(protocol, number).name for number in public]
    if item_protocol != protocol:
        what = f"{shown}, which belongs in {PREFIX}{item_protocol}-ports"
        host = hosts[0] if len(hosts) == 1 else ""
        return [
            PortEntry(protocol, host, problem=_make_annotation_problem(key, what, host or None))
        ]
    return [PortEntry(protocol, host, backends[index]) for index, host in enumerate(hosts)]


def _parse_range(numbers: str) -> range:
    """Return the port numbers of a text such as `80` or `2456-2458`."""
    first, _, last = numbers.partition("-")
    return range(int(first), int(last or first) + 1)


def _describe_range_flaw(public: range, backends: Sequence[int | str], ports_left: int) -> str:
    """Return why the public ports and backend ports of an item are invalid; else empty.

    `ports_left` is how many ports the list's ranges may still have. A single port always fits.
    """
    if not (public and backends):
        return "a range must begin with its lower port"
    if public[0] < 1 or public[-1] > _HIGHEST_PORT:
        return f"a public port must be from 1 to {_HIGHEST_PORT}"
    if len(public) != len(backends):
        return "both sides must have the same number of ports, such as 3456-3458:2456-2458"
    if len(public) > max(ports_left, 1):
        return f"the ranges of a list may have at most {MOST_IN_RANGES} ports together"
    return ""


def _make_annotation_problem(key: str, flaw: str, host: str | None = None) -> Problem:
    """Return the problem of the annotation `key`. `flaw` says why its value is invalid."""
    return Problem(Reason.INVALID_ANNOTATION, f"{key} {flaw}. Until then {_PORTS_STAY}", host, key)
