"""Reads from the Go source of a conformance test which answer each request should get."""

import re
from collections.abc import Iterator
from typing import NamedTuple

_GATEWAY = re.compile(r'gwNN :?= types.NamespacedName\{\s*Name: +"([^"]+)"')
_REQUEST = re.compile(r'\bRequest: +http\.Request\{|(?<=\{)(serverName|host): +"')
_STRING_OR_BRACE = re.compile(r'"(?:[^"\\\n]|\\.)*"|[{}]')
_BY_SERVICE = '"/" + path'
_PATHS = re.compile(r"\[\]string\{([^}]*)\}")


class Expectation(NamedTuple):
    """One request, and what should become of it.

    Attributes:
        host: Empty for any.
        backend: The Service that gets it; empty if the test does not say.
        rewritten: The path that the backend sees; empty if the test does not say.
        revoked: Whether the test has deleted its ReferenceGrant by then.
        port: The port in its Host header; 0 for none.
        has_header: Whether it sends a header, by which a route may match it.
    """

    gateway: str
    host: str = ""
    path: str = "/"
    status: int = 200
    backend: str = ""
    rewritten: str = ""
    revoked: bool = False
    port: int = 0
    has_header: bool = False


def read(source: str) -> Iterator[Expectation]:
    """Yield the requests that a test writes as literals."""
    source = re.sub(r"(?m)^\s*//.*$", "", source)
    blocks, end = list(_blocks(source)), 0
    # A table of hosts has its path in the loop below it.
    of_table = _first(r'(?s)tc\.host,.*?Path: +"(.*?)"', source) or "/"
    for request in _REQUEST.finditer(source):
        if request.start() >= end:
            start, end = next(it for it in blocks if it[0] < request.start() < it[1])
            yield from _expectations(source[start:end], source[:start], of_table)


def gateway(source: str) -> str:
    """Return the name of the last Gateway that a test names."""
    return str(["same-namespace", *_GATEWAY.findall(source)][-1])


def _blocks(source: str) -> Iterator[tuple[int, int]]:
    """Yield where each pair of braces begins and ends, inner ones first."""
    opened: list[int] = []
    for token in _STRING_OR_BRACE.finditer(source):
        if token[0] == "{":
            opened.append(token.start())
        elif token[0] == "}":
            yield opened.pop(), token.end()


def _expectations(block: str, before: str, default: str) -> Iterator[Expectation]:
    sent, *seen = re.split(r"ExpectedRequest:|RedirectRequest:", block)
    status = int(_first(r"[Ss]tatusCodes?: +(?:\[\]int\{)?(\d+)", block) or 200)
    # The first is the loop over a table that was read already. 421 is about the TLS server name,
    # which Pangolin's proxy judges and no route.
    if "tc.host" in block or status == 421:
        return
    version = _first(r"[Bb]ackend: +\w+\.InfraBackendServiceNameV(\d)", block)
    backend = f"infra-backend-v{version}" if version else _first(r'Backend: +"(.*?)"', block)
    # One test names the healthy pods of its Service.
    backend = backend.removesuffix("-healthy")
    for path in _paths(sent, before):
        yield Expectation(
            gateway(before),
            _first(r'\b[Hh]ost: +"([^":]*)', sent),
            path or default,
            status,
            # One test names the pods behind several Services, each named like its path.
            path[1:] if _BY_SERVICE in sent else backend,
            _first(r'Path: +"(.*?)"', "".join(seen)),
            "Client.Delete" in before,
            int(_first(r'Host: +"[^":]*:(\d+)', sent) or 0),
            "Headers:" in sent,
        )


def _paths(request: str, before: str) -> list[str]:
    if _BY_SERVICE in request:
        return [f"/{name}" for name in re.findall(r'"(.*?)"', "".join(_PATHS.findall(before)[1:]))]
    if re.search(r"Path: +path", request):
        return sorted(set(re.findall(r'path: +"(.*?)"', before)))
    return [_first(r'Path: +"([^"?]*)', request)]


def _first(pattern: str, text: str) -> str:
    match = re.search(pattern, text)
    return match[1] if match else ""
