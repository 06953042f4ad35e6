"""Sends HTTPS requests to hosts as a visitor without a login would, for `--probe`.

Each host gets one request. No redirect is followed, certificates are verified, and both the number
of hosts and the time have a limit.
"""

import socket
import ssl
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from dataclasses import dataclass, field, replace
from enum import StrEnum
from functools import partial
from urllib.parse import urlsplit

from pic.cluster import status
from pic.cluster.status import StatusReport, StatusRow
from pic.core import http
from pic.core.pangolin_proxy import DIRECT, ProxyChoice
from pic.model.access_control.policy import AccessLevel
from pic.model.api_urls import parse_origin
from pic.model.problems import HostProblem, Link, ReadyState, Risk

MOST_HOSTS = 100
AT_ONCE = 8
TIMEOUTS = http.Timeouts(connect=5.0, read=5.0, total=10.0)
NOT_ASKED = "not asked"
NO_TRAFFIC = "not asked: pic sends nothing to a port"
SENT = {"User-Agent": "pic-probe", "Accept": "*/*", "Connection": "close"}

# Badger redirects to a page below this path of the dashboard (verifySession.ts of Pangolin), and
# refuses with 401 and this text. Traefik answers with this page where no router matches.
_LOGIN_PATH = "/auth/resource/"
_REFUSED = b"Unauthorized"
_NO_ROUTE = b"404 page not found"
# From 1.29 on, Pangolin answers there itself with this sentence, in a page or in plain text. The
# widespread backend "error-pages" has the same sentence, but marks its texts for translation.
_NO_ROUTE_SENTENCE = b"The server can not find the requested page"
_OF_ERROR_PAGES = b"data-l10n"
_REDIRECTS = (307, 308)  # the only codes of Pangolin's own redirects
_GATEWAY_ERRORS = (502, 503, 504)
_BASIC_LOGIN_CHALLENGE = 'Basic realm="pangolin"'
# To get a certificate for a private host, the proxy serves a page with this title there
# (siteResourceAlias.ts of Pangolin).
_PLACEHOLDER = b">Private Placeholder"
_MOST_PAGE_BYTES = 256 * 1024

type Read = Callable[[], StatusReport]
type Ask = Callable[[str, str], "ProbeResult"]


class ProbeOutcome(StrEnum):
    """The kind of response that a host gives."""

    LOGIN = "login page"
    BACKEND = "backend"
    REFUSED = "refused"
    NOTHING = "nothing"


# What a visitor without a login must find, by the access of the live object. A block may also be
# carried out by having no route.
_EXPECTED: Mapping[str, set[ProbeOutcome]] = {
    AccessLevel.PUBLIC: {ProbeOutcome.BACKEND},
    AccessLevel.RULES_ONLY: {ProbeOutcome.BACKEND},
    AccessLevel.LOGIN: {ProbeOutcome.LOGIN},
    AccessLevel.LOGIN_OR_RULE: {ProbeOutcome.LOGIN},
    AccessLevel.PRIVATE: {ProbeOutcome.REFUSED, ProbeOutcome.NOTHING},
    AccessLevel.BLOCKED: {ProbeOutcome.REFUSED, ProbeOutcome.NOTHING},
    AccessLevel.OFF: {ProbeOutcome.REFUSED, ProbeOutcome.NOTHING},
}


@dataclass(frozen=True, slots=True)
class ProbeResult:
    """The outcome of a request to a host, with the detail that shows it.

    Attributes:
        is_inconclusive: Whether the request has failed in a way that shows no refusal by Pangolin.
        is_unreachable: Whether the name has no address, or nothing listens there.
        destination: The origin to which it redirects, if it does so as Pangolin would.
    """

    kind: ProbeOutcome
    detail: str
    is_inconclusive: bool = field(default=False, compare=False)
    is_unreachable: bool = field(default=False, compare=False)
    destination: str = field(default="", compare=False)

    def __str__(self) -> str:
        """Return the outcome with its detail, as a report shows it."""
        return f"{self.kind} ({self.detail})"


