"""Has the planning rules and the notices for Pangolin itself, where a site is the tunnel.

An Ingress names a site by its niceId, or else by its name. Pangolin would take a site and a base
domain of any organisation, so only the ones count that the organisation itself lists. No I/O.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import cached_property

from pic.core import wording
from pic.core.remedies import CreateSite
from pic.model.access_control.access import Access
from pic.model.names import STACK_ID_LABEL
from pic.model.notices import Notice, Problem, Reason
from pic.model.operators import Organization
from pic.model.ports import Port
from pic.model.published import PublicResource, Published, Site
from pic.model.resource_id import ResourceId
from pic.model.resources import LiveResource, Resource
from pic.model.snapshot import Snapshot
from pic.model.spec import TunnelRef, parse_site_list
from pic.planning.hosts.rules import (
    Applicant,
    DomainPlacement,
    HostRules,
    MemberHistory,
    ResolvedMembers,
    ResolvedTunnel,
)
from pic.planning.ownership.memory import Memory
from pic.planning.ownership.owner_kinds import OwnerKind
from pic.targets.pangolin_api.client import naming
from pic.targets.pangolin_api.host import get_new_host_name
lazy from pic.targets.pangolin_api import members

OFFLINE = "offline"
# A blueprint makes its resource again whenever it is applied, and does not know pic's.
DELETE_OTHERS = "Delete the unwanted resource in Pangolin's dashboard, and from any blueprint"
USE_NEW_SITE = "Create a new site for private hosts, because Pangolin cannot change an address"
_MOST_NAMES = 10
_WAY_OUT = "pic did not create it. Delete it in Pangolin's dashboard, or use another {}"


class ApiRules(HostRules):
    """Answers from the organisation's lists. A host keeps no site: settings and Ingress decide."""

    def __init__(
        self,
        snapshot: Snapshot,
        still_with_operator: Mapping[str, LiveResource],
        memory: Memory | None = None,
    ) -> None:
        """Prepare the rules for one snapshot.

        Args:
            snapshot: With the live resources.
            still_with_operator: Our objects whose hosts an operator still publishes, by host.
            memory: Says which other stack has a host.
        """
        super().__init__(snapshot)
        self._snapshot = snapshot
        self._published = snapshot.published
        self._organization = build_organisation(snapshot.published) if snapshot.published else None
        self._still_with_operator = still_with_operator
        self._found: dict[str, ResolvedTunnel | Problem] = {}
        self._memory = memory

    def find_tunnel(self, reference: str, namespace: str) -> ResolvedTunnel | Problem:
        """Find a site or a list of them, whatever the namespace is, or say which is missing."""
        del namespace
        if reference not in self._found:
            self._found[reference] = self._resolve_reference(reference)
        return self._found[reference]

    def _resolve_reference(self, reference: str) -> ResolvedTunnel | Problem:
        """Resolve a reference such as `home` or `home,office` to sites, or return a problem."""
        published = self._published
        # The name and the niceId of a site may have a comma or a slash.
        listed = parse_site_list(reference)
        is_one = len(listed) == 1 or (published and published.find_sites_by_name(reference))
        names = (reference,) if is_one else listed
        if any(
            "/" in name and not (published and published.find_sites_by_name(name)) for name in names
        ):
            return _make_tunnel_problem(
                f"site {reference} names a namespace, but Pangolin's sites have none. Name"
                " the site alone"
            )
        if not is_one and not all(names):
            return _make_tunnel_problem(
                f"the list of sites {reference[:80]!r} has an empty name. Remove it"
            )
        # A plan from files knows no site, so every name counts as correct.
        if published is None:
            return ResolvedTunnel(TunnelRef.from_sites(names))
        sites: list[Site] = []
        for name in names:
            matches = published.find_sites_by_name(name)
            if len(matches) != 1:
                return _make_site_lookup_problem(name, matches, published)
            if why := describe_unusable_site(matches[0]):
                return _make_tunnel_problem(why)
            sites += matches
        waiting = "" if all(site.online for site in sites) else OFFLINE
        ref = TunnelRef.from_sites(site.reference for site in sites)
        return ResolvedTunnel(ref, self._organization, waiting)

    def describe_unready_tunnel(self, tunnel: ResolvedTunnel) -> str:
        """Return the message for a tunnel of which some or all sites are offline."""
        sites = self._list_tunnel_sites(tunnel.ref)
        offline = [site.nice_id for site in sites if not site.online]
        if online := [site.nice_id for site in sites if site.online]:
            return (
                f"only {', '.join(online)} can answer, because {_describe_offline_sites(offline)}"
            )
        return (
            f"{_describe_offline_sites(offline)}. The hosts are published, but do not answer until"
            f" {'it' if len(offline) == 1 else 'one'} is online"
        )

    def can_check_health(self, tunnel: TunnelRef) -> bool:
        """Say whether every known site of a tunnel can check health, as only a newt can."""
        return all(site.checks for site in self._list_tunnel_sites(tunnel))

    def check_private_tunnel(self, tunnel: TunnelRef, host: str) -> list[Problem]:
        """Return a warning for each site of a tunnel whose address cannot serve a private host."""
        messages = (
            f"{describe_bare_address(site)}. {USE_NEW_SITE}"
            for site in self._list_tunnel_sites(tunnel)
            if site.bare_address
        )
        return [Problem(Reason.TUNNEL_NOT_READY, text, host, urgent=True) for text in messages]

    def _list_tunnel_sites(self, tunnel: TunnelRef) -> list[Site]:
        return (self._published or Published()).resolve_sites(tunnel.sites)

    def check_domain_coverage(self, placement: DomainPlacement) -> Problem | None:
        """Return a problem if no verified base domain covers a host. Pangolin would accept it."""
        host = placement.host
        org = placement.organization
        if not placement.unverified and placement.domain in org.verified:
            return None
        verified = ", ".join(org.verified) or "none"
        outcome = "the host stays as it is" if placement.is_live else "the host is not published"
        message = (
            f"no verified base domain of organisation {org.name} covers {host}"
            f" (verified: {verified}), so {outcome}. Correct the host, or add or verify its base"
            " domain under Domains in Pangolin's dashboard"
        )
        return Problem(Reason.DOMAIN_NOT_VERIFIED, message, host)

    def check_host_reservation(self, host: str) -> Problem | None:
        """Return why a host may not be published yet; None if it may.

        An operator still publishes the host for this stack, a renamed resource has its name or its
        marker, or a private resource may have its name.
        """
        if message := self._rename_conflicts.get(host):
            return Problem(Reason.HOST_CONFLICT, message, host)
        live = self._still_with_operator.get(host)
        if live is None:
            return self._check_unread_private_names(host)
        message = (
            f"PangolinResource {'/'.join(live.key)} of this stack still exposes {host} through"
            f" the operator. List pangolin as well in {wording.name_setting('targets')},"
            " so that pic takes the host over"
        )
        return Problem(Reason.HOST_CONFLICT, message, host)

    @cached_property
    def _rename_conflicts(self) -> Mapping[str, str]:
        """Why a renamed resource of this stack is in the way of a new host, by that host."""
        messages = {}
        for live in self._snapshot.live:
            if live.former_host:
                messages[live.former_host] = (
                    f"{live.former_host} is not published yet, because its resource is still"
                    f" becoming {live.host}. Run pic again after this deployment"
                )
            elif new_name := get_new_host_name(live):
                messages[new_name] = (
                    f"someone has renamed the resource of {live.host} to {new_name} in Pangolin's"
                    f" dashboard. pic follows that only if the namespace of {live.host} asks for"
                    " the new name in place of the old one, with the same visibility, and may have"
                    " it. Otherwise rename the resource back. If this run does that, run pic again"
                    " after this deployment"
                )
        return messages

    def _check_unread_private_names(self, host: str) -> Problem | None:
        """Return a problem if pic cannot list the private resources. One may have the name."""
        why = self._snapshot.private_unread
        if not why or Port.parse(host):
            return None
        message = (
            f"{host} is not published yet, because a private resource may have that name. pic"
            f" cannot list the private resources: {why}"
        )
        return Problem(Reason.ACCESS_NOT_MANAGED, message, host, unread=why)

    def make_conflict_problem(
        self, applicant: Applicant, other: LiveResource, kind: OwnerKind, way_out: str
    ) -> Problem | None:
        """Return the conflict with `other`, a resource in Pangolin that has the applicant's host.

        `kind` says who owns `other`. A `way_out` replaces the usual advice. The result is None if
        `other` is only an object of an operator.
        """
        if not other.pangolin_id:
            return None
        host = applicant.host
        noun = "private resource" if other.pangolin_id.private else "resource"
        if kind is OwnerKind.OTHER_STACK:
            advice = self._describe_other_stack_remedy(applicant, other)
        elif kind is OwnerKind.EARLIER:
            advice = (
                f"it belongs to the stack in {wording.name_setting('adoptFrom')}."
                " Remove the host from that stack"
            )
        else:
            advice = self._describe_foreign_remedy(applicant, other)
        if other.refusal:
            advice = f"{wording.name_setting('takeOver')} cannot take it over: {other.refusal}"
        message = (
            f"the {noun} {other.spec.name!r} ({other.name}) of Pangolin"
            f" already exposes {host}, and {way_out or advice}"
        )
        return Problem(Reason.HOST_CONFLICT, message, host)

    def _describe_other_stack_remedy(self, applicant: Applicant, other: LiveResource) -> str:
        """Return the advice about a resource of another stack, which may be abandoned.

        The advice names `pic:adoptFrom` only where this stack could adopt the host. If no register
        says which stack has the host, the stack's name comes from the niceId, and `pic:takeOver` is
        needed too.
        """
        host = applicant.host
        others = self._memory.list_other_stack_entries(host) if self._memory else ()
        stack = next(
            (holder.stack for holder in others if holder.is_same_target and not holder.entry.gone),
            "",
        )
        maker = f"stack {stack}" if stack else "another stack of pic"
        way_out = f"{maker} created it. Remove the host from that stack"
        last = self._memory.find_last_entry(host) if self._memory else None
        if wording.is_component() or (last and last.namespace != applicant.namespace):
            # A stack adopts a host only within its namespace, and a component adopts none.
            return (
                f"{way_out}. If that stack will never run again, destroy it (see"
                f" {wording.format_command('help')} state#an-abandoned-stack)"
            )
        name = stack.partition(".")[2] or naming.parse_stack_name(other.name)
        # Of foreign resources, only those of a stack with this stack's name have that label.
        is_of_namesake = STACK_ID_LABEL in other.labels
        if is_of_namesake and not stack:
            return (
                "a stack with this name and another id created it. Remove the host from that stack."
                f" If that was this stack, see {wording.format_command('help')} state#a-new-cluster"
            )
        if not name or is_of_namesake:
            return way_out
        if (other.pangolin_id.private or applicant.is_private) and not stack:
            return way_out
        also = "" if stack else f" and {wording.name_setting('takeOver')} to {host}"
        return (
            f"{way_out}. If that stack will never run again,"
            f" set {wording.name_setting('adoptFrom')} to {name}{also}"
        )

    @cached_property
    def _hindrances(self) -> Mapping[ResourceId, str]:
        return find_takeover_hindrances(self._snapshot)

    def _describe_foreign_remedy(self, applicant: Applicant, other: LiveResource) -> str:
        """Return the advice about a resource that no stack made."""
        noun = "port" if other.port else "host"
        # pic takes a resource over only for a public host.
        if other.pangolin_id in self._hindrances or applicant.is_private:
            return _WAY_OUT.format(noun)
        entry = self._memory.register.hosts.get(applicant.host) if self._memory else None
        if entry and entry.spec_hash and entry.namespace == applicant.namespace:
            return (
                f"it lacks the identifier that pic gave this {noun}. Someone has changed that, or"
                " has replaced the resource, so pic no longer controls it. To give it back to pic,"
                f" ask the platform team to add {applicant.host}"
                f" to {wording.name_setting('takeOver')}"
            )
        return (
            f"pic did not create it. To keep it, ask the platform team to add {applicant.host}"
            f" to {wording.name_setting('takeOver')} (see {wording.format_command('import')})."
            f" Otherwise use another {noun}, or delete it in Pangolin's dashboard"
        )

    def check_members(self, access: Access, host: str) -> Problem | None:
        """Return which role, user or identity provider does not exist, or that pic cannot tell."""
        if access.private and (why := self._snapshot.private_unread):
            message = (
                f"{host} cannot be private, since pic cannot list the private resources: {why}"
            )
            return Problem(Reason.ACCESS_NOT_MANAGED, message, host, unread=why)
        problem = members.find_access_problem(access, self._published, host)
        return problem or members.find_provider_problem(access, self._published, host)

    def resolve_members(self, access: Access, history: MemberHistory, host: str) -> ResolvedMembers:
        """Return the roles and users of an existing host, and warn of unknown names."""
        return members.resolve_members(access, history, self._published, host)

    def normalise_users(self, access: Access) -> Access:
        """Return the access with each user spelt as pic reads it back from Pangolin."""
        return members.normalise_user_names(access, self._published)


