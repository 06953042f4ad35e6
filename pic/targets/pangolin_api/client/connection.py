"""Sends HTTP requests to the Integration API: at most four at once, with bounded retries.

Pangolin verifies argon2 for each request in one process, so more than four would only wait there. A
`PUT` creates something, so it is repeated only while no connection exists. Everything else may be
sent twice. The client follows no redirect, because that would show the key to another host, and no
error message contains the key or a body.
"""

import json
import ssl
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from threading import Lock, Semaphore
from urllib.parse import urlencode, urlsplit

from pic.core import credentials, http, named_files, pangolin_proxy, wording
from pic.core.errors import FailureClass, PangolinError
from pic.core.json_values import Raw
from pic.core.pangolin_proxy import DIRECT, ProxyChoice
from pic.core.remedies import Set
from pic.model import api_urls
from pic.targets.pangolin_api.client.errors import GivenUpError, make_invalid_error

KEY = credentials.API_KEY
IN_FLIGHT = 4
# The reasons that versions of OpenSSL give for a response in plain text.
_NOT_TLS = ("WRONG_VERSION_NUMBER", "RECORD_LAYER_FAILURE")
DOWN = (502, 503, 504)  # what a proxy answers in place of a dead Pangolin
LARGEST = 256 * 2**20  # bytes of a response; far more than any page of a list
# More than are in flight, so that one short outage does not end a run.
FAILURES = 8


class Patience:
    """Limits the requests in flight, and stops all requests once too many in a row have failed.

    A request counts as failed only after all its retries. A connection lasts for one reading or one
    deployment, so the next run tries again.

    Attributes:
        taken: How many requests have had their turn.
    """

    def __init__(self, at_once: int) -> None:
        self.taken = 0
        self._turns = Semaphore(at_once)
        self._lock = Lock()
        self._failures: list[str] = []

    @contextmanager
    def take_turn(self) -> Iterator[None]:
        """Wait until a request may be sent.

        Raises:
            GivenUpError: Pangolin counts as dead, perhaps since the request began to wait.
        """
        with self._turns:
            with self._lock:
                if len(self._failures) >= FAILURES:
                    raise GivenUpError(
                        f"{self._failures[-1]}. {FAILURES} requests in a row have failed, so this"
                        " run sends no more"
                    )
                self.taken += 1
            yield

    def record_failure(self, problem: str) -> None:
        """Note that a request has not reached Pangolin."""
        with self._lock:
            self._failures.append(problem)

    def record_response(self) -> None:
        """Note that Pangolin lives."""
        with self._lock:
            self._failures.clear()


@dataclass(frozen=True, slots=True)
class PangolinTimeouts(http.Timeouts):
    """How long to wait for Pangolin.

    Attributes:
        health: For a new backend to become healthy, before the one that it replaces goes.
    """

    read: float = 20.0
    health: float = 30.0


@dataclass(frozen=True, slots=True)
class ApiResponse:
    """A response of any status.

    Attributes:
        body: The decoded JSON object; None if the response is anything else, such as HTML.
        text: The beginning of the response if it is not a JSON object.
        retry_after: The seconds of its `Retry-After`; None if it has none.
        server: The name of its sender in messages: the URL that was asked.
    """

    status: int
    body: Raw | None = None
    text: str = ""
    retry_after: int | None = None
    server: str = field(default="the server", compare=False)


def read_api_key(environment: Mapping[str, str]) -> str:
    """Return the key, without a line break at its end.

    Raises:
        PangolinError: There is no key, or it has the wrong form.
    """
    place = wording.name_api_key()
    where = wording.KEY_PAGE
    try:
        # A file that a secret is read from often ends with a line break.
        key = credentials.read(KEY, environment).strip()
    except credentials.UnreadableError as error:
        problem = f"pic cannot read the API key. {error}. The key itself belongs in {place}"
        raise PangolinError(problem, kind=FailureClass.AUTH) from error
    if not key:
        step = "Put your key there"
        if place == KEY:
            step = (
                f"Export your key as {KEY}, or name its file in {KEY}_FILE. pic takes no key from"
                " Pulumi's config"
            )
        raise PangolinError(
            f"{place} is not set. {step}. You can create a key {where}", kind=FailureClass.AUTH
        )
    name, dot, secret = key.partition(".")
    # Pangolin answers a key without a dot with 500, which looks like a fault of the server.
    has_both_parts = bool(name and dot and secret)
    is_one_ascii_token = key.isascii() and key.isprintable() and " " not in key
    if not has_both_parts or not is_one_ascii_token:
        raise PangolinError(
            f"the key in {place} does not have the form <id>.<secret> of a Pangolin API key. Copy"
            f" the whole key, or create a new one {where}",
            kind=FailureClass.AUTH,
        )
    return key


