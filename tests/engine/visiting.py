"""Backends on this machine, and visitors who reach them through the proxy of a real Pangolin."""

import base64
import http.client
import json
import os
import socket
import socketserver
import ssl
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import closing, contextmanager
from dataclasses import dataclass, replace
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from threading import Event, Thread
from typing import Any
from urllib.parse import urlsplit

from dev.pangolin_api import tls
from pic.core.http import Pool, make_pool
from tests.support.http_server import StandInServer

PROXY, PROXY_CA = "PANGOLIN_TEST_PROXY", "PANGOLIN_TEST_PROXY_CA"
BACKEND_TLS = "PANGOLIN_TEST_BACKEND_TLS"
LOGIN, REFUSED, NO_ROUTE = "login", "refused", "no route"
FREE_PORT = ("127.0.0.1", 0)
# In this header of its answer, a backend returns those of the request, as JSON.
RECEIVED = "X-Received"
# The only Host header that the backend `named` serves, and the only TLS server name of `sni`.
OWN_NAME = "inner.example.com"
_BROWSER = {"User-Agent": "Mozilla/5.0", "Accept": "text/html"}


class _Echo(BaseHTTPRequestHandler):
    """Answers with the name of its backend, and with what has arrived."""

    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        seen = [self.server.name, self.path]  # type: ignore[attr-defined]
        if self.headers["Host"].startswith("inner."):
            seen.append(self.headers["Host"])
        body = " ".join([*seen, *filter(None, [self.headers["X-Stage"]])]).encode()
        # A Gateway has routes for names, and none for its own address.
        is_lost = seen[0] == "gateway" and self.headers["Host"].startswith(("localhost", "127."))
        is_lost |= seen[0] == "named" and self.headers["Host"] != OWN_NAME
        is_lost |= seen == ["redirecting", "/lost"]
        if seen == ["redirecting", "/moved"]:
            self.send_response(302)
            self.send_header("Location", "/lost")
        else:
            self.send_response(404 if is_lost else 200)
        self.send_header(RECEIVED, json.dumps(self.headers.items()))
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: Any) -> None:
        pass


class _H2c(socketserver.StreamRequestHandler):
    """Speaks HTTP/2 without TLS and nothing else, as a server of gRPC does."""

    def handle(self) -> None:
        if self.rfile.read(24) != b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n":
            return
        headers, settings, data, end_headers = 1, 4, 0, 4
        self._send(settings, 0, bytes(4))
        while len(head := self.rfile.read(9)) == 9:
            self.rfile.read(int.from_bytes(head[:3]))
            if head[3] == settings and not head[4]:
                self._send(settings, 1, bytes(4))
            elif head[3] == headers:
                self._send(headers, end_headers, head[5:], b"\x88")  # status 200
                self._send(data, 1, head[5:], b"h2c")

    def _send(self, kind: int, flags: int, stream: bytes, body: bytes = b"") -> None:
        self.wfile.write(len(body).to_bytes(3) + bytes([kind, flags]) + stream + body)


def _refuse_other_names(_socket: object, name: str | None, _context: object) -> int | None:
    return None if name == OWN_NAME else ssl.ALERT_DESCRIPTION_UNRECOGNIZED_NAME


@contextmanager
def backend(name: str, folder: Path, address: tuple[str, int] = FREE_PORT) -> Iterator[int]:
    """Serve at an address; `tls`, `h2c` and `gateway` act as they are called, and 443 has TLS."""
    with StandInServer(address, _H2c if name == "h2c" else _Echo) as server:
        server.name = name  # type: ignore[attr-defined]
        if name in ("tls", "sni") or server.server_port == 443:
            if trusted := os.environ.get(BACKEND_TLS):
                folder = Path(trusted)
            else:
                tls.make(folder)
            context = tls.context(folder)
            if name == "sni":
                context.sni_callback = _refuse_other_names
            server.socket = context.wrap_socket(server.socket, server_side=True)
        Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server.server_port
        finally:
            server.shutdown()


