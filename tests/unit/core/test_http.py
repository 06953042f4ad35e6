"""Each client of the transport against servers on 127.0.0.1 that answer badly."""

import select
import socket
import ssl
import threading
from contextlib import contextmanager, suppress
from dataclasses import replace
from http.server import BaseHTTPRequestHandler
from urllib.parse import urlsplit

import pytest

from dev.pangolin_api import tls
from pic.cluster import connection as cluster
from pic.cluster import endpoint
from pic.core import http
from pic.core.errors import ClusterError, ForgeError, PangolinError, PiholeError
from pic.forge import http as forge
from pic.run import https_probe
from pic.targets.pangolin_api.client import connection as pangolin
from pic.targets.pihole.client import http as pihole
from tests.support.http_server import StandInServer
from tests.support.pihole_fakes import answer
from tests.support.waiting import until
from tests.support.wording import says

OK, BUSY = answer(200, {"a": 1}), answer(503, {})
HUGE = b"HTTP/1.1 200 X\r\nContent-Length: %d\r\n\r\n" % 2**40 + b"x" * 100
SLOW_HEAD, SLOW_BODY = b"HTTP/1.1 200 X\r\nX-Slow: ...", b"HTTP/1.1 200 X\r\n\r\n..."
PATIENT = http.Timeouts(read=20.0, total=20.0, backoff=0.0)
LATE = "0.2"


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.seen.append((self.path, self.headers))
        raw = self.server.answers.pop(0)
        with suppress(OSError):
            self.wfile.write(raw)
            while raw.endswith(b"...") and not self.server.over.wait(0.01):
                self.wfile.write(b".")

    do_POST = do_GET  # noqa: N815 - the name that the server calls


@contextmanager
def serving(*answers, context=None):
    """Give one answer on each connection. One that ends with dots goes on, dot by dot."""
    with StandInServer(("127.0.0.1", 0), Handler) as server:
        server.answers, server.seen, server.over = list(answers), [], threading.Event()
        server.url = f"http{'s' if context else ''}://127.0.0.1:{server.server_port}"
        if context:
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        try:
            yield server
        finally:
            server.over.set()
            server.shutdown()


def transport(url, timeouts=PATIENT):
    access = endpoint.ServerAccess(url, authorization="Bearer secret")
    credentials = cluster.Credentials(access, lambda: access)
    return cluster.ApiTransport(endpoint.make_connection_pool(access), url, timeouts, credentials)


def ask_cluster(url, timeouts):
    return transport(url, timeouts).get("/x")


def ask_pangolin(url, timeouts):
    waits = pangolin.PangolinTimeouts(total=timeouts.total, backoff=0.0)
    return pangolin.open_connection(url, "a.b", waits).send("GET", "/x")


def ask_pihole(url, timeouts):
    return pihole.PiholeClient(url, timeouts=pihole.HttpTimeouts(total=timeouts.total)).send(
        "GET", "/x"
    )


def ask_forge(url, timeouts):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(forge, "TIMEOUTS", timeouts)
        return forge.ForgeClient(url, ("Token", "secret")).get("x")


def ask_probe(url, timeouts):
    return https_probe.make_prober(
        http.make_pool(http.make_tls_context(verify=False), quiet=True), timeouts
    )(urlsplit(url).netloc, "/x")


CLIENTS = (ask_cluster, ask_pangolin, ask_pihole, ask_forge, ask_probe)
# The answers, and a fact in the result of each client. A probe reads only the start of a body.
CASES = {
    "trickling head": ([SLOW_HEAD], [LATE] * 5),
    "trickling body": ([SLOW_BODY], [*[LATE] * 4, "200"]),
    "oversized": ([HUGE], ["4,718,592,000", "268,435,456", "pic:piholeUrl", "268,435,456", "200"]),
    "deeply nested": (
        [answer(200, b"[" * 100_000)],
        ["JSON", "body=None, text='[[[", "data={}, text='[[[", "JSON", "200"],
    ),
    "one 503": ([BUSY, OK], ["{'a': 1}", "body={'a': 1}", "status=503", "{'a': 1}", "503"]),
}


@pytest.fixture(scope="module")
def secured(tmp_path_factory) -> ssl.SSLContext:
    folder = tmp_path_factory.mktemp("tls")
    tls.make(folder, "DNS:web.example.com")
    return tls.context(folder)


@pytest.fixture(autouse=True)
def no_proxy(monkeypatch):
    monkeypatch.setenv("no_proxy", "*")


@pytest.mark.parametrize("ask", CLIENTS)
@pytest.mark.parametrize("case", CASES)
def test_each_client_on_a_bad_answer(case, ask, secured) -> None:
    answers, results = CASES[case]
    timeouts = replace(PATIENT, total=0.2) if "trickling" in case else PATIENT
    with serving(*answers, context=secured if ask is ask_probe else None) as server:
        try:
            result = ask(server.url, timeouts)
        except (ClusterError, PangolinError, PiholeError, ForgeError) as error:
            result = error

    assert results[CLIENTS.index(ask)] in str(result)
    if isinstance(result, Exception) or ask is ask_probe:
        assert says(str(result))
    assert len(server.seen) == (1 if ask in (ask_pihole, ask_probe) else len(answers))


