"""Turns the claims into the desired state, which is the second step of planning hosts.

`precedence` decides who gets each host. `merge` combines the winning claims into one resource. Both
ask `rules` about the differences between targets.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import fields, replace
from functools import cache

from pic.model import names
from pic.model.notices import Reason, Stop
from pic.model.troubles import Cause, merge_causes
from pic.planning.desired import (
    Claimants,
    Desired,
    RefusedClaim,
    VoidMove,
    group_refusals_by_source,
)
from pic.planning.hosts.backends.backend_resolver import Resolver, Services
from pic.planning.hosts.claiming import load_optional_planners
from pic.planning.hosts.claims import ClaimedHost, Claims, MergedHost
from pic.planning.hosts.member_lists import with_former_names
from pic.planning.hosts.merge import Merger
from pic.planning.hosts.narrowing import Narrower
from pic.planning.hosts.precedence import settle_hosts
from pic.planning.hosts.rules import HostRules, describe_crd
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership import change_reasons
from pic.planning.ownership.inventory import (
    Inventory,
    make_left_behind_notices,
    make_repaired_label_notices,
)
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import deletions
from pic.planning.sources.keys import REQUIRE_LOGIN
lazy from pic.planning.hosts.controllers import services
lazy from pic.planning.hosts.proxies.exposure import ProxyExposure
lazy from pic.planning.hosts.proxies.middlewares import Middlewares
lazy from pic.planning.hosts.public_ports import ports


def build_desired_state(
    claims: Claims, request: PlanRequest, rules: HostRules, inventory: Inventory, notices: NoticeLog
) -> Desired:
    """Return the desired state, with one resource for each host and port that can have one.

    It also says why the other hosts have none, and why live hosts are removed or lose a protection.
    Notices about live objects, such as those left behind, go to the log.
    """
    snapshot = request.snapshot
    settings = request.settings
    merger = Merger(
        rules=rules,
        resolver=Resolver(
            _index_services(request), settings, rules.absences, h2c=snapshot.schema.h2c
        ),
        inventory=inventory,
        schema=snapshot.schema,
        settings=settings,
        stack=names.make_label_value(request.stack),
        notices=notices,
        now=snapshot.now,
        crd=describe_crd(on_cluster=bool(snapshot.cluster_id)),
        narrower=Narrower(request, rules, claims),
        snapshot=snapshot,
        middlewares=cache(lambda: Middlewares(snapshot.middlewares)),
        sees_dashboard=request.knows_logins and snapshot.published is not None,
    )
    void_moves = _find_void_moves(claims, request, merger)
    hosts = list(_merge_hosts(claims, _without_digests(request, void_moves), merger))
    if claims.of_ports:
        # `PortMerger` is a subclass of `Merger`, and gets the same attributes.
        shared = {field.name: getattr(merger, field.name) for field in fields(merger)}
        hosts += ports.PortMerger(**shared).merge_ports(claims.of_ports, request.memory)
    collected = _collect_results(claims, hosts)
    resources = collected.resources
    notices.put(
        *make_repaired_label_notices(inventory, resources),
        *make_left_behind_notices(inventory, resources),
        *deletions.make_finalizer_notices(inventory.going, resources, snapshot.now),
        *rules.absences.make_notices(),
    )
    without_resource = (
        RefusedClaim(claim.ingress, claim.host, merged.obstacles[0])
        for merged in hosts
        if merged.obstacles
        for claim in merged.claimed.claims
    )
    refusals = group_refusals_by_source((*collected.refused_hosts, *without_resource))
    return replace(
        collected,
        narrowers=(merger.narrower,),
        void_moves=void_moves,
        removal_reasons=change_reasons.explain_host_removals(
            request, inventory, collected, refusals
        ),
        widening_reasons=change_reasons.explain_lost_protection(request, inventory, collected),
    )


def _index_services(request: PlanRequest) -> Services | None:
    """Return the Services by namespace and name; None if pic has read no Services."""
    snapshot = request.snapshot
    if request.settings.controllers:
        # Add the Services of ingress controllers in namespaces that pic does not read.
        snapshot = services.with_assumed_services(snapshot, request.settings)
    return None if snapshot.services is None else snapshot.index_services()


def _find_void_moves(claims: Claims, request: PlanRequest, merger: Merger) -> dict[str, VoidMove]:
    """Return the value of `Desired.void_moves`, by planning the approved moves without a log."""
    if not request.settings.given_digests:
        return {}
    moved = _merge_hosts(claims, request, replace(merger, notices=NoticeLog()), only_moves=True)
    return {
        merged.claimed.move_digest: VoidMove(
            merged.claimed.host, next((problem.message for problem in merged.obstacles), "")
        )
        for merged in moved
        if merged.resource is None
    }


def _without_digests(request: PlanRequest, digests: Collection[str]) -> PlanRequest:
    """Return a request in which some digests approve no move."""
    if not digests:
        return request
    limits = request.memory.limits
    others = ",".join(sorted(limits.settings.given_digests.difference(digests)))
    limits = replace(limits, settings=replace(limits.settings, acknowledge=others))
    return replace(request, memory=replace(request.memory, limits=limits))


def _merge_hosts(
    claims: Claims, request: PlanRequest, merger: Merger, *, only_moves: bool = False
) -> Iterator[MergedHost]:
    """Decide who gets each public host, and yield each host with its resource, if it gets one."""
    notices = merger.notices
    # Namespace and host of each HTTPRoute that its Gateway does not accept.
    detached = {
        (refusal.ingress.namespace, refusal.host)
        for refusal in claims.refused
        if refusal.problem.reason is Reason.ROUTE_NOT_ATTACHED
    }
    claimed_hosts = list(
        settle_hosts(claims.of_hosts, merger.inventory, request.memory, notices, detached)
    )
    if only_moves:
        claimed_hosts = [claimed for claimed in claimed_hosts if claimed.move_digest]
    yield from (MergedHost(claimed) for claimed in claimed_hosts if not claimed.claims)
    won: Iterable[ClaimedHost] = (claimed for claimed in claimed_hosts if claimed.claims)
    # A host gets an error if its Gateway or ingress controller cannot serve all of it.
    for planner in load_optional_planners(request.settings):
        won = planner.require_whole_hosts(won, claims.of_hosts, request.snapshot, notices)
    if request.settings.has_proxies and request.knows_logins:
        merger = replace(merger, exposure=ProxyExposure(request, notices))
    for merged in map(merger.merge_claims, won):
        yield _with_login_origin(with_former_names(merged, merger.rules, merger.inventory))


def _with_login_origin(merged: MergedHost) -> MergedHost:
    """Note on a host's resource that its login comes from `pic:defaultLogin`, if it does."""
    if merged.resource is None or not merged.claimed.has_default_login:
        return merged
    return replace(merged, resource=replace(merged.resource, has_default_login=True))