class _TcpEcho(socketserver.BaseRequestHandler):
    def handle(self) -> None:
        self.request.sendall(self.request.recv(99))


class _UdpEcho(socketserver.BaseRequestHandler):
    def handle(self) -> None:
        self.request[1].sendto(self.request[0], self.client_address)


@contextmanager
def echoing(protocol: str, address: tuple[str, int] = FREE_PORT) -> Iterator[int]:
    """Send back what arrives at a port of `tcp` or `udp`."""
    kinds = {"tcp": (socketserver.TCPServer, _TcpEcho), "udp": (socketserver.UDPServer, _UdpEcho)}
    kind, handler = kinds[protocol]
    with kind(address, handler) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server.server_address[1]
        finally:
            server.shutdown()


@dataclass(frozen=True)
class Proxy:
    """The HTTPS port of Pangolin's Traefik, which is asked whatever DNS says of a host."""

    address: tuple[str, int]
    context: ssl.SSLContext
    patience: float = 10
    source: str = ""

    @classmethod
    def of(cls, environment: Mapping[str, str] = os.environ, name: str = PROXY) -> Proxy:
        host, _, port = environment[name].rpartition(":")
        return cls((host, int(port)), ssl.create_default_context(cafile=environment.get(PROXY_CA)))

    def pool(self) -> Pool:
        return make_pool(self.context, dial=lambda *_: socket.create_connection(self.address, 10))

    def connect(self, host: str) -> http.client.HTTPConnection:
        def through_proxy(*_: object) -> socket.socket:
            return socket.create_connection(self.address, self.patience, (self.source, 0))

        connection = http.client.HTTPSConnection(host, context=self.context)
        connection._create_connection = through_proxy  # type: ignore[attr-defined]  # noqa: SLF001
        return connection

    def get(
        self, host: str, path: str, cookie: str = "", basic: str = ""
    ) -> tuple[http.client.HTTPResponse, str]:
        login = (
            {"Authorization": f"Basic {base64.b64encode(basic.encode()).decode()}"} if basic else {}
        )
        with closing(self.connect(host)) as connection:
            connection.request("GET", path, headers={**_BROWSER, "Cookie": cookie, **login})
            response = connection.getresponse()
            return response, response.read().decode()

    def visit(self, host: str, path: str = "/", cookie: str = "", basic: str = "") -> str:
        """Return what the backend has answered, or what stopped the visitor."""
        return outcome(*self.get(host, path, cookie, basic))

    def session(self, host: str, token: str) -> str:
        """Return the cookie that a browser gets for the token of a login."""
        return _cookie(self.get(host, f"/?resource_session_request_param={token}")[0])

    def echoes(self, port: str) -> bool:
        """Say whether a port such as `udp:53` sends back what it gets."""
        protocol, _, number = port.partition(":")
        kind = socket.SOCK_STREAM if protocol == "tcp" else socket.SOCK_DGRAM
        with socket.socket(type=kind) as visitor:
            visitor.settimeout(1)
            try:
                visitor.connect((self.address[0], int(number)))
                visitor.send(b"hello")
                return visitor.recv(99) == b"hello"
            except OSError:
                return False

    @contextmanager
    def visited(self, host: str, pause: float = 0.2) -> Iterator[list[str]]:
        """Visit a host again and again, and collect the answers."""
        answers: list[str] = []
        done = Event()

        def visit() -> None:
            while not done.wait(pause):
                # Pangolin 1.29 sends one address to the login 60 times, and then refuses it.
                visitor = replace(self, source=f"127.0.2.{len(answers) % 250 + 1}")
                try:
                    answers.append(visitor.visit(host))
                except OSError as error:
                    answers.append(type(error).__name__)

        thread = Thread(target=visit)
        thread.start()
        try:
            yield answers
        finally:
            done.set()
            thread.join()


