"""Has both ends of a request through Traefik: the visitor and the backend."""

import base64
import socket
from contextlib import closing
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler
from typing import NamedTuple

from tests.traefik.routes import OPEN_PATH
from tests.traefik.surroundings import PASSWORD, USER

PATHS = (
    "/",
    "/app",
    "/admin",
    "/admin/",
    "/admin/users",
    "/admin.php",
    "/Admin",
    "/x/admin",
    "/api",
    "/api/admin",
    OPEN_PATH,
)
_CREDENTIALS = {
    "Authorization": f"Basic {base64.b64encode(f'{USER}:{PASSWORD}'.encode()).decode()}"
}


class Answer(NamedTuple):
    """What a visitor gets who logs in when asked to. `route` is None if no backend answered."""

    status: int
    route: int | None
    asked_login: bool


class Backend(BaseHTTPRequestHandler):
    """Answers with the number of its route. Its /login serves for forward authentication."""

    protocol_version = "HTTP/1.1"

    def do_GET(self):
        if self.path == "/login":
            self.send_response(200 if "Authorization" in self.headers else 401)
        else:
            self.send_response(200)
            self.send_header("X-Route", str(self.server.target))
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


def visit(host, port, tls, source):
    """Return the answer for each path of a host, as seen from a source address."""
    with closing(HTTPConnection(host)) as connection:
        # It must never look up the host itself.
        connection.auto_open = 0
        return {path: _answer(connection, path, (port, tls, source)) for path in PATHS}


def _answer(connection, path, way):
    response = _get(connection, path, {}, way)
    asked_login = response.status == 401
    if asked_login:
        response = _get(connection, path, _CREDENTIALS, way)
    route = response.getheader("X-Route")
    return Answer(response.status, int(route) if route else None, asked_login)


def _get(connection, path, headers, way):
    port, tls, source = way
    if connection.sock is None:
        connection.sock = socket.create_connection(("127.0.0.1", port), 30, (source, 0))
        if tls:
            connection.sock = tls.wrap_socket(connection.sock, server_hostname=connection.host)
    connection.request("GET", path, headers=headers)
    response = connection.getresponse()
    response.read()
    return response
