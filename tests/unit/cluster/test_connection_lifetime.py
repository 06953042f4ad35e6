"""Tests when an open connection to the API server is given up."""

from contextlib import closing, suppress
from dataclasses import replace
from http.server import BaseHTTPRequestHandler

import pytest

from pic.cluster import endpoint
from pic.cluster.connection import ApiTransport, Credentials, StatusError
from pic.cluster.endpoint import ServerAccess
from pic.core.errors import ClusterError
from tests.support.api import SHORT_TIMEOUTS
from tests.support.identities import Whoami, make_certificates, serving
from tests.support.waiting import DEADLINE, until


class EndlessWatch(BaseHTTPRequestHandler):
    """Sends one event, and notes when the client has left."""

    protocol_version = "HTTP/1.1"

    def do_GET(self):
        self.wfile.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\n{}\n\r\n")
        self.rfile.read()
        self.server.seen.append("left")


def connect(access, renewed):
    credentials = Credentials(access, lambda: renewed)
    pool = endpoint.make_connection_pool(access)
    return ApiTransport(pool, access.server, SHORT_TIMEOUTS, credentials)


def test_closing_a_stream_ends_the_watch_at_the_server():
    with serving(EndlessWatch) as server:
        access = ServerAccess(f"http://127.0.0.1:{server.server_port}")
        transport = connect(access, access)
        with transport.pool:
            stream = transport.open_stream("/watch", 10)
            events = iter(stream)
            assert (next(events), server.seen) == ({}, [])

            stream.close()

            until(lambda: server.seen, "the server sees that the client has left")


def test_a_rejected_client_certificate_gives_way_to_the_renewed_one(tmp_path):
    def with_certificate(access, user):
        certificate, key = ((tmp_path / f"{user}.{end}").read_text() for end in ("crt", "key"))
        return replace(access, certificate=certificate, key=key)

    make_certificates(tmp_path)
    with serving(Whoami, tmp_path) as server:
        authority = (tmp_path / "root.crt").read_text()
        access = ServerAccess(f"https://127.0.0.1:{server.server_port}", authority)
        transport = connect(with_certificate(access, "alice"), with_certificate(access, "bob"))
        with transport.pool:
            assert transport.get("/whoami") == ["cn=alice"]
            server.rejected.add("cn=alice")

            with suppress(StatusError):
                transport.get("/whoami")

    assert server.seen == [["cn=alice"], ["cn=alice"], ["cn=bob"]]


def test_a_stopped_stream_does_not_wait_for_its_next_line():
    with serving(EndlessWatch) as server:
        access = ServerAccess(f"http://127.0.0.1:{server.server_port}")
        transport = connect(access, access)
        with transport.pool, closing(transport.open_stream("/watch", DEADLINE)) as stream:
            events = iter(stream)
            assert next(events) == {}

            stream.stop()

            with pytest.raises(ClusterError, match="IncompleteRead"):
                next(events)