def read_and_probe(read: Read, ask: Ask, namespace: str = "") -> StatusReport:
    """Return a status report in which each row has the result of an HTTPS request to its host.

    Args:
        read: Reads the report.
        ask: Requests one path from one host. `make_prober` returns such a function.
        namespace: Only the hosts of this namespace; all if it is empty.
    """
    report = read()
    in_namespace = [row for row in report.rows if row.host and row.is_in_namespace(namespace)]
    # Each row first says why it gets no request. A result replaces that below.
    rows = {
        row.key: replace(row, probe=NO_TRAFFIC if row.port else NOT_ASKED) for row in in_namespace
    }
    to_probe = select_rows_to_probe(report, namespace)
    with ThreadPoolExecutor(AT_ONCE) as pool:
        results = pool.map(ask, [row.host for row in to_probe], [row.path for row in to_probe])
        rows |= {
            row.key: _with_result(row, result)
            for row, result in zip(to_probe, results, strict=True)
        }
    return status.sort_rows(rows.get(row.key, row) for row in report.rows)


def select_rows_to_probe(report: StatusReport, namespace: str = "") -> list[StatusRow]:
    """Return the rows whose hosts get a request: HTTP hosts only, and at most `MOST_HOSTS`."""
    # A row has no `path` if pic knows no path that the host serves.
    rows = (row for row in report.rows if row.host and row.path and not row.port)
    return [row for row in rows if row.is_in_namespace(namespace)][:MOST_HOSTS]


def make_prober(
    pool: http.Pool | None = None, timeouts: http.Timeouts = TIMEOUTS, proxy: ProxyChoice = DIRECT
) -> Ask:
    """Return a function that requests a host's path over HTTPS, and classifies the response."""
    # At first, read only enough of a body to recognise Traefik's "404 page not found".
    limits = http.Policy(timeouts, len(_NO_ROUTE), reuse=False)
    pool = pool or http.make_pool(http.make_tls_context(common_name=True), proxy=proxy.url)
    return partial(_probe_host, pool, limits)


def _probe_host(pool: http.Pool, limits: http.Policy, host: str, path: str) -> ProbeResult:
    """Send one GET request to a host, and classify the response.

    If the request fails, the outcome is NOTHING. That is inconclusive, because it does not show
    that Pangolin refuses visitors.
    """
    try:
        # Without a slash in front, a path could name another host.
        request = http.Request("GET", f"https://{host}/{path.removeprefix('/')}", SENT)
        with closing(http.open_response(pool, limits, request)) as response:
            if (
                response.status == 401
                and response.headers.get("WWW-Authenticate") == _BASIC_LOGIN_CHALLENGE
            ):
                return ProbeResult(ProbeOutcome.LOGIN, "401, basic login")
            start = http.read_chunk(response, limits.largest)
            if response.status == 200 and _is_placeholder(response, start):
                return ProbeResult(ProbeOutcome.NOTHING, "200, the placeholder of a private host")
            if response.status == 404:
                start = _read_page(response, start)
            return classify_response(response.status, response.headers.get("Location", ""), start)
    except (http.NoResponseError, ValueError) as error:
        root = error.root if isinstance(error, http.NoResponseError) else error
        # A proxy that is down does not show that a private host is hidden.
        if isinstance(error, http.NoResponseError) and error.name == "ProxyError":
            detail = f"the proxy has failed: {root}"
            return ProbeResult(ProbeOutcome.NOTHING, detail, is_inconclusive=True)
        return ProbeResult(
            ProbeOutcome.NOTHING,
            _describe_failure(error, root, limits.timeouts),
            is_inconclusive=True,
            is_unreachable=isinstance(root, socket.gaierror | ConnectionRefusedError),
        )


def _is_placeholder(response: http.OpenResponse, start: bytes) -> bool:
    """Say whether a response is the page that Pangolin serves in place of a private host."""
    is_html = response.headers.get("Content-Type", "").startswith("text/html")
    return is_html and _PLACEHOLDER in _read_page(response, start)


def _read_page(response: http.OpenResponse, start: bytes) -> bytes:
    """Return a body up to a limit. `start` is the part that was read already."""
    # A backend that is slow to finish its page has answered all the same.
    with suppress(http.NoResponseError):
        while len(start) < _MOST_PAGE_BYTES and (more := http.read_chunk(response)):
            start += more
    return start


