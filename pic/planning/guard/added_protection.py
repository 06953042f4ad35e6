"""Adds a block or a first login to each live host that a run otherwise keeps as it is.

The sources of such a host may no longer count, for example because `pic:hostPolicy` has dropped the
host. They can still protect it, and so can the Gateways that it was published through. Another
namespace can only if it is about to get the host at that Gateway. Behind a proxy, pic may not know
the owner in a rebuilt cluster. Then a source that names the same proxy can close the host, but
gives it no way in of its own.
"""

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import cached_property

from pic.model import names
from pic.model.access_control.policy import LOGINS, AccessPolicy, Part
from pic.model.access_control.widening import find_widenings
from pic.model.ingress import Ingress, Key
from pic.model.notices import Ref
from pic.model.plan import LiveResource, Resource
from pic.planning.desired import Desired, group_refusals_by_source
from pic.planning.guard.holds import PlanBuilder
from pic.planning.guard.subject_indexes import HostSubjects
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts import access_merge, effective_access
from pic.planning.ownership.plan_request import PlanRequest
from pic.planning.sources import annotations, credentials, selection


def protect_kept_hosts(
    builder: PlanBuilder,
    request: PlanRequest,
    hosts: HostSubjects,
    planned: Mapping[str, Resource],
    desired: Desired,
) -> None:
    """Give each kept or held host the block and login that its sources and Gateways ask for.

    Such a host is declared in its live form, so without this step new protection would not reach
    it. Ports are skipped, since they can have neither. So are withheld hosts.

    Args:
        builder: The resources that the run declares. It is changed in place.
        request: The input of planning.
        hosts: The hosts of the plan.
        planned: The resources of `desired`, by host.
        desired: The desired state. It also lists the hosts that planning refused to each source.
    """
    protectors = Protectors(request, desired)
    for kept in [
        resource for resource in builder.resources.values() if resource.held and not resource.port
    ]:
        host = hosts.find_live(kept.host)
        if host is None or host.live is None or host.id in builder.withheld:
            continue
        # If the owner still claims the host, planning has already applied the protection of the
        # sources that it has not refused, or has reported why it cannot.
        is_planned_by_owner = host.id in planned and not host.is_moved_by(planned[host.id])
        # The planned login may be a credential of another namespace, which is held.
        is_protected_by_plan = is_planned_by_owner and not host.find_foreign_secrets()
        sources = protectors.find_sources(host)
        if is_protected_by_plan:
            sources = [
                source for source in sources if host.id in protectors.refused.get(source.key, ())
            ]
        for source in (*protectors.find_gateways(host), *sources):
            requested = _compute_requested_protection(
                source, host, request, may_use_admin_login=not is_planned_by_owner
            )
            builder.resources[host.id] = with_protection(
                builder.resources[host.id], host.live, requested
            )


def with_protection(kept: Resource, live: LiveResource, requested: AccessPolicy) -> Resource:
    """Return `kept` with the requested block, and with the requested login if it has none yet.

    `kept` declares the host as it is live. If a login is added, the requested rules are added too,
    unless they would let in someone new.
    """
    in_force = effective_access.compute_policy_after(kept, live)
    policy = kept.spec.policy
    if requested.blocked:
        policy = replace(policy, blocked=True)
    # If login and rules come from a policy that is `shared` in Pangolin, pic can only block.
    if requested.has_login and not in_force.has_login and not in_force.shared:
        # Copy the kinds of login that the request sets.
        policy = policy.with_parts_from(requested, LOGINS & requested.managed)
        # The rules come with the login, because a rule that skips the login would need an approval
        # in a later run.
        with_rules = policy.with_parts_from(requested, [Part.RULES])
        if requested.rules and not find_widenings(
            in_force, with_rules.with_unmanaged_from(in_force)
        ):
            policy = with_rules
    if policy == kept.spec.policy:
        return kept
    return replace(kept, spec=kept.spec.with_policy(policy))


def _compute_requested_protection(
    source: Ingress, host: HostSubject, request: PlanRequest, *, may_use_admin_login: bool
) -> AccessPolicy:
    """Return the block and the login that the annotations of a source ask for.

    Args:
        source: An Ingress, a route or a Gateway.
        host: The host to protect.
        request: The input of planning.
        may_use_admin_login: Whether to use the login for administrators if the source asks for a
            login that pic cannot set.
    """
    options = selection.parse_options(source, request.settings)
    secrets = request.snapshot.secrets
    requested = AccessPolicy(blocked=options.block_access).with_part(Part.SSO, options.sso)
    # Only the Integration API can set a whitelist or a credential. Either would let the people of
    # the source in, so it must be known to belong to the host.
    belongs_to_host = source.kind == names.GATEWAY or source.namespace in host.owners
    if request.snapshot.schema.access and belongs_to_host:
        if options.access.emails:
            requested = requested.with_part(Part.EMAILS, options.access.emails)
        for credential, secret_name in options.access.credentials.items():
            # A credential whose Secret cannot be used is skipped.
            if not credentials.check_secret(credential, secret_name, secrets, request.settings):
                requested = requested.with_part(
                    Part(credential),
                    credentials.make_stamp(credential, secret_name, secrets, host.entry.access),
                )
    if requested.has_login or not may_use_admin_login:
        return requested
    # The source may want a login that pic cannot set, so only administrators get in.
    if options.protection_unreadable or access_merge.has_other_login(options):
        return replace(requested, sso=True)
    return requested


