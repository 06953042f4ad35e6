"""Defines the unapproved routes and filters at a host's proxy, and how long an approval lasts.

An approval is for a path of a namespace at one host, and for a filter also for its content. It does
not name the route, so it survives if the route is renamed or created again.

The register stores each approval as a token, which is mostly a hash.
"""

from collections.abc import Collection, Iterable, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import dataclass

from pic.model.access_control.policy import OPEN
from pic.model.formats import LASTING
from pic.model.notices import Verdict
from pic.planning.guard.subjects import GuardedChange, HostSubject
from pic.planning.hosts.proxies import exposure
from pic.planning.hosts.proxies.virtual_hosts import RouteFilter, VirtualHost

# A host with more tokens keeps only those that it needs now.
_MOST_TOKENS = 100


@dataclass(frozen=True, slots=True)
class ExposedItem:
    """A route or a filter that visitors of a host reach only after an approval.

    Attributes:
        token: Names the item in a digest. Up to release 0.3, the register kept this token as the
            approval, so it still counts as one.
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
    def of_filter(cls, route_filter: RouteFilter) -> "ExposedItem":
        """Return the item for a filter, with its present content, in front of a route."""
        return cls(route_filter.token, route_filter.approvals, cause=route_filter.filter.name)

    @classmethod
    def of_unread(cls, token: str, description: str) -> "ExposedItem":
        """Return the item for routes that pic cannot see."""
        return cls(token=token, approvals={token}, cause=token, description=description)

    def is_approved(self, approved: AbstractSet[str]) -> bool:
        """Say whether the tokens of a host's register entry cover the item."""
        return self.token in approved or self.approvals <= approved


def select_kept_tokens(
    approved: set[str], present: Iterable[ExposedItem], *, is_held: bool
) -> set[str]:
    """Return the tokens that the register keeps for a host, given its `approved` tokens.

    `present` has all items that need an approval at the host now. Each approved one keeps its
    `approvals`, which also replace a token of release 0.3. A token that begins with `LASTING` stays
    even while its route is absent, unless there are too many. A host that the run keeps as it is
    (`is_held`) keeps every token, since it may need them for its next proxy.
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
        unknown: The unknown filters that strangers can reach.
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
        # Another namespace must not be able to close the host in this way.
        return any(
            route_filter.route.about.namespace in self.owners for route_filter in self.on_new_routes
        )

    def describe_items(self, exposes: str, consequence: str = "") -> str:
        """Return sentences that name the unapproved routes and the unknown filters.

        `exposes` is the verb of the first sentence, as in "the Gateway would also expose …".
        `consequence` is a sentence about them all. The routes' ignored annotations come last.
        """
        sentences = []
        if self.unknown:
            sentences.append(exposure.describe_unknown_filters(self.virtual_host, self.unknown))
        if self.routes:
            routes = " and ".join(route.description for route in self.routes)
            sentences.insert(0, f"the {self.virtual_host.proxy.noun} {exposes} {routes}")
        sentences.append(consequence)
        sentences += filter(None, (route.ignored_keys_text for route in self.routes))
        return ". ".join(filter(None, sentences))

    def make_change(self, host: HostSubject, while_held: str) -> GuardedChange:
        """Return the change that exposes these routes and filters.

        `while_held` describes the host until the approval, such as "blocked". Digests contain this
        text, so never reword it.
        """
        items = self.items
        tokens = dict.fromkeys(exposed.token for exposed in items)
        # Release 0.2 asked for no approval of an external check or an unread proxy. Its digests
        # still approve the change, so `difference_0_2` is what it hashed, without those tokens.
        unverified = {
            route_filter.token for route_filter in self.virtual_host.find_unverified_filters(OPEN)
        }
        tokens_0_2 = [token for token in tokens if token not in unverified]
        return GuardedChange(
            verdict=Verdict.SHARED,
            subject=host,
            difference=(while_held, ", ".join(tokens)),
            reason=self.describe_items("would also expose"),
            difference_0_2=(while_held, ", ".join(tokens_0_2)),
            tokens=tuple(sorted({token for exposed in items for token in exposed.approvals})),
            cause=" and ".join(sorted({exposed.cause for exposed in items})),
        )
