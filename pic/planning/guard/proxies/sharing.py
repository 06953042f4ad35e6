"""Guards the hosts whose backend is a proxy, which serves every route of a host.

An unapproved route or an unknown filter holds a host before strangers can reach it. Once they can,
the proxy serves each change at once, and pic mostly warns. It blocks a host only for an address
list, or for an unknown filter on a new route of the host's owner.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from pic.core import wording
from pic.core.frozen import frozen
from pic.core.remedies import Approve
from pic.model.notices import Notice, Reason, Ref, Verdict
from pic.model.plan import Resource
from pic.model.policy import OPEN, AccessPolicy, Part
from pic.model.proxies import FilterKind
from pic.model.register import HostEntry, ProxyEntry
from pic.planning.desired import Desired
from pic.planning.guard.digests import Digests
from pic.planning.guard.holds import Hold, PlanBuilder
from pic.planning.guard.proxies import bypasses, opt_ins
from pic.planning.guard.subjects import GuardedChange, HostSubject, HostSubjects, ids_of
from pic.planning.hosts import effective_access
from pic.planning.hosts.proxies import exposure, strangers
from pic.planning.hosts.proxies.virtual_hosts import RouteFilter, VirtualHost, VirtualHosts, mark_of
from pic.planning.notice_log import NoticeLog, ReachedThrough
from pic.planning.ownership import moves
from pic.planning.ownership.memory import PlanRequest
from pic.planning.ownership.next_register import Withheld
from pic.settings.parse import ForeignProtection


@frozen
class _Unapproved:
    """The routes and filters that a host exposes without an approval.

    Attributes:
        routes: A description of each route that has not opted in, by approval token.
        unknown: The unknown filters that strangers can reach.
        on_new_routes: The unknown filters whose route was not public in the last run.
        owners: The namespaces that own the host.
    """

    virtual_host: VirtualHost
    routes: Mapping[str, str]
    unknown: Sequence[RouteFilter]
    on_new_routes: Sequence[RouteFilter]
    owners: Collection[str]

    @property
    def tokens(self) -> tuple[str, ...]:
        """The approval tokens of all routes and unknown filters."""
        return tuple(dict.fromkeys((*self.routes, *(it.token for it in self.unknown))))

    @property
    def blocks(self) -> bool:
        """Whether pic must block the host, since an owner's new route has an unknown filter."""
        # Another namespace must not be able to close the host in this way.
        return any(it.route.about.namespace in self.owners for it in self.on_new_routes)

    def in_words(self, exposes: str) -> str:
        """Return sentences that name the unapproved routes and the unknown filters.

        `exposes` is the verb of the first sentence, as in "the Gateway would also expose …".
        """
        sentences = []
        if self.unknown:
            sentences.append(exposure.unknown_in_words(self.virtual_host, self.unknown))
        if self.routes:
            routes = " and ".join(self.routes.values())
            sentences.insert(0, f"the {self.virtual_host.proxy.noun} {exposes} {routes}")
        return ". ".join(sentences)


