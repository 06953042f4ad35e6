"""Tests the temporary block with an operator, which has `sso` and the block, and nothing more."""

from dataclasses import replace

import pytest

from pic.model.notices import Reason
from pic.model.snapshot import Unreadable
from tests.support.memories import entry
from tests.support.tenants import cluster, deployed, ingress, live, plan

HOST = "app.example.com"
OTHERS_DENIED = "deny cidr 0.0.0.0/0, deny cidr ::/0"


def edit_public_host(**annotations):
    return cluster([ingress(HOST, **annotations)], [live(HOST)], [entry(HOST)])


def list_levels(planned):
    return [resource.policy.level for resource in planned.resources]


@pytest.mark.parametrize(
    ("annotations", "level"),
    [
        ({"pincode_secret_ref": "door"}, "blocked"),
        ({"whitelist_emails": "ann@example.com"}, "blocked"),
        ({"rules": f"allow cidr 10.0.0.0/8, {OTHERS_DENIED}"}, "blocked"),
        ({"require_login": "true"}, "blocked"),
        ({"require_login": "true", "sso": "true"}, "login"),
        ({"sso_roles": "Ops"}, "login"),
        ({"rules": "deny path /admin/*"}, "blocked"),
        ({"rules": f"pass country NL, {OTHERS_DENIED}"}, "blocked"),
        ({"rules": "allow path /api/*"}, "public"),
    ],
    ids=str,
)
def test_only_a_protection_that_keeps_someone_out_causes_a_block(annotations, level):
    assert list_levels(plan(edit_public_host(**annotations))) == [level]


def test_the_block_ends_with_the_request_but_not_with_an_unreadable_source():
    asking = edit_public_host(whitelist_emails="ann@example.com")
    blocked = deployed(asking, plan(asking))
    blocked = deployed(blocked, plan(blocked))
    source = ingress(HOST)
    unreadable = Unreadable("Ingress", source.namespace, source.name, "no spec", source.uid)

    assert list_levels(plan(replace(blocked, ingresses=(), unreadable=(unreadable,)))) == [
        "blocked"
    ]
    assert list_levels(plan(replace(blocked, ingresses=(source,)))) == ["public"]


def test_a_crd_without_a_block_gets_none_and_no_claim_of_one():
    snapshot = edit_public_host(require_login="true")

    planned = plan(replace(snapshot, schema=replace(snapshot.schema, protection=False)))

    [notice] = [notice for notice in planned.notices if notice.reason is Reason.PROTECTION_MISSING]
    assert list_levels(planned) == ["public"]
    assert "is PUBLIC" in notice.message
    assert not planned.register.hosts[HOST].withheld


def test_a_new_host_needs_its_required_login_from_an_annotation():
    assert list_levels(plan(cluster([ingress(HOST, require_login="true")]))) == []
