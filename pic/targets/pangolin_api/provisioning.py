"""Creates a site in Pangolin, so that a kill at any point loses nothing.

The credentials of its newt are stored first, and the site is created with them. No function here
deletes a site, because Pangolin would drop every backend on it, whoever has made them.

The newt's credentials are in a Kubernetes Secret, which also records the site that they were used
for, as `ORGANISATION/ID`.
"""

import ssl
from collections.abc import Mapping, Sequence
from dataclasses import replace
from urllib.parse import urlsplit

from pic.cluster.newt_secrets import NewtCredentials, NewtSecret
from pic.core import http, logs, wording
from pic.core.errors import DashboardError, FailureClass, PangolinError, SettingsError
from pic.core.pangolin_proxy import DIRECT, ProxyChoice
from pic.core.remedies import RenameSite, UseSite
from pic.model.published import Site
from pic.model.spec import parse_site_list
from pic.settings.parse import Settings
from pic.targets.pangolin_api import rules
from pic.targets.pangolin_api.client import client, dashboard, responses
from pic.targets.pangolin_api.client.connection import PangolinTimeouts, make_ca_error
from pic.targets.pangolin_api.client.errors import (
    ConflictError,
    NoRouteError,
    RejectedError,
    make_invalid_error,
)
from pic.targets.pangolin_api.client.reading import Reader

# Kubernetes starts a failed container again, so a wrong address need not take minutes to show.
TIMEOUTS = PangolinTimeouts(connect=5.0, retries=1)
_LARGEST = 2**20
_GET_SITE = "getSite"
_UNKNOWN_NICE_ID = 'Unrecognized key: "niceId"'
_NO_EXIT_NODE = "No available exit node"
_CREATE_ATTEMPTS = 3


def connect_to_pangolin(settings: Settings, environment: Mapping[str, str]) -> Reader:
    """Connect to the organisation of a stack.

    Raises:
        PangolinError: The address, the key or the organisation is wrong, or Pangolin is down.
    """
    server = client.ApiServer(settings.pangolin_url, settings.pangolin_org, settings.pangolin_ca)
    reader = client.connect(server, environment, TIMEOUTS).reader
    reader.fetch_domains()
    return reader


def find_api_url(settings: Settings, environment: Mapping[str, str]) -> str:
    """Return the URL of the API: that of the settings, unless it is a dashboard with the API."""
    server = client.ApiServer(settings.pangolin_url, settings.pangolin_org, settings.pangolin_ca)
    try:
        client.connect(server, environment, replace(TIMEOUTS, retries=0))
    except DashboardError as error:
        return error.api_url or settings.pangolin_url
    except PangolinError:
        pass  # The caller's own requests meet the same error, and report it.
    return settings.pangolin_url


def check_endpoint(url: str, ca: str, setting: str, proxy: ProxyChoice = DIRECT) -> None:
    """Check that newt will find Pangolin's dashboard at a URL. The request carries no key.

    Args:
        url: The URL of the dashboard.
        ca: A PEM file with the authority of its certificate; empty uses those of this machine.
        setting: What the user calls the URL.
        proxy: It is used only for an https URL.

    Raises:
        PangolinError: Something else answers there, or nothing.
    """
    try:
        context = http.make_tls_context(ca_file=ca) if urlsplit(url).scheme == "https" else None
    except OSError as error:
        raise make_ca_error(ca, error) from None
    if context is None:
        proxy = DIRECT
    pool = http.make_pool(context, proxy=proxy.url)
    request = http.Request("GET", f"{url.rstrip('/')}/api/v1/", {"User-Agent": "pic"}, None)
    try:
        response = http.send(pool, http.Policy(TIMEOUTS, _LARGEST), request)
    except http.NoResponseError as error:
        problem = f"does not answer ({error.root})"
        is_down = not isinstance(error.root, ssl.SSLCertVerificationError)
    else:
        if response.decode_or_quote()[0] == dashboard.HEALTHY:
            return
        problem = f"does not answer as Pangolin's dashboard does (status {response.status})"
        is_down = response.status >= 500
    message = (
        f"{url} {problem}, so check that Pangolin runs, and that {setting} is the URL at which you"
        " open the dashboard"
    )
    raise PangolinError(
        proxy.with_advice(message) if is_down else message,
        kind=FailureClass.TEMPORARY if is_down else FailureClass.INVALID,
    )


def ensure_site(reader: Reader, name: str, secret: NewtSecret) -> bool:
    """Make sure that a site and the Secret of its newt exist, and say whether the site is new.

    Raises:
        SettingsError: The Secret is lost, or it belongs to another site.
        PangolinError: Pangolin does not answer, or the key may not create sites.
        ClusterError: The Secret cannot be read or written.
    """
    # The list comes first. Whoever has created a site in it had stored the Secret before.
    sites = reader.fetch_sites()
    site = _find_site(sites, name)
    credentials = secret.read()
    if site and not credentials:
        raise SettingsError(
            [
                f"the site {name} exists in Pangolin, but the {secret} with the credentials of"
                " its newt does not, and Pangolin cannot show them again, so restore that Secret,"
                f" {wording.advise(RenameSite())}, or {wording.advise(UseSite())} if"
                " you run its newt yourself"
            ]
        )
    credentials = credentials or secret.create()
    _refuse_other_site(reader, sites, name, secret, credentials)
    is_new = site is None
    site = site or _create_site(reader, name, credentials)
    if credentials.site != (reference := f"{reader.org}/{site.id}"):
        secret.record_site(reference)
    if is_new and site.bare_address:
        logs.log(
            logs.WARN,
            f"{rules.describe_bare_address(site)}. Public hosts are not affected. For private ones,"
            " create another site once gerbil, Pangolin's tunnel server, is running",
        )
    return is_new


