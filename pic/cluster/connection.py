"""Connects to a Kubernetes API server, sends requests to it, and streams watches from it.

Responses are decoded JSON, without a client library: a run needs five verbs of the API, and the
official client takes more memory than everything else in a watcher.
"""

import json
import math
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from email.utils import parsedate_to_datetime
from pathlib import Path
from typing import Protocol

from pic.cluster import endpoint
from pic.cluster.access import SERVICE_ACCOUNT, ClusterAccess, resolve_access
from pic.cluster.endpoint import ServerAccess
from pic.cluster.pinned import make_no_access_error
from pic.core import http, wording
from pic.core.errors import ClusterError
from pic.core.http import Timeouts
from pic.core.json_values import Raw, as_str
from pic.model.register import format_time
from pic.settings.parse import Settings
lazy from pic.cluster.credentials import MALFORMED_URL

TIMEOUTS = Timeouts()
# Bytes of a response. A page has 500 objects, etcd takes 1.5 MiB for each, and JSON may write a
# byte as six.
LARGEST = 500 * 9 * 2**20


class StatusError(Exception):
    """A response of the API server with an error status; the text is the server's own message.

    Attributes:
        status: The HTTP status.
        namespace_gone: Whether the reason is that the namespace is being deleted or does not exist.
    """

    def __init__(self, status: int, reason: str, *, namespace_gone: bool = False) -> None:
        self.status = status
        self.namespace_gone = namespace_gone
        super().__init__(reason)


class Transport(Protocol):
    """Sends requests to the API server."""

    def get(self, path: str) -> object:
        """Return the decoded JSON of a path.

        Raises:
            StatusError: The API server answered with an error status.
            ClusterError: No response arrived, or only a part of one.
        """

    def now(self) -> str:
        """Return the time of the API server in RFC 3339, as its last response gave it."""

    def request(self, method: str, path: str, body: object) -> object:
        """Send a body to a path and return the decoded JSON of the response.

        Args:
            method: An HTTP method. PATCH sends a merge patch; APPLY is a server-side apply, which
                is a PATCH with another content type.
            path: The path and the query, without the server.
            body: JSON; None sends no body.

        Raises:
            StatusError: The API server answered with an error status.
            ClusterError: No response arrived, or only a part of one.
        """


@dataclass(slots=True)
class Credentials:
    """The credentials that each request carries.

    Attributes:
        access: The latest ones.
        renew: Reads them again from their source, such as a rotated file or an exec plugin.
    """

    access: ServerAccess
    renew: Callable[[], ServerAccess]
    # Threads that need new ones at once must not each start a login.
    _lock: threading.Lock = field(default_factory=threading.Lock)

    def renew_if_due(self, pool: http.Pool) -> ServerAccess:
        """Return the credentials for a request, renewed if it is time."""
        with self._lock:
            now = time.time()
            if now >= self.access.expires:
                self._renew(pool)
            elif now >= self.access.reread:
                self.access = replace(self.access, reread=now + endpoint.REREAD)
                # A file may be in the middle of its rotation, and the old ones still serve.
                with suppress(ClusterError):
                    self._renew(pool)
            return self.access

    def renew_rejected(self, pool: http.Pool, rejected: ServerAccess) -> bool:
        """Renew credentials that the API server has rejected, and say whether there are others."""
        with self._lock:
            if self.access is rejected:
                self._renew(pool)
            return self.access != rejected

    def _renew(self, pool: http.Pool) -> None:
        old, new = self.access, self.renew()
        if (new.certificate, new.key, new.authority) != (old.certificate, old.key, old.authority):
            try:
                endpoint.renew_certificates(pool, new)
            except OSError as error:
                raise make_no_access_error(str(error)) from error
        self.access = new


