"""Tests the DNS records of a status."""

import pytest

from tests.histories.steps import Apply, Dns, Set, Up
from tests.support.wording import says

FIRST, SECOND = "192.168.0.1", "192.168.0.2"


def records(stack, *flags):
    code, document = stack.status(*flags)
    return code, [
        (it["state"], it["observed"], it["planned"]) for it in document.get("records", ())
    ]


def test_a_record_shows_what_is_observed_and_what_is_planned(stack):
    stack.do(Apply("red/c"), Up(), Dns("red", "a/A"))
    assert records(stack) == (0, [("pending", [], FIRST)])

    stack.do(Up())
    assert records(stack) == (0, [("ready", [FIRST], FIRST)])
    assert says(stack.text(), FIRST, "1 of 1 DNS records ready")

    stack.do(Dns("red", "a/A", 2))
    assert records(stack) == (0, [("pending", [FIRST], SECOND)])

    stack.do(Dns("red", "a/A", 0))
    assert records(stack, "--namespace", "red") == (0, [("pending", [FIRST], None)])


def test_filters_apply_to_records(stack):
    stack.do(Dns("red", "a/A"), Up())

    assert records(stack, "--namespace", "blue") == records(stack, "--access", "public") == (0, [])


def test_a_stack_may_have_only_records(stack):
    stack.do(Dns("red", "a/A"), Set({"targets": ["pihole"]}), Up())

    assert records(stack) == (0, [("ready", [FIRST], FIRST)])
    assert says(stack.text(), "1 of 1 DNS records")


@pytest.mark.parametrize("is_deleted", [True, False])
def test_a_deployed_record_that_is_gone_or_has_a_rival_is_an_error(stack, is_deleted):
    stack.do(Apply("red/c"), Dns("red", "a/A"), Up())
    pihole = stack.site.pihole
    pihole.lines = [] if is_deleted else [*pihole.lines, f"{SECOND} a.example.com"]

    assert records(stack) == (6, [("error", [] if is_deleted else [FIRST, SECOND], FIRST)])


def test_nothing_is_observed_of_a_pihole_that_was_not_read(stack):
    stack.do(Dns("red", "a/A"), Up())
    pihole, known = stack.site.pihole, stack.site.pihole.password
    pihole.change_password("another")
    pihole.password = known

    assert records(stack) == (5, [("unknown", None, FIRST)])
    assert "DNS records not read" in stack.text()


def test_a_deleted_record_is_explained(stack):
    stack.do(Apply("red/c"), Dns("red", "a/A"), Up())
    stack.site.pihole.lines = []

    assert says(stack.world.ask("prod", "explain", "a.example.com").out, "no DNS record", "deleted")