def describe_unusable_site(site: Site) -> str:
    """Return why no host of pic can be on a site; empty if one can."""
    if not site.wireguard:
        return ""
    return (
        f"site {site.nice_id} is of the kind WireGuard. Pangolin takes only addresses of its subnet"
        " as targets, and not the name of a Service. Use a site of the kind newt"
    )


def describe_bare_address(site: Site) -> str:
    """Return why a site with `bare_address` is of no use for private hosts."""
    return (
        f"site {site.nice_id} cannot serve private hosts, because its address in Pangolin lacks the"
        " prefix length that newt needs"
    )


def can_be_taken_over(row: PublicResource) -> bool:
    """Say whether a resource is a public HTTP, TCP or UDP one, the kinds that pic can take over."""
    return not row.private and (row.http or row.port is not None)


def find_takeover_hindrances(snapshot: Snapshot) -> dict[ResourceId, str]:
    """Return why `pic:takeOver` cannot take a resource, with the remedy, for each such resource."""
    rows = (snapshot.published or Published()).resources
    counts = Counter(row.host for row in rows)
    renamed_hosts = {live.host for live in snapshot.live if get_new_host_name(live)}
    renamed_hosts.update(live.former_host for live in snapshot.live if live.former_host)
    found = {}
    for row in rows:
        if row.host in renamed_hosts:
            why = "pic has a resource for the host under another name. Delete one in the dashboard"
        elif counts[row.host] > 1:
            why = f"several resources have the host. {DELETE_OTHERS}"
        elif not can_be_taken_over(row):
            why = (
                "pic takes over only public HTTP, TCP and UDP resources. Delete it in the dashboard"
            )
        elif not row.enabled and row.port:
            why = "it is disabled, and a port cannot be blocked. Enable it in the dashboard"
        else:
            continue
        found[row.id] = why
    return found


