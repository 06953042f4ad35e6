"""Guards the hosts whose backend is a proxy, which serves every route of a host.

A proxy is an ingress controller or a Gateway. It serves more than the host's sources, the Ingresses
or HTTPRoutes that ask pic for the host: a route of any namespace for wiki.example.com is exposed
with that host. The proxy may also put filters in front of a route, such as a login, an address
allow list or a plugin. Three things need a user's approval: a route that has not opted in, a filter
whose effect pic does not know, and the loss of a filter.

As long as strangers (visitors without credentials) cannot reach these things, pic holds the change
that would let them: it is not deployed until it is approved. Once the host is online, the proxy
serves each edit at once, so pic mostly just warns. Such a warning is called an offer. pic blocks a
host in only three cases: for an address list, which sees the tunnel's address for every visitor and
so may admit them all, for an unknown filter on a new route of the host's owner, and for a lost
login.

Each approved path of a namespace, and each approved filter with its content, has a token, which is
usually a hash. A planned resource carries its tokens in the field `shared`. From there they go to
the host's entry in the register, the ConfigMaps that pic keeps between runs.

In this module, a virtual host is all that a proxy serves for one host. A host is `live` if it is
deployed. A resource is `kept` if the run declares it as it is live, because its change is held or
its source has an error. A host is `withheld` if pic blocks it, or leaves it unpublished, until some
cause ends.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace

from pic.model import formats
from pic.model.access_control.policy import OPEN, AccessPolicy
from pic.model.notices import Reason, Ref, Verdict
from pic.model.plan import LiveResource, Resource
from pic.model.register import HostEntry, ProxyEntry, hash_source
from pic.planning import block_texts
from pic.planning.desired import Desired
from pic.planning.guard import kinds
from pic.planning.guard.approval.digests import Digests
from pic.planning.guard.approval.hashed_values import list_proxy_tokens
from pic.planning.guard.hold_texts.at_proxies import describe_lost_filter, describe_unapproved
from pic.planning.guard.kinds import ExposedBy, ExposedRoutes, GuardedChange, collect_subject_ids
from pic.planning.guard.proxies import bypasses, lost_logins, opt_ins
from pic.planning.guard.proxies.lost_logins import ProxyLogins
from pic.planning.guard.proxies.offers import ProxyOffers
from pic.planning.guard.proxies.unapproved import ExposedItem, Unapproved, select_kept_tokens
from pic.planning.guard.rules.holds import PlanBuilder
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import effective_access, reached
from pic.planning.hosts.proxies import exposure, strangers
from pic.planning.hosts.proxies.virtual_hosts import (
    UNVERIFIED,
    RouteFilter,
    VirtualHost,
    VirtualHosts,
)
from pic.planning.notice_log import NoticeLog, ReachedThrough
from pic.planning.ownership import moves
from pic.planning.ownership.plan_request import PlanRequest
from pic.settings.parse import ForeignProtection


class SharedHostGuard:
    """Finds the routes and filters that need an approval at the proxies behind a plan's hosts.

    Attributes:
        changes: The changes that the guard holds until they are approved.
        offers: The changes that are in effect already. An approval only ends the warning.
    """

    def __init__(
        self, request: PlanRequest, hosts: HostSubjects, desired: Desired, notices: NoticeLog
    ) -> None:
        self._request = request
        self._hosts = hosts
        self._notices = notices
        self._virtual_hosts = VirtualHosts(request.snapshot, request.settings)
        self._opt_ins = opt_ins.OptIns(request)
        self._sources_by_host = desired.behind_proxy
        self._list_blocks = desired.list_blocks
        self.changes: list[GuardedChange] = []
        self.offers: list[kinds.ProxyExposure] = []
        # The hosts that are blocked until the loss of their proxy's login is approved.
        self._blocked_for_lost_login: set[str] = set()
        # With `pic:foreignProtection: hold`, a lost login can block its host. And if pic may not
        # list some kind of route or filter, a new host needs an approval for what that may hide.
        self._is_strict = request.settings.foreign_protection is ForeignProtection.HOLD
        # An older CRD of the operator has no field for a block.
        self._can_block = request.snapshot.schema.protection
        for planned in hosts.planned.values():
            # A closed host is blocked in place of being deleted, so nobody reaches its proxy.
            stays_closed = planned.kept and planned.host in hosts.closed
            if not stays_closed:
                self._judge_host(planned)

    @property
    def losing_filters(self) -> set[str]:
        """The hosts that lose or bypass a filter of their proxy, without an approval so far."""
        found = (*self.changes, *self.offers)
        return {change.subject.id for change in found if change.verdict is Verdict.WEAKENED}

    def find_virtual_host(self, resource: Resource) -> VirtualHost | None:
        """Return what a host's proxy serves; None if the host leads to no proxy."""
        return self._virtual_hosts.find_virtual_host(resource)

    def list_served_routes(self, resource: Resource) -> list[str]:
        """Return the routes that a visitor of a host reaches at its proxy, with their paths."""
        virtual_host = self._virtual_hosts.find_virtual_host(resource)
        return [served.shown for served in virtual_host.served] if virtual_host else []

    def _judge_host(self, planned: Resource) -> None:
        """Add each unapproved change at a planned host's proxy to `changes` or `offers`.

        A change is held until it is approved, while an offer only causes a warning. Three things
        need an approval: a new backend that bypasses the filters of the old proxy, a lost login,
        and the routes and unknown filters that the planned proxy would expose.
        """
        # This is any earlier form of the host, even one that is being deleted or taken over.
        former_host = self._hosts.find_with_history(planned)
        if former_host:
            bypass = bypasses.find_bypass(former_host, planned, self._virtual_hosts)
            if bypass and not self._find_approved_tokens(planned).issuperset(
                list_proxy_tokens(bypass)
            ):
                self.changes.append(bypass)
        virtual_host = self._virtual_hosts.find_virtual_host(planned)
        if virtual_host is None:
            return
        # This is None unless the host is live or in the register.
        known_host = self._hosts.known.get(planned.host)
        # No visitor reaches the proxy through a closed host, which pic has blocked in place of
        # deleting it. So it is judged like a removed host that returns.
        live = known_host.live if known_host and not known_host.is_closed else None
        # A live object that Kubernetes is deleting (`going`) does not count.
        is_behind = live is not None and not live.going and self._leads_to(live, virtual_host)
        if known_host and is_behind and not moves.changes_owners(known_host.entry, planned):
            self._judge_live_host(known_host, planned, virtual_host)
        # The host is new at this proxy or has new owners. A review of manifest files alone does not
        # know what is deployed, so it cannot tell that, and judges nothing.
        elif self._request.snapshot.knows_deployed_hosts:
            self._judge_new_host(planned, virtual_host, is_behind=is_behind)
            logins = self._compare_logins(planned, virtual_host)
            if former_host and logins.routes_with_lost_filter:
                self.changes.append(logins.make_change(former_host))
                # Holding a move to new owners is not enough, since the live host already leads to
                # their routes at the proxy. So a lost login blocks the host.
                if logins.routes_with_lost_login:
                    self._blocked_for_lost_login.add(planned.host)

    def _judge_new_host(
        self, planned: Resource, virtual_host: VirtualHost, *, is_behind: bool
    ) -> None:
        """Hold a host that is new at its proxy, or gets new owners, if it exposes unapproved items.

        `is_behind` says that the live host leads to that proxy already, so only its owners change.
        """
        unapproved = self._find_unapproved_as_new(
            planned, virtual_host, counts_unlisted=self._is_strict
        )
        if not unapproved.items:
            return
        host = self._hosts.known.get(planned.host)
        if host is None:
            blank_entry = HostEntry(planned.host, *planned.key)
            host = HostSubject(planned.host, blank_entry, live=None, planned=planned)
        exposed_by = ExposedBy.NEW_OWNERS if is_behind else ExposedBy.NEW_BACKEND
        self.changes.append(
            ExposedRoutes(subject=host, unapproved=unapproved, exposed_by=exposed_by)
        )

    def _judge_live_host(
        self, host: HostSubject, planned: Resource, virtual_host: VirtualHost
    ) -> None:
        """Hold, block or only warn about a host that is live behind its proxy already.

        If the host is to lose its block or its login in Pangolin, it gets new visitors. It is then
        judged like a new host, and keeps its present access while something at the proxy needs an
        approval.

        In any other case, visitors reach the routes already. pic blocks the host if a route of its
        owner has lost a login (`_loss_blocks_host`), or is new and has an unknown filter, provided
        that the host can be blocked. Everything else becomes an offer, which only warns.
        """
        unapproved = self._find_unapproved(
            planned, virtual_host, self._find_approved_tokens(planned)
        )
        logins = self._compare_logins(planned, virtual_host)
        opens = _opens_in_pangolin(
            before=host.approved, after=self._compute_effective_policy(planned)
        )
        if opens or _exposes_unknown_filter(host, unapproved):
            self._hold_opening(host, planned, virtual_host, logins)
            return
        if unapproved.blocks and self._can_block:
            self.changes.append(
                ExposedRoutes(subject=host, unapproved=unapproved, exposed_by=ExposedBy.NEW_ROUTE)
            )
        elif unapproved.items and not planned.spec.http.block_access:
            self.offers.append(
                ExposedRoutes(
                    subject=host, unapproved=unapproved, exposed_by=ExposedBy.PRESENT_STATE
                )
            )
        if self._loss_blocks_host(logins, unapproved):
            self.changes.append(logins.make_change(host))
            self._blocked_for_lost_login.add(host.id)
        elif logins.routes_with_lost_filter:
            self.offers.append(logins.make_change(host))

    def _hold_opening(
        self, host: HostSubject, planned: Resource, virtual_host: VirtualHost, logins: ProxyLogins
    ) -> None:
        """Keep a live host from opening in Pangolin while anything at its proxy needs an approval.

        The new visitors would reach every route there, so the routes are judged as for a new host.
        """
        # A filter that the register remembers may be an address list that pic can no longer see.
        had_filters = bool(host.entry.proxy and host.entry.proxy.filters)
        unapproved = self._find_unapproved_as_new(
            planned, virtual_host, counts_unlisted=self._is_strict or had_filters
        )
        if unapproved.items:
            self.changes.append(
                ExposedRoutes(subject=host, unapproved=unapproved, exposed_by=ExposedBy.OPENING)
            )
        if logins.routes_with_lost_filter:
            self.changes.append(replace(logins.make_change(host), is_opening=True))

    def _loss_blocks_host(self, logins: ProxyLogins, unapproved: Unapproved) -> bool:
        """Say whether pic blocks a host because a route at its proxy has lost a login.

        Only a route in an owner's namespace counts, or any namespace could get the host blocked.
        """
        is_by_owner = any(
            route.about.namespace in unapproved.owners for route in logins.routes_with_lost_login
        )
        return is_by_owner and self._is_strict and self._can_block

    def _is_kept_at_old_proxy(self, host: str, virtual_host: VirtualHost) -> bool:
        """Say whether a host stays at this proxy only because a change waits for an approval.

        Its sources ask for another backend, or no longer ask for the host. `_judge_host` looks only
        at the planned backend, so it has not judged this proxy.
        """
        return not self._leads_to(self._hosts.planned.get(host), virtual_host)

    def _leads_to(self, host: Resource | LiveResource | None, virtual_host: VirtualHost) -> bool:
        """Say whether the backend of a planned or a live host is this virtual host's proxy."""
        found = self._virtual_hosts.find_virtual_host(host) if host else None
        return found is not None and found.proxy.address == virtual_host.proxy.address

    def _compare_logins(self, resource: Resource, virtual_host: VirtualHost) -> ProxyLogins:
        """Return the logins at a host's proxy, compared with the logins in the register.

        The routes are judged under the access that the sources ask for. Otherwise a login that
        Pangolin keeps only until a held change is approved would hide that the proxy has lost its
        login.
        """
        # This also finds a protected host that was removed, and may return without a login.
        entry = self._request.memory.find_last_entry(resource.host)
        policy = self._compute_effective_policy(self._hosts.planned.get(resource.host, resource))
        before = entry.proxy if entry else None
        unlisted = self._opt_ins.unlisted
        owners = self._find_owner_namespaces(resource)
        return lost_logins.compare_logins(
            virtual_host, before, policy, unlisted=unlisted, owners=owners
        )

    def _find_unapproved_as_new(
        self, resource: Resource, virtual_host: VirtualHost, *, counts_unlisted: bool
    ) -> Unapproved:
        """Return the routes and filters that need an approval before a host gets new visitors.

        With `counts_unlisted`, one more item stands for the kinds that pic may not list, such as
        Middlewares, since they may hide routes or filters.
        """
        approved = self._find_approved_tokens(resource)
        unlisted_kinds = self._opt_ins.unlisted
        unapproved = self._find_unapproved(resource, virtual_host, approved, is_new=True)
        if not (counts_unlisted and unlisted_kinds):
            return unapproved
        token = formats.format_unlisted_token(unlisted_kinds)
        if token in approved:
            return unapproved
        description = f"whatever pic cannot see while it may not list {', '.join(unlisted_kinds)}"
        return replace(
            unapproved, routes=[*unapproved.routes, ExposedItem.of_unread(token, description)]
        )

    def _find_current_entry(self, resource: Resource) -> HostEntry | None:
        """Return a host's entry in the register, if the host still exists and keeps its owners.

        The result is None if the host is new or was removed, or if `resource` gives it new owners.
        """
        entry = self._request.memory.find_entry(resource.host)
        if entry is None or entry.gone or moves.changes_owners(entry, resource):
            return None
        return entry

    def _find_approved_tokens(self, resource: Resource) -> set[str]:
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

    def _find_owner_namespaces(self, resource: Resource) -> Collection[str]:
        """Return the namespaces that own a host.

        Behind a Gateway, the resource is in the Gateway's namespace, so it lists the namespaces
        that own the host as its `tenants`. If the resource lists none, the register may know the
        owners.
        """
        entry = self._find_current_entry(resource)
        if resource.tenants:
            return resource.tenants
        if entry and entry.owners:
            return entry.owners
        return (resource.namespace,)

    def _compute_effective_policy(self, resource: Resource) -> AccessPolicy:
        """Return the policy that Pangolin will enforce once the resource is deployed."""
        return effective_access.compute_policy_after(
            resource, self._hosts.find_current_object(resource)
        )

    def _find_claiming_sources(self, resource: Resource) -> Sequence[Ref]:
        """Return the Ingresses and routes that ask for a host; none if it moves to new owners."""
        planned = self._hosts.planned.get(resource.host)
        entry = self._find_current_entry(resource)
        if planned is None or (entry and moves.changes_owners(entry, planned)):
            return ()
        return self._sources_by_host.get(resource.host, ())

    def _find_unapproved(
        self,
        resource: Resource,
        virtual_host: VirtualHost,
        approved: set[str],
        *,
        is_new: bool = False,
    ) -> Unapproved:
        """Return the routes and unknown filters at a host's proxy that still need an approval.

        `approved` has the tokens of what is approved already. Other routes in an owner's namespace
        usually opt in just by being there. They do not if the host `is_new` and they have paths
        that its sources do not ask for.
        """
        entry = self._find_current_entry(resource)
        policy = self._compute_effective_policy(resource)
        # This is what pic saw at the proxy in the last run, including the sources of that time.
        before = entry.proxy if entry else None
        owners = self._find_owner_namespaces(resource)
        sources = set(self._find_claiming_sources(resource))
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

    def settle_list_blocks(self, builder: PlanBuilder) -> None:
        """Drop each planned block for an address list that a hold makes needless; report the rest.

        Planning blocks a host if strangers would pass an address list of its proxy, as after the
        removal of its login in Pangolin. While that removal is held, the login still keeps
        strangers out, so the block would only lock out the host's users.

        Only the resource in `builder` loses its block. The planned host keeps it, since that is
        what an approval would deploy.
        """
        for name, warning in self._list_blocks.items():
            resource = builder.resources.get(name)
            if resource is None or not resource.spec.policy.blocked:
                continue
            spec = resource.spec.with_policy(replace(resource.spec.policy, blocked=False))
            unblocked = replace(resource, spec=spec)
            if name in builder.withheld or self._needs_list_block(unblocked):
                self._notices.put(warning)
            else:
                builder.resources[name] = unblocked

    def _needs_list_block(self, unblocked: Resource) -> bool:
        """Say whether a host must keep its planned block, given its access after the holds."""
        host = self._hosts.known.get(unblocked.host)
        if host is None or host.live is None or host.planned is None:
            return True
        if host.approved.blocked or (unblocked.kept and host.live.policy.blocked):
            return True
        virtual_host = self._virtual_hosts.find_virtual_host(host.planned)
        policy = self._compute_effective_policy(unblocked)
        if virtual_host is None or virtual_host.find_bypassed_lists(policy):
            return True
        # `_judge_host` saw the host as blocked, and so ignored any filter that its routes have
        # lost. If there is such a route, only the block protects it.
        logins = lost_logins.compare_logins(
            virtual_host, host.entry.proxy, policy, self._opt_ins.unlisted, host.owners
        )
        return bool(logins.routes_with_lost_filter)

    def add_approvals_and_blocks(
        self, builder: PlanBuilder, approved_changes: Sequence[GuardedChange]
    ) -> None:
        """Record the approvals in the planned resources, and block the hosts that must be blocked.

        A resource carries its approval tokens in `shared`, from where they go to the register. They
        include the tokens of `approved_changes`. If pic finds no proxy behind a held host, the host
        keeps the proxy and the tokens that the register has.
        """
        newly_approved: dict[str, set[str]] = defaultdict(set)
        for change in approved_changes:
            newly_approved[change.subject.id].update(list_proxy_tokens(change))
        approved_identities = {id(change) for change in approved_changes}
        self.offers = [offer for offer in self.offers if id(offer) not in approved_identities]
        held_for_sharing = collect_subject_ids(
            change for change in self.changes if change.verdict is Verdict.SHARED
        )
        for host in list(builder.resources):
            resource = self._with_its_gateway(builder.resources[host])
            approved = self._find_approved_tokens(resource)
            planned = self._hosts.planned.get(host)
            # The two lookups differ while a move to new owners is held. The old owners then still
            # have the host, so what was approved for the new owners does not count.
            if planned and self._find_current_entry(planned) is self._find_current_entry(resource):
                approved |= newly_approved[host]
            if virtual_host := self._virtual_hosts.find_virtual_host(resource):
                builder.resources[host] = resource
                self._add_host_approvals_and_block(
                    builder, virtual_host, approved, is_reported=host in held_for_sharing
                )
            elif resource.kept and (entry := self._find_current_entry(resource)):
                tokens = tuple(sorted(approved))
                builder.resources[host] = replace(resource, shared=tokens, proxy=entry.proxy)
                if withheld := builder.withheld.get(host):
                    builder.withheld[host] = replace(withheld, resource=builder.resources[host])
        # A withheld host that is not published gets a register entry too. That entry must keep the
        # host's approvals and the last known state of its proxy.
        for host in builder.withheld.keys() - builder.resources.keys():
            withheld = builder.withheld[host]
            last_entry = self._request.memory.find_last_entry(host)
            last_proxy = last_entry.proxy if last_entry else None
            tokens = tuple(
                sorted(self._find_approved_tokens(withheld.resource) | newly_approved[host])
            )
            resource = replace(withheld.resource, shared=tokens, proxy=last_proxy)
            builder.withheld[host] = replace(withheld, resource=resource)

    def _add_host_approvals_and_block(
        self,
        builder: PlanBuilder,
        virtual_host: VirtualHost,
        approved: set[str],
        *,
        is_reported: bool,
    ) -> None:
        """Record the approvals and the state of the proxy for one host, and block it if necessary.

        Args:
            builder: The resources that the run declares. It is changed in place.
            virtual_host: The routes and filters that the proxy has for the host.
            approved: The host's tokens, from the register and from the approvals of this run.
            is_reported: Whether a held change already tells the user of the host's unknown filters.
        """
        host = virtual_host.host
        resource = builder.resources[host]
        unapproved = self._find_unapproved(resource, virtual_host, approved)
        logins = self._compare_logins(resource, virtual_host)
        has_unapproved_loss = bool(logins.routes_with_lost_filter) and logins.token not in approved
        tokens = self._select_tokens_to_keep(resource, virtual_host, approved)
        proxy_entry = self._build_proxy_entry(resource, unapproved)
        builder.resources[host] = replace(
            resource,
            shared=tokens,
            proxy=logins.merge_with_entry(proxy_entry, has_unapproved_loss=has_unapproved_loss),
        )
        # The entry of a withheld host is made from `withheld.resource`, so that resource needs the
        # tokens and the state of the proxy too.
        if withheld := builder.withheld.get(host):
            builder.withheld[host] = replace(withheld, resource=builder.resources[host])
        self._block_for_filters(builder, unapproved, is_reported=is_reported)
        is_unjudged = self._is_kept_at_old_proxy(host, virtual_host)
        if is_unjudged and self._loss_blocks_host(logins, unapproved):
            self._blocked_for_lost_login.add(host)
        if has_unapproved_loss and host in self._blocked_for_lost_login and self._can_block:
            self._withhold_host(builder, resource)

    def _with_its_gateway(self, resource: Resource) -> Resource:
        """Return a held resource with its live owners and labels, if only they show its Gateway.

        That happens when the settings no longer name the Gateway's Service. Without those owners
        and labels, pic would forget that the backend is a proxy. Any other resource is unchanged.
        """
        host = self._hosts.known.get(resource.host)
        if not (resource.kept and host and host.live) or self._virtual_hosts.find_virtual_host(
            resource
        ):
            return resource
        if not self._virtual_hosts.find_virtual_host(host.live):
            return resource
        return replace(resource, owners=host.live.sources, labels=host.live.labels)

    def _select_tokens_to_keep(
        self, resource: Resource, virtual_host: VirtualHost, approved: set[str]
    ) -> tuple[str, ...]:
        """Return the approval tokens that the register must keep for a host.

        The tokens are chosen by the items that would need an approval if the host were new, which
        is the strictest case.
        """
        if not approved:
            return ()
        present = self._find_unapproved(resource, virtual_host, approved=set(), is_new=True).items
        # Pangolin may keep strangers away from a filter for now. Its approval must last anyway, so
        # add the filters that they would reach if the host had no protection (`OPEN`).
        present += map(ExposedItem.of_filter, virtual_host.find_unknown_filters(OPEN))
        return tuple(sorted(select_kept_tokens(approved, present, is_held=resource.kept)))

    def _make_backend_hashes(
        self, resource: Resource, virtual_host: VirtualHost, before: ProxyEntry | None
    ) -> tuple[str, ...]:
        """Return the hashes of a host's backends.

        With these hashes, `second_names` notices that a new public host leads to the same backend,
        and so would bypass this host's password from Pangolin's dashboard, even after this host's
        routes are gone. Every host needs them, because it may get such a password before the next
        run.
        """
        sources = self._sources_by_host.get(resource.host, ())
        hashes = reached.compute_proxy_backend_hashes(virtual_host, sources, self._request.snapshot)
        if before and resource.kept:
            hashes.update(before.backends)
        return tuple(sorted(hashes))

    def _build_proxy_entry(self, resource: Resource, unapproved: Unapproved) -> ProxyEntry:
        """Return the routes and filters that the register must keep for a host.

        Those are the filters that visitors pass, the routes that strangers can reach (`public`),
        and the routes that have asked for the host (`sources`). Each route is stored as a short
        hash.
        """
        virtual_host = unapproved.virtual_host
        entry = self._find_current_entry(resource)
        before = entry.proxy if entry else None
        # A new route with an unapproved filter must still count as new in the next run.
        unapproved_new_routes = {
            route_filter.route.about for route_filter in unapproved.on_new_routes
        }
        public = {
            served.source_hash
            for served in virtual_host.served
            if served.about not in unapproved_new_routes
        }
        # Note the unapproved filters that visitors pass already. If such a route is renamed, it
        # then does not count as a new route with an unknown filter, which would block the host.
        for route_filter in unapproved.unknown:
            if route_filter.route.about not in unapproved_new_routes:
                public.update(ExposedItem.of_filter(route_filter).approvals)
        # Note the kinds that pic may not list, so that their routes do not look new later.
        public.update(self._opt_ins.unlisted)
        sources = {hash_source(source) for source in self._find_claiming_sources(resource)}
        if before and resource.kept:
            # A route that is detached or deleted for a while is not new when it returns.
            public.update(before.public)
            sources.update(before.sources)
        elif before:
            sources.update(
                served.source_hash
                for served in virtual_host.served
                if served.source_hash in before.sources
            )
        # If the host is kept, or pic may not list some kinds, an earlier filter may still exist.
        keeps_filters = resource.kept or self._opt_ins.unlisted
        with_filters = bypasses.make_filter_entry(virtual_host, before if keeps_filters else None)
        return replace(
            with_filters,
            backends=self._make_backend_hashes(resource, virtual_host, before),
            public=tuple(sorted(public))
            if strangers.can_enter(self._compute_effective_policy(resource))
            else (),
            sources=tuple(sorted(sources)),
        )

    def _block_for_filters(
        self, builder: PlanBuilder, unapproved: Unapproved, *, is_reported: bool
    ) -> None:
        """Block a planned host for a bypassed address list or a new route's unknown filter.

        An address list is bypassed if strangers would pass it, because the proxy sees the tunnel's
        local address for every visitor. Nothing happens if the operator's CRD has no field for a
        block. `is_reported` says that a held change already reports the unknown filter, so that no
        second notice is needed.
        """
        virtual_host = unapproved.virtual_host
        host = virtual_host.host
        resource = builder.resources[host]
        if not self._can_block:
            return
        policy = self._compute_effective_policy(resource)
        about = self._choose_notice_object(resource)
        if bypassed := virtual_host.find_bypassed_lists(policy):
            self._notices.put(exposure.make_list_block_notice(virtual_host, bypassed, about))
            builder.resources[host] = resource.with_block()
        elif unapproved.blocks:
            self._withhold_host(builder, resource)
            if not is_reported:
                why = exposure.describe_unknown_filters(virtual_host, unapproved.on_new_routes)
                problem = block_texts.make_block_problem(
                    Reason.UNKNOWN_FILTER, host, why, block_texts.describe_filter_block
                )
                self._notices.put(problem.to_notice(about))

    def _withhold_host(self, builder: PlanBuilder, resource: Resource) -> None:
        """Block a host in Pangolin, while the register keeps the access that it would have had.

        The register does not record the block as part of the host's access. So the block ends with
        its cause, and lifting it needs no approval of its own.
        """
        host = resource.host
        builder.block_host(
            self._hosts.known.get(host), host, self._compute_effective_policy(resource)
        )

    def _choose_notice_object(self, resource: Resource) -> Ref:
        """Return the object to which a notice about a host is attached: its first source."""
        named = (
            *self._find_claiming_sources(resource),
            *(owner.about for owner in resource.owners),
        )
        return named[0] if named else Ref("Host", "", resource.host)

    def warn_of_exposures(self, declared: Mapping[str, Resource], digests: Digests) -> None:
        """Warn about the routes and filters that visitors reach already, and nobody approved.

        `declared` has the resources that will be deployed. If a host has an offer, the warning
        names its digest, the code with which a user accepts the exposure and ends the warning.
        """
        offers = ProxyOffers(self.offers, digests)
        for resource, virtual_host in self._list_unblocked_hosts(declared):
            self._log_reached_routes(virtual_host)
            about = self._choose_notice_object(resource)
            self._warn_of_lost_filters(resource, virtual_host, about, offers)
            self._warn_of_unapproved(resource, virtual_host, about, offers)

    def _warn_of_lost_filters(
        self, resource: Resource, virtual_host: VirtualHost, about: Ref, offers: ProxyOffers
    ) -> None:
        """Warn if strangers reach a route of a host that has lost a login or another filter.

        If a held change keeps the host at its old proxy, `_judge_host` has not looked at that
        proxy. This method then looks for the loss itself, and adds the usual notices about the
        proxy's filters too.
        """
        host = resource.host
        offer = offers.get_offer(host, Verdict.WEAKENED)
        loss = offer
        if self._is_kept_at_old_proxy(host, virtual_host) and (
            live_host := self._hosts.find_live(host)
        ):
            policy = self._compute_effective_policy(resource)
            logins = self._compare_logins(resource, virtual_host)
            self._notices.put(*exposure.check_filters(virtual_host, policy, about))
            loss = logins.make_change(live_host) if logins.routes_with_lost_filter else None
        if isinstance(loss, kinds.LostProxyFilter):
            text = f"{describe_lost_filter(loss).reason}, and Pangolin lets strangers into {host}"
            self._notices.put(
                offers.make_warning(Reason.PROXY_LOGIN_LOST, about, host, text, offer)
            )

    def _warn_of_unapproved(
        self, resource: Resource, virtual_host: VirtualHost, about: Ref, offers: ProxyOffers
    ) -> None:
        """Warn if visitors of a host reach routes or unknown filters that nobody has approved."""
        host = resource.host
        offer = offers.get_offer(host, Verdict.SHARED)
        # Two kinds of hosts expose routes without having an offer: a host that has to stay at its
        # old proxy, and a host that was judged as blocked before `settle_list_blocks` dropped the
        # block.
        if offer is None and not (resource.kept or host in self._list_blocks):
            return
        unapproved = self._find_unapproved(resource, virtual_host, approved=set(resource.shared))
        if not unapproved.items:
            return
        reason = Reason.UNKNOWN_FILTER
        if unapproved.routes or unapproved.on_new_routes:
            reason = Reason.SHARED_UNAPPROVED
        text = describe_unapproved(
            unapproved,
            "also exposes",
            f"Visitors of {host} get there already, and nobody has approved that",
        )
        self._notices.put(offers.make_warning(reason, about, host, text, offer))

    def _list_unblocked_hosts(
        self, declared: Mapping[str, Resource]
    ) -> Iterator[tuple[Resource, VirtualHost]]:
        """Yield each resource behind a proxy that is not blocked, with its virtual host."""
        for resource in declared.values():
            if resource.spec.http.block_access:
                continue
            if virtual_host := self._virtual_hosts.find_virtual_host(resource):
                yield resource, virtual_host

    def _log_reached_routes(self, virtual_host: VirtualHost) -> None:
        """Log each route that visitors reach through a proxy.

        Otherwise a report could wrongly say that the route is not exposed.
        """
        for served in virtual_host.served:
            text = (
                f"visitors of {virtual_host.host} reach {', '.join(served.paths)} through the"
                f" {virtual_host.proxy.noun}"
            )
            self._notices.record_decision(served.about.key, ReachedThrough(text))


def _opens_in_pangolin(before: AccessPolicy, after: AccessPolicy) -> bool:
    """Say whether a host loses its block or its login, or newly lets strangers in."""
    if after.blocked:
        return False
    if before.blocked or (before.has_login and not after.has_login):
        return True
    return strangers.can_enter(after) and not strangers.can_enter(before)


def _exposes_unknown_filter(host: HostSubject, unapproved: Unapproved) -> bool:
    """Say whether the planned access lets strangers reach an unknown filter for the first time.

    It compares the unknown filters under the planned access with those under `host.approved`, the
    access that the host may have without a new approval.
    """
    if not unapproved.unknown:
        return False
    reachable_before = unapproved.virtual_host.find_unknown_filters(host.approved)
    return bool(set(unapproved.unknown).difference(reachable_before))


def _is_on_new_route(route_filter: RouteFilter, before: ProxyEntry | None) -> bool:
    """Say whether a filter is on a route that has become public since the last run.

    `before` is what the register noted in that run. Its `public` has a short hash of each route
    that strangers reached, and the name of each kind that pic could not list. If pic cannot tell,
    the result is False.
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
