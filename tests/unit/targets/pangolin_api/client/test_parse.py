"""Rows of Pangolin as values."""

import pytest

from pic.core.json_values import MalformedError
from pic.targets.pangolin_api.client import parse
from tests.support.pangolin_client import raising


def test_the_headers_of_a_health_check_may_be_a_text() -> None:
    text = '[{"name": "a", "value": "b"}]'
    row = parse.parse_backend({"targetId": 1, "hcHeaders": text})
    assert row.fields["hcHeaders"] == [{"name": "a", "value": "b"}]
    assert parse.parse_backend({"targetId": 1, "hcHeaders": ""}).fields["hcHeaders"] is None


def test_a_row_without_its_id_is_malformed() -> None:
    with raising(MalformedError, "siteId"):
        parse.parse_site({})
    with raising(MalformedError, "domainId"):
        parse.parse_domain({"domainId": ""})


def test_a_credential_of_a_listed_resource_is_seen() -> None:
    row = parse.parse_listed_resource(
        {"resourceId": 1, "pincodeId": 3, "fullDomain": "A.Example.com"}
    )
    assert (row.credentials, row.host, row.targets) == ({"pincode"}, "a.example.com", ())


@pytest.mark.parametrize(
    ("kind", "online", "checks"),
    [("newt", False, True), ("wireguard", False, False), ("local", True, False)],
)
def test_the_kind_of_a_site_says_what_it_reports(kind, online, checks):
    site = parse.parse_site({"siteId": 1, "type": kind, "online": False})
    assert (site.online, site.checks) == (online, checks)


@pytest.mark.parametrize(("kind", "exact"), [("cname", True), ("ns", False), ("wildcard", False)])
def test_only_a_cname_covers_no_host_below_it(kind, exact):
    assert parse.parse_domain({"domainId": "d", "type": kind}).exact is exact


@pytest.mark.parametrize(("mode", "http"), [(None, True), ("http", True), ("ssh", False)])
def test_a_resource_without_a_mode_carries_http(mode, http):
    assert parse.parse_listed_resource({"resourceId": 1, "mode": mode}).http is http
