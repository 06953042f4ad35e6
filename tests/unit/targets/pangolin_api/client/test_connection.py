"""Keys, TLS, retries, and the number of requests at once."""

from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

import pytest

from dev.pangolin_api import Fault, Pangolin
from pic.core.errors import FailureClass, PicError
from pic.model.api_urls import normalise_api_url
from pic.targets.pangolin_api.client.connection import (
    KEY,
    ApiResponse,
    Connection,
    PangolinTimeouts,
    open_connection,
    read_api_key,
)
from tests.support.pangolin_client import IMPATIENT, QUICK, fails
from tests.support.waiting import until

SITES = "/org/home/sites"


def connection(server: Pangolin, timeouts: PangolinTimeouts = QUICK, ca: str = "") -> Connection:
    return open_connection(server.url, server.key, timeouts, ca)


@pytest.mark.parametrize("key", ["", " \n"])
def test_a_missing_key_says_where_to_create_one(key: str) -> None:
    with fails(FailureClass.AUTH, KEY, "Organization > API Keys"):
        read_api_key({KEY: key})


@pytest.mark.parametrize("key", ["nodot", ".x", "x.", "a.b c", "a.b\x00", "ä.b"])
def test_a_malformed_key_is_refused_before_it_looks_like_a_fault_of_the_server(key: str) -> None:
    with fails(FailureClass.AUTH, "<id>.<secret>") as _:
        read_api_key({KEY: key})


def test_a_key_from_a_file_may_end_with_a_line_break() -> None:
    assert read_api_key({KEY: "id.secret\n"}) == "id.secret"


@pytest.mark.parametrize("end", ["", "/", "/v1", "/v1/"])
def test_the_version_of_a_copied_url_is_removed(end: str) -> None:
    assert normalise_api_url(f"https://api.example.com{end}") == "https://api.example.com"


def test_no_text_of_a_connection_has_the_key() -> None:
    with Pangolin() as server:
        assert server.key not in repr(connection(server))


def test_tls_is_verified() -> None:
    with Pangolin(tls=True) as server:
        with fails(
            FailureClass.AUTH,
            "pic:pangolinCa",
            varying={"self.signed certificate": "<words of OpenSSL>"},
        ):
            connection(server).send("GET", SITES)
        assert connection(server, ca=str(server.ca)).send("GET", SITES).status == 200


def test_a_missing_certificate_file_is_named(tmp_path: Path) -> None:
    with fails(FailureClass.INVALID, "pic:pangolinCa", "No such file"):
        open_connection("https://127.0.0.1", "a.b", QUICK, str(tmp_path / "none"))


def test_four_requests_are_in_flight_at_most() -> None:
    with Pangolin(pace=0.002) as server, ThreadPoolExecutor(12) as pool:
        server.watch = lambda _: until(lambda: server.most_at_once >= 4, "four requests overlap")
        one = connection(server)
        assert {a.status for a in pool.map(lambda _: one.send("GET", SITES), range(40))} == {200}
        assert server.most_at_once == 4


@pytest.mark.parametrize("method", ["GET", "POST", "DELETE"])
@pytest.mark.parametrize("fault", [Fault("drop"), Fault("answer", status=503)])
def test_what_may_be_sent_twice_is_retried(method: str, fault: Fault) -> None:
    with Pangolin() as server:
        server.inject(fault)
        connection(server, QUICK).send(method, SITES, {})
        assert len(server.log) == 2


@pytest.mark.parametrize("method", ["GET", "POST", "DELETE"])
def test_what_may_be_sent_twice_is_retried_after_a_timeout(method):
    with Pangolin() as server:
        server.inject(Fault("hang", times=2))
        with pytest.raises(PicError):
            connection(server, replace(IMPATIENT, retries=1)).send(method, SITES, {})
        until(lambda: len(server.log) == 2, "both attempts have arrived")


@pytest.mark.parametrize("fault", [Fault("answer", status=503), Fault("answer", status=429)])
def test_a_create_is_not_retried(fault: Fault) -> None:
    with Pangolin() as server:
        server.inject(fault)
        assert connection(server).send("PUT", SITES, {}).status == fault.status
        assert len(server.log) == 1


@pytest.mark.parametrize("kind", ["drop", "hang"])
def test_a_create_without_an_answer_fails_at_once(kind: str) -> None:
    with Pangolin() as server:
        server.inject(Fault(kind))  # type: ignore[arg-type]
        with fails(FailureClass.TEMPORARY, "http://127.0.0.1", "pic:pangolinUrl"):
            connection(server, IMPATIENT if kind == "hang" else QUICK).send("PUT", SITES, {})
        until(lambda: server.log, "the request has arrived")
        assert len(server.log) == 1


def test_retries_end_and_return_the_last_answer() -> None:
    with Pangolin() as server:
        server.inject(Fault("answer", status=503, times=9, body={}, headers={"Retry-After": "0"}))
        assert connection(server).send("GET", SITES) == ApiResponse(503, {}, retry_after=0)
        assert len(server.log) == QUICK.retries + 1


def test_a_server_that_does_not_run_is_named() -> None:
    with Pangolin() as server:
        server.die("test")
        with fails(FailureClass.TEMPORARY):
            connection(server).send("PUT", SITES)


def test_a_silent_server_is_named() -> None:
    with Pangolin() as server:
        server.inject(Fault("hang", times=9))
        with fails(FailureClass.TEMPORARY):
            connection(server, replace(IMPATIENT, retries=0)).send("GET", SITES)


def test_a_redirect_is_not_followed() -> None:
    with Pangolin() as server:
        server.inject(Fault("answer", status=302, headers={"Location": "https://other"}))
        with fails(FailureClass.INVALID, "https://other"):
            connection(server).send("GET", SITES)


def test_an_answer_that_is_no_json_object_is_text() -> None:
    with Pangolin() as server:
        assert connection(server).send("GET", "/nothing").text.startswith("<!DOCTYPE html>")


def test_https_at_a_port_for_plain_http_names_the_scheme() -> None:
    with Pangolin() as server:
        link = open_connection(server.url.replace("http:", "https:"), server.key, QUICK)
        with pytest.raises(PicError, match="begin the URL with http://"):
            link.send("GET", SITES)
