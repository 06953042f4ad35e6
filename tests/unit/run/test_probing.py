"""Tests what pic finds at a host over HTTPS, with a real server on 127.0.0.1."""

import socket
import ssl
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from dev.pangolin_api import tls
from dev.pangolin_api.listener import Listener
from dev.pangolin_api.messages import Answer, Request
from pic.cluster.readiness import ReadyState
from pic.cluster.status import StatusReport, StatusRow, as_json, as_text
from pic.core import http
from pic.run import probing
from pic.run.probing import Found, Kind

HOST = "web.example.com"
PAGE, HTML = f"<!DOCTYPE html>{' ' * 70_000}<title>", {"Content-Type": "text/html"}
LOGIN = "https://pangolin.example.com/auth/resource/0-1?redirect=https%3A%2F%2Fweb.example.com%2F"


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("tls")
    tls.make(folder, f"DNS:{HOST}")
    return folder


@pytest.fixture(scope="module")
def trusting(folder: Path) -> ssl.SSLContext:
    return ssl.create_default_context(cafile=str(folder / "server.crt"))


@contextmanager
def serving(
    folder: Path, handle: Callable[[Request], Answer | None]
) -> Iterator[Callable[..., probing.Ask]]:
    listener = Listener(0, handle, tls.context(folder))

    def dial(_host: str, port: int, timeout: float) -> socket.socket:
        assert port == 443
        return socket.create_connection(listener.server_address, timeout)

    def to(trusted: ssl.SSLContext, read: float = 5.0, total: float = 10.0) -> probing.Ask:
        return probing.asking(http.pool(trusted, dial=dial), http.Timeouts(5.0, read, total))

    try:
        yield to
    finally:
        listener.close()


@pytest.mark.parametrize(
    ("answer", "found"),
    [
        (Answer(200, "hello"), Found(Kind.BACKEND, "200")),
        (Answer(401, "who?"), Found(Kind.BACKEND, "401")),
        (Answer(404, "no such page"), Found(Kind.BACKEND, "404")),
        (Answer(302, "", {"Location": "/start"}), Found(Kind.BACKEND, "302")),
        (Answer(302, "", {"Location": LOGIN}), Found(Kind.LOGIN, "302")),
        (
            Answer(401, "<html>", {"WWW-Authenticate": 'Basic realm="pangolin"'}),
            Found(Kind.LOGIN, "401, basic login"),
        ),
        (Answer(401, "", {"WWW-Authenticate": 'Basic realm="app"'}), Found(Kind.BACKEND, "401")),
        (Answer(200, f"{PAGE}Shop</title>", HTML), Found(Kind.BACKEND, "200")),
        (
            Answer(200, f"{PAGE}Private Placeholder</title>", HTML),
            Found(Kind.NOTHING, "200, the placeholder of a private host"),
        ),
        (Answer(403, "Forbidden"), Found(Kind.REFUSED, "403")),
        (Answer(404, "404 page not found\n"), Found(Kind.NOTHING, "404, no route")),
        (Answer(502, "Bad Gateway"), Found(Kind.NOTHING, "502, no backend answers")),
    ],
)
def test_what_answers_is_told_apart_by_one_request(
    answer: Answer, found: Found, folder: Path, trusting: ssl.SSLContext
) -> None:
    requests: list[str] = []

    def handle(request: Request) -> Answer:
        requests.append(f"{request.method} {request.target}")
        return answer

    with serving(folder, handle) as to:
        assert to(trusting)(HOST, "/docs") == found
    assert requests == ["GET /docs"], "a redirect is not followed"


def test_a_certificate_is_verified(folder: Path, trusting: ssl.SSLContext) -> None:
    with serving(folder, lambda _: Answer(200, "hello")) as to:
        unknown = to(ssl.create_default_context())(HOST, "/")
        other = to(trusting)("other.example.com", "/")

    assert (unknown.kind, other.kind) == (Kind.NOTHING, Kind.NOTHING)
    assert unknown.detail.startswith("its certificate is not valid: self")
    assert "Hostname mismatch" in other.detail


def test_a_server_that_is_silent_or_cuts_the_connection_is_nothing(
    folder: Path, trusting: ssl.SSLContext
) -> None:
    over = threading.Event()

    def handle(request: Request) -> None:
        if request.target == "/hang":
            over.wait(20)

    with serving(folder, handle) as to:
        cut = to(trusting)(HOST, "/")
        silent = to(trusting, 0.05)(HOST, "/hang")
        over.set()

    assert cut == Found(Kind.NOTHING, "Remote end closed connection without response")
    assert silent == Found(Kind.NOTHING, "no answer within 0.05 s")


def test_a_request_as_a_whole_has_a_limit(folder: Path, trusting: ssl.SSLContext) -> None:
    over = threading.Event()

    def handle(_: Request) -> None:
        over.wait(20)

    with serving(folder, handle) as to:
        found = to(trusting, 15, 0.05)(HOST, "/")
        over.set()

    assert found == Found(Kind.NOTHING, "no complete answer within 0.05 s")


def test_a_host_that_does_not_exist_is_nothing() -> None:
    def dial(host: str, *_: object) -> socket.socket:
        raise socket.gaierror(-2, f"no address of {host}")

    assert probing.asking(http.pool(None, dial=dial))(HOST, "/") == Found(
        Kind.NOTHING, "[Errno -2] no address of web.example.com"
    )


