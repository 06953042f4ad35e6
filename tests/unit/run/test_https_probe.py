"""Tests what pic finds at a host over HTTPS, with a real server on 127.0.0.1."""

import re
import socket
import ssl
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from dev.pangolin_api import tls
from dev.pangolin_api.listener import Listener
from dev.pangolin_api.messages import Answer, Request
from pic.cluster.readiness import ReadyState
from pic.cluster.status import StatusReport, StatusRow, as_json, format_report
from pic.core import http
from pic.model.problems import HostProblem, Link
from pic.run import https_probe
from pic.run.https_probe import ProbeOutcome, ProbeResult
from tests.support.wording import says

HOST = "web.example.com"
PAGE, HTML = f"<!DOCTYPE html>{' ' * 70_000}<title>", {"Content-Type": "text/html"}
NO_PAGE = "The server can not find the requested page"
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
) -> Iterator[Callable[..., https_probe.Ask]]:
    listener = Listener(0, handle, tls.context(folder))

    def dial(_host: str, port: int, timeout: float) -> socket.socket:
        assert port == 443
        return socket.create_connection(listener.server_address, timeout)

    def to(trusted: ssl.SSLContext, read: float = 5.0, total: float = 10.0) -> https_probe.Ask:
        return https_probe.make_prober(
            http.make_pool(trusted, dial=dial), http.Timeouts(5.0, read, total)
        )

    try:
        yield to
    finally:
        listener.close()


@pytest.mark.parametrize(
    ("answer", "kind"),
    [
        (Answer(200, "hello"), ProbeOutcome.BACKEND),
        (Answer(401, "who?"), ProbeOutcome.BACKEND),
        (Answer(404, "no such page"), ProbeOutcome.BACKEND),
        (Answer(302, "", {"Location": "/start"}), ProbeOutcome.BACKEND),
        (Answer(302, "", {"Location": LOGIN}), ProbeOutcome.LOGIN),
        (Answer(401, "<html>", {"WWW-Authenticate": 'Basic realm="pangolin"'}), ProbeOutcome.LOGIN),
        (Answer(401, "", {"WWW-Authenticate": 'Basic realm="app"'}), ProbeOutcome.BACKEND),
        (Answer(200, f"{PAGE}Shop</title>", HTML), ProbeOutcome.BACKEND),
        (Answer(200, f"{PAGE}Private Placeholder</title>", HTML), ProbeOutcome.NOTHING),
        (Answer(403, "Forbidden"), ProbeOutcome.REFUSED),
        (Answer(404, "404 page not found\n"), ProbeOutcome.NOTHING),
        (Answer(502, "Bad Gateway"), ProbeOutcome.NOTHING),
        (Answer(404, f'{PAGE}404</title><meta content="{NO_PAGE}">', HTML), ProbeOutcome.NOTHING),
        (Answer(404, f"404 Not Found\n{NO_PAGE}\n"), ProbeOutcome.NOTHING),
        (Answer(404, f"{PAGE}404</title><p data-l10n>{NO_PAGE}</p>", HTML), ProbeOutcome.BACKEND),
        (Answer(200, f"{PAGE}{NO_PAGE}</title>", HTML), ProbeOutcome.BACKEND),
    ],
    ids=lambda it: it.name if isinstance(it, ProbeOutcome) else None,
)
def test_what_answers_is_told_apart_by_one_request(
    answer: Answer, kind: ProbeOutcome, folder: Path, trusting: ssl.SSLContext
) -> None:
    requests: list[str] = []

    def handle(request: Request) -> Answer:
        requests.append(f"{request.method} {request.target}")
        return answer

    with serving(folder, handle) as to:
        found = to(trusting)(HOST, "/docs")
    assert found.kind is kind
    assert says(found.detail, answer.status)
    assert requests == ["GET /docs"], "a redirect is not followed"


def test_a_certificate_is_verified(folder: Path, trusting: ssl.SSLContext) -> None:
    with serving(folder, lambda _: Answer(200, "hello")) as to:
        unknown = to(ssl.create_default_context())(HOST, "/")
        other = to(trusting)("other.example.com", "/")

    assert (unknown.kind, other.kind) == (ProbeOutcome.NOTHING, ProbeOutcome.NOTHING)
    assert says(unknown.detail, "self", varying={r"self.signed.*": "<openssl>"})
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

    assert cut == ProbeResult(ProbeOutcome.NOTHING, "Remote end closed connection without response")
    assert silent.kind is ProbeOutcome.NOTHING
    assert says(silent.detail, "0.05")