def classify_response(code: int, location: str, start: bytes) -> ProbeResult:
    """Return whether a response comes from a login page, a refusal, the backend or nothing.

    Args:
        code: The HTTP status.
        location: The header Location.
        start: The start of the body.
    """
    is_redirect = 300 <= code < 400
    if is_redirect and urlsplit(location).path.startswith(_LOGIN_PATH):
        return ProbeResult(ProbeOutcome.LOGIN, str(code))
    is_pangolin_refusal = code == 401 and start.strip() == _REFUSED
    if is_pangolin_refusal or code == 403:
        return ProbeResult(ProbeOutcome.REFUSED, str(code))
    is_pangolins_page = _NO_ROUTE_SENTENCE in start and _OF_ERROR_PAGES not in start
    if code == 404 and (start.startswith(_NO_ROUTE) or is_pangolins_page):
        return ProbeResult(ProbeOutcome.NOTHING, f"{code}, no route")
    if code in _GATEWAY_ERRORS:
        return ProbeResult(
            ProbeOutcome.NOTHING, f"{code}, no backend answers", is_inconclusive=True
        )
    destination = parse_origin(location) if code in _REDIRECTS else ""
    return ProbeResult(ProbeOutcome.BACKEND, str(code), destination=destination)


def _describe_failure(failure: Exception, cause: BaseException, timeouts: http.Timeouts) -> str:
    """Say why a request has failed. `cause` is the root cause of `failure`."""
    if isinstance(cause, ssl.SSLCertVerificationError):
        return f"its certificate is not valid: {cause.verify_message}"
    # One read has timed out. `TooLateError` would mean that the whole request took too long.
    if isinstance(cause, TimeoutError) and not isinstance(failure, http.TooLateError):
        return f"no answer within {timeouts.read:g} s"
    return str(cause) or type(cause).__name__


def _with_result(row: StatusRow, result: ProbeResult) -> StatusRow:
    """Return a status row with a probe's result, and an error if that contradicts its access.

    An inconclusive result, such as a timeout, is an error too, because it proves no protection.
    """
    # Pangolin answers its redirects before any login or block, and the row names them already.
    if result.destination in row.redirects_to:
        return replace(row, probe=f"redirect ({result.detail})")
    row = replace(row, probe=str(result))
    # A refusal is fine if the host has rules (`ruled`), which may refuse this machine, or a login
    # without a page, such as basic authentication.
    may_refuse = row.ruled or row.access == AccessLevel.LOGIN
    is_expected = result.kind in _EXPECTED.get(row.access, set(ProbeOutcome))
    # The rule for which a host with a login counts as public need not match this request.
    if row.access == AccessLevel.PUBLIC and row.has_login and result.kind is ProbeOutcome.LOGIN:
        return row
    # A private host need not exist on the internet at all.
    is_hidden = row.access == AccessLevel.PRIVATE and result.is_unreachable
    if is_expected and result.is_inconclusive and not is_hidden:
        message = f"a request over HTTPS cannot verify its access ({result.detail})"
        return row.with_problems(
            HostProblem(Link.PROBE, ReadyState.ERROR, message, Risk.UNVERIFIED)
        )
    if is_expected or (may_refuse and result.kind is ProbeOutcome.REFUSED):
        return row
    return row.with_problems(
        HostProblem(Link.PROBE, ReadyState.ERROR, _describe_mismatch(row, result))
    )


def _describe_mismatch(row: StatusRow, result: ProbeResult) -> str:
    """Return the message for a host whose response to the probe contradicts its access level."""
    if (
        row.access in (AccessLevel.LOGIN, AccessLevel.LOGIN_OR_RULE)
        and result.kind is ProbeOutcome.BACKEND
    ):
        return (
            f"the backend answers a request without a login ({result.detail}). Either the rules of"
            " the host let this machine in, or the login does not work"
        )
    if row.access == AccessLevel.PRIVATE:
        return (
            f"it is private, but a request over HTTPS finds {result}. Either this machine is a"
            " client of Pangolin, or something else serves the host"
        )
    return f"a request over HTTPS finds {result}"