def test_only_certificates_that_the_machine_trusts_count(folder: Path, monkeypatch) -> None:
    listener = Listener(0, lambda _: Answer(200, "hello"), tls.context(folder))
    place = f"127.0.0.1:{listener.server_address[1]}"
    try:
        unknown = probing.asking()(place, "/")
        monkeypatch.setenv("SSL_CERT_FILE", str(folder / "server.crt"))
        trusted = probing.asking()(place, "/")
    finally:
        listener.close()

    assert unknown.detail.startswith("its certificate is not valid: self")
    assert trusted.detail.startswith("its certificate is not valid: IP address mismatch")


def row(access: str, host: str = HOST, **fields: Any) -> StatusRow:
    values: dict[str, Any] = {"access": access, "path": "/", **fields}
    return StatusRow(host, "prod", host, ReadyState.READY, **values)


ANSWERS = {kind: Found(kind, "x") for kind in Kind}


@pytest.mark.parametrize(
    ("access", "kind", "message"),
    [
        ("public", Kind.BACKEND, ""),
        ("public", Kind.LOGIN, "a request over HTTPS finds login page (x)"),
        ("login", Kind.LOGIN, ""),
        (
            "login",
            Kind.BACKEND,
            "the backend answers a request without a login (x): its rules let this machine pass, or"
            " the login does not work",
        ),
        ("login", Kind.NOTHING, "a request over HTTPS finds nothing (x)"),
        ("blocked", Kind.REFUSED, ""),
        ("login", Kind.REFUSED, ""),
        ("public", Kind.REFUSED, "a request over HTTPS finds refused (x)"),
        ("off", Kind.NOTHING, ""),
        ("blocked", Kind.BACKEND, "a request over HTTPS finds backend (x)"),
        ("", Kind.BACKEND, ""),
        ("private", Kind.NOTHING, ""),
        (
            "private",
            Kind.LOGIN,
            "it is private, but a request over HTTPS finds login page (x): this machine is a client"
            " of Pangolin, or something else serves the host",
        ),
    ],
)
def test_a_host_that_answers_otherwise_than_its_object_says_is_in_error(
    access: str, kind: Kind, message: str
) -> None:
    report = probing.probed(lambda: StatusReport((row(access),)), lambda *_: ANSWERS[kind])

    [probed] = report.rows
    state = ReadyState.ERROR if message else ReadyState.READY
    assert (probed.probe, probed.readiness, probed.message) == (f"{kind} (x)", state, message)


def test_a_port_gets_no_traffic() -> None:
    ports = StatusReport((row("public", "tcp:15432"),))

    [probed] = probing.probed(lambda: ports, lambda *_: pytest.fail("it was asked")).rows

    assert (probed.probe, probed.readiness) == (probing.NO_TRAFFIC, ReadyState.READY)


def test_what_was_wrong_before_is_still_said() -> None:
    read = StatusReport((row("public", message="site home is offline"),))

    [probed] = probing.probed(lambda: read, lambda *_: ANSWERS[Kind.NOTHING]).rows

    assert probed.message == "site home is offline; a request over HTTPS finds nothing (x)"


def test_the_number_of_requests_has_a_limit() -> None:
    asked: list[str] = []

    def ask(host: str, _: str) -> Found:
        asked.append(host)
        return ANSWERS[Kind.BACKEND]

    hosts = [row("public", f"h{number:03}") for number in range(probing.MOST_HOSTS + 5)]
    pathless = row("public", "a-regex", path="")
    unreadable = StatusRow("", "prod", "broken", ReadyState.ERROR)
    elsewhere = StatusRow("x", "other", "x", ReadyState.READY, path="/")
    read = StatusReport((*hosts, pathless, unreadable, elsewhere))

    report = probing.probed(lambda: read, ask, "prod")

    assert sorted(asked) == [row.host for row in hosts[: probing.MOST_HOSTS]]
    probes = {row.host: row.probe for row in report.rows}
    assert (probes["a-regex"], probes["h100"], probes["x"], probes[""]) == (
        "not asked",
        "not asked",
        "",
        "",
    )


def test_probes_are_a_column_where_there_are_any() -> None:
    report = StatusReport((row("public", probe="backend (200)"), row("public", "b", probe="")))
    without = StatusReport((row("public"),))

    assert "PROBE" in as_text(report).splitlines()[0]
    assert "backend (200)" in as_text(report)
    assert "PROBE" not in as_text(without)
    assert as_json(report).count('"probe": "backend (200)"') == 1
    assert '"probe"' not in as_json(without)


def test_the_refusal_of_badger_is_told_from_that_of_a_backend() -> None:
    assert probing.judge(401, "", b"Unauthorized\n") == Found(Kind.REFUSED, "401")
    assert probing.judge(401, "", b'{"error": "token"}') == Found(Kind.BACKEND, "401")


def test_a_public_host_with_rules_may_refuse_this_machine() -> None:
    report = StatusReport((row("public", ruled=True),))

    assert probing.probed(lambda: report, lambda *_: ANSWERS[Kind.REFUSED]).is_ready
