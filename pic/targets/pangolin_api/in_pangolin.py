"""Words what keeps a host from being published where pic changes Pangolin itself. No I/O."""

from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import LiveResource, Resource
from pic.model.published import PublicResource
from pic.planning.hosts.claims import Claim, Contest
from pic.planning.hosts.rules import ResolvedTunnel
from pic.planning.notice_log import Problem
from pic.planning.ownership.labels import OwnerKind

_WAYS_OUT = {
    OwnerKind.OTHER_STACK: "another stack of pic made it: remove the host there",
    OwnerKind.EARLIER: "it belongs to the stack in pic:adoptFrom: remove the host there",
}
_WAY_OUT = "pic did not make it: delete it in the dashboard of Pangolin, or use another host"


def uncovered(contest: Contest, head: Claim) -> Problem | None:
    """Return that the organisation does not cover a host, which Pangolin does not check."""
    tunnel = head.tunnel
    organization = tunnel.organization if isinstance(tunnel, ResolvedTunnel) else None
    if organization is None or (not head.unverified and head.domain in organization.verified):
        return None
    verified = ", ".join(organization.verified) or "none"
    fate = "it stays as it is" if contest.live else "it is not published"
    message = (
        f"no verified base domain of organisation {organization.name} covers {contest.host}"
        f" (verified: {verified}), so {fate}: add or verify its base domain in the dashboard of"
        " Pangolin under Domains"
    )
    return Problem(Reason.DOMAIN_NOT_VERIFIED, message, contest.host)


def taken(host: str, other: LiveResource, kind: OwnerKind, way_out: str = "") -> Problem:
    """Return that a resource in Pangolin has a host, which this stack did not make."""
    message = (
        f"the resource {other.spec.name!r} ({other.name}) of Pangolin already exposes {host}, and"
        f" {way_out or _WAYS_OUT.get(kind, _WAY_OUT)}"
    )
    return Problem(Reason.HOST_CONFLICT, message, host)


def unmoved(host: str, live: LiveResource) -> Problem:
    """Return that a host still has an object of this stack, which an operator publishes."""
    message = (
        f"PangolinResource {'/'.join(live.key)} of this stack still exposes {host} by an operator:"
        " list pangolin as well in pic:targets, so that pic takes the host over"
    )
    return Problem(Reason.HOST_CONFLICT, message, host)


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


def offline(site: str) -> str:
    """Return what it means that a site is offline."""
    return f"site {site} is offline: its hosts are published, but do not answer until it is online"