def require_sites(reader: Reader, reference: str) -> None:
    """Check that the sites of `pic:defaultTunnel` exist.

    Raises:
        SettingsError: One of them does not.
    """
    sites = reader.fetch_sites()
    if _find_site(sites, reference):
        return
    for name in parse_site_list(reference):
        if not _find_site(sites, name):
            known = ", ".join(sorted(site.nice_id for site in sites)) or "it has none"
            problem = f"organisation {reader.org} has no site {name}"
            raise SettingsError(
                [
                    f"{problem}, so set {wording.name_setting('defaultTunnel')} to one of its sites"
                    f" ({known})"
                ]
            )


def _find_site(sites: Sequence[Site], name: str) -> Site | None:
    """Return the site with `name` as its niceId, else as its display name; else None."""
    by_name = (site for site in sites if site.name == name)
    return next((site for site in sites if site.nice_id == name), next(by_name, None))


def _refuse_other_site(
    reader: Reader,
    sites: Sequence[Site],
    name: str,
    secret: NewtSecret,
    credentials: NewtCredentials,
) -> None:
    """Refuse credentials that belong to another site than the one with this name.

    Pangolin rejects a second site with the same newt, but on SQLite it keeps a half of that site.
    """
    if not credentials.site:
        return
    bound_org, _, number = credentials.site.rpartition("/")
    bound = next((candidate for candidate in sites if str(candidate.id) == number), None)
    site = _find_site(sites, name)
    # After Pangolin is restored from a backup, another site may get the number. The newt decides.
    has_newt = {
        candidate: _has_newt(reader, candidate, credentials)
        for candidate in {bound, site}
        if candidate
    }
    if site and has_newt[site]:
        bound = site
    elif bound and has_newt[bound] is False:
        bound = None
    if bound_org != reader.org:
        problem = f"belongs to a site of the organisation {bound_org}, so"
    elif bound == site:
        # Also if both are None: the site was deleted in the dashboard, and its newt with it.
        return
    elif bound and has_newt[bound]:
        problem = f"belongs to the site that is now called {bound.nice_id}, so rename it back or"
    elif bound:
        problem = (
            f"was made for site number {number}, which is now {bound.nice_id}. If Pangolin was"
            " restored from a backup, that may be another site, and pic can tell once the key has"
            f' "{responses.format_action_label(_GET_SITE)}".'
            " If the site was renamed, rename it back or"
        )
    else:
        problem = f"belongs to a deleted site, and not to today's site {name}, so"
    raise SettingsError([f"the {secret} {problem} {wording.advise(RenameSite())}"])


def _has_newt(reader: Reader, site: Site, credentials: NewtCredentials) -> bool | None:
    """Say whether the credentials belong to a site; None if Pangolin does not tell this key."""
    try:
        row = reader.fetch_data(f"/site/{site.id}", _GET_SITE)
    except RejectedError, NoRouteError:
        return None
    return row["newtId"] == credentials.id if "newtId" in row else None


def _create_site(reader: Reader, name: str, credentials: NewtCredentials) -> Site:
    """Create a newt site with the given credentials, and return it as Pangolin lists it."""
    conflict = None
    for _ in range(_CREATE_ATTEMPTS):
        try:
            _send_site(reader, name, credentials)
        except ConflictError as error:
            # Another pod, or a request of a killed one, may have created it with the same
            # credentials. Otherwise another site or a client has just taken the address.
            conflict = error
        else:
            conflict = None
        if site := _find_site(reader.fetch_sites(), name):
            return site
        if conflict is None:
            break
    raise conflict or PangolinError(
        f"Pangolin does not list the new site {name}, so see the log of Pangolin"
    )


def _fetch_free_address(reader: Reader) -> str:
    """Return an address at which clients can reach a new site; empty if Pangolin offers none."""
    path = f"{reader.org_path}/pick-site-defaults"
    response = reader.connection.send("GET", path)
    # Until gerbil has registered, Pangolin proposes nothing, but it still creates sites.
    if response.status == 500 and _NO_EXIT_NODE in responses.quote_message(response):
        return ""
    defaults = responses.require_data(response, f"GET {path}", "createSite")
    return str(defaults.get("clientAddress") or "")


def _send_site(reader: Reader, name: str, credentials: NewtCredentials) -> None:
    """Ask Pangolin to create a site. Raise `ConflictError` if its niceId or address is taken."""
    path = f"{reader.org_path}/site"
    body = {
        "name": name,
        "niceId": name,
        "type": "newt",
        "newtId": credentials.id,
        "secret": credentials.secret,
    }
    # Pangolin stores an address of its own choice without a prefix length. newt rejects that, and
    # then serves no private host.
    if address := _fetch_free_address(reader):
        body["address"] = address
    response = reader.connection.send("PUT", path, body)
    if response.status == 400 and _UNKNOWN_NICE_ID in responses.quote_message(response):
        raise make_invalid_error(
            "this Pangolin is too old for pic to create a site, so update it to 1.18 or later, or"
            f" create the site in the dashboard and {wording.advise(UseSite())}"
        )
    responses.require_data(
        responses.mask_secret(response, credentials.secret), f"PUT {path}", "createSite"
    )
