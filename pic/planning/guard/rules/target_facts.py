"""Adjusts a declared resource to what its target has, or cannot have."""

from dataclasses import replace

from pic.core import wording
from pic.core.remedies import Deploy
from pic.model.access_control import unmanaged
from pic.model.access_control.policy import OPEN
from pic.model.decisions import Blocked, Declared, Fate
from pic.model.notices import Notice, Reason, Ref
from pic.model.resource_types import KIND
from pic.model.resources import Resource
from pic.planning.guard.rules.cases import GuardRun, HostCase
from pic.planning.hosts import effective_access, protections
from pic.planning.ownership import hand_made


def note_protection_by_others(case: HostCase, fate: Fate) -> Fate:
    """Note the protection that others have set in Pangolin, for the reports and the register."""
    if not isinstance(fate, Declared):
        return fate
    resource = _with_unmanaged_protection(case.run, fate.resource)
    if isinstance(fate, Blocked):
        # The approved access has the dashboard's `deny` rules, which must not pass for pic's own.
        by_hand = replace(fate.resource.unmanaged, rules=resource.unmanaged.rules)
        return replace(fate, resource=resource, unmanaged=by_hand)
    return fate if resource is fate.resource else replace(fate, resource=resource)


def _with_unmanaged_protection(run: GuardRun, resource: Resource) -> Resource:
    """Return a resource whose `unmanaged` has what others have set, unless pic creates it anew."""
    live = run.hosts.find_current_object(resource)
    if live is None or not effective_access.is_updated_in_place(resource, live):
        return resource
    live_policy = live.policy
    declared = resource.spec.policy
    # If login and rules come from a policy that is `shared` in Pangolin, none of them is pic's.
    if live_policy.shared:
        set_by_others = replace(unmanaged.select_protection(live_policy, OPEN), sso=live_policy.sso)
        return replace(resource, unmanaged=set_by_others)
    set_by_others = unmanaged.select_protection(live_policy, declared)
    # During a hold, the resource may repeat a login or a `deny` rule from Pangolin's dashboard
    # that no source asks for. These must not count as set by pic, or pic would later delete
    # them with the host.
    requested = run.desired.requested_access.get(live.key)
    asked = requested.policy if requested else OPEN
    if declared.sso != asked.sso or declared.rules != asked.rules:
        by_hand = hand_made.find_access(live, run.request.memory)
        # pic has set nothing on a resource that `pic:takeOver` names (`offered`), so its SSO is
        # from the dashboard too.
        is_from_dashboard = by_hand.sso or (live.offered and live_policy.sso)
        if is_from_dashboard and declared.sso and not asked.sso:
            set_by_others = replace(set_by_others, sso=True)
        copied_rules = [
            rule for rule in by_hand.rules if rule in declared.rules and rule not in asked.rules
        ]
        # A hold copies rules from the dashboard only into a list that pic already manages. If
        # pic manages none yet, all declared rules come from the sources. That is so even if
        # `asked` lacks them because the sources disagree about the login.
        entry = run.request.memory.find_entry(live.host)
        if copied_rules and entry and entry.own_rules is not None:
            set_by_others = replace(set_by_others, rules=tuple(copied_rules[: unmanaged.MOST]))
    if set_by_others is OPEN:
        return resource
    return replace(resource, unmanaged=set_by_others)


def drop_unsupported_protection(case: HostCase, fate: Fate) -> Fate:
    """Take the login and the block off a host if the operator's CRD has no such fields, and warn.

    A hold would not help, because the API server drops those fields. The register remembers them,
    so they come back with the CRD.
    """
    request = case.run.request
    if request.snapshot.schema.protection or not isinstance(fate, Declared):
        return fate
    host, resource = case.name, fate.resource
    entry = request.memory.find_entry(host)
    if entry and entry.namespace == resource.namespace and (entry.sso or entry.block_access):
        message = (
            f"{host} has lost its {protections.describe_policy(entry.declared)},"
            " because the CRD has no sso and no blockAccess any more."
            f" Restore the CRD and {wording.advise(Deploy())}, or remove the host"
        )
        about = resource.owners[0].about if resource.owners else Ref(KIND, *resource.key)
        case.run.notices.put(Notice(Reason.PROTECTION_UNSUPPORTED, about, message, host))
    http = replace(resource.spec.http, sso=None, block_access=None)
    return replace(fate, resource=replace(resource, spec=replace(resource.spec, http=http)))
