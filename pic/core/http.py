"""Sends HTTP requests, with TLS, retries, and limits on the time and the size of a response.

Each client brings a `Policy` and writes its own error messages. No proxy is used and no redirect is
followed unless the client asks for it, because both show a secret to another host. Any failure that
keeps a response from arriving whole is raised as `NoResponseError`.
"""

import base64
import http.client
import io
import json
import math
import socket
import ssl
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import unquote_to_bytes, urljoin, urlsplit

import urllib3
from urllib3 import connection, exceptions
lazy from urllib3.util.ssl_ import create_urllib3_context

from pic.core.json_values import Raw

type Pool = urllib3.PoolManager
Headers = urllib3.HTTPHeaderDict  # a name may repeat
type OpenResponse = urllib3.BaseHTTPResponse
type Dial = Callable[[str, int, Any], socket.socket]  # takes host, port and timeout

CHUNK = 64 * 1024  # bytes to read at once, at most
LONGEST_QUOTE = 200  # characters of a response in a message
SERVER_FAULTS = (500, 502, 503, 504)
_MOST_REDIRECTS = 10


@dataclass(frozen=True, slots=True)
class Timeouts:
    """How long to wait, in seconds, and how often to try again.

    Attributes:
        connect: Until a connection is open.
        read: Until the next byte of a response arrives.
        total: Until a response is complete; None is five times `read`.
        retry_after: The longest `Retry-After` to honour.
        backoff: The wait before the second retry; each further retry doubles it.
        retries: The number of retries of one request.
    """

    connect: float = 5.0
    read: float = 60.0
    total: float | None = None
    retry_after: int = 10
    backoff: float = 0.4
    retries: int = 3


@dataclass(frozen=True, slots=True)
class Policy:
    """The limits and the retry rules of a client.

    Attributes:
        largest: The bytes of a body.
        repeated: The methods that may arrive twice. The server may have done any other although its
            response was lost, so that is tried again only while no connection exists.
        busy: The statuses that are worth a retry.
        reuse: Whether a connection may serve another request.
        throttles_first: Whether the server answers 429 before it acts on a request. That status
            then repeats every method.
    """

    timeouts: Timeouts
    largest: int
    repeated: tuple[str, ...] = ()
    busy: tuple[int, ...] = (429, *SERVER_FAULTS)
    reuse: bool = True
    throttles_first: bool = False


@dataclass(frozen=True, slots=True)
class Request:
    """A request; its representation shows no secret."""

    method: str
    url: str = field(repr=False)
    headers: Mapping[str, str] = field(repr=False)
    body: bytes | None = field(default=None, repr=False)


@dataclass(frozen=True, slots=True)
class Response:
    """A complete response of any status."""

    status: int
    headers: Mapping[str, str]
    content: bytes

    @property
    def redirect(self) -> str:
        """The destination of a redirect, for a message; empty for any other response."""
        location = self.headers.get("Location") or "nowhere"
        return location[:LONGEST_QUOTE] if 300 <= self.status < 400 else ""

    def decode_or_quote(self) -> tuple[Raw | None, str]:
        """Return the body if it is a JSON object, or else its beginning."""
        try:
            body = decode_json(self.content)
        except ValueError:
            body = None
        if isinstance(body, dict):
            return body, ""
        return None, self.content[:LONGEST_QUOTE].decode(errors="replace").strip()


class NoResponseError(Exception):
    """No complete response arrived.

    Attributes:
        root: The error of the socket, of TLS or of the parser that it began with.
        name: The name of the error's class in urllib3.
        unconnected: Whether no connection came about.
    """

    def __init__(self, error: BaseException) -> None:
        super().__init__(str(error))
        self.name = type(error).__name__
        self.unconnected = isinstance(error, exceptions.ConnectTimeoutError)
        while isinstance(error, exceptions.HTTPError):
            inner = (
                candidate
                for candidate in (*error.args, error.__cause__)
                if isinstance(candidate, BaseException)
            )
            if (cause := next(inner, None)) is None:
                break
            error = cause
        self.root = error


class LimitError(NoResponseError):
    """A response exceeds a limit of the policy. Another try would only cost as much again."""


class TooLateError(LimitError):
    """A response was not complete in time."""


class TooLargeError(LimitError):
    """A response has too many bytes."""


