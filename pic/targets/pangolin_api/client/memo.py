"""Caches the responses of Pangolin, so that a reading of many hosts asks nothing twice."""

import re
from collections.abc import Callable
from threading import Lock
from typing import Any

from pic.core.errors import PangolinError
from pic.targets.pangolin_api.client import responses
from pic.targets.pangolin_api.client.connection import ApiResponse
from pic.targets.pangolin_api.client.errors import NoRouteError, RejectedError


class Memo:
    """The results of requests, by their paths or other names. Threads may share it.

    Args:
        lasting: The errors that count as a result, so that the request is not sent again.
    """

    def __init__(
        self, lasting: tuple[type[PangolinError], ...] = (RejectedError, NoRouteError)
    ) -> None:
        self._lasting = lasting
        self._lock = Lock()
        self._results: dict[str, Any] = {}

    def read_once[T](self, path: str, read: Callable[[], T]) -> T:
        """Return the result of the first `read` of a path, or raise its lasting error again."""
        with self._lock:
            if path not in self._results:
                try:
                    self._results[path] = read()
                except self._lasting as error:
                    self._results[path] = error
            result: T = self._results[path]
        if isinstance(result, Exception):
            raise result.with_traceback(None)
        return result


class Refusals:
    """The routes that the key may not use, or that Pangolin lacks. Threads may share it."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._refusal_by_route: dict[str, ApiResponse | None] = {}
        self._connection_error: PangolinError | None = None

    def send_unless_refused(self, path: str, send: Callable[[], ApiResponse]) -> ApiResponse:
        """Send a request, or return the refusal that the first request for its route got.

        A route is a path without its ids. If the key may not read `/resource/1/rules`, then
        `/resource/2/rules` gets the same response without a request.
        """
        route = re.sub(r"/\d+", "/ID", path)
        # The other threads wait for the first response, which may spare them their requests.
        with self._lock:
            # The reading has failed. Otherwise each thread in turn would wait for its time-out.
            if self._connection_error:
                raise self._connection_error
            if route not in self._refusal_by_route:
                try:
                    response = send()
                except PangolinError as error:
                    self._connection_error = error
                    raise
                self._refusal_by_route[route] = (
                    response if responses.refuses_route(response) else None
                )
                return response
        return self._refusal_by_route[route] or send()
