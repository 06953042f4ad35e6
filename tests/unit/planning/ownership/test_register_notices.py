"""Tests what is reported about the register and the id of the stack."""

import re
from dataclasses import replace

import pytest

from pic.model.notices import Level, Notice, Reason, Ref
from pic.model.register import Register, StateMemory, choose_bucket
from pic.model.snapshot import Snapshot
from pic.planning.ownership.owner_kinds import Ownership
from pic.settings.parse import Settings
from tests.support.memories import OURS, entry, register
from tests.support.tenants import cluster, ingress, live, plan, settled
from tests.support.wording import says

A = "a.example.com"
DIGIT = choose_bucket(A)
REGISTER = Ref("Register", "", "register")
CURRENT = cluster([ingress(A)], [live(A)], [entry(A)])


def notices(
    snapshot: Snapshot, settings: Settings | None = None, ownership: Ownership = OURS
) -> list[tuple[Reason, Ref, str]]:
    planned = plan(snapshot, settings, ownership)
    return [(it.reason, it.about, it.message) for it in planned.notices]


def test_a_register_that_was_read_is_not_reported() -> None:
    assert notices(CURRENT) == []


def test_a_stack_without_a_namespace_for_its_register_remembers_nothing() -> None:
    # Without that setting the id would be no help, so it is not reported as well.
    [(reason, about, message)] = notices(replace(CURRENT, registers=None), Settings())

    assert (reason, about) == (Reason.REGISTER_MISSING, REGISTER)
    assert says(message, "pic init", "pic:registerNamespace")


def test_a_register_that_pic_may_not_read_is_reported() -> None:
    [(reason, about, message)] = notices(replace(CURRENT, registers=None))

    assert (reason, about) == (Reason.REGISTER_MISSING, REGISTER)
    assert says(message, "ConfigMaps", "docs/permissions.md")


def test_a_register_that_is_gone_is_reported_with_where_it_was() -> None:
    [(reason, about, message)] = notices(replace(CURRENT, registers={}))

    assert (reason, about) == (Reason.REGISTER_MISSING, REGISTER)
    assert says(message, "pic up")


def test_the_first_register_of_a_stack_with_hosts_is_reported() -> None:
    old = cluster([ingress(A)], [live(A, stack_id="")])
    [(reason, about, message)] = notices(old)

    assert (reason, about) == (Reason.REGISTER_BEGUN, REGISTER)
    assert says(message, "pic up")
    assert {notice.level for notice in plan(old).notices} == {Level.NORMAL}


def test_the_first_register_of_a_new_stack_is_not_reported() -> None:
    assert notices(cluster([ingress(A)])) == []


def test_a_stack_without_an_id_is_reported() -> None:
    settings = replace(settled(), stack_id="")
    [(reason, about, message)] = notices(CURRENT, settings, replace(OURS, stack_id=""))

    assert (reason, about) == (Reason.STACK_ID_MISSING, Ref("Setting", "", "stackId"))
    assert says(message, "pic init")


STORED = register([entry(A)])


@pytest.mark.parametrize(
    ("stored", "serials", "stale"),
    [
        (STORED, {DIGIT: 1}, []),
        (STORED, {DIGIT: 2}, [DIGIT]),
        # A bucket that does not exist is only missing: its hosts are in the state.
        (STORED, {"f": 9, "e": 9}, []),
        (replace(STORED, unreadable=("f", "e")), {DIGIT: 1}, ["e", "f"]),
        (replace(STORED, unreadable=("f",)), {DIGIT: 2}, [*sorted((DIGIT, "f"))]),
    ],
)
def test_a_bucket_that_is_not_the_last_one_is_reported(
    stored: Register, serials: dict[str, int], stale: list[str]
) -> None:
    snapshot = cluster([ingress(A)], [live(A)], stored)

    found = notices(replace(snapshot, state=StateMemory(serials=serials)))

    for (reason, about, message), digit in zip(found, stale, strict=True):
        assert (reason, about) == (Reason.REGISTER_STALE, REGISTER)
        assert re.search(rf"\b{digit}\b", message)
        assert says(message)


def test_without_a_time_nothing_is_reported_as_the_plan_is_of_files() -> None:
    assert notices(replace(CURRENT, registers=None, now=""), Settings()) == []


def test_a_register_notice_is_a_warning_that_no_ingress_has() -> None:
    [notice] = plan(replace(CURRENT, registers=None)).notices

    assert notice == Notice(Reason.REGISTER_MISSING, REGISTER, notice.message)
    assert notice.level is Level.WARNING