def _has_unclear_requirement(claimed: ClaimedHost) -> bool:
    """Say whether a host requires a login only because `require-login` is invalid or misspelt."""
    requiring = [options for options in claimed.options if options.require_login]
    return bool(requiring) and all(REQUIRE_LOGIN in options.unclear for options in requiring)


def _list_mistakes(merged: MergedHost) -> Iterator[Cause]:
    """Yield each cause for which a host waits, with its source if that is known."""
    if merged.requested and merged.requested.rule_conflict:
        yield merged.requested.rule_conflict.cause
    errors = [claim.error for claim in merged.claimed.claims]
    for claim in merged.claimed.claims:
        if claim.error:
            for cause in (claim.error.cause, *claim.options.mistakes):
                yield cause.with_source(claim.ingress.annotated_title)
    yield from (problem.cause for problem in merged.obstacles if problem not in errors)


def _list_invalid_sso(claimed: ClaimedHost) -> Iterator[Cause]:
    for claim in claimed.claims:
        if problem := claim.options.invalid_sso:
            yield problem.cause.with_source(claim.ingress.annotated_title)


def _collect_results(claims: Claims, hosts: Sequence[MergedHost]) -> Desired:
    """Return the results of all hosts as one desired state."""
    claimed_hosts = [merged.claimed for merged in hosts]
    # A guest has a route for a host that other namespaces own.
    conflicts = {claimed.host for claimed in claimed_hosts if claimed.refused or claimed.has_guests}
    obstacles: dict[str, Stop] = {}
    unread_causes = []
    for merged in hosts:
        for problem in merged.obstacles:
            obstacles.setdefault(
                merged.claimed.host,
                Stop(problem.reason, problem.message, typed_cause=problem.typed_cause),
            )
            if problem.reason is Reason.HOST_CONFLICT:
                conflicts.add(merged.claimed.host)
            if problem.unread:
                # `problem.unread` says why pic could not read a list from Pangolin. The other items
                # only sort these causes in the order of their notices.
                source = merged.claimed.claims[0].ingress.about
                unread_causes.append((source, problem.host, problem.message, problem.unread))
    refused_gateways = {
        claimed.host: claimed.refused_gateways
        for claimed in claimed_hosts
        if claimed.refused_gateways
    }
    return Desired(
        resources=tuple(
            sorted(
                (merged.resource for merged in hosts if merged.resource),
                key=lambda resource: resource.host,
            )
        ),
        ignored=claims.ignored,
        refused_hosts=claims.refused
        + tuple(refusal for claimed in claimed_hosts for refusal in claimed.refused),
        obstacles=obstacles,
        mistakes={
            merged.claimed.host: merge_causes(_list_mistakes(merged))
            for merged in hosts
            if merged.obstacles or (merged.requested and merged.requested.rule_conflict)
        },
        conflicts=frozenset(conflicts),
        unread_lists=tuple(why for *_, why in sorted(unread_causes)),
        approved_moves={
            claimed.host: claimed.move_digest for claimed in claimed_hosts if claimed.move_digest
        },
        moved_from={
            claimed.host: claimed.moved_from for claimed in claimed_hosts if claimed.moved_from
        },
        approved_owners={
            claimed.host: dict(claimed.approved_owners)
            for claimed in claimed_hosts
            if claimed.approved_owners
        },
        rerouted=frozenset(claimed.host for claimed in claimed_hosts if claimed.is_rerouted),
        gateways={
            (namespace, host): gateways - refused_gateways.get(host, set())
            for (namespace, host), gateways in claims.gateways.items()
        },
        behind_proxy={
            merged.claimed.host: [claim.ingress.about for claim in merged.claimed.claims]
            for merged in hosts
            if merged.is_behind_proxy
        },
        list_blocks={
            merged.claimed.host: merged.list_block for merged in hosts if merged.list_block
        },
        closed_ports=claims.closed_ports,
        named_by=claims.named_by,
        protection_requests={
            host.claimed.host: host.protection_request for host in hosts if host.protection_request
        },
        readable_sources={
            claimed.host: [claim.ingress.key for claim in claimed.claims + claimed.losing_claims]
            for claimed in claimed_hosts
            if not claimed.has_error
        },
        claimants={
            merged.claimed.host: Claimants(
                tuple(claim.ingress.key for claim in merged.claimed.claims),
                merged.claimed.claims[0].ingress.home,
                has_resource=merged.resource is not None,
            )
            for merged in hosts
            if merged.claimed.claims
        },
        unclear_requirements=frozenset(
            claimed.host for claimed in claimed_hosts if _has_unclear_requirement(claimed)
        ),
        invalid_sso={
            claimed.host: merge_causes(_list_invalid_sso(claimed))
            for claimed in claimed_hosts
            if any(options.invalid_sso for options in claimed.options)
        },
        signed_paths={
            merged.claimed.host: merged.signed_paths
            for merged in hosts
            if merged.resource and merged.signed_paths
        },
        stale_paths={host.claimed.host: host.stale_paths for host in hosts if host.stale_paths},
        guarded_paths={
            host.claimed.host: host.guarded_paths for host in hosts if host.guarded_paths
        },
        excused_signs={
            merged.claimed.host: merged.excused_signs for merged in hosts if merged.resource
        },
        requested_access={
            merged.claimed.live.key: merged.requested
            for merged in hosts
            if merged.claimed.live and merged.requested
        },
    )