class SharedHostGuard:
    """Finds what needs an approval at the proxies behind the hosts of one plan.

    Attributes:
        changes: The changes that the guard holds until they are approved.
        offers: What visitors can reach already. An approval only ends the warning.
    """

    def __init__(
        self, request: PlanRequest, hosts: HostSubjects, desired: Desired, notices: NoticeLog
    ) -> None:
        self._request, self._hosts, self._notices = request, hosts, notices
        self._virtual_hosts = VirtualHosts(request.snapshot, request.settings)
        self._opt_ins = opt_ins.OptIns(request)
        self._sources_by_host = desired.behind_proxy
        self.changes: list[GuardedChange] = []
        self.offers: list[GuardedChange] = []
        for planned in hosts.planned.values():
            self._judge(planned)

    def routes(self, resource: Resource) -> list[str]:
        """Return the routes that a visitor of a host reaches at its proxy, with their paths."""
        virtual_host = self._virtual_hosts.at(resource)
        return [it.shown for it in virtual_host.served] if virtual_host else []

    def _judge(self, planned: Resource) -> None:
        """Add to `changes` or `offers` whatever a planned host needs approved at its proxy.

        A change is held until it is approved, while an offer only causes a warning. Two things need
        an approval: a new backend that bypasses the filters of the old proxy, and the routes and
        unknown filters that the planned proxy would expose.
        """
        # `approved` has the tokens in the register.
        approved = self._approved(planned)
        # This is any earlier form of the host, even one that is being deleted or taken over.
        former_host = self._hosts.with_history(planned)
        bypass = bypasses.change(former_host, planned, self._virtual_hosts) if former_host else None
        if bypass and not approved.issuperset(bypass.tokens):
            self.changes.append(bypass)
        if not (virtual_host := self._virtual_hosts.at(planned)):
            return
        # This is None unless the host is live or in the register.
        known_host = self._hosts.known.get(planned.host)
        unapproved = self._unapproved(planned, virtual_host, approved)
        if (
            known_host
            and self._is_live_behind(known_host, virtual_host)
            and not moves.changes_owners(known_host.entry, planned)
        ):
            self._judge_live(known_host, planned, unapproved)
        # The host is new at this proxy or has new owners. Files alone cannot show what is new.
        elif self._request.snapshot.shows_what_is_new:
            new_host = HostSubject(
                planned.host, HostEntry(planned.host, *planned.key), None, planned
            )
            if self._request.settings.foreign_protection is ForeignProtection.HOLD:
                unapproved = replace(
                    unapproved,
                    routes={**unapproved.routes, **self._approval_for_unlistable(planned)},
                )
            if unapproved.tokens:
                # Digests contain this noun, so keep it, even for a proxy of both kinds.
                noun = "ingress controller" if virtual_host.proxy.classes else "Gateway"
                while_held = f"away from the {noun}"
                self.changes.append(_change(known_host or new_host, while_held, unapproved))

    def _judge_live(self, host: HostSubject, planned: Resource, unapproved: _Unapproved) -> None:
        """Hold, block or only warn about a host that is live behind its proxy already.

        The host's access is held if it would let strangers reach a filter that pic does not know,
        or has no permission to list. The host is blocked if an owner's new route has an unknown
        filter, and the target can block. Anything else is reachable already, so it becomes an
        offer, which only warns.
        """
        unlistable = (
            self._approval_for_unlistable(planned)
            if self._opens_past_remembered_filter(host, planned)
            else {}
        )
        if unlistable or _would_open(host, unapproved):
            unapproved = replace(unapproved, routes={**unapproved.routes, **unlistable})
            change = _change(host, "as closed as it is", unapproved)
            self.changes.append(replace(change, parts=frozenset(Part)))
        elif unapproved.blocks and self._request.snapshot.schema.protection:
            self.changes.append(_change(host, "blocked", unapproved))
        elif unapproved.tokens:
            self.offers.append(_change(host, "", unapproved))

    def _is_live_behind(self, host: HostSubject, virtual_host: VirtualHost) -> bool:
        """Say whether a host is live, and its backend already is this virtual host's proxy."""
        # A live object that Kubernetes is deleting (`going`) does not count.
        now = self._virtual_hosts.at(host.live) if host.live and not host.live.going else None
        return now is not None and now.proxy.address == virtual_host.proxy.address

    def _opens_past_remembered_filter(self, host: HostSubject, planned: Resource) -> bool:
        """Say whether a host newly opens to strangers, and its proxy had a filter before.

        The register remembers such filters. One of them may be an address list that pic can no
        longer see. `host.approved` is the access that the host may have without a new approval.
        """
        if not (host.entry.proxy and host.entry.proxy.filters):
            return False
        return strangers.can_enter(self._policy(planned)) and not strangers.can_enter(host.approved)

    def _approval_for_unlistable(self, resource: Resource) -> dict[str, str]:
        """Return the approval that a host needs because pic may not list some kinds of objects.

        Those kinds, such as Middlewares, may hide routes or filters. The result maps one approval
        token to its description. It is empty if pic may list everything, or if the token is
        approved.
        """
        kinds = self._opt_ins.unlisted
        token = "+".join(("unlisted", *kinds))
        if not kinds or token in self._approved(resource):
            return {}
        return {token: f"whatever pic cannot see while it may not list {', '.join(kinds)}"}

    def _entry(self, resource: Resource) -> HostEntry | None:
        """Return a host's entry in the register; None if it is gone or belongs to other owners."""
        entry = self._request.memory.entry(resource.host)
        if entry is None or entry.gone or moves.changes_owners(entry, resource):
            return None
        return entry

    def _approved(self, resource: Resource) -> set[str]:
        """Return the tokens of the routes and filters that were approved for a host.

        The register keeps them in `shared`, so that nobody is asked twice.
        """
        entry = self._entry(resource)
        return set(entry.shared) if entry else set()

    def _policy(self, resource: Resource) -> AccessPolicy:
        """Return whom Pangolin will let into a host once the resource is deployed."""
        return effective_access.after(resource, self._hosts.current(resource))

    def _sources(self, resource: Resource) -> Sequence[Ref]:
        """Return the Ingresses and routes that claim a host; none if it moves to new owners."""
        planned = self._hosts.planned.get(resource.host)
        entry = self._entry(resource)
        if planned is None or (entry and moves.changes_owners(entry, planned)):
            return ()
        return self._sources_by_host.get(resource.host, ())

    def _unapproved(
        self, resource: Resource, virtual_host: VirtualHost, approved: Collection[str]
    ) -> _Unapproved:
        """Return the routes and unknown filters at a host's proxy that still need an approval.

        `approved` has the tokens of what is approved already. The host's own sources need none,
        since they ask for the host.
        """
        entry, policy = self._entry(resource), self._policy(resource)
        # This is what pic saw at the proxy in the last run, including the sources of that time.
        before = entry.proxy if entry else None
        owners = resource.tenants or (entry.owners if entry else ()) or (resource.namespace,)
        sources = set(self._sources(resource))
        without_sources = replace(
            virtual_host, served=[it for it in virtual_host.served if it.about not in sources]
        )
        not_opted_in = self._opt_ins.missing(
            without_sources, policy, owners, before.sources if before else ()
        )
        routes = {token: words for token, words in not_opted_in if token not in approved}
        unknown = [it for it in virtual_host.unknown(policy) if it.token not in approved]
        on_new_routes = [it for it in unknown if _is_on_new_route(it, before)]
        return _Unapproved(virtual_host, routes, unknown, on_new_routes, owners)

    def settle(self, builder: PlanBuilder, approved_changes: Iterable[GuardedChange]) -> None:
        """Record the approvals in the planned resources, and block the hosts that must be blocked.

        A resource carries its approval tokens in `shared`, from where they go to the register. They
        include the tokens of `approved_changes`. If pic finds no proxy behind a held host, the host
        keeps the proxy and the tokens that the register has.
        """
        tokens: dict[str, set[str]] = defaultdict(set)
        for change in approved_changes:
            tokens[change.subject.id].update(change.tokens)
        held_for_sharing = ids_of(it for it in self.changes if it.verdict is Verdict.SHARED)
        for host in list(builder.resources):
            resource = self._with_its_gateway(builder.resources[host])
            approved, planned = self._approved(resource), self._hosts.planned.get(host)
            # The entries differ while a move is held. The old owners then still have the host, so
            # what was approved for the new owners does not count.
            if planned and self._entry(planned) is self._entry(resource):
                approved |= tokens[host]
            if virtual_host := self._virtual_hosts.at(resource):
                unapproved = self._unapproved(resource, virtual_host, approved)
                builder.resources[host] = self._with_proxy_entry(resource, unapproved, approved)
                self._block(builder, unapproved, is_reported=host in held_for_sharing)
            elif resource.held and (entry := self._entry(resource)):
                shared = tuple(sorted(approved))
                builder.resources[host] = replace(resource, shared=shared, proxy=entry.proxy)

    def _with_its_gateway(self, resource: Resource) -> Resource:
        """Return a held resource with its live owners and labels, if only they show its Gateway.

        That happens when the settings no longer name the Gateway's Service. Without those owners
        and labels, pic would forget that the backend is a proxy. Any other resource is unchanged.
        """
        host = self._hosts.known.get(resource.host)
        if not (resource.held and host and host.live) or self._virtual_hosts.at(resource):
            return resource
        if not self._virtual_hosts.at(host.live):
            return resource
        return replace(resource, owners=host.live.sources, labels=host.live.labels)

    def _with_proxy_entry(
        self, resource: Resource, unapproved: _Unapproved, approved: set[str]
    ) -> Resource:
        """Return a resource with the approvals, routes and filters that the register must keep.

        `shared` gets the approval tokens. `proxy` gets the filters that visitors pass, the routes
        that strangers can reach (`public`), and the routes that have claimed the host (`sources`).
        A route is stored as a short hash, its *mark*.
        """
        virtual_host, entry = unapproved.virtual_host, self._entry(resource)
        before = entry.proxy if entry else None
        # Drop the approvals of what is gone. A held host may still need them for its next proxy.
        if approved and not resource.held:
            present = self._unapproved(resource, virtual_host, ()).tokens
            approved = approved & {*present, *(it.token for it in virtual_host.unknown(OPEN))}
        # A new route with an unapproved filter must still count as new in the next run.
        waiting = {it.route.about for it in unapproved.on_new_routes}
        public = {it.mark for it in virtual_host.served if it.about not in waiting}
        # Note the kinds that pic may not list, so that their routes do not look new later.
        public.update(self._opt_ins.unlisted)
        if before and resource.held:
            public.update(before.public)  # a route that is detached for a while is not new
        sources = {mark_of(it) for it in self._sources(resource)}
        if before:
            sources.update(it.mark for it in virtual_host.served if it.mark in before.sources)
        # If the host is held, or pic may not list some kinds, an earlier filter may still exist.
        keeps_filters = resource.held or self._opt_ins.unlisted
        proxy = replace(
            bypasses.passed(virtual_host, before if keeps_filters else None),
            public=tuple(sorted(public)) if strangers.can_enter(self._policy(resource)) else (),
            sources=tuple(sorted(sources)),
        )
        return replace(resource, shared=tuple(sorted(approved)), proxy=proxy)

    def _block(self, builder: PlanBuilder, unapproved: _Unapproved, *, is_reported: bool) -> None:
        """Block a planned host for a bypassed address list or a new route's unknown filter.

        An address list is bypassed if strangers would pass it with the tunnel's local address.
        Nothing happens if the target cannot block a host. `is_reported` says that a held change
        already reports the unknown filter, so that no second notice is needed.
        """
        virtual_host, host = unapproved.virtual_host, unapproved.virtual_host.host
        resource = builder.resources[host]
        if not self._request.snapshot.schema.protection:
            return
        policy, about = self._policy(resource), self._about(resource)
        if lists := virtual_host.bypassed(policy):
            self._notices.put(exposure.list_notice(virtual_host, lists, about, "is blocked"))
            builder.resources[host] = exposure.blocked(resource)
        elif unapproved.blocks:
            # The register gets `policy`, without the block, so the block ends when its cause does.
            blocked = exposure.blocked(resource)
            builder.put(host, Hold(blocked, Withheld(blocked, policy)))
            if not is_reported:
                why = exposure.unknown_in_words(virtual_host, unapproved.on_new_routes)
                message = f"{host} is blocked. {why}"
                self._notices.put(Notice(Reason.UNKNOWN_FILTER, about, message, host))

    def _about(self, resource: Resource) -> Ref:
        """Return the object to which a notice about a host is attached."""
        named = (*self._sources(resource), *(it.about for it in resource.owners))
        return named[0] if named else Ref("Host", "", resource.host)

    def warn(self, declared: Mapping[str, Resource], digests: Digests) -> None:
        """Warn about the routes and filters that visitors reach already, and nobody approved.

        `declared` has the resources that will be deployed. If a host has an *offer*, a change whose
        approval only ends this warning, the warning names its digest.
        """
        offers = {it.subject.id: it for it in self.offers}
        for resource, virtual_host in self._unblocked(declared):
            self._log_reached(virtual_host)
            # A host that has to stay at its old proxy has no offer, and still exposes its routes.
            if resource.host not in offers and not resource.held:
                continue
            unapproved = self._unapproved(resource, virtual_host, resource.shared)
            if not unapproved.tokens:
                continue
            reason = Reason.UNKNOWN_FILTER
            if unapproved.routes or unapproved.on_new_routes:
                reason = Reason.SHARED_UNAPPROVED
            message = (
                f"{unapproved.in_words('also exposes')}. Visitors of {resource.host} get there"
                " already, and nobody has approved that"
            )
            remedy = None
            if offer := offers.get(resource.host):
                remedy = Approve(digests.of(offer))
                message += f". To accept it, {wording.step(remedy)}"
            else:
                message += ". The host stays at this proxy until you approve its held change"
            about = self._about(resource)
            self._notices.put(Notice(reason, about, message, resource.host, remedy=remedy))

    def _unblocked(
        self, declared: Mapping[str, Resource]
    ) -> Iterator[tuple[Resource, VirtualHost]]:
        """Yield each resource behind a proxy that is not blocked, with its virtual host."""
        for resource in declared.values():
            if not resource.spec.http.block_access and (
                virtual_host := self._virtual_hosts.at(resource)
            ):
                yield resource, virtual_host

    def _log_reached(self, virtual_host: VirtualHost) -> None:
        """Log each route that visitors reach through a proxy.

        Otherwise a report could wrongly say that the route is not exposed.
        """
        for served in virtual_host.served:
            text = (
                f"visitors of {virtual_host.host} reach {', '.join(served.paths)} through the"
                f" {virtual_host.proxy.noun}"
            )
            self._notices.keep(served.about.key, ReachedThrough(text))


