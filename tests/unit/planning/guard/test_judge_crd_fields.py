"""Tests a host whose login went with the fields of the CRD."""

from dataclasses import replace

import pytest

from pic.model.notices import Verdict
from tests.support.memories import entry
from tests.support.tenants import cluster, ingress, live, plan
from tests.support.unworded import sentences
from tests.support.wording import says

A = "a.example.com"


def without_fields(source):
    snapshot = cluster([source], [live(A)], [entry(A, sso=True)])
    return plan(replace(snapshot, schema=replace(snapshot.schema, protection=False)))


@pytest.mark.parametrize("source", [ingress(A, sso="true"), ingress(A)])
def test_the_loss_is_named_and_neither_held_nor_sent(source):
    planned = without_fields(source)

    assert (planned.held, planned.resources[0].spec.http.sso) == ((), None)
    assert says(sentences(planned.notices), A, "CRD", "sso", "blockAccess", "pic up")


def test_the_login_comes_back_with_the_crd_although_nobody_asks_any_more():
    planned = plan(cluster([ingress(A)], [live(A)], without_fields(ingress(A)).register))

    assert planned.resources[0].spec.policy.has_login
    assert [it.verdict for it in planned.held] == [Verdict.WEAKENED]
