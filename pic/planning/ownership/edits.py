"""Finds out whether someone has edited a host in Pangolin since pic deployed it. No I/O.

Normally an edit shows as a difference between the plan and the live host, the one that Pangolin
has. But if the host's Ingress is broken, or its change waits for an approval, the plan copies the
live host, edits included. So this module compares the live host with its entry in the register,
where pic has recorded what it last deployed.
"""

from dataclasses import replace
from itertools import combinations, filterfalse, islice, product
from typing import Any

from pic.model import serialise
from pic.model.access_control.access import Access
from pic.model.access_control.former_names import build_former_lists
from pic.model.access_control.policy import MEMBERS, Part
from pic.model.access_control.widening import is_admitted
from pic.model.backends import Backend, HealthCheck
from pic.model.register import HostEntry
from pic.model.resources import LiveResource

# Each distinct health check multiplies the declarations that `has_edited_backends` tries by up to
# five. With more checks than this, it gives up.
_MOST_CHECKS = 4
# That covers every choice among eight backends.
_MOST_TRIES = 256
# Pangolin gives this to a backend for which pic names no priority.
_DEFAULT_PRIORITY = 100


def has_edited_backends(live: LiveResource, entry: HostEntry) -> bool:
    """Say whether a host's live backends differ from the last deployed ones; False if unknown.

    The register has only a hash of what pic declared, and Pangolin fills in defaults. A backend
    with the priority 100, for example, may have been declared with that priority or with none. So
    this hashes each declaration that could have led to the live backends. They are edited if none
    matches.
    """
    deployed_hash = serialise.parse_deployed_hash(entry.spec_hash)
    # This needs a stored hash, and backends that pic has read in full from Pangolin itself.
    if not (deployed_hash and live.is_observed and live.routing.is_read):
        return False
    live_checks = list({backend.health for backend in live.spec.targets if backend.health})
    if len(live_checks) > _MOST_CHECKS:
        return False
    live_backends = live.spec.targets
    without_default_priority = [
        replace(backend, priority=None) if backend.priority == _DEFAULT_PRIORITY else backend
        for backend in live_backends
    ]
    # Each combination has one possible declaration for each live health check.
    check_combinations = product(*map(_list_possible_declarations, live_checks))
    backend_lists = without_default_priority, live_backends
    # The hash covers the names that roles and users had at the deployment. If one has been renamed
    # since, `entry.access` has the new name, so the old names have to be tried too.
    former = build_former_lists(entry.access, entry.former_names).with_defaults(entry.access)
    accesses = {entry.stored_access or entry.access, former}
    for candidates, declared_checks, access in product(backend_lists, check_combinations, accesses):
        declared_by_live_check = dict(zip(live_checks, declared_checks, strict=True))
        backends = [
            replace(
                backend, health=declared_by_live_check[backend.health] if backend.health else None
            )
            for backend in candidates
        ]
        spec = replace(live.spec, targets=tuple(backends), access=access)
        if serialise.hash_spec(spec) == deployed_hash:
            return False
    return True


def find_added_backends(live: LiveResource, entry: HostEntry) -> tuple[Backend, ...]:
    """Return the backends without which a live host would be as deployed; empty if there are none.

    The register has only a hash, so this tries the smallest sets first, and gives up after many.
    """
    backends = live.spec.targets
    if not has_edited_backends(live, entry):
        return ()
    sets = (added for size in range(1, len(backends)) for added in combinations(backends, size))
    for added in islice(sets, max(len(backends), _MOST_TRIES)):
        others = tuple(filterfalse(set(added).__contains__, backends))
        if not has_edited_backends(replace(live, spec=replace(live.spec, targets=others)), entry):
            return added
    return ()


def _list_possible_declarations(check: HealthCheck) -> set[HealthCheck | None]:
    """Return each health check that pic may have declared where Pangolin now shows this one.

    Pangolin fills in defaults. None stands for a check that someone else has added.
    """
    numbers = product((check.interval, None), (check.status, None))
    return {None, *(replace(check, interval=seconds, status=code) for seconds, code in numbers)}


def without_added_members(access: Access, deployed: Access) -> Access:
    """Return a live host's access without the roles, users and emails that pic did not deploy."""
    lists: dict[str, Any] = {}
    for part in (*MEMBERS, Part.EMAILS):
        live_members = getattr(access, part)
        deployed_members = getattr(deployed, part)
        if live_members and deployed_members is not None:
            # `is_admitted` also accepts ann@example.com if pic deployed `*@example.com`, since pic
            # itself may narrow that pattern to one address.
            still_live = tuple(
                member for member in live_members if is_admitted(member, deployed_members)
            )
            # Pangolin cannot store an empty whitelist of emails. So if no address would remain, the
            # live list stays, and the guard (`pic.planning.guard`) judges it.
            if still_live or part is not Part.EMAILS:
                lists[part.value] = still_live
    return replace(access, **lists)