@pytest.mark.parametrize(
    "raw",
    [
        b"HTTP/1.1 200 X\r\n\r\n%s",
        b"HTTP/1.1 200 X\r\nTransfer-Encoding: chunked\r\n\r\n5\r\n%s\r\n0\r\n\r\n",
    ],
)
def test_the_size_limit_is_exact_without_a_length(raw) -> None:
    with serving(raw % b"12345", raw % b"12345") as server:
        client = forge.ForgeClient(server.url, ("Token", "secret"))
        assert client.send("GET", "x", limit=5) == b"12345"
        with pytest.raises(forge.ResponseTooLargeError):
            client.send("GET", "x", limit=4)


@pytest.mark.parametrize("raw", [SLOW_HEAD, SLOW_BODY, b"HTTP/1.1 503 X\r\n\r\n...", HUGE])
def test_an_answer_beyond_a_limit_gives_its_connection_back(raw) -> None:
    pool = http.make_pool(None, maxsize=1, block=True)
    policy = http.Policy(replace(PATIENT, total=0.2), 1000, ("GET",))
    with serving(raw) as server, pytest.raises(http.LimitError):
        http.send(pool, policy, http.Request("GET", server.url, {}))

    assert pool.connection_from_url(server.url).pool.qsize() == 1


def test_a_late_answer_closes_its_connection_although_the_caller_keeps_the_error():
    policy = http.Policy(replace(PATIENT, total=1e-9), 1000, ("GET",))
    with socket.create_server(("127.0.0.1", 0)) as listener:
        request = http.Request("GET", f"http://127.0.0.1:{listener.getsockname()[1]}", {})
        # The traceback holds the reader of the socket, so no garbage collection closes it.
        with pytest.raises(http.TooLateError) as _kept:
            http.send(http.make_pool(None), policy, request)

        with listener.accept()[0] as link:
            waiting = select.poll()
            waiting.register(link, select.POLLIN)
            until(lambda: waiting.poll(0) and not link.recv(4096), "the client closes")


@pytest.mark.parametrize("first", [BUSY, OK[:-1], b""], ids=["503", "cut", "closed"])
def test_a_forge_repeats_a_read_and_no_write(first) -> None:
    with serving(first, OK, first) as server:
        assert ask_forge(server.url, PATIENT) == {"a": 1}
        with pytest.raises(ForgeError) as raised:
            forge.ForgeClient(server.url, ("Token", "secret")).send("POST", "x", {})
        assert says(raised.value)

    assert len(server.seen) == 3


def test_only_a_forge_follows_a_redirect_to_another_host_and_leaves_its_token() -> None:
    with serving(OK) as other, serving(*[answer(302, None, f"Location: {other.url}")] * 5) as first:
        for ask in (
            ask_cluster,
            ask_pangolin,
            ask_pihole,
            lambda *it: transport(*it).open_stream("", 9),
        ):
            with pytest.raises((ClusterError, PangolinError, PiholeError)) as raised:
                ask(first.url, PATIENT)
            assert says(raised.value, other.url)
        assert ask_forge(first.url, PATIENT) == {"a": 1}

    assert [headers["Token"] for _, headers in (first.seen[-1], *other.seen)] == ["secret", None]


def test_the_cluster_follows_a_redirect_on_its_own_server() -> None:
    with serving(answer(301, None, "Location: /y"), OK) as server:
        assert ask_cluster(server.url, PATIENT) == {"a": 1}

    assert [path for path, _ in server.seen] == ["/x", "/y"]


def test_a_forge_uses_the_proxy_of_the_environment_and_pihole_does_not(monkeypatch) -> None:
    with serving(OK) as proxy, serving(OK) as server:
        monkeypatch.setenv("http_proxy", proxy.url.replace("http://", "me:p%40@"))
        monkeypatch.setenv("no_proxy", "")
        ask_forge(server.url, PATIENT)
        ask_pihole(server.url, PATIENT)

    [(path, headers)] = proxy.seen
    assert (path, headers["Proxy-Authorization"]) == (f"{server.url}/x", "Basic bWU6cEA=")
    assert len(server.seen) == 1


def test_a_malformed_token_of_a_forge_is_not_quoted() -> None:
    with serving() as server, pytest.raises(ForgeError) as raised:
        forge.ForgeClient(server.url, ("Token", "secret\n")).get("x")
    assert says(raised.value, "GET x")
    assert "secret" not in str(raised.value)


def test_a_watch_has_no_deadline() -> None:
    with serving(b"HTTP/1.1 200 X\r\n\r\n1\n") as server:
        assert list(transport(server.url, replace(PATIENT, total=1e-9)).open_stream("/x", 20)) == [
            1
        ]


def test_pihole_gets_a_new_connection_although_it_would_keep_one() -> None:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        client = pihole.PiholeClient(f"http://127.0.0.1:{listener.getsockname()[1]}")
        threading.Thread(target=client.send, args=("GET", "/x")).start()
        with listener.accept()[0] as link, link.makefile("rb") as request:
            link.settimeout(20)
            link.sendall(OK)
            # This returns only when the client has closed the connection.
            assert request.read().startswith(b"GET /x ")
