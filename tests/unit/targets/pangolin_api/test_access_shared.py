"""Tests that no Ingress opens the paths of another one with which it shares a host."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from dev.pangolin_api import Visitor
from pic.model.access_control.access import Access, parse_rule
from pic.model.notices import Reason
from tests.support.api import ingress
from tests.support.publishing import HOST, Publisher, publishing

SSO, ROLE, MAIL = {"sso": "true"}, {"sso_roles": "Member"}, {"whitelist_emails": "a@example.com"}
ALLOW = {"rules": "- allow ip 192.0.2.1"}


@pytest.fixture
def publisher(tmp_path: Path) -> Iterator[Publisher]:
    with publishing(tmp_path) as publisher:
        yield publisher


@pytest.mark.parametrize(
    ("options", "access", "conflicts"),
    [
        ((MAIL, SSO), Access(emails=()), {"sso", "whitelist-emails"}),
        ((MAIL | SSO, SSO), Access(emails=()), {"whitelist-emails"}),
        (
            (MAIL, ROLE),
            Access(roles=(), users=(), emails=()),
            {"sso", "sso-roles", "whitelist-emails"},
        ),
        ((ALLOW | SSO, SSO), Access(rules=(parse_rule("pass ip 192.0.2.1"),)), {"rules"}),
        ((ALLOW | SSO, {}), Access(rules=(parse_rule("allow ip 192.0.2.1"),)), {"sso"}),
        ((MAIL, {}), Access(emails=("a@example.com",)), {"login"}),
        ((ROLE, SSO), Access(roles=("Member",), users=()), set()),
    ],
)
def test_only_those_pass_whom_both_let_pass(
    publisher: Publisher, options: tuple[dict[str, str], ...], access: Access, conflicts: set[str]
) -> None:
    publisher.ingresses(ingress("one", HOST, **options[0]), ingress("two", HOST, **options[1]))

    plan = publisher.read_context().plan

    told = [it.message for it in plan.notices if it.reason is Reason.ANNOTATION_CONFLICT]
    assert [(it.spec.access, it.spec.policy.has_login) for it in plan.resources] == [(access, True)]
    assert {message.partition(":")[0].split()[-1] for message in told} == conflicts


def test_a_login_that_joins_a_live_host_ends_the_ways_around_it(publisher: Publisher) -> None:
    first = ingress("one", HOST, rules="- allow ip 192.0.2.1\n- deny country ALL", **MAIL)
    publisher.ingresses(first)
    publisher.deploy()
    publisher.ingresses(first, ingress("two", HOST, **SSO))

    [held] = publisher.read_context().plan.held
    joined = publisher.deploy(acknowledge=held.digest)

    server = publisher.server
    reached = [server.reach(HOST, visitor=Visitor(ip)) for ip in ("192.0.2.1", "192.0.2.2")]
    assert (joined.plan.held, reached) == ((), ["login", "denied"])
    assert not server.store.resources[publisher.id_of()]["emailWhitelistEnabled"]
    assert not publisher.read_context().changes.needs_run


def test_an_allow_that_becomes_a_pass_above_a_deny_waits(publisher: Publisher) -> None:
    for rules in (
        "[deny country ALL, allow ip 192.0.2.1]",
        "[pass ip 192.0.2.1, deny country ALL]",
    ):
        publisher.ingresses(ingress("one", HOST, rules=rules, **SSO))
        publisher.deploy()

    assert publisher.server.reach(HOST, visitor=Visitor("192.0.2.1")) == "denied"
