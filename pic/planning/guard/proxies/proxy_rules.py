"""Has the guard's rules for a host that leads to a proxy, an ingress controller or a Gateway.

pic blocks such a host for one of these causes:

- The proxy has an address list. It sees the tunnel's address for every visitor, and may admit all.
  That block is an imposed one (`imposed_marks`).
- A new route of the host's owner has a filter that pic does not know.
- A route has lost its login, and nobody has approved that.
"""

from collections.abc import Collection
from dataclasses import replace

from pic.model.access_control.policy import AccessPolicy
from pic.model.decisions import Blocked, Declared, Fate, Unpublished
from pic.model.marks import FlagMark
from pic.model.notices import Reason, Verdict
from pic.model.register import ProxyEntry
from pic.model.resources import Resource
from pic.model.troubles import Cause
from pic.planning import block_texts
from pic.planning.guard.approval.hashed_values import list_proxy_tokens
from pic.planning.guard.kinds import collect_subject_ids
from pic.planning.guard.proxies import lost_logins, proxy_entries
from pic.planning.guard.proxies.sharing import SharedHostGuard
from pic.planning.guard.rules.cases import HostCase
from pic.planning.guard.rules.holds import UNWRITABLE
from pic.planning.guard.rules.temporary_blocks import make_block
from pic.planning.guard.subjects import HostSubject
from pic.planning.hosts.proxies import exposure, strangers
from pic.planning.hosts.proxies.virtual_hosts import VirtualHost


