"""Tells `pic init` whether pic can use the Pi-hole of a stack."""

from collections.abc import Mapping, Sequence

from pic.core.errors import PiholeError
from pic.settings.parse import Settings
from pic.targets.base.setup import Review
from pic.targets.pihole.client import connect
from pic.targets.pihole.client.http import HttpTimeouts

# A wrong address need not take long to show.
_TIMEOUTS = connect.SessionTimeouts(http=HttpTimeouts(connect=5.0))


def review(settings: Settings, environment: Mapping[str, str], missing: Sequence[str]) -> Review:
    """Return what a login shows, or else which settings or secrets are missing for one."""
    if missing:
        return Review(unchecked=missing)
    try:
        # Reading needs no cluster id, but a session asks for one.
        connect.read(settings, settings.cluster_id or "unknown", environment, _TIMEOUTS)
    except PiholeError as error:
        # Not among the problems, whose exit code would stop scripts that set up Pi-hole later.
        return Review(unchecked=[str(error)])
    return Review(notes=[f"The Pi-hole at {settings.pihole_url} accepts the password."])
