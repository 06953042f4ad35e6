"""The HTTP server on which the stand-ins of the tests run."""

import sys
from http.server import ThreadingHTTPServer


class StandInServer(ThreadingHTTPServer):
    """A server to which a client that hangs up is no error.

    The standard server prints a traceback for it. That can happen after the test has ended, and
    then fails the next test, because the captured output is closed.
    """

    def handle_error(self, request, client_address):
        if not isinstance(sys.exception(), ConnectionError):
            super().handle_error(request, client_address)
