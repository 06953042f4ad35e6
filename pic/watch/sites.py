"""Says which of the sites that a stack's hosts use are online. No I/O."""

from collections.abc import Collection

from pic.model.plan import Plan
from pic.model.published import Published


def used(plan: Plan) -> frozenset[str]:
    """Return the sites that the hosts of a plan lead through, by `Site.reference`."""
    tunnels = (it.spec.tunnel for it in plan.resources)
    return frozenset(site for tunnel in tunnels if tunnel for site in tunnel.sites)


def online(published: Published | None, references: Collection[str]) -> dict[str, bool]:
    """Return whether each site is online, by its niceId, as far as this very reading says it."""
    if published is None:
        return {}
    return {
        site.nice_id: site.online
        for site in published.sites_of(references)
        # A local site is no tunnel, so nothing reports its state.
        if site.checks or site.wireguard
    }