def decode_json(content: bytes) -> Any:
    """Return the value of JSON.

    Raises:
        ValueError: It is no JSON, or is nested too deeply.
    """
    try:
        return json.loads(content)
    except RecursionError:
        raise ValueError("the JSON is nested too deeply") from None


def make_tls_context(
    *, ca_file: str = "", ca_text: str = "", verify: bool = True, common_name: bool = False
) -> ssl.SSLContext:
    """Return the settings of TLS; without certificates they trust the authorities of this machine.

    Args:
        ca_file: A PEM file of trusted certificates.
        ca_text: The content of such a file.
        verify: Whether to verify the certificate of the server.
        common_name: Whether that names the host of a certificate without alternative names.

    Raises:
        OSError: The certificates cannot be read.
    """
    context = create_urllib3_context(cert_reqs=ssl.CERT_REQUIRED if verify else ssl.CERT_NONE)
    context.hostname_checks_common_name = common_name
    # As in Go, a trusted certificate may be an intermediate or that of the server itself, and
    # need not have the extensions that Python asks for.
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    if ca_file or ca_text:
        context.load_verify_locations(ca_file or None, cadata=ca_text or None)
    else:
        context.load_default_certs()
    return context


def make_pool(
    context: ssl.SSLContext | None,
    *,
    proxy: str = "",
    dial: Dial | None = None,
    quiet: bool = False,
    **options: Any,
) -> Pool:
    """Return a pool of connections that keep to the policy of each request.

    Args:
        context: The settings of TLS; None if no request uses it.
        proxy: The URL of an HTTP or HTTPS proxy, which may have a login.
        dial: Opens the socket of a connection.
        quiet: Whether to leave out the warning that a certificate is not verified.
        options: The arguments of `urllib3.PoolManager`.

    Raises:
        ValueError: The URL of the proxy is malformed. The text may have its password.
    """

    # Errors quote the names of these classes.
    class HTTPConnection(connection.HTTPConnection):
        response_class = _Response

        def _new_conn(self) -> socket.socket:
            if dial:
                return dial(self.host.strip("[]"), self.port, self.timeout)
            return super()._new_conn()

    class HTTPSConnection(HTTPConnection, connection.HTTPSConnection):
        def connect(self) -> None:
            super().connect()
            self.is_verified |= quiet

    class HTTPConnectionPool(urllib3.HTTPConnectionPool):
        ConnectionCls = HTTPConnection

    class HTTPSConnectionPool(urllib3.HTTPSConnectionPool):
        ConnectionCls = HTTPSConnection

    if context and context.verify_mode == ssl.CERT_NONE:
        options["assert_hostname"] = False
    options["ssl_context"] = context
    made = _make_proxy_pool(proxy, options) if proxy else urllib3.PoolManager(**options)
    classes: Any = {"http": HTTPConnectionPool, "https": HTTPSConnectionPool}
    made.pool_classes_by_scheme = classes
    return made


def _make_proxy_pool(url: str, options: dict[str, Any]) -> Pool:
    proxy = urlsplit(url)
    if proxy.username:
        login = base64.b64encode(unquote_to_bytes(f"{proxy.username}:{proxy.password or ''}"))
        options["proxy_headers"] = {"Proxy-Authorization": f"Basic {login.decode()}"}
    # Errors quote this URL, so it has no password.
    return urllib3.ProxyManager(f"{proxy.scheme}://{proxy.netloc.rpartition('@')[2]}", **options)


class _RetryIfThrottled(urllib3.Retry):
    """Repeats a request only after a 429. urllib3 would also do so after a 503 with Retry-After."""

    def is_retry(self, method: str, status_code: int, has_retry_after: bool = False) -> bool:  # noqa: FBT001, FBT002 - urllib3's signature
        return status_code == 429 and super().is_retry(method, status_code, has_retry_after)


def send(connections: Pool, policy: Policy, request: Request) -> Response:
    """Send a request, as often as the policy allows, and return the last response."""
    is_repeatable = request.method in policy.repeated
    more = None if is_repeatable else 0
    retry_class = urllib3.Retry if is_repeatable else _RetryIfThrottled
    retries = retry_class(
        total=policy.timeouts.retries,
        read=more,
        other=more,
        status=None if policy.throttles_first else more,
        # urllib3 does not wait before the first retry, and waits twice the factor before the next.
        backoff_factor=policy.timeouts.backoff / 2,
        retry_after_max=policy.timeouts.retry_after,
        status_forcelist=policy.busy,
        # Otherwise this header alone causes a retry of a 429.
        respect_retry_after_header=429 in policy.busy,
        allowed_methods=None,
        raise_on_status=False,
    )
    with _translate_errors():
        while True:
            response = _send_request(connections, policy, request, retries=retries)
            try:
                return _read_body(response, policy.largest)
            except exceptions.HTTPError as error:
                retries = (response.retries or retries).increment(request.method, error=error)
                retries.sleep()


