"""Recognises Pangolin's dashboard at a URL where pic expected the API, and finds the API there."""

from dataclasses import replace

from pic.core import wording
from pic.core.errors import DashboardError, PangolinError
from pic.model import api_urls
from pic.targets.pangolin_api.client.connection import Connection

# The API and the dashboard's server both answer so at their root, without a key.
HEALTHY = {"message": "Healthy"}


def check_for_dashboard(connection: Connection) -> None:
    """Name the URL to use, if the dashboard runs on the host of a URL that is not the API's.

    Raises:
        DashboardError: The dashboard runs there.
    """
    dashboard = api_urls.parse_origin(connection.url)
    api_url = api_urls.format_api_url(dashboard)
    setting = wording.name_setting("pangolinUrl")
    if not _is_healthy(connection, f"{dashboard}/api"):
        return
    if not _is_healthy(connection, api_url):
        raise DashboardError(
            f"the Pangolin at {dashboard} does not serve its Integration API at the dashboard's"
            " address, as 1.29 and later do by default. Upgrade Pangolin, or turn the API on: set"
            " flags.enable_integration_api, route a host of its own to the port 3003, and restart"
            f" Pangolin. Then set {setting} to the URL of that host."
            f" {wording.format_command('help')} pangolin-api#older-versions has these steps"
        )
    if connection.url != api_url:
        raise DashboardError(
            f"{connection.url} is Pangolin's dashboard. Set {setting} to its Integration API, which"
            f" is {api_url}",
            api_url,
        )


def _is_healthy(connection: Connection, url: str) -> bool:
    try:
        return replace(connection, url=url).send("GET", "/").body == HEALTHY
    except PangolinError:
        return False  # The caller has the error of the URL that the user gave.
