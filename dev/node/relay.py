"""Lets pods reach a simulated server, which listens only on loopback.

A relay waits for a slow client as long as it takes, and so stands where a reverse proxy would.
"""

import ssl
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from urllib.parse import urlsplit

from dev.node.network import HOST

# Pangolin's dashboard answers this, and the simulation has only the Integration API.
_DASHBOARD, _HEALTHY = "/api/v1/", b'{"message": "Healthy"}'


@contextmanager
def relay(url: str, tls: ssl.SSLContext | None = None) -> Iterator[str]:
    """Pass requests on to the server at an http URL, and yield the URL for pods."""
    with _Relay(urlsplit(url).netloc, tls) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"{'https' if tls else 'http'}://{HOST}:{server.server_port}"
        finally:
            server.shutdown()


class _Relay(ThreadingHTTPServer):
    def __init__(self, upstream: str, tls: ssl.SSLContext | None) -> None:
        super().__init__((HOST, 0), _Handler)
        self.upstream = upstream
        if tls:
            self.socket = tls.wrap_socket(
                self.socket, server_side=True, do_handshake_on_connect=False
            )


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1  # sends an answer in one piece
    server: _Relay

    def handle(self) -> None:
        """Serve one connection. If either side cuts it, the other sees that."""
        with suppress(OSError):
            super().handle()

    def _pass_on(self) -> None:
        if self.path == _DASHBOARD:
            self._send(200, [("Content-Length", str(len(_HEALTHY)))], _HEALTHY)
            return
        body = self.rfile.read(int(self.headers.get("Content-Length", "0")))
        with closing(HTTPConnection(self.server.upstream)) as upstream:
            upstream.request(self.command, self.path, body or None, dict(self.headers))
            answer = upstream.getresponse()
            self._send(answer.status, answer.getheaders(), answer.read())

    def _send(self, status: int, headers: list[tuple[str, str]], body: bytes) -> None:
        self.send_response_only(status)
        for name, value in headers:
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:  # noqa: A002 - the name in the base class
        """Print nothing: the simulated servers have logs."""

    do_GET = do_POST = do_PUT = do_DELETE = do_PATCH = _pass_on  # noqa: N815
