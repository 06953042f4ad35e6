"""Tells `pic init` whether pic can use the Pi-hole of a stack."""

import ipaddress
from collections.abc import Mapping, Sequence

from pic.core import wording
from pic.core.errors import PiholeError
from pic.planning.dns.requests import describe_address_problem
from pic.settings.parse import Settings
from pic.targets.base.setup import SetupResult
from pic.targets.pihole import doctor
from pic.targets.pihole.client import connect
from pic.targets.pihole.client.http import HttpTimeouts

# A wrong address need not take long to show.
_TIMEOUTS = connect.SessionTimeouts(http=HttpTimeouts(connect=5.0))


def check_login(
    settings: Settings, environment: Mapping[str, str], missing: Sequence[str]
) -> SetupResult:
    """Return the result of a login, or else which settings or secrets are missing for one."""
    if missing:
        return SetupResult(unchecked=missing)
    if problem := _describe_address_problem(settings):
        return SetupResult(unchecked=[problem])
    try:
        # Reading needs no cluster id, but a session asks for one.
        connect.read_contents(settings, settings.cluster_id or "unknown", environment, _TIMEOUTS)
        problem = doctor.describe_missing_rights(settings, environment, _TIMEOUTS)
    except PiholeError as error:
        problem = str(error)
    if problem:
        # Not among the problems, whose exit code would stop scripts that set up Pi-hole later.
        return SetupResult(unchecked=[problem])
    return SetupResult(notes=[f"The Pi-hole at {settings.pihole_url} accepts the password."])


def _describe_address_problem(settings: Settings) -> str:
    try:
        address = ipaddress.ip_address(settings.pihole_target_ip)
    except ValueError:
        # Each record then gets the address of its own proxy.
        return ""
    if problem := describe_address_problem(address, settings):
        return (
            f"{address} {problem}, so set {wording.name_setting('piholeTargetIp')} to the address"
            " of your ingress controller"
        )
    return ""