class Protectors:
    """Finds the sources and Gateways that may add protection to a live host.

    Attributes:
        refused: The hosts that planning has refused to each source, by the source's key.
    """

    def __init__(self, request: PlanRequest, desired: Desired) -> None:
        self._snapshot = request.snapshot
        self._settings = request.settings
        self._memory = request.memory
        self.refused = group_refusals_by_source(desired.refused_hosts)
        # The list also has ListenerSets. Only those have a parent.
        gateways = (gateway.source for gateway in request.snapshot.gateways if not gateway.parent)
        self._gateways = {str(gateway.about): gateway for gateway in gateways}

    def find_sources(self, host: HostSubject) -> list[Ingress]:
        """Return the sources that may add protection to a host.

        Those are the sources that its live object came from, and each source that names the host
        and may own it.
        """
        naming = (
            source
            for source in self._sources_by_host.get(host.id, ())
            if self._may_own(source, host)
        )
        owners = host.live.sources if host.live else ()
        recorded = (self._sources.get(owner.about.key) for owner in owners)
        return [*filter(None, recorded), *naming]

    def _may_own(self, source: Ingress, host: HostSubject) -> bool:
        """Say whether a source is in an owner's namespace, or could adopt a host that has no owner.

        The owner is unknown if pic has lost its register, and knows the host only by its marker
        (`is_inferred`). While pic waits for the host's source (`is_awaited`), any source that uses
        the host's proxy could adopt the host.
        """
        if source.namespace in host.owners or self._is_next_owner_at_gateway(source, host):
            return True
        if not (host.live and host.is_awaited and self._memory.is_inferred(host.id)):
            return False
        from pic.planning.hosts.proxies.index import ProxyIndex  # noqa: PLC0415 - keeps the watcher small

        proxy = ProxyIndex(self._snapshot, self._settings).find_proxy(host.live)
        if proxy is None:
            return False
        # A route uses the proxy through a parent Gateway that `pic:gateways` lists, and an Ingress
        # through its class.
        if source.route:
            return any(
                Ref(parent.kind, parent.namespace, parent.name) in proxy.listed
                for parent in source.route.parents
            )
        return selection.get_class_name(source) in proxy.classes

    def _is_next_owner_at_gateway(self, source: Ingress, host: HostSubject) -> bool:
        """Say whether a source's namespace is about to get a host at the host's present Gateway.

        The plan must give the host to that namespace, and `pic:hostPolicy` or the limit on moves
        must allow moves. A held change may still delay the move. The Gateway serves the new route
        already, so its login and its block count meanwhile.
        """
        planned = host.planned
        if planned is None or source.namespace not in planned.tenants:
            return False
        settings_allow_move = (
            self._settings.host_policy is not None or self._memory.limits.max_moves
        )
        if not settings_allow_move:
            return False
        # Only a host behind a Gateway has `tenants`, and its first owner is that Gateway.
        return bool(host.entry.tenants) and str(planned.owners[0].about) in host.entry.gateways

    def find_gateways(self, host: HostSubject) -> list[Ingress]:
        """Return the Gateways that a host was published through, or that its routes ask for.

        A route can only ask for a Gateway that `pic:gateways` lists.
        """
        if not self._gateways:
            return []
        owners = host.live.sources if host.live else ()
        named = {
            *host.entry.gateways,
            *(str(owner.about) for owner in owners if owner.kind == names.GATEWAY),
        }
        for source in self.find_sources(host):
            if not source.route:
                continue
            for parent in source.route.parents:
                name = f"{parent.namespace}/{parent.name}"
                is_listed = any(
                    fnmatchcase(name, listed.gateway) for listed in self._settings.gateways
                )
                if is_listed and parent.kind == names.GATEWAY:
                    named.add(name)
        return [self._gateways[name] for name in sorted(named) if name in self._gateways]

    @cached_property
    def _sources(self) -> Mapping[Key, Ingress]:
        """All Ingresses and routes by key, oldest first, even if pic does not deploy them."""
        every = (*self._snapshot.ingresses, *self._snapshot.unchosen)
        return {source.key: source for source in sorted(every, key=lambda source: source.age)}

    @cached_property
    def _sources_by_host(self) -> Mapping[str, list[Ingress]]:
        """The sources that ask for each host, even if their request was refused."""
        found = defaultdict(list)
        for key, source in self._sources.items():
            named = set(self.refused.get(key, ()))
            # An annotation for the domain or subdomain may rename the rules' hosts.
            if not annotations.read(source.annotations).renames_hosts:
                named.update(map(names.normalise_or_keep, source.hosts))
            for host in named:
                found[host].append(source)
        return found
