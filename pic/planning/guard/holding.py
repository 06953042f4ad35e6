"""Decides what to declare for a host while changes of it wait.

A hold freezes only its own subject: a held move keeps the namespace, a held retarget the address,
and a held weakening the protection. Whatever closes goes through. Protection that cannot be written
is never an error: the host is *withheld*, which means blocked, or not published if it is gone.
"""

from collections.abc import Sequence
from dataclasses import replace

from pic.core.frozen import frozen
from pic.model.access import NO_ACCESS, Access
from pic.model.notices import Verdict
from pic.model.plan import LiveResource, Resource
from pic.model.policy import AccessPolicy, Part
from pic.model.widening import restrict, widenings
from pic.planning.guard.subjects import Change, Host
from pic.planning.hosts import private, weakening
from pic.planning.ownership.inventory import live_form
from pic.planning.ownership.registering import Withheld

_REMOVALS = frozenset({Verdict.REMOVED, Verdict.OUTSIDE})


@frozen
class Hold:
    """What becomes of a host.

    Attributes:
        resource: What to declare; None for nothing.
        withheld: What the register has to remember instead; None if that is the declaration.
    """

    resource: Resource | None
    withheld: Withheld | None = None


def hold(changes: Sequence[Change]) -> Hold:
    """Return what becomes of a host, given all changes of it that wait."""
    hosts = {it.verdict: it.subject for it in changes if isinstance(it.subject, Host)}
    if removed := next((hosts[it] for it in _REMOVALS if it in hosts), None):
        return _as_it_is(removed)
    host = next(iter(hosts.values()))
    resource, live = host.planned, host.live
    if resource is None or Verdict.SHADOWING in hosts or any(it.vacates for it in changes):
        return Hold(None)
    if hosts.keys() & {Verdict.MOVED, Verdict.SHARED} and resource.namespace != host.namespace:
        return _as_it_is(host)
    parts = frozenset(part for it in changes for part in it.parts)
    wanted = weakening.after(resource, host.current)
    limit = wanted.taking(host.approved, parts)
    if host.current is None and any(it.ignores_limit for it in changes):
        # A copy of what others had set would be pic's own, which the settings may allow to end.
        return Hold(None, Withheld(resource, limit))
    if hosts.keys() != {Verdict.WEAKENED}:
        if live is None:
            return Hold(None)
        resource = _at_its_address(resource, live, is_private=wanted.private)
    return _restricted(resource, host, limit, wanted)


def _as_it_is(host: Host) -> Hold:
    """Keep a host in its live form. Someone may have edited it, so what was approved counts."""
    if host.live is None:
        return Hold(None)
    resource = live_form(host.live)
    return _restricted(resource, host, host.approved, weakening.after(resource, host.live))


def _at_its_address(resource: Resource, live: LiveResource, *, is_private: bool) -> Resource:
    """Return a host that leads where it does now, with a visibility if it can have that there."""
    kept = live_form(live)
    if resource.namespace == kept.namespace:
        # A live resource in Pangolin has no owners, and the register would forget its source.
        kept = replace(kept, owners=resource.owners, labels=resource.labels)
    spec = kept.spec
    if is_private == bool(spec.access.private):
        return kept
    if is_private and (not spec.targets or private.beyond(spec.access, spec.targets)):
        return kept
    access = Access(private=True) if is_private else NO_ACCESS
    targets = tuple(replace(it, health=None) for it in spec.targets)
    return replace(kept, spec=replace(spec, access=access, targets=targets))


def _restricted(resource: Resource, host: Host, limit: AccessPolicy, wanted: AccessPolicy) -> Hold:
    """Declare what is wanted as far as it lets in nobody whom a limit keeps out."""
    policy, live = restrict(limit, wanted), host.current
    if policy.private != bool(resource.spec.access.private) and live:
        resource = _at_its_address(resource, live, is_private=policy.private)
    # What pic has set and the policy no longer has must end, and not just be forgotten.
    is_kept = live is not None and weakening.keeps(resource, live)
    policy = replace(policy, managed=policy.managed | (limit.managed if is_kept else set()))
    spec = resource.spec.with_policy(_writable(policy, wanted, resource, host))
    declared = replace(resource, spec=spec)
    result = weakening.after(declared, live)
    if policy.private == result.private and not widenings(limit, result):
        return Hold(declared)
    if policy.emails == ():
        # The register cannot say that a whitelist is on and empty.
        policy = policy.setting(Part.EMAILS, limit.emails)
    if live is None or not weakening.keeps(declared, live):
        return Hold(None, Withheld(resource, replace(limit, managed=policy.managed)))
    # Should someone lift the block, visitors still meet a login.
    http = replace(spec.http, block_access=True, sso=spec.http.sso or not result.has_login)
    blocked = replace(declared, spec=replace(spec, http=http))
    return Hold(blocked, Withheld(blocked, replace(policy, private=result.private)))


def _writable(
    policy: AccessPolicy, wanted: AccessPolicy, resource: Resource, host: Host
) -> AccessPolicy:
    """Return a policy without the passwords that pic can neither write nor leave in place.

    pic reads a Secret only while a source names it, and never gives one to another namespace.
    """
    is_own = host.entry.namespace == resource.namespace and not host.entry.withheld
    in_place = weakening.surviving(resource, host.current).locks if is_own else {}
    for lock, stamp in policy.locks.items():
        if stamp and stamp != wanted.locks.get(lock) and lock not in in_place:
            policy = policy.setting(lock, None)
    return policy
