"""Compares a kept or held host with the register, because its plan only repeats the live host."""

from collections.abc import Iterator

from pic.model.access_control.policy import MEMBERS
from pic.model.notices import Reason
from pic.model.problems import HostProblem, Link, ReadyState
from pic.model.spec import TunnelRef
from pic.planning.ownership.edits import has_edited_backends
from pic.run.status_checks.host import HostUnderCheck


def find_problems(host: HostUnderCheck) -> Iterator[HostProblem]:
    """Yield the edits that others have made in Pangolin to a host that pic holds or keeps.

    These are edited paths or backends, and lost sites, roles or users.
    """
    live = host.live
    planned = host.planned
    # Check only a kept host that pic has read from Pangolin itself (`is_observed`), and not from an
    # operator's object. A host without any backend (`is_bare`) is reported by the target.
    if not (planned and planned.kept and live.is_observed) or live.is_bare:
        return
    advice = "Correct what the warnings about its sources name, so that pic can repair it"
    if host.select_notices(Reason.HELD):
        advice = "Approve or undo its held change, so that pic can repair it"
    if has_edited_backends(live, host.entry):
        message = "its paths or backends are not as pic set them"
        yield HostProblem(Link.RESOURCE, ReadyState.ERROR, message, advice=advice)
    if lost := _find_lost_sites(host):
        message = f"it has lost its backends on site {', '.join(lost)}"
        yield HostProblem(Link.SITE, ReadyState.PENDING, message, advice=advice)
    if lost := _find_lost_members(host):
        message = f"it no longer admits {', '.join(lost)}"
        yield HostProblem(Link.RESOURCE, ReadyState.PENDING, message, advice=advice)


def _find_lost_sites(host: HostUnderCheck) -> list[str]:
    """Return the sites that the register lists for a host and the live host no longer uses."""
    had = TunnelRef.from_entry(host.entry)
    has = host.live.spec.tunnel
    # A renamed site still serves the host, so only a shorter list counts as a loss.
    if had is None or has is None or len(has.sites) >= len(had.sites):
        return []
    return [site for site in had.sites if site not in has.sites]


def _find_lost_members(host: HostUnderCheck) -> list[str]:
    """Return the roles and users that pic has granted access to a host, and that have lost it."""
    lost = []
    # `MEMBERS` are the fields `roles` and `users`.
    for part in MEMBERS:
        had = getattr(host.entry.access, part) or ()
        has = getattr(host.live.spec.access, part)
        is_read = has is not None and host.live.get_knowledge(part).is_read
        # A renamed role still gets in, so only a shorter list counts as a loss.
        if is_read and len(has) < len(had):
            lost += [member for member in had if member not in has]
    return lost