@dataclass(frozen=True)
class Member:
    """A user of the organisation, who signs in as a browser would."""

    email: str
    password: str
    dashboard: str
    internal: str

    @classmethod
    def of(cls, environment: Mapping[str, str] = os.environ) -> Member | None:
        names = ("USER", "PASSWORD", "DASHBOARD", "INTERNAL")
        values = [environment.get(f"PANGOLIN_TEST_{name}", "") for name in names]
        return cls(*values) if all(values) else None

    def __repr__(self) -> str:
        return self.email

    def visit(self, proxy: Proxy, host: str, resource: int) -> str:
        """Sign in afresh, and return what the host answers then."""
        login = {"email": self.email, "password": self.password}
        session, _ = _ask(self.dashboard, "/auth/login", login)
        _, data = _ask(self.internal, f"/resource/{resource}/get-exchange-token", {}, session)
        if not data:
            return REFUSED
        return proxy.visit(host, cookie=proxy.session(host, data["requestToken"]))

    def post(self, path: str, body: object) -> None:
        """Change something in the dashboard."""
        login = {"email": self.email, "password": self.password}
        session, _ = _ask(self.dashboard, "/auth/login", login)
        assert _ask(self.dashboard, path, body, session)[1], f"the dashboard refuses {path}"

    @contextmanager
    def connected(self, olm: str, org: str, folder: Path) -> Iterator[None]:
        """Run Pangolin's client as a device of this user."""
        login = {"email": self.email, "password": self.password}
        session, _ = _ask(self.dashboard, "/auth/login", login)
        _, user = _ask(self.dashboard, "/user", None, session, "GET")
        devices = f"/user/{user['userId']}/olm"
        _, device = _ask(self.dashboard, devices, {"name": "test"}, session, "PUT")
        options = (f"--endpoint={self.dashboard}", f"--org={org}", f"--socket-path={folder}/olm")
        # The machine keeps its DNS, and the client asks no other server.
        dns = ("--override-dns=false", "--dns=127.0.0.1", "--upstream-dns=127.0.0.1:53")
        environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(folder),
            "CONFIG_FILE": str(folder / "olm.json"),
            "OLM_ID": device["olmId"],
            "OLM_SECRET": device["secret"],
            "USER_TOKEN": session.partition("=")[2],
        }
        with (
            (folder / "olm.log").open("w") as log,
            subprocess.Popen([olm, *options, *dns], env=environment, stdout=log, stderr=log) as it,
        ):
            try:
                yield
            finally:
                it.terminate()
                _ask(self.dashboard, f"{devices}/{device['olmId']}/archive", {}, session)


def outcome(response: http.client.HTTPResponse, body: str) -> str:
    """Return the body of a backend's answer, or what stopped the visitor."""
    if "/auth/resource/" in (response.getheader("Location") or ""):
        return LOGIN
    stopped = {401: REFUSED, 403: REFUSED, 404: NO_ROUTE}
    return body if response.status == 200 else stopped.get(response.status, f"{response.status}")


def unlocked(dashboard: str, resource: int, lock: str, value: str) -> str:
    """Enter a `password` or a `pincode` as the login page does; return a token, if it is right."""
    _, data = _ask(dashboard, f"/auth/resource/{resource}/{lock}", {lock: value})
    return data["session"] if data else ""


def _ask(
    url: str, path: str, body: object, cookie: str = "", method: str = "POST"
) -> tuple[str, Any]:
    place = urlsplit(url)
    kind = http.client.HTTPSConnection if place.scheme == "https" else http.client.HTTPConnection
    headers = {"Content-Type": "application/json", "X-CSRF-Token": "x-csrf-protection"}
    with closing(kind(place.netloc, timeout=30)) as connection:
        content = None if body is None else json.dumps(body)
        connection.request(method, f"/api/v1{path}", content, {**headers, "Cookie": cookie})
        response = connection.getresponse()
        return _cookie(response), json.load(response)["data"]


def _cookie(response: http.client.HTTPResponse) -> str:
    return (response.getheader("Set-Cookie") or "").partition(";")[0]