def follow_redirects(ask: Callable[[str], Response], url: str, *, to_any_host: bool) -> Response:
    """Ask for a URL and for each that it redirects to; return a redirect that is not followed."""
    response = ask(url)
    for _ in range(_MOST_REDIRECTS):
        if not (response.redirect and "Location" in response.headers):
            break
        try:
            destination = urljoin(url, response.headers["Location"])
        except ValueError:
            break
        if not to_any_host and urlsplit(destination)[:2] != urlsplit(url)[:2]:
            break
        response = ask(url := destination)
    return response


def open_response(connections: Pool, policy: Policy, request: Request) -> OpenResponse:
    """Send a request once, and return its response before the body. The caller closes it."""
    with _translate_errors():
        return _send_request(connections, policy, request, retries=False)


def read_chunk(response: OpenResponse, most: int = CHUNK) -> bytes:
    """Return more of a body as soon as any has arrived, and nothing at its end."""
    with _translate_errors():
        return response.read1(most)


def finish_response(response: OpenResponse, largest: int) -> Response:
    """Read the rest of a response."""
    with _translate_errors():
        return _read_body(response, largest)


@contextmanager
def _translate_errors() -> Iterator[None]:
    try:
        yield
    except exceptions.MaxRetryError as error:
        raise NoResponseError(error.reason or error) from error
    except (exceptions.HTTPError, OSError) as error:
        raise NoResponseError(error) from error


def _send_request(
    connections: Pool, policy: Policy, request: Request, *, retries: urllib3.Retry | bool
) -> OpenResponse:
    token = _policy.set(policy)
    try:
        return connections.urlopen(
            request.method,
            request.url,
            body=request.body,
            headers=request.headers,
            timeout=urllib3.Timeout(connect=policy.timeouts.connect, read=policy.timeouts.read),
            retries=retries,
            redirect=False,
            preload_content=False,
            # No request offers to take a compressed response.
            decode_content=False,
        )
    finally:
        _policy.reset(token)


def _read_body(response: OpenResponse, largest: int) -> Response:
    content = io.BytesIO()
    while content.tell() + (response.length_remaining or 0) <= largest:
        if not content.write(response.read(CHUNK)):
            return Response(response.status, response.headers, content.getvalue())
    response.close()
    response.release_conn()
    raise TooLargeError(ValueError(f"the answer has more than {largest:,} bytes"))


# urllib3 passes nothing of a request on to the class that reads its response.
_policy: ContextVar[Policy] = ContextVar("policy")


class _Response(http.client.HTTPResponse):
    """Reads a response, head and body, by the policy of its request."""

    def __init__(self, sock: socket.socket, *args: Any, **options: Any) -> None:
        super().__init__(sock, *args, **options)
        policy = _policy.get()
        self._reuse = policy.reuse
        seconds = policy.timeouts.total or 5 * policy.timeouts.read
        if seconds < math.inf:
            self.fp = io.BufferedReader(_Deadline(self.fp.detach(), sock, seconds))

    def begin(self) -> None:
        super().begin()
        if not self._reuse:
            self.will_close = True


class _Deadline(io.RawIOBase):
    """Reads from a socket for a limited time.

    The timeout of a socket restarts with each byte, so it never ends a response that trickles.
    """

    def __init__(self, raw: Any, sock: socket.socket, seconds: float) -> None:
        self._raw = raw
        self._socket = sock
        self._seconds = seconds
        self._step = sock.gettimeout() or math.inf
        self._end = time.monotonic() + seconds

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> Any:
        left = self._end - time.monotonic()
        if left > self._step:
            return self._raw.readinto(buffer)
        if left > 0:
            self._socket.settimeout(left)
            with suppress(TimeoutError):
                return self._raw.readinto(buffer)
        raise TooLateError(TimeoutError(f"no complete answer within {self._seconds:g} s"))

    def close(self) -> None:
        self._raw.close()
        super().close()