@dataclass(slots=True)
class ServerClock:
    """Tells the time of the API server, from the `Date` of its responses.

    The clock of this machine may be wrong. The register's entries must not expire for that.

    Attributes:
        ahead: How far the server's clock is ahead of the local one.
    """

    ahead: timedelta = timedelta()

    def set(self, date: str | None) -> None:
        """Set the clock from the header of a response, if it has one."""
        with suppress(TypeError, ValueError):
            self.ahead = parsedate_to_datetime(date or "") - datetime.now(UTC)

    def now(self) -> str:
        """Return the time in RFC 3339."""
        return format_time(datetime.now(UTC) + self.ahead)


@dataclass(frozen=True, slots=True)
class ApiTransport:
    """Sends requests through a pool of connections."""

    pool: http.Pool
    server: str
    timeouts: Timeouts
    credentials: Credentials
    clock: ServerClock = field(default_factory=ServerClock)

    def now(self) -> str:
        """Return the time of the API server, as `Transport.now` does."""
        return self.clock.now()

    def get(self, path: str) -> object:
        """Return the decoded JSON of a path, as `Transport.get` does."""
        return self.request("GET", path, None)

    def request(self, method: str, path: str, body: object) -> object:
        """Send a body to a path and return the decoded JSON of the response."""
        policy = http.Policy(self.timeouts, LARGEST, repeated=("GET",), throttles_first=True)
        if "resourceVersionMatch=" in path:
            # A 504 says that the watch cache lags, after the server has waited three seconds for
            # it. The caller then reads from etcd, so each retry would only add that wait.
            policy = replace(policy, busy=tuple(status for status in policy.busy if status != 504))
        content = None if body is None else json.dumps(body).encode()

        def send_request(url: str) -> http.Response:
            return self._send_authenticated(http.send, policy, method, url, content)

        url = f"{self.server}{path}"
        response = (
            http.follow_redirects(send_request, url, to_any_host=False)
            if method == "GET"
            else send_request(url)
        )
        self.clock.set(response.headers.get("Date"))
        return _parse_response(response, url)

    def _send_authenticated[T: (http.Response, http.OpenResponse)](
        self,
        send: Callable[[http.Pool, http.Policy, http.Request], T],
        policy: http.Policy,
        method: str,
        url: str,
        body: bytes | None = None,
    ) -> T:
        """Send a request, and once more if its credentials are rejected and there are new ones."""

        def send_with_credentials(access: ServerAccess) -> T:
            verb = "PATCH" if method == "APPLY" else method
            return send(
                self.pool, policy, http.Request(verb, url, _build_headers(access, method), body)
            )

        access = self.credentials.renew_if_due(self.pool)
        with _translate_network_errors(self.server):
            response = send_with_credentials(access)
            if response.status == 401 and self.credentials.renew_rejected(self.pool, access):
                if not isinstance(response, http.Response):
                    response.close()
                return send_with_credentials(self.credentials.access)
            return response

    def open_stream(self, path: str, silence: float) -> Stream:
        """Request a response that arrives line by line, such as a watch.

        Args:
            path: The path and the query, without the server.
            silence: The number of seconds without a byte after which the connection is broken.

        Raises:
            StatusError: The API server answered with an error status.
            ClusterError: No response arrived.
        """
        # A watch has no end to wait for, and its caller decides when to try again.
        policy = http.Policy(replace(self.timeouts, read=silence, total=math.inf), LARGEST)
        url = f"{self.server}{path}"
        response = self._send_authenticated(http.open_response, policy, "GET", url)
        if response.status >= 300:
            with _translate_network_errors(self.server):
                _parse_response(http.finish_response(response, LARGEST), url)
        return Stream(response, self.server)


def _build_headers(access: ServerAccess, method: str) -> http.Headers:
    headers = http.Headers([("Accept", "application/json"), *access.impersonation])
    if access.authorization:
        headers["Authorization"] = access.authorization
    if method != "GET":
        # Every kind accepts a merge patch, but custom resources reject a strategic one. The media
        # type of an apply is YAML, and JSON is YAML too.
        media_type = {"PATCH": "merge-patch+json", "APPLY": "apply-patch+yaml"}.get(method, "json")
        headers["Content-Type"] = f"application/{media_type}"
    return headers


