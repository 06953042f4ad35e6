"""Sends requests to the API of a forge. No other server sees the token."""

import json
import time
import urllib.request
from collections.abc import Iterator
from dataclasses import field
from http.client import HTTPException
from typing import Any
from urllib.error import HTTPError
from urllib.parse import urlencode

from pic.core.errors import ForgeError
from pic.core.frozen import frozen

PAGE = 100
SECONDS = 30.0
LARGEST = 256 * 2**20
# How often, and for how many seconds at most, a request waits for a rate limit to end.
RETRIES, LONGEST_WAIT = 2, 60
Json = dict[str, Any]


class MissingError(ForgeError):
    """The forge does not have it, or hides it from this token."""


class DeniedError(ForgeError):
    """The forge does not allow it to this token."""


class RateLimitError(ForgeError):
    """The forge takes no requests now. `seconds` is how long, if it says so."""

    def __init__(self, request: str, seconds: int | None) -> None:
        when = "later" if seconds is None else f"in {seconds:,} seconds"
        super().__init__(f"{request}: the rate limit of the forge is reached. Run the job {when}")
        self.seconds = seconds


class TooLargeError(ForgeError):
    """An answer is larger than pic accepts."""


_KINDS: dict[int, type[ForgeError]] = {
    401: DeniedError,
    403: DeniedError,
    404: MissingError,
    410: MissingError,
}


@frozen
class Client:
    """The address of an API, and the name and value of the header with its token."""

    server: str
    token: tuple[str, str] = field(repr=False)

    def send(self, method: str, path: str, body: object = None, limit: int = LARGEST) -> bytes:
        """Return the body of the answer. A body that is not bytes is sent as JSON.

        Raises:
            ForgeError: There is no answer, or it is an error, or it exceeds the limit.
        """
        for _ in range(RETRIES):
            try:
                return self._once(method, path, body, limit)
            except RateLimitError as error:
                if error.seconds is None or error.seconds > LONGEST_WAIT:
                    raise
                time.sleep(error.seconds)
        return self._once(method, path, body, limit)

    def _once(self, method: str, path: str, body: object, limit: int) -> bytes:
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        kind = "application/octet-stream" if isinstance(body, bytes) else "application/json"
        request = urllib.request.Request(  # noqa: S310 - the address is the job's own server
            f"{self.server}/{path}", data, {"Content-Type": kind}, method=method
        )
        # A download redirects to an object store, which must not see the token.
        request.add_unredirected_header(*self.token)
        try:
            with urllib.request.urlopen(request, timeout=SECONDS) as answer:  # noqa: S310
                content: bytes = answer.read(limit + 1)
        except HTTPError as error:
            with error:
                raise _refusal(f"{method} {path}", error) from error
        except (OSError, HTTPException) as error:
            raise ForgeError(f"{method} {path}: {error}. Run the job again") from error
        if len(content) > limit:
            raise TooLargeError(f"{path} has more than {limit:,} bytes")
        return content

    def get(self, path: str, **query: object) -> Any:
        """Return an answer in JSON."""
        try:
            return json.loads(self.send("GET", f"{path}?{urlencode(query)}" if query else path))
        except ValueError as error:
            raise ForgeError(f"GET {path}: the answer is not JSON") from error

    def items(self, path: str, **query: object) -> Iterator[Json]:
        """Yield the items of all pages of a list."""
        page, size = 1, PAGE
        while size == PAGE:
            items = self.get(path, **query, per_page=PAGE, page=page)
            yield from items
            page, size = page + 1, len(items)


def _refusal(request: str, error: HTTPError) -> ForgeError:
    # GitHub answers 403 for a rate limit as well. Only headers or the message tell it apart.
    if error.code in {403, 429}:
        after, reset = (error.headers.get(it, "") for it in ("Retry-After", "X-RateLimit-Reset"))
        if after.isdecimal():
            return RateLimitError(request, int(after))
        if error.headers.get("X-RateLimit-Remaining") == "0" and reset.isdecimal():
            return RateLimitError(request, max(int(reset) - int(time.time()), 0))
        if error.code == 429 or b"rate limit" in _message(error):
            return RateLimitError(request, None)
    remedy = "Run the job again" if error.code >= 500 else "Check the token of the job"
    return _KINDS.get(error.code, ForgeError)(f"{request}: HTTP {error.code}. {remedy}")


def _message(error: HTTPError) -> bytes:
    try:
        return error.read(1_000).lower()
    except (OSError, HTTPException):
        return b""
