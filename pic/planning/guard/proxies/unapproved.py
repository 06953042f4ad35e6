"""Defines the unapproved routes and filters at a host's proxy, and how long an approval lasts.

A proxy is an ingress controller or a Gateway that a host leads to. Two things there need a user's
approval. One is a route that has not opted in to being exposed. The other is an unknown filter, a
step in front of a route (such as a plugin) of which pic cannot tell whether it keeps out visitors
who come through the tunnel.

An approval covers one path of one namespace at one host. For a filter, it also covers the filter's
content. It does not name the route, so it survives if the route is renamed or created again.

The register, where pic keeps an entry for each host between runs, stores an approval as tokens.
Most tokens are hashes of what was approved.
"""

from collections.abc import Collection, Iterable, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import dataclass

from pic.model.formats import LASTING
from pic.planning.hosts.proxies.virtual_hosts import RouteFilter, VirtualHost

# A host with more tokens keeps only those that it needs now.
_MOST_TOKENS = 100


@dataclass(frozen=True, slots=True)
class ExposedItem:
    """A route or a filter that visitors of a host reach only after an approval.

    Attributes:
        token: Identifies the item in a digest, the code with which a user approves it. Up to
            release 0.3, the register kept this token as the approval, so it still counts as one.
        approvals: The tokens that the register keeps once the item is approved.
        cause: The name of the route or filter, which is the same at every host.
        description: Describes a route in a message.
        ignored_keys_text: Names pic's annotations that have no effect on the route.
    """

    token: str
    approvals: AbstractSet[str]
    cause: str
    description: str = ""
    ignored_keys_text: str | None = None

    @classmethod
    def of_filter(cls, route_filter: RouteFilter) -> ExposedItem:
        """Return the item for a filter, with its present content, in front of a route."""
        return cls(route_filter.token, route_filter.approvals, cause=route_filter.filter.name)

    @classmethod
    def of_unread(cls, token: str, description: str) -> ExposedItem:
        """Return the item for routes that pic cannot see."""
        return cls(token=token, approvals={token}, cause=token, description=description)

    def is_approved(self, approved: AbstractSet[str]) -> bool:
        """Say whether the tokens of a host's register entry cover the item."""
        return self.token in approved or self.approvals <= approved


def select_kept_tokens(
    approved: set[str], present: Iterable[ExposedItem], *, is_held: bool
) -> set[str]:
    """Return the tokens that the register keeps for a host, given its `approved` tokens.

    `present` has all items at the host that need an approval, whether they have one or not. Each
    approved item keeps its `approvals`, which also replace a token of release 0.3. A token that
    begins with `LASTING` stays even while its route is absent, unless there are too many. A host
    that the run leaves as it is deployed (`is_held`) keeps every token, since a waiting change may
    lead it to another proxy where it needs them.
    """
    needed = {
        token for exposed in present if exposed.is_approved(approved) for token in exposed.approvals
    }
    if is_held:
        return approved | needed
    lasting = {token for token in approved if token.startswith(LASTING)}
    if len(lasting) > _MOST_TOKENS:
        return needed
    return needed | lasting


@dataclass(frozen=True, slots=True)
class Unapproved:
    """The routes and filters that a host exposes without an approval.

    Attributes:
        routes: The routes that have not opted in.
        unknown: The unknown filters that visitors without credentials can reach.
        on_new_routes: The unknown filters whose route was not public in the last run.
        owners: The namespaces that own the host.
    """

    virtual_host: VirtualHost
    routes: Sequence[ExposedItem]
    unknown: Sequence[RouteFilter]
    on_new_routes: Sequence[RouteFilter]
    owners: Collection[str]

    @property
    def items(self) -> list[ExposedItem]:
        """All routes and unknown filters."""
        return [*self.routes, *map(ExposedItem.of_filter, self.unknown)]

    @property
    def blocks(self) -> bool:
        """Whether pic must block the host, since an owner's new route has an unknown filter.

        A filter is a step that the proxy runs before a route, such as a middleware of Traefik. An
        unknown one, such as a plugin, may be meant to keep visitors from the internet out. The
        proxy serves the new route at once, so only a block of the whole host keeps it unexposed.
        """
        # Only an owner's route counts, or any namespace could get the host blocked by adding a
        # route.
        return any(
            route_filter.route.about.namespace in self.owners for route_filter in self.on_new_routes
        )
