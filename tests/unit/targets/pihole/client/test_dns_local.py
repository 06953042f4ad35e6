"""The interface dns-local: records by name, with a bearer token and without a marker."""

import contextlib
from collections.abc import Iterator
from typing import Any

import pytest

from dev.pihole import Fault, PiHole
from pic.core.errors import FailureClass
from pic.model.resources import Family, LiveRecord
from pic.settings.field import TakeOver
from pic.targets.pihole.client.dns_local import RECORDS_PATH, DnsLocal
from pic.targets.pihole.client.http import PiholeClient
from pic.targets.pihole.client.protocol import RecordEdit
from tests.support.pihole_fakes import (
    Details,
    a,
    answer,
    details,
    is_error,
    refused,
    scripted_server,
)

FOREIGN = ["192.0.2.1 nas", "2001:db8::1 nas"]


@contextlib.contextmanager
def pihole(*records: str, **options: Any) -> Iterator[tuple[PiHole, DnsLocal]]:
    take_over, owned = options.pop("take_over", TakeOver.NONE), options.pop("owned", {"web"})
    with PiHole(api="dns-local", records=records, **options) as server:
        yield server, dns_local(server, *owned, take_over=take_over)
        assert (server.most_at_once, server.deaths) == (1, [])


def dns_local(server: PiHole, *owned: str, take_over: TakeOver = TakeOver.NONE) -> DnsLocal:
    return DnsLocal(
        PiholeClient(server.url), server.password, frozenset(owned), take_over=take_over
    )


def requests(server: PiHole) -> list[str]:
    return [f"{entry.method} {entry.path.removeprefix(RECORDS_PATH)}" for entry in server.log]


def failures(errors: object) -> dict[RecordEdit, Details]:
    assert isinstance(errors, dict)
    return {edit: details(error) for edit, error in errors.items()}


def test_every_record_is_read_and_the_records_of_owned_hosts_are_ours() -> None:
    with pihole(*FOREIGN, "192.0.2.9 Web.") as (_, local):
        assert local.read() == (
            LiveRecord("nas", "192.0.2.1"),
            LiveRecord("nas", "2001:db8::1"),
            LiveRecord("web", "192.0.2.9", ours=True),
        )


def test_nothing_is_written_if_nothing_differs() -> None:
    with pihole(*FOREIGN, "192.0.2.9 web") as (server, local):
        edits = [
            a("web"),
            a("gone", None),
            a("nas", "192.0.2.1"),
            RecordEdit("nas", Family.AAAA, None),
        ]

        assert local.apply_edits(edits) == {}
        assert requests(server) == ["GET "]


def test_a_posted_record_is_verified_by_a_read() -> None:
    with pihole(*FOREIGN) as (server, local):
        assert local.apply_edits([a("b."), a("A")]) == {}
        assert server.lines == [*FOREIGN, "192.0.2.9 a", "192.0.2.9 b"]
        assert requests(server) == ["GET ", "POST ", "POST ", "GET "]


def test_a_delete_removes_only_the_record_of_its_host() -> None:
    with pihole(*FOREIGN, "192.0.2.9 web", "192.0.2.9 other", owned={"web", "other"}) as (
        server,
        local,
    ):
        assert local.apply_edits([a("web", None)]) == {}
        assert server.lines == [*FOREIGN, "192.0.2.9 other"]
        assert requests(server) == ["GET ", "DELETE /web", "GET "]


def test_a_record_that_is_gone_already_counts_as_deleted() -> None:
    with pihole("192.0.2.9 web") as (server, local):
        server.inject(Fault("answer", effect=True, method="DELETE", status=404, body={}))

        assert local.apply_edits([a("web", None)]) == {}


@pytest.mark.parametrize(
    ("on_duplicate", "expected"),
    [
        ("replace", ["GET ", "POST ", "GET "]),
        ("add", ["GET ", "POST ", "GET ", "DELETE /web", "POST ", "GET "]),
        ("refuse", ["GET ", "POST ", "GET ", "DELETE /web", "POST ", "GET "]),
    ],
)
def test_a_new_address_is_posted_first_and_replaces_the_old_one_if_both_remain(
    on_duplicate: str, expected: list[str]
) -> None:
    with pihole("192.0.2.1 web", on_duplicate=on_duplicate) as (server, local):
        assert local.apply_edits([a("web")]) == {}
        assert (server.lines, requests(server)) == (["192.0.2.9 web"], expected)


def test_an_old_address_next_to_the_new_one_is_removed() -> None:
    with pihole("192.0.2.1 web", "192.0.2.9 web") as (server, local):
        assert local.apply_edits([a("web")]) == {}
        assert (server.lines, requests(server)[1]) == (["192.0.2.9 web"], "DELETE /web")


