"""Knows the two forms that the URL of Pangolin's Integration API can have. No I/O.

From Pangolin 1.29 on, the dashboard's host serves the API below `DASHBOARD_PATH`. Any version can
serve it on a host of its own, below `/v1`, which users may write or leave out.
"""

from urllib.parse import urlsplit

DASHBOARD_PATH = "/api/v1/integration"
_VERSION = "/v1"


def normalise_api_url(url: str) -> str:
    """Return the URL of the API without the `/v1` that a user may have copied."""
    return url.rstrip("/").removesuffix(_VERSION).rstrip("/")


def format_base_url(url: str) -> str:
    """Return the URL to which the paths of the API, such as `/openapi.json`, are appended."""
    return normalise_api_url(url) + ("" if find_dashboard_url(url) else _VERSION)


def find_dashboard_url(url: str) -> str:
    """Return the dashboard's URL that the API's URL begins with; empty on a host of its own."""
    dashboard, path, rest = normalise_api_url(url).rpartition(DASHBOARD_PATH)
    return dashboard if path and not rest else ""


def format_api_url(dashboard: str) -> str:
    """Return the URL at which a dashboard serves the API."""
    return dashboard.rstrip("/") + DASHBOARD_PATH


def parse_origin(url: str) -> str:
    """Return the scheme, the host and the port of a URL."""
    parts = urlsplit(url)
    return f"{parts.scheme}://{parts.netloc}"
