"""Turns Traefik's Middlewares into filters. A type that pic does not list is unknown."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import replace

from pic.model import formats
from pic.model.ingress import Middleware
from pic.model.proxies import Filter, FilterKind, Reference
from pic.settings.kinds import HARMLESS_MIDDLEWARES, MIDDLEWARE, MIDDLEWARE_LOGINS

CRD_SUFFIX = "@kubernetescrd"
_ADDRESS_LIST_TYPES = frozenset({"ipAllowList", "ipWhiteList"})
_KNOWN_TYPES = frozenset(
    {*HARMLESS_MIDDLEWARES, *MIDDLEWARE_LOGINS, *_ADDRESS_LIST_TYPES, "forwardAuth"}
)


def is_middleware(reference: Reference) -> bool:
    """Say whether a rule names a Middleware of Traefik, in either of its API groups."""
    return reference.kind == MIDDLEWARE and reference.group.startswith("traefik")


def format_middleware_name(reference: Reference) -> str:
    """Return a Middleware's name as annotations write it: `namespace-name@kubernetescrd`."""
    # The name already has a provider, as `auth@file` does.
    if "@" in reference.name:
        return reference.name
    return normalise_middleware_name(f"{reference.namespace}-{reference.name}{CRD_SUFFIX}")


def normalise_middleware_name(name: str) -> str:
    """Return a full name as Traefik has it, with dashes in place of punctuation.

    `apps-my.auth@kubernetescrd` becomes `apps-my-auth@kubernetescrd`. A name of another provider
    stays as it is.
    """
    if not name.endswith(CRD_SUFFIX):
        return name
    return re.sub(r"[^A-Za-z0-9]+", "-", name.removesuffix(CRD_SUFFIX)) + CRD_SUFFIX


class Middlewares:
    """The Middlewares of a snapshot."""

    def __init__(self, middlewares: Iterable[Middleware]) -> None:
        # Full names can collide: `a-b/c` and `a/b-c` both become `a-b-c@kubernetescrd`. Traefik may
        # then use either Middleware, so keep them all.
        self._by_name: dict[str, list[Middleware]] = defaultdict(list)
        for middleware in middlewares:
            self._by_name[
                normalise_middleware_name(f"{middleware.namespace}-{middleware.name}{CRD_SUFFIX}")
            ].append(middleware)

    def list_filters(self, listed: Iterable[str]) -> Iterator[Filter]:
        """Yield the filters of named Middlewares and chains, except the harmless ones.

        A name without a Middleware yields an unknown filter. Several Middlewares may have one full
        name, and then it is a login only if all of them are.
        """
        for name, matches in self._resolve_chains(listed).items():
            if not matches:
                yield self._make_unread_filter(name)
            elif all(
                set(middleware.types).intersection(MIDDLEWARE_LOGINS) for middleware in matches
            ):
                yield Filter(FilterKind.LOGIN, name)
            for middleware in matches:
                yield from _list_risky_filters(name, middleware)

    def list_bypassed_filters(self, name: str) -> Iterator[Filter]:
        """Yield the filters that requests miss if they do not pass a Middleware or a chain."""
        for found in self.list_filters([name]):
            # No later run can read a Middleware from a file.
            yield replace(found, is_unread=found.is_unread and found.name.endswith(CRD_SUFFIX))
        for link, matches in self._resolve_chains([name]).items():
            for middleware in matches:
                if middleware.changes_requests:
                    types = formats.join_names(middleware.types)
                    yield Filter(FilterKind.UNKNOWN, link, f"has the type {types}", types)

    def _make_unread_filter(self, name: str) -> Filter:
        """Return the filter for a name without a Middleware, which may only lack its namespace."""
        unread = Filter.make_unread(name)
        meant = [known_name for known_name in self._by_name if known_name.endswith(f"-{name}")]
        if not meant:
            return unread
        return replace(unread, detail=f"{unread.detail} (did you mean {min(meant)}?)")

    def find_redirects(self, listed: Iterable[str]) -> list[str]:
        """Return the names of the listed or chained Middlewares that redirect to another scheme."""
        called = self._resolve_chains(listed)
        return [
            name
            for name in called
            if any("redirectScheme" in middleware.types for middleware in called[name])
        ]

    def _resolve_chains(self, listed: Iterable[str]) -> dict[str, list[Middleware]]:
        """Return the listed and the chained Middlewares, by name. A missing one has []."""
        waiting = list(listed)
        found = dict[str, list[Middleware]]()
        while waiting:
            name = normalise_middleware_name(waiting.pop(0))
            if name not in found:
                found[name] = self._by_name.get(name, [])
                waiting += [link for middleware in found[name] for link in middleware.chain]
        return found


def _list_risky_filters(name: str, middleware: Middleware) -> Iterator[Filter]:
    """Yield a filter for an address list, an external check, a plugin or an unknown type.

    A list that admits `0.0.0.0/0` keeps nobody out, so it does not count.
    """
    if _ADDRESS_LIST_TYPES.intersection(middleware.types) and "0.0.0.0/0" not in middleware.ranges:
        yield Filter(FilterKind.ADDRESS_LIST, name, ranges=middleware.ranges)
    spec_hash = middleware.spec_hash
    if "forwardAuth" in middleware.types:
        yield Filter(FilterKind.EXTERNAL_CHECK, name, spec_hash=spec_hash)
    if plugins := formats.join_names(middleware.plugins):
        # The plugins' names become the filter's `content`, so a new plugin needs a new approval.
        detail = f"runs the plugin {plugins}"
        yield Filter(FilterKind.UNKNOWN, name, detail, plugins, spec_hash=spec_hash)
    elif others := formats.join_names(sorted(set(middleware.types) - _KNOWN_TYPES)):
        yield Filter(
            FilterKind.UNKNOWN, name, f"has the type {others}", others, spec_hash=spec_hash
        )
