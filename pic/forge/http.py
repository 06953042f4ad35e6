"""Sends requests to the API of a forge. No other server sees the token."""

import json
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import urlencode, urlsplit
from urllib.request import getproxies, proxy_bypass

from pic.core import http
from pic.core.errors import ForgeError

PAGE = 100
TIMEOUTS = http.Timeouts(connect=30.0, read=30.0, total=600.0)
LARGEST = 256 * 2**20
# How often, and for how many seconds at most, a request waits for a rate limit to end.
RETRIES = 2
LONGEST_WAIT = 60
type Json = dict[str, Any]


class MissingError(ForgeError):
    """The forge does not have the requested object, or hides it from this token."""


class DeniedError(ForgeError):
    """The forge does not allow the request to this token."""


class RateLimitError(ForgeError):
    """The forge takes no requests now. `seconds` is how long, if it says so."""

    def __init__(self, request: str, seconds: int | None) -> None:
        when = "later" if seconds is None else f"in {seconds:,} seconds"
        super().__init__(f"{request}: the rate limit of the API is reached. Run the job {when}")
        self.seconds = seconds


class ResponseTooLargeError(ForgeError):
    """A response is larger than pic accepts."""


_KINDS: dict[int, type[ForgeError]] = {
    401: DeniedError,
    403: DeniedError,
    404: MissingError,
    410: MissingError,
}


@dataclass(frozen=True, slots=True)
class ForgeClient:
    """The address of an API, and the name and value of the header with its token."""

    server: str
    token: tuple[str, str] = field(repr=False)

    def send(self, method: str, path: str, body: object = None, limit: int = LARGEST) -> bytes:
        """Return the body of the response. A body that is not bytes is sent as JSON.

        Raises:
            ForgeError: There is no response, or it is an error, or it exceeds the limit.
        """
        for _ in range(RETRIES):
            try:
                return self._send_once(method, path, body, limit)
            except RateLimitError as error:
                if error.seconds is None or error.seconds > LONGEST_WAIT:
                    raise
                time.sleep(error.seconds)
        return self._send_once(method, path, body, limit)

    def _send_once(self, method: str, path: str, body: object, limit: int) -> bytes:
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        kind = "application/octet-stream" if isinstance(body, bytes) else "application/json"
        # A rate limit lasts longer than the pause before a retry, so `send` waits for it.
        policy = http.Policy(TIMEOUTS, limit, ("GET",), http.SERVER_FAULTS, reuse=False)
        first = f"{self.server}/{path}"

        def send_request(url: str) -> http.Response:
            # A download redirects to an object store, which must not see the token.
            headers = dict([("Content-Type", kind), *([self.token] if url == first else [])])
            return http.send(_make_pool(url), policy, http.Request(method, url, headers, data))

        try:
            response = (
                http.follow_redirects(send_request, first, to_any_host=True)
                if method == "GET"
                else send_request(first)
            )
        except http.TooLargeError as error:
            raise ResponseTooLargeError(f"{path} has more than {limit:,} bytes") from error
        except http.NoResponseError as error:
            raise ForgeError(f"{method} {path}: {error.root}. Run the job again") from error
        except ValueError:
            # Its text would quote the token, or the password of the proxy.
            raise ForgeError(f"{method} {path}: the token or the proxy is malformed") from None
        if response.status >= 300:
            raise _make_status_error(f"{method} {path}", response)
        return response.content

    def get(self, path: str, **query: object) -> Any:
        """Send a GET request, and return the decoded JSON of the response."""
        try:
            return http.decode_json(
                self.send("GET", f"{path}?{urlencode(query)}" if query else path)
            )
        except ValueError as error:
            raise ForgeError(f"GET {path}: the answer is not JSON") from error

    def fetch_items(self, path: str, **query: object) -> Iterator[Json]:
        """Yield the items of all pages of a list."""
        page = 1
        size = PAGE
        while size == PAGE:
            items = self.get(path, **query, per_page=PAGE, page=page)
            yield from items
            page = page + 1
            size = len(items)


def _make_pool(url: str) -> http.Pool:
    place = urlsplit(url)
    proxy = getproxies().get(place.scheme, "")
    if proxy and proxy_bypass(place.netloc):
        proxy = ""
    context = http.make_tls_context(common_name=True) if place.scheme == "https" else None
    return http.make_pool(
        context, proxy=f"http://{proxy}" if proxy and "://" not in proxy else proxy
    )


def _make_status_error(request: str, response: http.Response) -> ForgeError:
    # GitHub answers 403 for a rate limit as well. Only headers or the message tell it apart.
    if response.status in {403, 429}:
        after, reset = (
            response.headers.get(header, "") for header in ("Retry-After", "X-RateLimit-Reset")
        )
        if after.isdecimal():
            return RateLimitError(request, int(after))
        if response.headers.get("X-RateLimit-Remaining") == "0" and reset.isdecimal():
            return RateLimitError(request, max(int(reset) - int(time.time()), 0))
        if response.status == 429 or b"rate limit" in response.content[:1_000].lower():
            return RateLimitError(request, None)
    remedy = "Run the job again" if response.status >= 500 else "Check the token of the job"
    return _KINDS.get(response.status, ForgeError)(f"{request}: HTTP {response.status}. {remedy}")
