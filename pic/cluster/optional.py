"""Lists the kinds that a run reads only if RBAC allows, such as policies and Middlewares."""

from collections.abc import Callable
from dataclasses import replace
from itertools import product
from typing import TypeVar

from pic.cluster.connection import StatusError, Transport
from pic.cluster.listing import ForbiddenError, Listing, ListPage, map_pages
from pic.core.json_values import Raw
from pic.settings.kinds import Kind, optional_kinds
from pic.settings.parse import Settings
from pic.snapshot.assemble import unlisted
from pic.snapshot.loose import maps_at, part, word

T = TypeVar("T")


class Discovery:
    """Says which kinds a cluster has, and asks each question once. In doubt, it has the kind."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._answers: dict[str, Raw | None] = {}

    def has_group(self, group: str) -> bool:
        """Say whether the cluster has an API group. One request answers this for all groups."""
        groups = [word(it, "name") for it in maps_at(self._get("/apis"), "groups")]
        return not groups or group in groups

    def has(self, kind: Kind) -> bool:
        """Say whether the cluster has a kind, in a version that pic reads."""
        if not self.has_group(kind.group):
            return False
        for version in Listing(kind).versions:
            answer = self._get(version.kind.path)
            if answer is None:
                return True
            if any(it.get("name") == kind.plural for it in maps_at(answer, "resources")):
                return True
        return False

    def _get(self, path: str) -> Raw | None:
        """Return an answer; empty if there is no such path, and None after another error."""
        if path not in self._answers:
            try:
                self._answers[path] = part(self._transport.get(path))
            except StatusError as error:
                self._answers[path] = {} if error.status == 404 else None
        return self._answers[path]


def read(
    transport: Transport, settings: Settings, keep: Callable[[str, Raw], T]
) -> dict[str, list[T]]:
    """Return what `keep` makes of each object and its kind, by kind.

    Where RBAC forbids a kind that the cluster has, one more object stands for the unread ones.

    Raises:
        ClusterError: They could not be read completely.
    """
    discovery = Discovery(transport)

    def of_kind(kind: Kind) -> list[T]:
        # The run has those of these namespaces from the listings that it needs.
        known = kind.needed_namespaces(settings)

        def of_page(page: ListPage) -> list[T]:
            new = (it for it in page.items if word(it, "metadata", "namespace") not in known)
            return [keep(kind.name, body) for body in new]

        found: list[T] = []
        is_forbidden = False
        groups = filter(discovery.has_group, kind.groups)
        for group, namespace in product(groups, kind.optional_namespaces(settings)):
            listing = Listing(replace(kind, group=group, optional=True), namespace)
            try:
                found += (it for page in map_pages(transport, listing, of_page) for it in page)
            except ForbiddenError:
                # RBAC also forbids a kind that the cluster does not have.
                is_forbidden |= discovery.has(listing.kind)
        if is_forbidden:
            found.append(keep(kind.name, unlisted()))
        return found

    return {kind.name: of_kind(kind) for kind in optional_kinds(settings)}
