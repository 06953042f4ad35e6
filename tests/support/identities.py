"""A TLS server that answers whom it sees, proxies in front of it, and their certificates."""

import base64
import json
import select
import socket
import ssl
import subprocess
import threading
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from socketserver import StreamRequestHandler

PROXY_USER, PROXY_PASSWORD = b"me", b"p@ss:word"
_CA = "basicConstraints=critical,CA:TRUE"
_LEAF = ("basicConstraints=CA:FALSE", "subjectAltName=IP:127.0.0.1,DNS:api.test")


def make_certificates(folder: Path) -> None:
    """Write NAME.crt and NAME.key; as in old clusters, the authorities have no keyUsage."""
    (folder / "openssl.cnf").write_text("[req]\ndistinguished_name=dn\n[dn]\n")
    for name, issuer, extensions in (
        ("root", "", (_CA,)),
        ("stranger", "", (_CA,)),
        ("middle", "root", (_CA,)),
        ("server", "middle", _LEAF),
        ("alice", "root", _LEAF[:1]),
        ("bob", "root", _LEAF[:1]),
    ):
        words = "openssl req -config openssl.cnf -x509 -nodes -days 2 -newkey ec -pkeyopt"
        words += f" ec_paramgen_curve:P-256 -subj /CN={name} -keyout {name}.key -out {name}.crt"
        words += f" -CA {issuer}.crt -CAkey {issuer}.key" if issuer else ""
        words += "".join(f" -addext {it}" for it in extensions)
        subprocess.run(words.split(), cwd=folder, check=True, capture_output=True)
    chain = [(folder / f"{name}.crt").read_text() for name in ("server", "middle")]
    (folder / "chain.crt").write_text("".join(chain))


class Whoami(BaseHTTPRequestHandler):
    """Answers with the identity of a request, or with 401 if `server.rejected` has a part of it."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self) -> None:
        certificate = self.connection.getpeercert()
        seen = [f"cn={certificate['subject'][0][0][1]}"] if certificate else []
        for name, value in self.headers.items():
            if name.lower().startswith(("authorization", "impersonate-")):
                seen.append(f"{name.lower()}={value.encode('latin-1').decode()}")
        body = json.dumps(sorted(seen)).encode() + b"\n"
        self.server.seen.append(sorted(seen))
        self.send_response(401 if self.server.rejected & set(seen) else 200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_) -> None:
        pass


class Proxy(StreamRequestHandler):
    """Speaks CONNECT and SOCKS 5, asks for a login, and leads only to `server.target`."""

    rbufsize = 0

    def handle(self) -> None:
        if self._socks() if self.rfile.read(1) == b"\5" else self._connect():
            with socket.create_connection(self.server.target) as other:
                peers = {self.connection: other, other: self.connection}
                while ready := select.select(list(peers), [], [], 10)[0]:
                    if not (data := ready[0].recv(65536)):
                        return
                    peers[ready[0]].sendall(data)

    def _counted(self) -> bytes:
        return self.rfile.read(self.rfile.read(1)[0])

    def _socks(self) -> bool:
        if 2 not in self._counted():
            self.wfile.write(b"\5\xff")
            return False
        self.wfile.write(b"\5\2")
        self.rfile.read(1)
        if (self._counted(), self._counted()) != (PROXY_USER, PROXY_PASSWORD):
            self.wfile.write(b"\1\1")
            return False
        self.wfile.write(b"\1\0")
        self.rfile.read(6 if self.rfile.read(4)[3] == 1 else self.rfile.read(1)[0] + 2)
        self.wfile.write(b"\5\0\0\1" + bytes(6))
        return True

    def _connect(self) -> bool:
        head = b""
        while (line := self.rfile.readline()).strip():
            head += line
        is_known = base64.b64encode(PROXY_USER + b":" + PROXY_PASSWORD) in head
        self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n" if is_known else b"HTTP/1.1 407 No\r\n\r\n")
        return is_known


class _Server(ThreadingHTTPServer):
    def finish_request(self, request, client_address) -> None:
        # Clients that refuse the certificate are among the cases.
        with suppress(OSError):
            link = self.tls.wrap_socket(request, server_side=True) if self.tls else request
            with link:
                super().finish_request(link, client_address)


@contextmanager
def serving(handler, certificates: Path | None = None, target=None):
    """Serve on loopback; with TLS if there is a folder of certificates."""
    with _Server(("127.0.0.1", 0), handler) as server:
        server.tls, server.target, server.seen, server.rejected = None, target, [], set()
        if certificates:
            server.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            server.tls.load_cert_chain(certificates / "chain.crt", certificates / "server.key")
            server.tls.load_verify_locations(certificates / "root.crt")
            server.tls.verify_mode = ssl.CERT_OPTIONAL
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()
