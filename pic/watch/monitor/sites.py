"""Says which of the sites that a stack's hosts use are online. No I/O."""

from collections.abc import Collection, Iterator

from pic.model.notices import Reason
from pic.model.published import Published
from pic.model.spec import parse_site_list
from pic.planning.decision_log import FullDecisionLog
from pic.planning.hosts.claims import Claim
from pic.planning.sources.selection import Selected
from pic.run import plan_steps
from pic.run.context import RunContext

# Tenants choose the names of missing sites, and each name becomes a series of a metric.
MOST_MISSING = 20
LONGEST_NAME = 80


def find_used_sites(context: RunContext) -> frozenset[str]:
    """Return the sites of the hosts by `Site.reference`, and deleted ones as sources name them."""
    published = context.snapshot.published
    plan = context.plan
    if published is None:
        return frozenset()
    tunnels = (resource.spec.tunnel for resource in plan.resources)
    references = {site for tunnel in tunnels if tunnel for site in tunnel.sites}
    sites = {site.reference for site in published.resolve_sites(references)}
    if any(notice.reason is Reason.TUNNEL_NOT_FOUND for notice in plan.notices):
        missing = sorted({name[:LONGEST_NAME] for name in _find_deleted_sites(context, published)})
        sites.update(missing[:MOST_MISSING])
    return frozenset(sites)


def _find_deleted_sites(context: RunContext, published: Published) -> Iterator[str]:
    """Yield the missing sites of hosts that pic has published, and a missing default site."""
    # Pangolin deletes the backends with their site, so only the sources still have its name.
    log = FullDecisionLog()
    plan_steps.build_plan(context.config, context.snapshot, log)
    existing = {site.id for site in published.sites}
    serving = {
        row.host: {backend.site for backend in row.targets} & existing
        for row in published.resources
    }
    entries = context.memory.register.hosts.values()
    known = {(entry.host, namespace) for entry in entries for namespace in entry.owners}
    known |= {(resource.host, resource.namespace) for resource in context.plan.resources}
    for source in context.snapshot.ingresses:
        for selected in log.get_decisions(Selected, source.key):
            found, missing = _resolve_tunnel(selected.tunnel, published)
            is_default = selected.tunnel == context.settings.default_tunnel
            for claim in log.get_decisions(Claim, source.key):
                # A new host, or one that still leads through another site, has only a wrong name.
                is_elsewhere = bool(serving.get(claim.host, set()) - found)
                if not is_elsewhere and (is_default or (claim.host, source.namespace) in known):
                    yield from missing


def _resolve_tunnel(tunnel: str, published: Published) -> tuple[set[int], list[str]]:
    """Return the ids of the sites of a tunnel, and the names that no site has."""
    # The name of a site may have a comma.
    names = (tunnel,) if published.find_sites_by_name(tunnel) else parse_site_list(tunnel)
    found = {site.id for name in names for site in published.find_sites_by_name(name)}
    return found, [name for name in names if name and not published.find_sites_by_name(name)]


def find_online_states(published: Published | None, references: Collection[str]) -> dict[str, bool]:
    """Return whether each site is online, by its niceId. A site that does not exist is not."""
    if published is None:
        return {}
    states = dict.fromkeys(references, False)
    for site in published.resolve_sites(references):
        states.pop(site.reference, None)
        # A local site is no tunnel, so nothing reports its state.
        if site.checks or site.wireguard:
            states[site.nice_id] = site.online
    return states
