"""Finds header values that a Gateway would fill in for each request, but Pangolin sends as text."""

import re
from collections.abc import Iterator

from pic.core import wording
from pic.model.ingress import HttpRoute
from pic.model.notices import Problem, Reason

_VARIABLE = re.compile(
    r"""%\w+\([^()]*\)(?::\d+)?%  # Envoy: %REQ(x-id)%
    | %(?![A-F]{2}[A-Z0-9]*%)[A-Z]{3}[A-Z0-9_]*%  # Envoy: %HOSTNAME%, but not the URL %C3%BCBER%20
    | \$\{[^{}]+\} | \$\([^()]+\) | \$[A-Za-z_]\w*  # nginx, APISIX, Kong and envsubst
    | %\[[^\[\]]+\] | %\{[^{}]+\}  # HAProxy and Apache
    | \{[a-z]+[._][-\w.]+\}  # Google Cloud, Azure and Caddy: {client_region}
    """,
    re.VERBOSE | re.ASCII,
)
_MOST_SHOWN = 80
_MOST_HEADERS = 10


def problems(route: HttpRoute) -> Iterator[Problem]:
    """Yield a warning for each header of a route that has a variable, such as `%REQ(x-id)%`.

    A Gateway would fill it in, but Pangolin sends it as text. The route is not refused, because a
    value such as `$filter` may be meant as text.
    """
    lines = (
        line
        for rule in route.rules
        for line in (*(rule.headers or ()), *(rule.response_headers or ()))
    )
    parts = (line.partition(": ") for line in lines)
    found = {name: match[0] for name, _, value in parts if (match := _VARIABLE.search(value))}
    for name, variable in list(found.items())[:_MOST_HEADERS]:
        message = (
            f"header {name[:_MOST_SHOWN]} has the variable {variable[:_MOST_SHOWN]}, which"
            " Pangolin does not fill in and sends as text. If the Gateway should fill it in, set"
            f" target: gateway in {wording.setting('gateways')}"
        )
        yield Problem(Reason.TARGET_CANNOT, message)
