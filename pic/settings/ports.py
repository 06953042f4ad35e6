"""Reads the ports and ranges of `pic:portPolicy`, and says which of them it allows. No I/O."""

import re
from collections.abc import Mapping, Sequence

from pic.model.ports import TCP, UDP, Port
from pic.settings.readers import InvalidValueError, parse_text

_SPAN = re.compile(rf"({TCP}|{UDP}):([0-9]{{1,5}})(?:-([0-9]{{1,5}}))?")


def parse_span(value: object) -> str:
    """Read a port such as `tcp:15432`, or a range such as `udp:5000-5010`."""
    protocol, first, last = _split_span(parse_text(value).lower())
    return Port(protocol, first).name + (f"-{last}" if last > first else "")


def parse_single(value: object) -> str:
    """Read a port, but no range."""
    text = parse_span(value)
    if "-" in text:
        raise InvalidValueError
    return text


def allows(policy: Mapping[str, Sequence[str]], namespace: str, port: Port) -> bool:
    """Say whether `Settings.port_policy` lets a namespace take a public port."""
    spans = map(_split_span, policy.get(namespace, ()))
    return any(
        kind == port.protocol and first <= port.number <= last for kind, first, last in spans
    )


def _split_span(text: str) -> tuple[str, int, int]:
    match = _SPAN.fullmatch(text)
    if not match:
        raise InvalidValueError
    first, last = int(match[2]), int(match[3] or match[2])
    if not 1 <= first <= last <= 65535:
        raise InvalidValueError
    return match[1], first, last
