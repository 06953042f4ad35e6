"""Tests that a plan of a renamed stack names the way to its hosts."""

from dataclasses import replace

import pytest

from pic.model.names import STACK_LABEL
from pic.model.notices import Reason
from tests.support.memories import entry, register
from tests.support.tenants import STACK, cluster, in_pangolin, ingress, live, plan
from tests.support.wording import says

A, OLD = "a.example.com", "pic.old"
WAY = ("pic:adoptFrom", "old")


def of_old(**fields):
    made = live(A, **fields)
    return replace(made, labels={**made.labels, STACK_LABEL: OLD})


def conflict(made, **registers):
    snapshot = replace(cluster([ingress(A)], [made]), registers=registers)
    [notice] = [it for it in plan(snapshot).notices if it.reason is Reason.HOST_CONFLICT]
    return notice.message


def test_an_object_with_our_id_and_another_name_leads_to_the_setting():
    assert says(conflict(of_old()), *WAY)


def test_in_pangolin_the_register_tells_the_earlier_name():
    row = in_pangolin(live(A), labels={STACK_LABEL: "pic-0123-a"})

    assert says(conflict(row, **{OLD: register([entry(A)])}), *WAY)
    assert "adoptFrom" not in conflict(row)


@pytest.mark.parametrize(
    ("made", "registers"),
    [(of_old(stack_id="0b0b0b0b"), {}), (of_old(), {STACK: register([entry(A)])})],
    ids=["another stack", "the stack that was replaced"],
)
def test_no_other_stack_is_advised_to_take_the_host(made, registers):
    assert says(conflict(made, **registers), OLD)
    assert "adoptFrom" not in conflict(made, **registers)
