"""Tests what pic says to a SOCKS 5 proxy, and what it makes of the answers."""

import socket
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urlsplit

import pytest

from pic.cluster.endpoint import _connect_through_socks

BOUND = b"\5\0\0\1" + bytes(6)
CONNECT, NAME, PORT = b"\5\1\0", b"\3\x08api.test", (6443).to_bytes(2)


def answer_once(server, answers):
    connection, _ = server.accept()
    with connection, connection.makefile("rb") as received:
        connection.sendall(answers)
        connection.shutdown(socket.SHUT_WR)
        return received.read()


def open_tunnel(answers, login="", host="api.test"):
    """Return what a proxy with these answers has received, and what is left to read of them."""
    with socket.create_server(("127.0.0.1", 0)) as server, ThreadPoolExecutor() as threads:
        received = threads.submit(answer_once, server, answers)
        proxy = urlsplit(f"socks5://{login}127.0.0.1:{server.getsockname()[1]}")
        with _connect_through_socks(proxy, host, 6443, 60) as link:
            left = link.recv(1024)
        return received.result(), left


@pytest.mark.parametrize(
    ("host", "destination"),
    [("api.test", NAME), ("192.0.2.1", b"\1\xc0\0\2\1"), ("::1", b"\4" + bytes(15) + b"\1")],
    ids=["name", "IPv4", "IPv6"],
)
def test_the_proxy_is_asked_for_the_server_and_its_reply_is_consumed(host, destination):
    # The proxy may give the address that it has bound in each of the same three forms.
    answers = b"\5\0" + b"\5\0\0" + destination + PORT + b"from the server"

    received, left = open_tunnel(answers, host=host)

    assert (received, left) == (b"\5\1\0" + CONNECT + destination + PORT, b"from the server")


def test_the_login_in_the_url_is_sent_decoded():
    received, _ = open_tunnel(b"\5\2" + b"\1\0" + BOUND, "me:p%40ss@")

    assert received == b"\5\2\0\2" + b"\1\2me\4p@ss" + CONNECT + NAME + PORT


@pytest.mark.parametrize(
    ("answers", "login"),
    [
        (b"\5\xff" + BOUND, ""),
        (b"\5\2" + b"\1\1" + BOUND, "me:wrong@"),
        (b"\5\0" + b"\5\5\0\1" + bytes(6), ""),
        (b"\5\0", ""),
    ],
    ids=["no login", "wrong login", "server unreachable", "closed early"],
)
def test_a_proxy_that_opens_no_tunnel_is_an_error(answers, login):
    with pytest.raises(OSError, match="SOCKS"):
        open_tunnel(answers, login)
