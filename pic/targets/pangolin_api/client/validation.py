"""Finds the values of a resource that Pangolin would accept, but not serve as meant. No I/O."""

from collections.abc import Iterator
from dataclasses import replace
from ipaddress import IPv6Address

from pic.model.backends import Backend
from pic.targets.pangolin_api.client.model import (
    Wanted,
)

METHODS = ("http", "https", "h2c")
_LAST_PRIORITY = 1000


def list_problems(wanted: Wanted) -> tuple[str, ...]:
    """Return why a resource must not be sent: Pangolin would accept it, and serve something else.

    Pangolin does not escape a path, so a backtick in one ends the rule and can add another host. It
    builds a wrong URL of an IPv6 address, and takes any method.
    """
    if wanted.port:
        is_protected = wanted.declared.has_login or wanted.rules or wanted.roles or wanted.users
        if is_protected:
            return ("a port has no login and no rules, so nothing would protect it",)
        wanted = replace(
            wanted, targets=tuple(replace(backend, method="http") for backend in wanted.targets)
        )
    return tuple(problem for backend in wanted.targets for problem in _check_backend(backend))


def _check_backend(backend: Backend) -> Iterator[str]:
    """Yield each reason why Pangolin would not serve a backend as it is meant."""
    where = f"target {backend.ip}:{backend.port}"
    for name, value in (("path", backend.path), ("rewrite path", backend.rewrite)):
        if value and "`" in value:
            yield f"{where}: the {name} {value!r} has a backtick, which would end the rule"
    if _is_ipv6(backend.ip):
        yield f"{where}: Pangolin cannot reach an IPv6 address; use a name or an IPv4 address"
    if backend.method not in METHODS:
        yield f"{where}: the method is {backend.method!r}; use one of {', '.join(METHODS)}"
    if (backend.path is None) != (backend.match is None):
        yield f"{where}: a path needs a match type, and a match type needs a path"
    if backend.rewrite_type and not backend.rewrite:
        yield f"{where}: a rewrite type has no effect without a rewrite path"
    if backend.priority is not None and not 1 <= backend.priority <= _LAST_PRIORITY:
        yield f"{where}: the priority {backend.priority} is not between 1 and {_LAST_PRIORITY}"


def _is_ipv6(text: str) -> bool:
    try:
        IPv6Address(text.strip("[]"))
    except ValueError:
        return False
    return True