class ProxyRules:
    """Applies what `SharedHostGuard` has found to the fate of each host."""

    def __init__(self, findings: SharedHostGuard) -> None:
        self._exposures = findings.exposures
        self._losing_login = findings.losing_login
        # A held change tells the user of these hosts' unknown filters, so no notice has to.
        self._reported = collect_subject_ids(
            change for change in findings.changes if change.verdict is Verdict.SHARED
        )

    def settle_list_block(self, case: HostCase, fate: Fate) -> Fate:
        """Drop a planned block for an address list if a hold makes it needless; else report it.

        Planning blocks a host if strangers would pass an address list of its proxy, as after the
        removal of its login in Pangolin. While that removal is held, the login still keeps
        strangers out, so the block would only lock out the host's users.
        """
        warning = case.run.desired.list_blocks.get(case.name)
        if not (warning and isinstance(fate, Declared) and fate.resource.spec.policy.blocked):
            return fate
        spec = fate.resource.spec
        unblocked = replace(
            fate.resource, spec=spec.with_policy(replace(spec.policy, blocked=False))
        )
        if isinstance(fate, Blocked) or self._needs_list_block(case.subject, unblocked):
            case.report_outage(warning)
            return fate
        return replace(fate, resource=unblocked)

    def _needs_list_block(self, host: HostSubject | None, unblocked: Resource) -> bool:
        """Say whether a host must keep its planned block, given its access after the holds."""
        if host is None or host.live is None or host.planned is None:
            return True
        if host.approved.blocked or (unblocked.kept and host.live.policy.blocked):
            return True
        virtual_host = self._exposures.find_virtual_host(host.planned)
        policy = self._exposures.compute_effective_policy(unblocked)
        if virtual_host is None or virtual_host.find_bypassed_lists(policy):
            return True
        # `sharing` saw the host as blocked, and so ignored any filter that its routes have
        # lost. If there is such a route, only the block protects it.
        logins = lost_logins.compare_logins(
            virtual_host, host.entry.proxy, policy, self._exposures.unlisted_kinds, host.owners
        )
        return bool(logins.routes_with_lost_filter)

    def record_approvals_and_block(self, case: HostCase, fate: Fate) -> Fate:
        """Put a host's approvals and its proxy's state on its resource, and block it if needed.

        A host that is unpublished, or kept without a proxy that pic finds, keeps the register's.
        """
        exposures = self._exposures
        if not isinstance(fate, Declared | Unpublished):
            return fate
        newly_approved = {token for change in case.approved for token in list_proxy_tokens(change)}
        if isinstance(fate, Unpublished):
            last = case.run.request.memory.find_last_entry(case.name)
            approved = exposures.find_approved_tokens(fate.resource) | newly_approved
            return _with_proxy(fate, fate.resource, approved, last.proxy if last else None)
        resource = self._with_its_gateway(case.subject, fate.resource)
        approved = exposures.find_approved_tokens(resource)
        entry = exposures.find_current_entry(resource)
        planned = case.run.hosts.planned.get(case.name)
        # The two entries differ while a move to new owners is held. The old owners then still have
        # the host, so what was approved for the new owners does not count.
        if planned and exposures.find_current_entry(planned) is entry:
            approved |= newly_approved
        if virtual_host := exposures.find_virtual_host(resource):
            return self._settle_at_proxy(
                case, replace(fate, resource=resource), virtual_host, approved
            )
        if resource.kept and entry:
            return _with_proxy(fate, resource, approved, entry.proxy)
        return fate

    def _settle_at_proxy(
        self, case: HostCase, fate: Declared, virtual_host: VirtualHost, approved: set[str]
    ) -> Declared:
        """Do that for a host whose proxy pic has found. `approved` has the host's tokens."""
        exposures = self._exposures
        resource = fate.resource
        unapproved = exposures.find_unapproved(resource, virtual_host, approved)
        logins = exposures.compare_logins(resource, virtual_host)
        has_unapproved_loss = bool(logins.routes_with_lost_filter) and logins.token not in approved
        tokens = proxy_entries.select_tokens_to_keep(exposures, resource, virtual_host, approved)
        proxy = proxy_entries.build_proxy_entry(case.run, exposures, resource, unapproved)
        policy = exposures.compute_effective_policy(resource)
        proxy = logins.merge_with_entry(
            proxy,
            has_unapproved_loss=has_unapproved_loss,
            skips_new_lists=_is_public_beneath(case.subject, resource, policy),
        )
        fate = _with_proxy(fate, resource, tokens, proxy)
        if not exposures.can_block:
            return fate
        about = exposures.choose_notice_object(resource)
        if bypassed := virtual_host.find_bypassed_lists(policy):
            case.report_outage(exposure.make_list_block_notice(virtual_host, bypassed, about))
            fate = _block_for_list(fate, policy)
        elif policy.blocked and _has_only_list_block(case, fate):
            fate = _block_for_list(fate, policy)
        elif unapproved.blocks:
            reason = "A route has a filter that pic does not know"
            fate = make_block(case, fate.resource, policy, reason)
            if case.name not in self._reported:
                why = exposure.describe_unknown_filters(virtual_host, unapproved.on_new_routes)
                facts = tuple(found.token for found in unapproved.on_new_routes)
                cause = Cause(Reason.UNKNOWN_FILTER, why, facts=facts)
                problem = block_texts.make_block_problem(Reason.UNKNOWN_FILTER, case.name, cause)
                case.report_outage(problem.to_notice(about))
        is_losing_login = case.name in self._losing_login or (
            exposures.is_kept_at_old_proxy(case.name, virtual_host)
            and exposures.loss_blocks_host(logins, unapproved)
        )
        if has_unapproved_loss and is_losing_login:
            return make_block(case, fate.resource, policy, UNWRITABLE)
        return fate

    def _with_its_gateway(self, host: HostSubject | None, resource: Resource) -> Resource:
        """Return a held resource with its live owners and labels, if only they show its Gateway.

        That happens when the settings no longer name the Gateway's Service. Without those owners
        and labels, pic would forget that the backend is a proxy. Any other resource is unchanged.
        """
        if not (
            resource.kept and host and host.live and host.planned
        ) or self._exposures.find_virtual_host(resource):
            return resource
        if not self._exposures.find_virtual_host(host.live):
            return resource
        return replace(resource, owners=host.live.sources, labels=host.live.labels)


def _is_public_beneath(host: HostSubject | None, resource: Resource, policy: AccessPolicy) -> bool:
    """Say whether only a block or an imposed login keeps strangers out of a formerly open host."""
    if host is None or host.approved_without_imposed.blocked:
        return policy.blocked
    is_shut = policy.blocked or FlagMark.IMPOSED_LOGIN in resource.imposed
    return is_shut and strangers.can_enter(host.approved_without_imposed)


def _has_only_list_block(case: HostCase, fate: Declared) -> bool:
    """Say whether planning has blocked a host for a list, and no other block lies beneath."""
    if case.name not in case.run.desired.list_blocks or isinstance(fate, Blocked):
        return False
    return not (case.subject and case.subject.approved_without_imposed.blocked)


def _block_for_list(fate: Declared, policy: AccessPolicy) -> Blocked:
    resource = fate.resource.with_block()
    resource = replace(resource, imposed=resource.imposed | {FlagMark.IMPOSED_BLOCK})
    return Blocked(resource, replace(policy, blocked=True), reason="")


def _with_proxy[FateT: Declared | Unpublished](
    fate: FateT, resource: Resource, tokens: Collection[str], proxy: ProxyEntry | None
) -> FateT:
    return replace(fate, resource=replace(resource, shared=tuple(sorted(tokens)), proxy=proxy))
