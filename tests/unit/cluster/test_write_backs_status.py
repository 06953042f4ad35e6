"""Tests which Ingresses need another address in their status."""

from dataclasses import replace

import pytest

from pic.cluster.write_backs import IngressAddress, find_stale_addresses
from pic.model.access_control.access import Access
from pic.model.ingress import Ingress, Owner, Rule
from pic.model.plan import Plan
from pic.model.resources import Resource
from pic.model.snapshot import Snapshot
from pic.model.spec import Spec
from pic.settings.parse import Settings, TargetName
from pic.snapshot.operator_object import OperatorObject

NAME, IP = "pangolin.example.com", "192.0.2.1"
A, B = "a.example.com", "b.example.com"
ON = Settings(ingress_status=NAME)
NEW = Ingress("prod", "web", "uid-web", class_name="pangolin", rules=(Rule(A),))
WEB = replace(NEW, addresses=(NAME,), has_own_address=True)
OWNERS = (Owner("prod", "web", "uid-web"),)
PUBLIC = Resource(A, "prod", "a", owners=OWNERS, labels={}, spec=Spec())
PRIVATE = Resource(B, "prod", "b", owners=OWNERS, labels={}, spec=Spec(access=Access(private=True)))
LIVE = OperatorObject("prod", "a", "uid-a", host=A, owners=OWNERS)


def written(ingress, *planned, settings=ON, live=(), removed=(), unsure=()) -> list[str]:
    snapshot = Snapshot(ingresses=(ingress,), live=(*live, *removed))
    stale = find_stale_addresses(snapshot, Plan(resources=planned), settings, removed, unsure)
    return [it.address for it in stale]


def test_an_exposed_ingress_gets_the_address_and_loses_it_with_its_last_host() -> None:
    assert written(NEW, PUBLIC) == [NAME]
    assert written(WEB, PUBLIC) == []
    assert written(WEB, removed=[LIVE]) == [""]
    assert written(WEB) == [""]
    assert written(NEW) == []


def test_the_own_address_follows_the_setting() -> None:
    assert written(WEB, PUBLIC, settings=Settings(ingress_status=IP)) == [IP]


def test_a_host_that_failed_neither_gives_nor_takes_an_address() -> None:
    assert written(NEW, PUBLIC, unsure=[A]) == []
    assert written(WEB, PUBLIC, unsure=[A], live=[LIVE]) == []
    assert written(WEB, removed=[LIVE], unsure=[A]) == []


def test_the_address_stays_if_the_host_that_replaces_the_last_one_fails() -> None:
    assert written(WEB, replace(PUBLIC, host=B), removed=[LIVE], unsure=[B]) == []


def test_a_host_that_is_only_imported_for_its_deletion_gives_no_address() -> None:
    assert written(NEW, replace(PUBLIC, leaves=True), removed=[LIVE]) == []


def test_the_address_stays_while_another_stack_serves_the_host() -> None:
    assert written(WEB, live=[OperatorObject("", "a", "1", host=A)]) == []


def test_an_ingress_loses_the_address_if_its_host_goes_on_for_another_one() -> None:
    other = replace(PUBLIC, owners=(Owner("prod", "other", "uid-other"),))

    assert written(WEB, other, live=[LIVE]) == [""]


@pytest.mark.parametrize("class_name", ["pangolin", "traefik", ""])
@pytest.mark.parametrize("address", [NAME, "198.51.100.7"])
def test_the_address_of_another_controller_stays(class_name: str, address: str) -> None:
    settings = replace(ON, ingress_classes=("pangolin", "traefik", ""))
    theirs = replace(NEW, class_name=class_name, addresses=(address,))

    assert written(theirs, PUBLIC, settings=settings) == []
    assert written(theirs, removed=[LIVE], settings=settings) == []


@pytest.mark.parametrize("class_name", ["other", ""])
def test_another_class_loses_the_address_only_with_a_host_of_this_stack(class_name: str) -> None:
    ingress = replace(WEB, class_name=class_name)

    assert written(ingress) == []
    assert written(ingress, removed=[LIVE]) == [""]
    assert written(replace(NEW, class_name=class_name), PUBLIC) == []


def test_an_ingress_that_a_program_has_not_named_loses_the_address_only_with_its_host() -> None:
    snapshot = Snapshot(unchosen=(WEB,))

    assert find_stale_addresses(snapshot, Plan(), ON) == ()
    assert find_stale_addresses(snapshot, Plan(), ON, [LIVE]) == (IngressAddress(WEB, ""),)


def test_a_private_host_gives_no_address() -> None:
    assert written(NEW, PRIVATE) == []
    assert written(WEB, PRIVATE, live=[replace(LIVE, host=B, spec=PRIVATE.spec)]) == [""]


def test_a_host_that_becomes_private_loses_the_address_once_that_has_succeeded() -> None:
    hidden = replace(PRIVATE, host=A)

    assert written(WEB, hidden, live=[LIVE], unsure=[A]) == []
    assert written(WEB, hidden, live=[LIVE]) == [""]


def test_with_a_public_and_a_private_host_an_address_is_neither_added_nor_removed() -> None:
    assert written(NEW, PUBLIC, PRIVATE) == []
    assert written(WEB, PUBLIC, PRIVATE) == []
    assert written(WEB, PUBLIC, PRIVATE, settings=Settings(ingress_status=IP)) == [IP]


def test_no_status_is_written_without_the_setting_or_without_a_target_for_hosts() -> None:
    assert written(NEW, PUBLIC, settings=Settings()) == []
    assert written(WEB, settings=replace(ON, targets=(TargetName.PIHOLE,))) == []


def test_an_apply_sends_a_name_or_an_address_or_nothing() -> None:
    assert [IngressAddress(WEB, address).applied for address in (NAME, IP, "2001:db8::1", "")] == [
        {"status": {"loadBalancer": {"ingress": [{"hostname": NAME}]}}},
        {"status": {"loadBalancer": {"ingress": [{"ip": IP}]}}},
        {"status": {"loadBalancer": {"ingress": [{"ip": "2001:db8::1"}]}}},
        {"status": {}},
    ]
