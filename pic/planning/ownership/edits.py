"""Tells by the register whether someone has edited a host in Pangolin. No I/O.

A kept or held host is planned as it is live, so its plan cannot show that.
"""

from dataclasses import replace
from itertools import product
from typing import Any

from pic.model import serialise
from pic.model.access import Access
from pic.model.backends import HealthCheck
from pic.model.knowledge import Basis
from pic.model.plan import LiveResource
from pic.model.policy import MEMBERS, Part
from pic.model.register import HostEntry

# Each distinct health check multiplies the forms to try by five.
_MOST_CHECKS = 4
# Pangolin gives this to a target for which pic names no priority.
_DEFAULT_PRIORITY = 100


def has_edited_targets(live: LiveResource, entry: HostEntry) -> bool:
    """Say whether the targets differ from those that pic last deployed; False if it cannot tell."""
    deployed = serialise.deployed_form(entry.form)
    if not (deployed and live.published) or live.routing.basis is not Basis.READ:
        return False
    checks = list({it.health for it in live.spec.targets if it.health})
    if len(checks) > _MOST_CHECKS:
        return False
    found = live.spec.targets
    plain = [replace(it, priority=None) if it.priority == _DEFAULT_PRIORITY else it for it in found]
    for spelled, origins in product((plain, found), product(*map(_origins, checks))):
        asked = dict(zip(checks, origins, strict=True))
        targets = [replace(it, health=it.health and asked[it.health]) for it in spelled]
        spec = replace(live.spec, targets=tuple(targets), access=entry.access)
        if serialise.form(spec) == deployed:
            return False
    return True


def _origins(check: HealthCheck) -> set[HealthCheck | None]:
    """Return what pic may have asked for. Pangolin fills in defaults, and others may add checks."""
    numbers = product((check.interval, None), (check.status, None))
    return {None, *(replace(check, interval=seconds, status=code) for seconds, code in numbers)}


def without_added_members(access: Access, deployed: Access) -> Access:
    """Return a live host's access without those whom someone has added to the lists of pic."""
    lists: dict[str, Any] = {}
    for part in (*MEMBERS, Part.EMAILS):
        has, had = getattr(access, part), getattr(deployed, part)
        if has and had:
            # The register takes an empty list for one that pic does not manage.
            lists[part.value] = tuple(it for it in has if it in had) or had
    return replace(access, **lists)
