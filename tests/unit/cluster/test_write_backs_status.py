"""Tests which Ingresses need another address in their status."""

from dataclasses import replace

from pic.cluster.write_backs import IngressAddress, stale_addresses
from pic.model.ingress import Ingress, Owner
from pic.model.plan import Plan, Resource, Spec
from pic.settings.parse import Settings

NAME, IP = "pangolin.example.com", "192.0.2.1"
ON = Settings(ingress_status=NAME)
WEB, API, OLD = (
    Ingress("prod", name, f"uid-{name}", class_name="pangolin", addresses=addresses)
    for name, addresses in (("web", ()), ("api", (NAME,)), ("old", (NAME,)))
)


def resource(host: str, *ingresses: Ingress) -> Resource:
    owners = tuple(Owner(it.namespace, it.name, it.uid) for it in ingresses)
    return Resource(host, "prod", host, owners, {}, Spec())


PLAN = Plan(resources=(resource("a.example.com", WEB, API), resource("b.example.com", API)))


def test_exposed_ingresses_get_the_address_and_others_lose_it() -> None:
    assert stale_addresses([WEB, API, OLD], PLAN, ON) == (
        IngressAddress(WEB, NAME),
        IngressAddress(OLD, ""),
    )


def test_a_host_that_failed_gives_no_address() -> None:
    assert stale_addresses([WEB, API], PLAN, ON, {"a.example.com"}) == ()


def test_the_status_of_another_controller_stays_unless_the_ingress_is_exposed() -> None:
    theirs = replace(OLD, addresses=("198.51.100.7",))
    nginx = replace(OLD, class_name="nginx")
    unclassed = replace(OLD, class_name="")

    assert stale_addresses([theirs, nginx, unclassed], PLAN, ON) == (IngressAddress(unclassed, ""),)
    assert stale_addresses([replace(WEB, addresses=("198.51.100.7",))], PLAN, ON) == (
        IngressAddress(replace(WEB, addresses=("198.51.100.7",)), NAME),
    )


def test_without_the_setting_no_status_is_written() -> None:
    assert stale_addresses([WEB, API, OLD], PLAN, Settings()) == ()


def test_an_apply_sends_a_name_or_an_address_or_nothing() -> None:
    assert [IngressAddress(WEB, address).applied for address in (NAME, IP, "2001:db8::1", "")] == [
        {"status": {"loadBalancer": {"ingress": [{"hostname": NAME}]}}},
        {"status": {"loadBalancer": {"ingress": [{"ip": IP}]}}},
        {"status": {"loadBalancer": {"ingress": [{"ip": "2001:db8::1"}]}}},
        {"status": {}},
    ]
