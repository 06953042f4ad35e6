"""Decides when what pic remembers of an organisation in Pangolin is enough. No I/O.

Sites and base domains seldom change, so the register remembers them, and a run with nothing to do
lists only the resources. The list itself proves most of it: a deleted site takes its targets with
it, and a deleted base domain is gone from its resources. What it does not prove is read again.
"""

from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta

from pic.model.notices import Reason
from pic.model.plan import Plan, Resource
from pic.model.published import Known, PublicResource, Published
from pic.model.register import Register, moment
from pic.planning.ownership.memory import fits
from pic.settings.parse import Settings

# A site or a base domain that pic does not know may exist by now.
_MISSING = (Reason.TUNNEL_NOT_FOUND, Reason.DOMAIN_NOT_VERIFIED)


def is_due(known: Known, now: str, age: timedelta) -> bool:
    """Say whether it is time to read everything again; always if the time is unknown."""
    return not now or moment(known.read) + age <= moment(now)


def needs_lists(published: Published, plan: Plan, *, everything: bool) -> bool:
    """Say whether a plan depends on a site or a base domain that only pic's memory has."""
    if not published.remembered:
        return False
    is_missing = any(notice.reason in _MISSING for notice in plan.notices)
    return everything or is_missing or any(_unproven(published, plan.resources))


def _unproven(published: Published, resources: tuple[Resource, ...]) -> Iterator[Resource]:
    sites, domains = _in_use(published.resources)
    names = {site.reference for site in published.sites if site.id in sites}
    bases = {domain.base for domain in published.domains if domain.id in domains}
    for resource in resources:
        spec = resource.spec
        is_reached = spec.tunnel is None or names.issuperset(spec.tunnel.sites)
        if not is_reached or not (spec.http.domain_name in bases or resource.port):
            yield resource


def _in_use(rows: tuple[PublicResource, ...]) -> tuple[set[int], set[str]]:
    sites = {target.site for row in rows for target in row.targets}
    return sites, {row.domain_id for row in rows}


def after(
    stored: Register, published: Published | None, settings: Settings, now: str
) -> Known | None:
    """Return what to remember after a run.

    Args:
        stored: The register before the run.
        published: What the run has read; None if Pangolin did not answer.
        settings: The settings of the run.
        now: The time of the API server.
    """
    if published is None or published.remembered:
        return stored.known
    old = stored.known
    is_new = old is None or not fits(old, settings)
    read = now if is_new or published.due or old is None else old.read
    sites = tuple(replace(site, online=True) for site in published.sites)
    place = settings.pangolin_url, settings.pangolin_org, settings.stack_id
    return Known(*place, published.word, read, sites, published.domains)