def test_a_foreign_record_with_another_address_is_a_conflict() -> None:
    with pihole(*FOREIGN) as (server, local):
        failed = failures(local.apply_edits([a("nas"), a("web")]))

        assert list(failed) == [a("nas")]
        assert is_error(
            failed[a("nas")],
            FailureClass.INVALID,
            "RecordConflict",
            "nas",
            "192.0.2.9",
            "192.0.2.1",
            "pic:piholeTakeOver",
        )
        assert server.lines == [*FOREIGN, "192.0.2.9 web"]


def test_a_foreign_record_is_taken_over_if_allowed() -> None:
    with pihole("192.0.2.1 nas", take_over=TakeOver.ALL) as (server, local):
        assert local.apply_edits([a("nas")]) == {}
        assert server.lines == ["192.0.2.9 nas"]


def test_only_valid_hosts_with_ipv4_addresses_are_posted() -> None:
    with pihole() as (server, local):
        edits = [RecordEdit("web", Family.AAAA, "2001:db8::1"), a("*.web"), a("web", "x")]

        failed = failures(local.apply_edits(edits))

        assert list(failed) == edits
        assert is_error(failed[edits[0]], FailureClass.INVALID, "2001:db8::1", "pic:piholeApi")
        assert is_error(failed[edits[1]], FailureClass.INVALID, "'*.web'")
        assert is_error(failed[edits[2]], FailureClass.INVALID, "'web'", "'x'")
        assert requests(server) == ["GET "]


@pytest.mark.parametrize(
    ("method", "status", "kind"),
    [
        ("POST", 400, FailureClass.INVALID),
        ("POST", 500, FailureClass.TEMPORARY),
        ("DELETE", 503, FailureClass.TEMPORARY),
    ],
)
def test_a_refused_record_stops_no_other_record(
    method: str, status: int, kind: FailureClass
) -> None:
    with pihole("192.0.2.1 old", owned={"old"}) as (server, local):
        server.inject(Fault("answer", method=method, status=status))
        bad = a("bad") if method == "POST" else a("old", None)

        failed = failures(local.apply_edits([bad, a("web")]))

        assert list(failed) == [bad]
        assert is_error(failed[bad], kind, bad.host, status)
        assert server.lines == ["192.0.2.1 old", "192.0.2.9 web"]


def test_a_server_error_for_a_second_address_is_a_failure() -> None:
    with pihole("192.0.2.1 web") as (server, local):
        server.inject(Fault("answer", method="POST", status=500))

        failed = failures(local.apply_edits([a("web")]))

        assert list(failed) == [a("web")]
        assert is_error(failed[a("web")], FailureClass.TEMPORARY, "web", "192.0.2.9", 500)


def test_a_write_that_another_program_undoes_is_repeated_a_limited_number_of_times() -> None:
    lost_posts = Fault("answer", method="POST", status=201, body={}, times=3)
    with pihole() as (server, local):
        server.inject(lost_posts)

        failed = failures(local.apply_edits([a("web")]))

        assert list(failed) == [a("web")]
        assert is_error(failed[a("web")], FailureClass.TEMPORARY, "web")
        assert local.apply_edits([a("web")]) == {}


@pytest.mark.parametrize(
    ("status", "kind", "after", "facts"),
    [
        (401, FailureClass.AUTH, None, ["PIHOLE_API_TOKEN"]),
        (403, FailureClass.AUTH, None, ["PIHOLE_API_TOKEN"]),
        (429, FailureClass.RATE_LIMITED, 60, []),
        (404, FailureClass.TEMPORARY, None, ["pic:piholeApi"]),
        (400, FailureClass.INVALID, None, []),
        (500, FailureClass.TEMPORARY, None, []),
    ],
)
def test_each_unsuccessful_answer_has_its_failure_class(
    status: int, kind: FailureClass, after: int | None, facts: list[str]
) -> None:
    with pihole() as (server, local):
        server.inject(Fault("answer", status=status))

        error = refused(lambda: local.apply_edits([a("web")]))

        assert is_error(error, kind, status, *facts, retry_after=after)


def test_a_real_pihole_does_not_have_this_interface() -> None:
    with PiHole() as server:
        assert is_error(refused(dns_local(server).read), FailureClass.INVALID, 400, "pic:piholeApi")


def test_a_wrong_token_fails_at_the_first_request() -> None:
    with pihole() as (server, _):
        local = DnsLocal(PiholeClient(server.url), "wrong", frozenset())

        assert refused(lambda: local.apply_edits([a("a"), a("b")]))[0] == FailureClass.AUTH
        assert requests(server) == ["GET "]


@pytest.mark.parametrize("body", [[], {}, {"data": {}}, {"data": [3]}, {"data": [{"domain": "a"}]}])
def test_records_of_an_unknown_form_are_an_error_and_not_an_empty_list(body: object) -> None:
    with scripted_server(answer(200, body)) as server:
        local = DnsLocal(PiholeClient(server.url), "token", frozenset())

        assert is_error(refused(local.read), FailureClass.INVALID, "pic:piholeApi")
