"""Sends HTTP requests to Pi-hole: one at a time, each on a connection of its own.

Pi-hole can crash if a request arrives while it writes. On a kept connection, each request takes 40
ms longer. The client uses no proxy and follows no redirect, because both would show the password to
another host. No error message contains a header or a body of a request.
"""

import json
import ssl
import threading
from collections.abc import Mapping
from dataclasses import dataclass, field
from urllib.parse import urlsplit

from pic.core import http, named_files, wording
from pic.core.errors import FailureClass, PiholeError
from pic.core.json_values import Raw
from pic.targets.pihole.client.protocol import make_invalid_error

# Bytes of a response. It is far more than a list of records needs, and keeps a server that is not a
# Pi-hole from filling the memory.
LARGEST_RESPONSE = 16 * 1024 * 1024

# One lock for all clients of this process, because two requests at once can crash Pi-hole.
_one_at_a_time = threading.Lock()


@dataclass(frozen=True, slots=True)
class Trust:
    """Which certificates the client accepts.

    Attributes:
        ca: A PEM file with the certificate of an authority or of Pi-hole itself; empty uses the
            authorities of this machine.
        server_name: The name in the certificate; empty uses the host of the URL.
        insecure: Whether to accept any certificate.
    """

    ca: str = ""
    server_name: str = ""
    insecure: bool = False


@dataclass(frozen=True, slots=True)
class HttpTimeouts(http.Timeouts):
    """How long to wait for Pi-hole, which gets each request once."""

    read: float = 30.0
    total: float | None = 60.0
    retries: int = 0


@dataclass(frozen=True, slots=True)
class PiholeResponse:
    """A response of Pi-hole.

    Attributes:
        data: The body if it is a JSON object, else empty.
        text: The beginning of any other body.
    """

    status: int
    data: Raw = field(default_factory=dict)
    text: str = ""


def normalise_url(url: str) -> str:
    """Return the base URL of a Pi-hole, without a path that a user copied from a browser.

    Args:
        url: A valid http or https URL, which may end with `/admin`, `/api` or `/admin/api`.
    """
    parts = urlsplit(url)
    path = parts.path.rstrip("/")
    for ending in ("/api", "/admin"):
        path = path.removesuffix(ending).rstrip("/")
    host = f"[{parts.hostname}]" if ":" in (parts.hostname or "") else parts.hostname
    # Two spellings of one URL must become equal, because the lock file is named after the URL.
    default_port = {"http": 80, "https": 443}[parts.scheme]
    port = "" if parts.port in (None, default_port) else f":{parts.port}"
    return f"{parts.scheme}://{host}{port}{path}"


def encode_body(body: object) -> bytes:
    """Return the bytes of a body as they are sent: ASCII JSON without spaces."""
    return json.dumps(body, separators=(",", ":")).encode()


