"""Says for how long Pangolin's proxy may still use the access or the routes from before a change.

A change that is held in part takes two runs, and so does one that is killed. The state carries the
lag from the one to the other. No I/O.
"""

import math

from pic.core.frozen import frozen
from pic.core.json_values import Raw, integer
from pic.targets.pangolin_api.client.model import Wanted

# Seconds, each with one to spare. Pangolin caches a resource and its rules for 5, and whether a
# user may pass for 12. Traefik asks for routes every 5, and applies them within 2 more.
ACCESS, MEMBERS, ROUTES = 6.0, 13.0, 8.0
# Outputs of a resource, in seconds since the epoch.
ACCESS_SETTLES, ROUTES_SETTLE = "accessSettles", "routesSettle"


@frozen
class Lag:
    """The seconds until the proxy has the access, and until it has the routes."""

    access: float = 0.0
    routes: float = 0.0


NO_LAG = Lag()


def outputs(lag: Lag, now: float) -> dict[str, int]:
    """Return what the state keeps of a lag."""
    ends = {ACCESS_SETTLES: lag.access, ROUTES_SETTLE: lag.routes}
    return {name: math.ceil(now + seconds) for name, seconds in ends.items() if seconds}


def left(state: Raw, before: Wanted, wanted: Wanted, now: float) -> Lag:
    """Return the lag that earlier runs may have left.

    Args:
        state: The outputs of the last run that finished.
        before: What that run asked for. One that was killed may have sent any part of the rest.
        wanted: What is asked for now.
        now: The time in seconds since the epoch.
    """
    # The clock of another machine may be ahead.
    access = min(MEMBERS, (integer(state.get(ACCESS_SETTLES)) or 0) - now)
    routes = min(ROUTES, (integer(state.get(ROUTES_SETTLE)) or 0) - now)
    moves = set(before.targets) != set(wanted.targets)
    return Lag(max(access, _closing(before, wanted)), max(routes, ROUTES if moves else 0.0))


def _closing(before: Wanted, wanted: Wanted) -> float:
    def members(it: Wanted) -> set[object]:
        return {*(it.roles or ()), *(it.users or ()), *(it.emails or ())}

    if wanted.has_login and members(before) - members(wanted):
        return MEMBERS
    begins = wanted.has_login > before.has_login or wanted.block > before.block
    differs = (wanted.rules or ()) != (before.rules or ()) or wanted.locks != before.locks
    return ACCESS if begins or differs else 0.0