def _describe_offline_sites(sites: Sequence[str]) -> str:
    return (
        f"site {sites[0]} is offline"
        if len(sites) == 1
        else f"sites {', '.join(sites)} are offline"
    )


def build_organisation(published: Published) -> Organization:
    """Return the organisation with its verified base domains."""
    verified = [domain for domain in published.domains if domain.verified]
    return Organization(
        namespace="",
        name=published.org,
        verified=tuple(sorted({domain.base for domain in verified})),
        domain_ids={domain.base: domain.id for domain in verified},
        exact=tuple(sorted({domain.base for domain in verified if domain.exact})),
    )


def describe_operator_takeover(host: str, row: PublicResource) -> str:
    """Return the message that a host moves from its operator to pic."""
    return (
        f"pic takes over {row.nice_id} ({row.name}) of Pangolin, which an operator made for {host}."
        " The resource gets a new niceId, and pic stops managing its PangolinResource"
    )


def make_unmanaged_access_notice(resource: Resource, live: LiveResource) -> Notice:
    """Return the notice that a shared policy controls a host, or that its access is unknown."""
    message = (
        f"pic does not know who has access to {resource.host}: {live.access.why or live.ambiguity}"
    )
    if live.ambiguity:
        message += f". {DELETE_OTHERS}"
    elif not live.access.why:
        message = (
            f"{describe_shared_policy(live)}, so pic can only block the host. To let the"
            " annotations decide, detach the policy in the dashboard of Pangolin"
        )
    about = resource.owners[0].about if resource.owners else replace(live.about, kind="Resource")
    return Notice(Reason.ACCESS_NOT_MANAGED, about, message, resource.host)


def describe_shared_policy(live: LiveResource) -> str:
    """Return which shared policy decides at a host."""
    has = "with" if live.spec.http.sso else "without"
    number = live.policy.shared
    return f"shared policy {number} of Pangolin, {has} sso, controls access to {live.host}"


def _make_tunnel_problem(message: str) -> Problem:
    return Problem(Reason.TUNNEL_NOT_FOUND, message)


def _make_site_lookup_problem(
    reference: str, matches: tuple[Site, ...], published: Published
) -> Problem:
    """Return the problem that a reference matches no site, or several sites (`matches`)."""
    names = sorted(site.nice_id for site in matches or published.sites)
    listed = ", ".join(names[:_MOST_NAMES])
    if matches:
        return _make_tunnel_problem(
            f"several sites of organisation {published.org} are named {reference[:80]!r}. Use one"
            f" of their niceIds: {listed}"
        )
    remedy = CreateSite(reference)
    others = f"The niceIds of its sites are {listed}. " if names else ""
    message = (
        f"organisation {published.org} has no site {reference[:80]!r}."
        f" {others}{wording.format_sentence(remedy)}"
    )
    return Problem(Reason.TUNNEL_NOT_FOUND, message, remedy=remedy)