def test_a_request_as_a_whole_has_a_limit(folder: Path, trusting: ssl.SSLContext) -> None:
    over = threading.Event()

    def handle(_: Request) -> None:
        over.wait(20)

    with serving(folder, handle) as to:
        found = to(trusting, 15, 0.05)(HOST, "/")
        over.set()

    assert found.kind is ProbeOutcome.NOTHING
    assert says(found.detail, "0.05")


def test_a_host_that_does_not_exist_is_nothing() -> None:
    def dial(host: str, *_: object) -> socket.socket:
        raise socket.gaierror(-2, f"no address of {host}")

    assert https_probe.make_prober(http.make_pool(None, dial=dial))(HOST, "/") == ProbeResult(
        ProbeOutcome.NOTHING, "[Errno -2] no address of web.example.com"
    )


def test_only_certificates_that_the_machine_trusts_count(folder: Path, monkeypatch) -> None:
    listener = Listener(0, lambda _: Answer(200, "hello"), tls.context(folder))
    place = f"127.0.0.1:{listener.server_address[1]}"
    try:
        unknown = https_probe.make_prober()(place, "/")
        monkeypatch.setenv("SSL_CERT_FILE", str(folder / "server.crt"))
        trusted = https_probe.make_prober()(place, "/")
    finally:
        listener.close()

    assert re.search("self.signed", unknown.detail)
    assert "IP address mismatch" in trusted.detail


def row(access: str, host: str = HOST, **fields: Any) -> StatusRow:
    values: dict[str, Any] = {"access": access, "path": "/", **fields}
    return StatusRow(host, "prod", host, readiness=ReadyState.READY, **values)


ANSWERS = {kind: ProbeResult(kind, "x") for kind in ProbeOutcome}


@pytest.mark.parametrize(
    ("access", "kind", "state"),
    [
        ("public", ProbeOutcome.BACKEND, ReadyState.READY),
        ("public", ProbeOutcome.LOGIN, ReadyState.ERROR),
        ("login", ProbeOutcome.LOGIN, ReadyState.READY),
        ("login", ProbeOutcome.BACKEND, ReadyState.ERROR),
        ("login", ProbeOutcome.NOTHING, ReadyState.ERROR),
        ("blocked", ProbeOutcome.REFUSED, ReadyState.READY),
        ("login", ProbeOutcome.REFUSED, ReadyState.READY),
        ("public", ProbeOutcome.REFUSED, ReadyState.ERROR),
        ("off", ProbeOutcome.NOTHING, ReadyState.READY),
        ("blocked", ProbeOutcome.BACKEND, ReadyState.ERROR),
        ("", ProbeOutcome.BACKEND, ReadyState.READY),
        ("private", ProbeOutcome.NOTHING, ReadyState.READY),
        ("private", ProbeOutcome.LOGIN, ReadyState.ERROR),
    ],
    ids=lambda it: getattr(it, "name", None),
)
def test_a_host_that_answers_otherwise_than_its_object_says_is_in_error(
    access: str, kind: ProbeOutcome, state: ReadyState
) -> None:
    report = https_probe.read_and_probe(
        lambda: StatusReport((row(access),)), lambda *_: ANSWERS[kind]
    )

    [probed] = report.rows
    assert (probed.readiness, bool(probed.message)) == (state, state is ReadyState.ERROR)
    assert says([probed.probe, probed.message], kind, "(x)")


def test_a_port_gets_no_traffic() -> None:
    ports = StatusReport((row("public", "tcp:15432"),))

    [probed] = https_probe.read_and_probe(
        lambda: ports, lambda *_: pytest.fail("it was asked")
    ).rows

    assert (probed.probe, probed.readiness) == (https_probe.NO_TRAFFIC, ReadyState.READY)


