"""Tests that `sso: "false"` approves itself only if nothing else asks to protect the host."""

from dataclasses import replace

import pytest

from pic.model.ingress import Ingress
from pic.model.notices import Verdict
from pic.model.plan import Plan
from pic.settings.parse import AutoApprove
from tests.support.tenants import cluster, deployed, ingress, plan, settled

HOST = "a.example.com"
EXPLICIT = settled(auto_approve=AutoApprove.EXPLICIT)
WITH_SSO, WITHOUT_SSO = ingress(HOST, sso="true"), ingress(HOST, sso="false")


def plan_edit(before: Ingress, after: Ingress) -> Plan:
    first = cluster([before])
    return plan(replace(deployed(first, plan(first, EXPLICIT)), ingresses=(after,)), EXPLICIT)


def with_foreign_login(source: Ingress) -> Ingress:
    login = {"nginx.ingress.kubernetes.io/auth-url": "https://login.example.com"}
    return replace(source, annotations={**source.annotations, **login})


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (WITH_SSO, with_foreign_login(WITHOUT_SSO)),
        (ingress(HOST, sso="true", require_login="true"), WITHOUT_SSO),
        (WITH_SSO, ingress(HOST)),
    ],
    ids=["login of another controller", "deleted require-login", "deleted sso"],
)
def test_a_login_stays_if_its_end_may_be_a_mistake(before: Ingress, after: Ingress) -> None:
    planned = plan_edit(before, after)

    assert [change.verdict for change in planned.held] == [Verdict.WEAKENED]
    assert [resource.policy.level for resource in planned.resources] == ["login"]


def test_a_login_ends_if_nothing_else_asks_for_protection() -> None:
    planned = plan_edit(WITH_SSO, WITHOUT_SSO)

    assert planned.held == ()
    assert [resource.policy.level for resource in planned.resources] == ["public"]


def test_a_wish_for_a_login_does_not_keep_a_block() -> None:
    blocked = with_foreign_login(ingress(HOST, sso="true", block_access="true"))
    lifted = with_foreign_login(ingress(HOST, sso="true", block_access="false"))

    planned = plan_edit(blocked, lifted)

    assert planned.held == ()
    assert [resource.policy.level for resource in planned.resources] == ["login"]