class PiholeClient:
    """Sends requests to one Pi-hole.

    Attributes:
        url: The normalised URL.
        settled: Whether the last request got its response. If not, Pi-hole may still work on it.
    """

    def __init__(
        self, url: str, trust: Trust | None = None, timeouts: HttpTimeouts | None = None
    ) -> None:
        """Prepare requests; send nothing.

        Raises:
            PiholeError: The certificate file is not readable.
        """
        self.url = normalise_url(url)
        self.settled = True
        self._trust = trust = trust or Trust()
        self._policy = http.Policy(timeouts or HttpTimeouts(), LARGEST_RESPONSE, reuse=False)
        self._tls = _make_tls_context(trust) if self.url.startswith("https:") else None
        self._pool = http.make_pool(
            self._tls, quiet=True, server_hostname=trust.server_name or None
        )

    def send(
        self,
        method: str,
        path: str,
        body: Raw | None = None,
        headers: Mapping[str, str] | None = None,
    ) -> PiholeResponse:
        """Wait for other requests of this process, then send one and return its response.

        Args:
            method: The HTTP method.
            path: The percent-encoded path below the URL.
            body: Sent as JSON.
            headers: Additional headers: Latin-1 without line breaks.

        Returns:
            A response of any status.

        Raises:
            PiholeError: There is no response, or it is a redirect.
        """
        content = None if body is None else encode_body(body)
        request = http.Request(method, self.url + path, {**_HEADERS, **(headers or {})}, content)
        with _one_at_a_time:
            self.settled = False
            try:
                response = http.send(self._pool, self._policy, request)
            except http.NoResponseError as error:
                raise self._make_no_response_error(error) from error
            if response.redirect:
                raise make_invalid_error(
                    f"{self.url} redirects to {response.redirect}. Set"
                    f" {wording.name_setting('piholeUrl')} to the URL of Pi-hole itself"
                )
            self.settled = True
        data, text = response.decode_or_quote()
        return PiholeResponse(response.status, data or {}, text)

    def _make_no_response_error(self, failure: http.NoResponseError) -> PiholeError:
        # The most specific class comes first: most of these are subclasses of OSError.
        match error := failure.root:
            case ssl.SSLCertVerificationError():
                return self._make_certificate_error(error)
            # Which error a closed handshake is depends on the versions of Python and OpenSSL.
            case ssl.SSLEOFError() | ssl.SSLZeroReturnError() | ConnectionResetError():
                problem = "Pi-hole closed the connection without an answer"
                advice = self._closed_connection_advice
            case ssl.SSLError():
                problem = f"the TLS handshake failed ({error.reason or error})"
                advice = (
                    f"Check whether {wording.name_setting('piholeUrl')} must"
                    " begin with http:// instead"
                )
            case TimeoutError():
                silence = f"no data within {self._policy.timeouts.read:g} s"
                problem = str(error) if isinstance(failure, http.TooLateError) else silence
                advice = "Pi-hole may be busy or stuck. Check its web interface"
            case OSError():
                problem = error.strerror or str(error) or type(error).__name__
                advice = f"Check that Pi-hole runs, and check {wording.name_setting('piholeUrl')}"
            case _:
                is_cut = isinstance(failure, http.TooLargeError)
                kind = "IncompleteRead" if is_cut else type(error).__name__
                problem = f"the answer is broken, with {kind}"
                advice = f"Check that {wording.name_setting('piholeUrl')} is the URL of a Pi-hole"
        return PiholeError(f"no answer from {self.url} ({problem}). {advice}")

    @property
    def _closed_connection_advice(self) -> str:
        advice = "Check that webserver.acl of Pi-hole allows this machine, and that Pi-hole runs"
        if self._tls is None:
            advice += (
                f". If its port is one for https, {wording.name_setting('piholeUrl')}"
                " must begin with https://"
            )
        return advice

    def _make_certificate_error(self, error: ssl.SSLCertVerificationError) -> PiholeError:
        name = self._trust.server_name or urlsplit(self.url).hostname
        reason = error.verify_message.rstrip(".")
        return PiholeError(
            f"pic does not accept the certificate of {self.url}: {reason}."
            f" {describe_certificate_remedy(error.verify_code, name)}",
            kind=FailureClass.AUTH,
        )


_HEADERS = {
    "Accept": "application/json",
    "Connection": "close",
    "Content-Type": "application/json",
    "User-Agent": "pic",
}
# OpenSSL's X509_V_ERR_HOSTNAME_MISMATCH, IP_ADDRESS_MISMATCH and CERT_HAS_EXPIRED.
_OTHER_NAME = (62, 64)
_EXPIRED = 10


def _make_tls_context(trust: Trust) -> ssl.SSLContext:
    try:
        return http.make_tls_context(ca_file=trust.ca, verify=not trust.insecure, common_name=True)
    except OSError as error:
        setting = wording.name_setting("piholeCa")
        problem = named_files.describe_needed_file(setting, str(error.strerror), trust.ca)
        raise make_invalid_error(f"{problem}. Set it to a PEM file of certificates") from None


def describe_certificate_remedy(code: int, name: str | None) -> str:
    """Return the remedy for a certificate that the client does not accept.

    Args:
        code: The problem, as a number of OpenSSL.
        name: The name that the certificate should have.
    """
    if code in _OTHER_NAME:
        return (
            f"It is not valid for {name}. The certificate that Pi-hole"
            " generates is only valid for the name pi.hole, and for no address:"
            f" set {wording.name_setting('piholeServerName')} to its name"
        )
    if code == _EXPIRED:
        return "Renew it; Pi-hole generates a new one when it restarts"
    return (
        f"Set {wording.name_setting('piholeCa')} to a file with the certificate of its issuer."
        " For the certificate that Pi-hole generates, that is its /etc/pihole/tls_ca.crt,"
        " which changes with each renewal, every 45 days. A certificate of your own lasts longer."
        f" {wording.name_setting('piholeInsecure')} accepts any certificate"
    )
