"""Makes what the register keeps of a host's proxy: its routes, its filters and the approvals."""

from dataclasses import replace

from pic.model.access_control.policy import OPEN
from pic.model.register import ProxyEntry, hash_source
from pic.model.resources import Resource
from pic.planning.guard.proxies import bypasses
from pic.planning.guard.proxies.exposures import Exposures
from pic.planning.guard.proxies.unapproved import ExposedItem, Unapproved, select_kept_tokens
from pic.planning.guard.proxies.uncovered_backends import LoginPaths
from pic.planning.guard.rules.cases import GuardRun
from pic.planning.hosts import reached
from pic.planning.hosts.proxies import strangers
from pic.planning.hosts.proxies.virtual_hosts import VirtualHost


def select_tokens_to_keep(
    exposures: Exposures, resource: Resource, virtual_host: VirtualHost, approved: set[str]
) -> tuple[str, ...]:
    """Return the approval tokens that the register must keep for a host.

    The tokens are chosen by the items that would need an approval if the host were new, which
    is the strictest case.
    """
    if not approved:
        return ()
    present = exposures.find_unapproved(resource, virtual_host, approved=set(), is_new=True).items
    # Pangolin may keep strangers away from a filter for now. Its approval must last anyway, so
    # add the filters that they would reach if the host had no protection (`OPEN`).
    present += map(ExposedItem.of_filter, virtual_host.find_unknown_filters(OPEN))
    return tuple(sorted(select_kept_tokens(approved, present, is_held=resource.kept)))


def build_proxy_entry(
    run: GuardRun, exposures: Exposures, resource: Resource, unapproved: Unapproved
) -> ProxyEntry:
    """Return the routes and filters that the register must keep for a host.

    Those are the filters that visitors pass, the routes that have asked for the host (`sources`),
    and all that must not count as new in the next run (`public`). A route is stored as a hash.
    """
    virtual_host = unapproved.virtual_host
    entry = exposures.find_current_entry(resource)
    before = entry.proxy if entry else None
    # A new route with an unapproved filter must still count as new in the next run.
    unapproved_new_routes = {route_filter.route.about for route_filter in unapproved.on_new_routes}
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
    public.update(exposures.unlisted_kinds)
    sources = {hash_source(source) for source in exposures.find_claiming_sources(resource)}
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
    keeps_filters = resource.kept or exposures.unlisted_kinds
    with_filters = bypasses.make_filter_entry(virtual_host, before if keeps_filters else None)
    policy = exposures.compute_effective_policy(resource)
    login_paths = LoginPaths(virtual_host, before, unapproved.owners)
    return replace(
        with_filters,
        # Nobody reaches a blocked host, so a deleted login matters once the block ends.
        login_paths=login_paths.format_for_register(replace(policy, blocked=False)),
        backends=_make_backend_hashes(run, resource, virtual_host, before),
        public=tuple(sorted(public)) if strangers.can_enter(policy) else (),
        sources=tuple(sorted(sources)),
    )


def _make_backend_hashes(
    run: GuardRun, resource: Resource, virtual_host: VirtualHost, before: ProxyEntry | None
) -> tuple[str, ...]:
    """Return the hashes of a host's backends.

    With these hashes, `second_names` notices that a new public host leads to the same backend,
    and so would bypass this host's password from Pangolin's dashboard, even after this host's
    routes are gone. Every host needs them, because it may get such a password before the next
    run.
    """
    sources = run.desired.behind_proxy.get(resource.host, ())
    hashes = reached.compute_proxy_backend_hashes(virtual_host, sources, run.request.snapshot)
    if before and resource.kept:
        hashes.update(before.backends)
    return tuple(sorted(hashes))