class Stream:
    """A response that stays open; each line is one JSON object."""

    def __init__(self, response: http.OpenResponse, server: str) -> None:
        self._response = response
        self._server = server

    def __iter__(self) -> Iterator[object]:
        """Yield each line decoded, as soon as it arrives; drop a last line that is incomplete.

        Raises:
            ClusterError: The connection broke, or a line is not JSON.
        """
        rest = b""
        with _translate_network_errors(self._server):
            while chunk := http.read_chunk(self._response):
                *lines, rest = (rest + chunk).split(b"\n")
                yield from (_decode_body(200, line, self._server) for line in lines)

    def stop(self) -> None:
        """End the stream; another thread may be waiting for its next line."""
        # `close` would not wake up that thread.
        try:
            self._response.shutdown()
        except ValueError, RuntimeError, OSError:
            # The stream has ended already, or the connection is closed.
            return

    def close(self) -> None:
        """Close the connection, which cannot be reused in the middle of a response."""
        self._response.close()


@contextmanager
def _translate_network_errors(server: str) -> Iterator[None]:
    """Turn each network error into a ClusterError that names the server."""
    try:
        yield
    except http.NoResponseError as error:
        raise ClusterError(
            f"no answer from {server}: {error}. Check the network, {_describe_cluster_settings()}"
        ) from error


def _parse_response(response: http.Response, url: str) -> object:
    if response.redirect:
        raise ClusterError(
            f"{url} redirects to {response.redirect}. Put the URL of the API server itself into the"
            " kubeconfig"
        )
    return _decode_body(response.status, response.content, url)


def _decode_body(status: int, data: bytes, url: str) -> object:
    """Return the JSON of a response.

    Raises:
        StatusError: The status is an error, with or without JSON.
        ClusterError: The response is a success without JSON, as a captive portal sends it.
    """
    try:
        decoded = http.decode_json(data)
    except ValueError as error:
        if status < 400:
            raise ClusterError(f"{url} answered with something that is not JSON") from error
        decoded = {}
    if status >= 400:
        body = decoded if isinstance(decoded, dict) else {}
        reason = as_str(body.get("message")) or "no reason given"
        raise StatusError(status, reason, namespace_gone=_is_namespace_gone(status, body))
    return decoded


def _is_namespace_gone(status: int, body: Raw) -> bool:
    match body.get("details"):
        case {"kind": "namespaces"}:
            return status == 404
        case {"causes": [{"reason": "NamespaceTerminating"}, *_]}:
            return True
        case _:
            return False


def connect(
    settings: Settings,
    environment: Mapping[str, str],
    timeouts: Timeouts = TIMEOUTS,
    *,
    service_account: Path = SERVICE_ACCOUNT,
) -> ApiTransport:
    """Connect to the cluster that kubectl would use, as `resolve_access` finds it.

    Args:
        settings: Name the kubeconfig and the context.
        environment: Holds KUBECONFIG, or the address of the API server in a pod.
        timeouts: Apply to every request.
        service_account: The folder with the files of a pod's service account.

    Raises:
        ClusterError: The configuration is missing or unusable.
    """
    return connect_to_cluster(
        resolve_access(settings, environment, service_account=service_account), timeouts
    )


def connect_to_cluster(cluster: ClusterAccess, timeouts: Timeouts = TIMEOUTS) -> ApiTransport:
    """Connect to the cluster of a run.

    Raises:
        ClusterError: The configuration is unusable.
    """
    access = cluster.read_initial_credentials()
    try:
        pool = endpoint.make_connection_pool(access)
    except OSError as error:
        raise make_no_access_error(str(error)) from error
    except ValueError as error:
        # The text of the error has the whole URL, and so a password in it.
        raise make_no_access_error(MALFORMED_URL) from error
    return ApiTransport(
        pool, access.server, timeouts, Credentials(access, cluster.read_current_credentials)
    )


def _describe_cluster_settings() -> str:
    if wording.is_component():
        return "and the kubeconfig and context of the Kubernetes provider"
    return f"KUBECONFIG and {wording.name_setting('context')}"
