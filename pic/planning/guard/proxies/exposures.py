"""Compares what a host's proxy serves with what the register has, and what users have approved.

A *virtual host* is all that a proxy serves for one host. Each approved path of a namespace, and
each approved filter with its content, has a *token*, which is usually a hash. A resource carries
its tokens in the field `shared`, from where they go to the register.
"""

from collections.abc import Collection, Sequence
from dataclasses import replace

from pic.model import formats
from pic.model.access_control.policy import AccessPolicy
from pic.model.notices import Ref
from pic.model.register import HostEntry, ProxyEntry, hash_source
from pic.model.resources import LiveResource, Resource
from pic.planning.desired import Desired
from pic.planning.guard.proxies import lost_logins, opt_ins
from pic.planning.guard.proxies.lost_logins import ProxyLogins
from pic.planning.guard.proxies.unapproved import ExposedItem, Unapproved
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.hosts import effective_access
from pic.planning.hosts.proxies.virtual_hosts import (
    UNVERIFIED,
    RouteFilter,
    VirtualHost,
    VirtualHosts,
)
from pic.planning.ownership import moves
from pic.planning.ownership.plan_request import PlanRequest
from pic.settings.parse import ForeignProtection


class Exposures:
    """Answers the questions about a host at its proxy that judging, blocking and warning share.

    Attributes:
        unlisted_kinds: The kinds of route or filter that pic may not list.
        is_strict: Whether `pic:foreignProtection` is `hold`. A lost login can then block its host,
            and a new host needs an approval for what the unlisted kinds may hide.
        can_block: False for an older CRD of the operator, which has no field for a block.
    """

    def __init__(self, request: PlanRequest, hosts: HostSubjects, desired: Desired) -> None:
        self._request = request
        self._hosts = hosts
        self._sources_by_host = desired.behind_proxy
        self._opt_ins = opt_ins.OptIns(request)
        self.virtual_hosts = VirtualHosts(request.snapshot, request.settings)
        self.unlisted_kinds = self._opt_ins.unlisted
        self.is_strict = request.settings.foreign_protection is ForeignProtection.HOLD
        self.can_block = request.snapshot.schema.protection

    def find_virtual_host(self, host: Resource | LiveResource) -> VirtualHost | None:
        """Return what a host's proxy serves; None if the host leads to no proxy."""
        return self.virtual_hosts.find_virtual_host(host)

    def list_served_routes(self, resource: Resource) -> list[str]:
        """Return the routes that a visitor of a host reaches at its proxy, with their paths."""
        virtual_host = self.find_virtual_host(resource)
        return [served.shown for served in virtual_host.served] if virtual_host else []

    def leads_to(self, host: Resource | LiveResource | None, virtual_host: VirtualHost) -> bool:
        """Say whether the backend of a planned or a live host is this virtual host's proxy."""
        found = self.find_virtual_host(host) if host else None
        return found is not None and found.proxy.address == virtual_host.proxy.address

    def is_kept_at_old_proxy(self, host: str, virtual_host: VirtualHost) -> bool:
        """Say whether a host stays at this proxy only because a change waits for an approval.

        Its sources ask for another backend, or no longer ask for the host. `sharing` looks only at
        the planned backend, so it has not judged this proxy.
        """
        return not self.leads_to(self._hosts.planned.get(host), virtual_host)

    def compute_effective_policy(self, resource: Resource) -> AccessPolicy:
        """Return the policy that Pangolin will enforce once the resource is deployed."""
        return effective_access.compute_policy_after(
            resource, self._hosts.find_current_object(resource)
        )

    def find_current_entry(self, resource: Resource) -> HostEntry | None:
        """Return a host's entry in the register, if the host still exists and keeps its owners.

        The result is None if the host is new or was removed, or if `resource` gives it new owners.
        """
        entry = self._request.memory.find_entry(resource.host)
        if entry is None or entry.gone or moves.changes_owners(entry, resource):
            return None
        return entry

    def find_approved_tokens(self, resource: Resource) -> set[str]:
        """Return the tokens of the routes and filters that users have approved in earlier runs.

        The host's entry in the register keeps them, so that nobody is asked twice. They still count
        if a removed host returns within 30 days. New owners of the host inherit no approval.
        """
        memory = self._request.memory
        # This finds a host that exists or whose name is still reserved, even in another stack.
        entry = memory.find_entry(resource.host)
        if entry is None:
            # Approvals can outlast the reservation, so this stack's expired entry counts too.
            entry = memory.register.hosts.get(resource.host)
        if entry is None or moves.changes_owners(entry, resource):
            return set()
        if not memory.remembers_approvals(entry):
            return set()
        return set(entry.shared)

    def find_owner_namespaces(self, resource: Resource) -> Collection[str]:
        """Return the namespaces that own a host.

        Behind a Gateway, the resource is in the Gateway's namespace, so it lists the namespaces
        that own the host as its `tenants`. If the resource lists none, the register may know the
        owners.
        """
        entry = self.find_current_entry(resource)
        if resource.tenants:
            return resource.tenants
        if entry and entry.owners:
            return entry.owners
        return (resource.namespace,)

    def find_claiming_sources(self, resource: Resource) -> Sequence[Ref]:
        """Return the Ingresses and routes that ask for a host; none if it moves to new owners."""
        planned = self._hosts.planned.get(resource.host)
        entry = self.find_current_entry(resource)
        if planned is None or (entry and moves.changes_owners(entry, planned)):
            return ()
        return self._sources_by_host.get(resource.host, ())

    def choose_notice_object(self, resource: Resource) -> Ref:
        """Return the object to which a notice about a host is attached: its first source."""
        named = (
            *self.find_claiming_sources(resource),
            *(owner.about for owner in resource.owners),
        )
        return named[0] if named else Ref("Host", "", resource.host)

    def compare_logins(self, resource: Resource, virtual_host: VirtualHost) -> ProxyLogins:
        """Return the logins at a host's proxy, compared with the logins in the register.

        The routes are judged under the access that the sources ask for. Otherwise a login that
        Pangolin keeps only until a held change is approved would hide that the proxy has lost its
        login.
        """
        # This also finds a protected host that was removed, and may return without a login.
        entry = self._request.memory.find_last_entry(resource.host)
        policy = self.compute_effective_policy(self._hosts.planned.get(resource.host, resource))
        before = entry.proxy if entry else None
        unlisted = self.unlisted_kinds
        owners = self.find_owner_namespaces(resource)
        return lost_logins.compare_logins(
            virtual_host, before, policy, unlisted=unlisted, owners=owners
        )

    def loss_blocks_host(self, logins: ProxyLogins, unapproved: Unapproved) -> bool:
        """Say whether pic blocks a host because a route at its proxy has lost a login.

        Only a route in an owner's namespace counts, or any namespace could get the host blocked.
        """
        is_by_owner = any(
            route.about.namespace in unapproved.owners for route in logins.routes_with_lost_login
        )
        return is_by_owner and self.is_strict and self.can_block

    def find_unapproved_as_new(
        self, resource: Resource, virtual_host: VirtualHost, *, counts_unlisted: bool
    ) -> Unapproved:
        """Return the routes and filters that need an approval before a host gets new visitors.

        With `counts_unlisted`, one more item stands for the kinds that pic may not list, such as
        Middlewares, since they may hide routes or filters.
        """
        approved = self.find_approved_tokens(resource)
        unlisted_kinds = self.unlisted_kinds
        unapproved = self.find_unapproved(resource, virtual_host, approved, is_new=True)
        if not (counts_unlisted and unlisted_kinds):
            return unapproved
        token = formats.format_unlisted_token(unlisted_kinds)
        if token in approved:
            return unapproved
        description = f"whatever pic cannot see while it may not list {', '.join(unlisted_kinds)}"
        return replace(
            unapproved, routes=[*unapproved.routes, ExposedItem.of_unread(token, description)]
        )

    def find_unapproved(
        self,
        resource: Resource,
        virtual_host: VirtualHost,
        approved: set[str],
        *,
        is_new: bool = False,
    ) -> Unapproved:
        """Return the routes and unknown filters at a host's proxy that still need an approval.

        `approved` has the tokens of what is approved already. At a live host, a route in an owner's
        namespace needs no approval. At a host that `is_new`, it needs one for each path that the
        host's own sources lack.
        """
        entry = self.find_current_entry(resource)
        policy = self.compute_effective_policy(resource)
        # This is what pic saw at the proxy in the last run, including the sources of that time.
        before = entry.proxy if entry else None
        owners = self.find_owner_namespaces(resource)
        sources = set(self.find_claiming_sources(resource))
        # A route that once asked for the host and has stopped has withdrawn its opt-in. Being in an
        # owner's namespace is then not enough.
        needing_own_opt_in = set(before.sources if before else ())
        if is_new:
            needing_own_opt_in |= opt_ins.find_hashes_beyond_sources(virtual_host, sources)
        not_opted_in = self._opt_ins.find_missing(
            virtual_host,
            policy,
            sources=sources,
            owners=owners,
            needing_own_opt_in=needing_own_opt_in,
        )
        routes = [route for route in not_opted_in if not route.is_approved(approved)]
        unknown = virtual_host.find_unknown_filters(policy)
        unknown = [
            route_filter
            for route_filter in unknown
            if not ExposedItem.of_filter(route_filter).is_approved(approved)
        ]
        on_new_routes = [
            route_filter for route_filter in unknown if _is_on_new_route(route_filter, before)
        ]
        return Unapproved(
            virtual_host=virtual_host,
            routes=routes,
            unknown=unknown,
            on_new_routes=on_new_routes,
            owners=owners,
        )


def _is_on_new_route(route_filter: RouteFilter, before: ProxyEntry | None) -> bool:
    """Say whether a filter is on a route that has become public since the last run.

    `before` is what the register noted in that run. If pic cannot tell, the result is False.
    """
    route = route_filter.route
    # A check by an external service, or a proxy whose policies pic cannot read, is no reason to
    # block a host.
    if route_filter.filter.kind in UNVERIFIED:
        return False
    # The answer is unknown if the filter may not apply (`doubt`), or if the register has no list of
    # the public routes. It has none after a run of release 0.2 or older, and lacks the routes of a
    # kind that the last run could not list.
    if route_filter.doubt or before is None or route.about.kind in before.public:
        return False
    # A filter on the Gateway itself is not new if the register has it, since it already stood in
    # front of the host's other public routes.
    is_of_gateway = route.listener and route_filter.filter in route.listener.gateway.source.filters
    if is_of_gateway and route_filter.filter.name in before.filters and before.public:
        return False
    # If strangers already passed this filter at these paths, the route has only been renamed.
    was_passed = ExposedItem.of_filter(route_filter).approvals <= set(before.public)
    return not was_passed and hash_source(route.about) not in before.public