def _change(host: HostSubject, while_held: str, unapproved: _Unapproved) -> GuardedChange:
    """Return the change that exposes unapproved routes and unknown filters.

    `while_held` describes the host until the approval, such as "blocked".
    """
    # This is the old and the new value. Digests contain these words, so never reword them.
    difference = while_held, ", ".join(unapproved.tokens)
    reason = unapproved.in_words("would also expose")
    return GuardedChange(Verdict.SHARED, host, difference, reason, tokens=unapproved.tokens)


def _would_open(host: HostSubject, unapproved: _Unapproved) -> bool:
    """Say whether the planned access lets strangers reach an unknown filter for the first time.

    It compares the unknown filters under the planned access with those under `host.approved`, the
    access that the host may have without a new approval.
    """
    if not unapproved.unknown:
        return False
    reachable_before = unapproved.virtual_host.unknown(host.approved)
    return bool(set(unapproved.unknown).difference(reachable_before))


def _is_on_new_route(route_filter: RouteFilter, before: ProxyEntry | None) -> bool:
    """Say whether a filter is on a route that has become public since the last run.

    `before` is what the register noted in that run. Its `public` has a short hash of each route
    that strangers reached, and the name of each kind that pic could not list. If pic cannot tell,
    the answer is False.
    """
    route = route_filter.route
    # An external check is no reason to block a host.
    if route_filter.filter.kind is FilterKind.EXTERNAL_CHECK:
        return False
    # pic cannot tell if the filter may not apply (`doubt`), or if the register lacks the routes. It
    # lacks them after an earlier release, and after a run that could not list their kind.
    if route_filter.doubt or before is None or route.about.kind in before.public:
        return False
    # A known filter of the Gateway already stood in front of the host's other public routes.
    is_of_gateway = route.listener and route_filter.filter in route.listener.gateway.source.filters
    if is_of_gateway and route_filter.filter.name in before.filters and before.public:
        return False
    return mark_of(route.about) not in before.public
