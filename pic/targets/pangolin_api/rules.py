"""Answers planning for Pangolin itself, where a site is the tunnel, and words its notices.

An Ingress names a site by its niceId, or else by its name. Pangolin would take a site and a base
domain of any organisation, so only those count that the organisation itself lists. No I/O.
"""

from collections.abc import Mapping

from pic.model.access import Access
from pic.model.notices import Notice, Reason, Ref
from pic.model.operators import Organization
from pic.model.plan import LiveResource, Resource, Snapshot, TunnelRef
from pic.model.published import PublicResource, Published, Site
from pic.planning.hosts.rules import HostRules, Placement, ResolvedTunnel
from pic.planning.ownership.memory import OwnerKind
from pic.planning.trail import Problem
from pic.targets.pangolin_api import members

OFFLINE = "offline"
_MOST_NAMES = 10
_WAYS_OUT = {
    OwnerKind.OTHER_STACK: "another stack of pic made it: remove the host there",
    OwnerKind.EARLIER: "it belongs to the stack in pic:adoptFrom: remove the host there",
}
_WAY_OUT = "pic did not make it: delete it in the dashboard of Pangolin, or use another host"


class ApiRules(HostRules):
    """Answers from what the organisation has. A host keeps no site: settings and Ingress decide."""

    def __init__(self, snapshot: Snapshot, unmoved: Mapping[str, LiveResource]) -> None:
        """Take what was read, and our objects whose hosts an operator still publishes, by host."""
        super().__init__(snapshot)
        self._published = snapshot.published
        self._organization = organization(snapshot.published) if snapshot.published else None
        self._unmoved = unmoved

    def find(self, reference: str, namespace: str) -> ResolvedTunnel | Problem:
        """Find a site, whatever the namespace of the Ingress is, or say why there is none."""
        del namespace
        if "/" in reference:
            return _problem(
                f"tunnel {reference} names a namespace, but the sites of Pangolin are in none: name"
                " the site alone"
            )
        # A plan from files knows no site, so every name counts as correct.
        if self._published is None:
            return ResolvedTunnel(TunnelRef(reference))
        matches = self._published.site_named(reference)
        if len(matches) == 1:
            return self._resolved(matches[0])
        return _problem(_missing(reference, matches, self._published))

    def not_ready(self, tunnel: ResolvedTunnel) -> str:
        """Return what it means that a site is offline."""
        return (
            f"site {tunnel.ref.name} is offline: its hosts are published, but do not answer until"
            " it is online"
        )

    def checks_health(self, tunnel: TunnelRef) -> bool:
        """Say whether a site is a newt, as far as pic knows."""
        sites = self._published.site_named(tunnel.name) if self._published else ()
        return all(site.checks for site in sites)

    def uncovered(self, placement: Placement) -> Problem | None:
        """Return that the organisation does not cover a host, which Pangolin does not check."""
        host, org = placement.host, placement.organization
        if not placement.unverified and placement.domain in org.verified:
            return None
        verified = ", ".join(org.verified) or "none"
        fate = "it stays as it is" if placement.is_live else "it is not published"
        message = (
            f"no verified base domain of organisation {org.name} covers {host}"
            f" (verified: {verified}), so {fate}: add or verify its base domain in the dashboard of"
            " Pangolin under Domains"
        )
        return Problem(Reason.DOMAIN_NOT_VERIFIED, message, host)

    def reserved(self, host: str) -> Problem | None:
        """Return that a host still has an object of this stack, which an operator publishes."""
        live = self._unmoved.get(host)
        if live is None:
            return None
        message = (
            f"PangolinResource {'/'.join(live.key)} of this stack still exposes {host} by an"
            " operator: list pangolin as well in pic:targets, so that pic takes the host over"
        )
        return Problem(Reason.HOST_CONFLICT, message, host)

    def taken(
        self, host: str, other: LiveResource, kind: OwnerKind, way_out: str
    ) -> Problem | None:
        """Return that a resource in Pangolin has a host, which this stack did not make."""
        if not other.published:
            return None
        message = (
            f"the resource {other.spec.name!r} ({other.name}) of Pangolin already exposes {host},"
            f" and {way_out or _WAYS_OUT.get(kind, _WAY_OUT)}"
        )
        return Problem(Reason.HOST_CONFLICT, message, host)

    def unknown_member(self, access: Access, host: str) -> Problem | None:
        """Return which role or user the organisation does not have."""
        return members.problem(access, self._published, host)

    def canonical(self, access: Access) -> Access:
        """Return the same with the names that Pangolin's answers have."""
        return members.canonical(access, self._published)

    def _resolved(self, site: Site) -> ResolvedTunnel:
        waiting = "" if site.online else OFFLINE
        return ResolvedTunnel(TunnelRef(site.nice_id), self._organization, waiting)


def organization(published: Published) -> Organization:
    """Return the organisation with its verified base domains."""
    verified = [domain for domain in published.domains if domain.verified]
    return Organization(
        "",
        published.org,
        tuple(sorted({domain.base for domain in verified})),
        {domain.base: domain.id for domain in verified},
        tuple(sorted({domain.base for domain in verified if domain.exact})),
    )


def taking_over(host: str, row: PublicResource) -> str:
    """Return that a host moves from its operator to pic."""
    return (
        f"pic takes over {row.nice_id} ({row.name}) of Pangolin, which an operator made for {host}:"
        " it gets a niceId of pic, and its object is forgotten"
    )


def unmanaged(resource: Resource, live: LiveResource) -> Notice:
    """Return that a shared policy decides who passes at a host, or that pic cannot tell."""
    message = f"pic does not know who passes at {resource.host}: {live.unread}"
    if not live.unread:
        message = (
            f"{shared_policy(live)}, so pic sets no access there but a block: to let the"
            " annotations decide, detach the policy in the dashboard of Pangolin"
        )
    about = resource.owners[0].about if resource.owners else Ref("Resource", *resource.key)
    return Notice(Reason.ACCESS_NOT_MANAGED, about, message, resource.host)


def shared_policy(live: LiveResource) -> str:
    """Return which shared policy decides at a host."""
    has = "with" if live.spec.http.sso else "without"
    return f"shared policy {live.policy} of Pangolin, {has} sso, decides who passes at {live.host}"


def _problem(message: str) -> Problem:
    return Problem(Reason.TUNNEL_NOT_FOUND, message)


def _missing(reference: str, matches: tuple[Site, ...], published: Published) -> str:
    names = sorted(site.nice_id for site in matches or published.sites)
    listed = ", ".join(names[:_MOST_NAMES]) or "none"
    if matches:
        return (
            f"several sites of organisation {published.org} are named {reference[:80]!r}: use one"
            f" of their niceIds, {listed}"
        )
    return (
        f"organisation {published.org} has no site {reference[:80]!r}: create it in the dashboard"
        f" of Pangolin, or correct the name; the niceIds of its sites are {listed}"
    )