def test_what_was_wrong_before_is_still_said() -> None:
    read = StatusReport(
        (
            row("public").with_problems(
                HostProblem(Link.SITE, ReadyState.ERROR, "site home is offline")
            ),
        )
    )

    [probed] = https_probe.read_and_probe(
        lambda: read, lambda *_: ANSWERS[ProbeOutcome.NOTHING]
    ).rows

    assert says(probed.message, "site home is offline", ProbeOutcome.NOTHING, "(x)")


def test_the_number_of_requests_has_a_limit() -> None:
    asked: list[str] = []

    def ask(host: str, _: str) -> ProbeResult:
        asked.append(host)
        return ANSWERS[ProbeOutcome.BACKEND]

    hosts = [row("public", f"h{number:03}") for number in range(https_probe.MOST_HOSTS + 5)]
    pathless = row("public", "a-regex", path="")
    unreadable = StatusRow("", "prod", "broken", readiness=ReadyState.ERROR)
    elsewhere = StatusRow("x", "other", "x", readiness=ReadyState.READY, path="/")
    read = StatusReport((*hosts, pathless, unreadable, elsewhere))

    report = https_probe.read_and_probe(lambda: read, ask, "prod")

    assert sorted(asked) == [row.host for row in hosts[: https_probe.MOST_HOSTS]]
    probes = {row.host: row.probe for row in report.rows}
    assert (probes["a-regex"], probes["h100"], probes["x"], probes[""]) == (
        https_probe.NOT_ASKED,
        https_probe.NOT_ASKED,
        "",
        "",
    )


def test_probes_are_a_column_where_there_are_any() -> None:
    report = StatusReport((row("public", probe="backend (200)"), row("public", "b", probe="")))
    without = StatusReport((row("public"),))

    assert says(format_report(report), "backend (200)")
    assert says(format_report(without))
    assert as_json(report).count('"probe": "backend (200)"') == 1
    assert '"probe"' not in as_json(without)


def test_the_refusal_of_badger_is_told_from_that_of_a_backend() -> None:
    assert https_probe.classify_response(401, "", b"Unauthorized\n") == ProbeResult(
        ProbeOutcome.REFUSED, "401"
    )
    assert https_probe.classify_response(401, "", b'{"error": "token"}') == ProbeResult(
        ProbeOutcome.BACKEND, "401"
    )


@pytest.mark.parametrize("has_login", [True, False])
def test_a_host_that_is_public_by_a_rule_may_still_ask_for_its_login(has_login) -> None:
    report = StatusReport((row("public", ruled=True, has_login=has_login),))

    probed = https_probe.read_and_probe(lambda: report, lambda *_: ANSWERS[ProbeOutcome.LOGIN])

    assert probed.is_ready == has_login


def test_a_public_host_with_rules_may_refuse_this_machine() -> None:
    report = StatusReport((row("public", ruled=True),))

    assert https_probe.read_and_probe(
        lambda: report, lambda *_: ANSWERS[ProbeOutcome.REFUSED]
    ).is_ready


@pytest.mark.parametrize(
    ("access", "is_unreachable", "is_ready"),
    [
        ("blocked", False, False),
        ("blocked", True, False),
        ("private", False, False),
        ("private", True, True),
    ],
)
def test_a_request_that_fails_does_not_prove_a_host_closed(access, is_unreachable, is_ready):
    found = https_probe.ProbeResult(
        ProbeOutcome.NOTHING, "x", is_inconclusive=True, is_unreachable=is_unreachable
    )

    report = https_probe.read_and_probe(lambda: StatusReport((row(access),)), lambda *_: found)

    assert report.is_ready == is_ready


@pytest.mark.parametrize(
    ("code", "origin", "state"),
    [
        (307, "https://new.example.org", ReadyState.READY),
        (302, "https://new.example.org", ReadyState.ERROR),
        (307, "https://other.example.org", ReadyState.ERROR),
    ],
)
def test_only_a_redirect_of_pangolin_may_answer_in_place_of_the_login(code, origin, state):
    row = StatusRow(HOST, "prod", "web", readiness=ReadyState.READY, access="login", path="/")
    report = StatusReport((replace(row, redirects_to=("https://new.example.org",)),))
    result = https_probe.classify_response(code, f"{origin}/x", b"")

    [probed] = https_probe.read_and_probe(lambda: report, lambda *_: result).rows

    assert probed.readiness is state
