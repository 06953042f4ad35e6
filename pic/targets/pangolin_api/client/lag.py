"""Says for how long Pangolin's proxy may still use the access or the routes from before a change.

A change takes two runs if a part of it is held until someone approves it, or if the first run is
killed. Pulumi's state carries the lag from the first run to the second. No I/O.
"""

import math
from dataclasses import dataclass

from pic.core.json_values import Raw, as_int
from pic.model.access_control import policy
from pic.model.access_control.widening import find_widenings
from pic.targets.pangolin_api.client.model import Wanted

# Seconds, each with one to spare. Pangolin caches a resource and its rules for 5, and whether a
# user may pass for 12. Traefik asks for routes every 5, and applies them within 2 more.
ACCESS = 6.0
MEMBERS = 13.0
ROUTES = 8.0
# Outputs of a resource, in seconds since the epoch.
ACCESS_SETTLES = "accessSettles"
ROUTES_SETTLE = "routesSettle"


@dataclass(frozen=True, slots=True)
class Lag:
    """The seconds until the proxy has the access, and until it has the routes."""

    access: float = 0.0
    routes: float = 0.0


NO_LAG = Lag()


def build_outputs(lag: Lag, now: float) -> dict[str, int]:
    """Return the outputs that keep a lag in the state: the times at which its parts end."""
    ends = {ACCESS_SETTLES: lag.access, ROUTES_SETTLE: lag.routes}
    return {name: math.ceil(now + seconds) for name, seconds in ends.items() if seconds}


def compute_remaining(state: Raw, before: Wanted, wanted: Wanted, now: float) -> Lag:
    """Return the lag that earlier runs may have left.

    Args:
        state: The outputs of the last run that finished.
        before: The resource that this last run asked for. A killed run may since have sent any part
            of the change.
        wanted: The resource that is asked for now.
        now: The time in seconds since the epoch.
    """
    # The clock of another machine may be ahead.
    access = min(MEMBERS, (as_int(state.get(ACCESS_SETTLES)) or 0) - now)
    routes = min(ROUTES, (as_int(state.get(ROUTES_SETTLE)) or 0) - now)
    changes_backends = set(before.targets) != set(wanted.targets)
    new_routes = ROUTES if changes_backends else 0.0
    return Lag(
        access=max(access, _compute_tightening_lag(before, wanted)), routes=max(routes, new_routes)
    )


def _compute_tightening_lag(before: Wanted, wanted: Wanted) -> float:
    """Return for how many seconds the proxy may still admit visitors whom a change shuts out."""
    # The change restricts exactly those parts that the reverse change would widen.
    closed = {widening.part for widening in find_widenings(wanted.declared, before.declared)}
    if closed.intersection((*policy.MEMBERS, policy.Part.EMAILS)):
        return MEMBERS
    return ACCESS if closed or wanted.credentials != before.credentials else 0.0
