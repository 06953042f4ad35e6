"""Sends requests to the API of a forge. No other server sees the token."""

import json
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
Json = dict[str, Any]


class MissingError(ForgeError):
    """The forge does not have it, or hides it from this token."""


class TooLargeError(ForgeError):
    """An answer is larger than pic accepts."""


@frozen
class Client:
    """The address of an API, and the name and value of the header with its token."""

    server: str
    token: tuple[str, str] = field(repr=False)

    def send(self, method: str, path: str, body: object = None, limit: int = LARGEST) -> bytes:
        """Return the body of the answer.

        Raises:
            ForgeError: There is no answer, or it is an error, or it exceeds the limit.
        """
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(  # noqa: S310 - the address is the job's own server
            f"{self.server}/{path}", data, {"Content-Type": "application/json"}, method=method
        )
        # A download redirects to an object store, which must not see the token.
        request.add_unredirected_header(*self.token)
        try:
            with urllib.request.urlopen(request, timeout=SECONDS) as answer:  # noqa: S310
                content: bytes = answer.read(limit + 1)
        except HTTPError as error:
            error.close()
            kind = MissingError if error.code == 404 else ForgeError
            remedy = "Run the job again" if error.code >= 429 else "Check the token of the job"
            raise kind(f"{method} {path}: HTTP {error.code}. {remedy}") from error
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