@dataclass(frozen=True, slots=True)
class Connection:
    """Sends requests to one Integration API.

    Attributes:
        url: The base URL, without a path of the API.
        timeouts: Apply to every request.
    """

    url: str
    timeouts: PangolinTimeouts
    _key: str = field(repr=False)
    _pool: http.Pool = field(repr=False)
    _patience: Patience = field(repr=False)
    _proxy: ProxyChoice = DIRECT

    @property
    def sent(self) -> int:
        """How many requests all threads have sent. One that had to be retried counts once."""
        return self._patience.taken

    def send(
        self,
        method: str,
        path: str,
        body: Raw | None = None,
        query: Mapping[str, str] | None = None,
    ) -> ApiResponse:
        """Send a request and return its response.

        Args:
            method: The HTTP method.
            path: The percent-encoded path below `/v1`.
            body: Sent as JSON.
            query: The parameters of the query.

        Raises:
            PangolinError: There is no response, or it is a redirect.
        """
        parameters = f"?{urlencode(query)}" if query else ""
        with self._patience.take_turn():
            response = self._send_with_retries(method, f"{path}{parameters}", body)
            if response.status in DOWN:
                problem = (
                    f"its proxy answers with {response.status}. Check that Pangolin is running"
                )
                self._record_failure(method, f"no answer from {self.url} ({problem})")
            else:
                self._patience.record_response()
            return response

    def _record_failure(self, method: str, problem: str) -> None:
        """Count a request without a response towards giving up on Pangolin, unless it is a create.

        A create is not retried, so many fail in a short outage. The read that follows a failed
        create counts instead.
        """
        if method != "PUT":
            self._patience.record_failure(problem)

    def _send_with_retries(self, method: str, path_and_query: str, body: Raw | None) -> ApiResponse:
        headers = {
            "Accept": "application/json",
            "Authorization": f"Bearer {self._key}",
            "Content-Type": "application/json",
            "User-Agent": "pic",
        }
        content = None if body is None else json.dumps(body).encode()
        request = http.Request(
            method, api_urls.format_base_url(self.url) + path_and_query, headers, content
        )
        policy = http.Policy(self.timeouts, LARGEST, repeated=("GET", "POST", "DELETE"))
        try:
            response = http.send(self._pool, policy, request)
        except http.NoResponseError as error:
            failure = self._make_connection_error(error)
            self._record_failure(method, str(failure))
            raise failure from error
        if location := response.redirect:
            raise make_invalid_error(
                f"{self.url} redirects to {location}. Set {wording.name_setting('pangolinUrl')} to"
                " the URL of the Integration API itself"
            )
        after = response.headers.get("Retry-After", "")
        retry_after = int(after) if after.isdecimal() else None
        decoded, quote = response.decode_or_quote()
        return ApiResponse(
            response.status, body=decoded, text=quote, retry_after=retry_after, server=self.url
        )

    def _make_connection_error(self, error: http.NoResponseError) -> PangolinError:
        """Return the error, with its remedy, for a rejected certificate or a missing response."""
        cause = error.root
        if error.name == "ProxyError":
            return PangolinError(
                f"pic cannot reach {self.url} through the proxy ({cause}). Check the address and"
                f" the login in {pangolin_proxy.VARIABLE}, and that the proxy may connect there"
            )
        if isinstance(cause, ssl.SSLCertVerificationError):
            remedy = Set("pangolinCa", "a file with the certificate of its issuer")
            return PangolinError(
                f"pic does not accept the certificate of {self.url}: {cause.verify_message}. Give"
                " the server a certificate from a public authority, or"
                f" {wording.advise(remedy)}",
                remedy=remedy,
                kind=FailureClass.AUTH,
            )
        if isinstance(cause, ssl.SSLError) and getattr(cause, "reason", "") in _NOT_TLS:
            return PangolinError(
                f"{self.url} does not answer with TLS. Check the port in"
                f" {wording.name_setting('pangolinUrl')}. If that port serves plain HTTP,"
                " begin the URL with http://, which sends the API key unencrypted"
            )
        message = (
            f"no answer from {self.url} ({_describe_connection_failure(error)})."
            f" Check that Pangolin runs, and check {wording.name_setting('pangolinUrl')}"
        )
        return PangolinError(self._proxy.with_advice(message))


def open_connection(
    url: str, key: str, timeouts: PangolinTimeouts, ca: str = "", proxy: ProxyChoice = DIRECT
) -> Connection:
    """Prepare requests; send nothing.

    Args:
        url: An http or https URL of the Integration API; a certificate is always verified.
        key: The key.
        timeouts: Apply to every request.
        ca: A PEM file with the certificate of an authority or of the server; empty uses the
            authorities of this machine.
        proxy: Whether to connect through an HTTP proxy.

    Raises:
        PangolinError: The certificate file is not readable, or a proxy would see the key.
    """
    base = api_urls.normalise_api_url(url)
    try:
        context = http.make_tls_context(ca_file=ca) if urlsplit(base).scheme == "https" else None
    except OSError as error:
        raise make_ca_error(ca, error) from None
    if proxy.url and context is None:
        raise make_invalid_error(
            f"the proxy in {pangolin_proxy.VARIABLE} would see the API key, because {base} is not"
            f" encrypted. Begin {wording.name_setting('pangolinUrl')} with https://, or unset"
            f" {pangolin_proxy.VARIABLE}"
        )
    pool = http.make_pool(context, proxy=proxy.url, maxsize=IN_FLIGHT, block=True)
    return Connection(
        url=base,
        timeouts=timeouts,
        _key=key,
        _pool=pool,
        _patience=Patience(IN_FLIGHT),
        _proxy=proxy,
    )


def make_ca_error(ca: str, error: OSError) -> PangolinError:
    """Return the error for a file of certificates that cannot be read."""
    setting = wording.name_setting("pangolinCa")
    problem = named_files.describe_needed_file(setting, str(error.strerror), ca)
    return make_invalid_error(f"{problem}. Set it to a PEM file of certificates")


def _describe_connection_failure(error: http.NoResponseError) -> str:
    if isinstance(error, http.LimitError):
        return str(error)
    if error.unconnected:
        return "the connection was refused or timed out"
    return "the request timed out" if error.name == "ReadTimeoutError" else error.name
