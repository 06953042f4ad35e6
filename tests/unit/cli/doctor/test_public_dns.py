"""Tests what the doctor says of the public DNS records of the hosts."""

from collections.abc import Collection, Mapping
from dataclasses import replace
from pathlib import Path

import pytest

from pic.cli.doctor import contents, public_dns
from pic.cli.doctor.public_dns import MOST_HOSTS, NAME
from pic.model.access_control.access import Access
from pic.model.plan import Plan
from pic.model.resources import Record, Resource
from pic.model.spec import Spec
from pic.report.findings import Finding
from pic.settings.parse import Settings
from tests.support.api import ingress
from tests.support.doctor_findings import passes, skips
from tests.support.publishing import publishing

PANGOLIN, WEB, SHOP = "pangolin.home.test", "web.home.test", "shop.home.test"
IP, IP6, ELSEWHERE, LAN = "192.0.2.1", "2001:db8::1", "198.51.100.7", "10.0.0.5"
NAMED = Settings(ingress_status=PANGOLIN)


class Zone:
    """A resolver with fixed answers, which notes what it is asked."""

    def __init__(self, answers: Mapping[str, Collection[str]]) -> None:
        self.answers = answers
        self.asked: set[str] = set()

    def __call__(self, names: Collection[str], seconds: float) -> dict[str, frozenset[str]]:
        assert seconds == public_dns.SECONDS
        self.asked.update(names)
        return {it: frozenset(self.answers[it]) for it in names if it in self.answers}


def plan_of(*hosts: str) -> Plan:
    return Plan(
        resources=tuple(
            Resource(it, "prod", "web", owners=(), labels={}, spec=Spec()) for it in hosts
        )
    )


def examine(plan: Plan, zone: Zone, settings: Settings = NAMED) -> list[Finding]:
    return list(public_dns.examine(plan, settings, zone))


def test_hosts_with_an_address_of_pangolin_pass() -> None:
    zone = Zone({PANGOLIN: [IP, IP6], WEB: [IP], SHOP: [IP, IP6]})

    (finding,) = examine(plan_of(SHOP, WEB), zone)

    assert not finding.is_warning
    assert passes(finding, NAME, 2, PANGOLIN, IP)


def test_a_host_without_a_record_or_with_another_address_is_a_warning() -> None:
    zone = Zone({PANGOLIN: [IP], WEB: [ELSEWHERE], SHOP: []})

    (finding,) = examine(plan_of(SHOP, WEB), zone)

    assert finding.is_warning
    assert passes(finding, NAME, WEB, ELSEWHERE, SHOP, PANGOLIN, IP, "pic:ingressStatus")


@pytest.mark.parametrize(("setting", "is_wrong"), [(PANGOLIN, True), (IP, False)])
def test_an_ipv6_address_counts_if_that_of_pangolin_is_known(
    setting: str, *, is_wrong: bool
) -> None:
    zone = Zone({PANGOLIN: [IP, IP6], WEB: [IP, "2001:db8::2"]})

    (finding,) = examine(plan_of(WEB), zone, Settings(ingress_status=setting))

    assert (finding.result, finding.is_warning) == ("pass", is_wrong)


def test_without_the_setting_pangolin_is_where_its_api_is() -> None:
    zone, settings = Zone({}), Settings(pangolin_url="https://api.home.test:3003/v1")

    examine(plan_of(WEB), zone, settings)
    assert zone.asked == {WEB, "api.home.test"}
    zone.asked.clear()
    examine(plan_of(WEB), zone, replace(settings, ingress_status=IP))
    assert zone.asked == {WEB}


@pytest.mark.parametrize("host", ["127.0.0.1", "pangolin", "api.pangolin.svc"])
def test_an_internal_address_of_the_api_is_not_compared(host: str) -> None:
    zone = Zone({})

    findings = examine(plan_of(WEB), zone, Settings(pangolin_url=f"http://{host}:3003"))

    assert zone.asked == set()
    assert skips(findings, [NAME], host, "pic:ingressStatus")


def test_nothing_is_asked_without_a_public_host_or_an_address_of_pangolin() -> None:
    zone, plan = Zone({}), plan_of("tcp:5432", "*.home.test", "web.example.com")
    private = Resource(
        WEB, "prod", "web", owners=(), labels={}, spec=Spec(access=Access(private=True))
    )

    assert examine(Plan(resources=(*plan.resources, private)), zone) == []
    assert examine(plan_of(WEB), zone, Settings()) == []
    assert zone.asked == set()


def test_the_record_of_pic_in_pihole_is_no_wrong_answer() -> None:
    plan = replace(plan_of(WEB), records=(Record(WEB, LAN, ()),))

    assert skips(examine(plan, Zone({PANGOLIN: [IP], WEB: [LAN]})), [NAME], WEB, "Pi-hole")
    assert examine(plan, Zone({PANGOLIN: [IP], WEB: [ELSEWHERE]}))[0].is_warning


def test_no_answer_is_neither_right_nor_wrong() -> None:
    assert skips(examine(plan_of(WEB), Zone({PANGOLIN: [IP]})), [NAME], WEB)
    assert skips(examine(plan_of(WEB), Zone({WEB: [IP]})), [NAME], PANGOLIN)


def test_a_pangolin_without_a_record_is_a_warning() -> None:
    (finding,) = examine(plan_of(WEB), Zone({PANGOLIN: [], WEB: []}))

    assert finding.is_warning
    assert passes(finding, NAME, PANGOLIN, "pic:ingressStatus")


def test_of_many_hosts_some_of_each_domain_are_looked_up() -> None:
    hosts = [*(f"app{number}.home.test" for number in range(100)), "web.office.test"]
    zone = Zone(dict.fromkeys(hosts, (IP,)))

    (finding,) = examine(plan_of(*hosts), zone, Settings(ingress_status=IP))

    assert (len(zone.asked), hosts[-1] in zone.asked) == (MOST_HOSTS, True)
    assert passes(finding, NAME, MOST_HOSTS, 101)


@pytest.mark.parametrize("is_deployed", [False, True])
def test_the_doctor_looks_up_the_public_hosts_of_the_cluster(
    tmp_path: Path, *, is_deployed: bool
) -> None:
    zone = Zone({WEB: [IP]})
    with publishing(tmp_path, ingress_status=IP) as publisher:
        publisher.server.store.domain("home", "home.test")
        private = ingress("shop", SHOP, visibility="private", sso_roles="Member")
        publisher.ingresses(ingress("web", WEB, sso="true"), private)
        if is_deployed:
            publisher.deploy()
        transport = publisher.read_context().transport

        found = list(contents.examine(transport, publisher.config(), resolve=zone))

    assert zone.asked == {WEB}
    assert [it.level for it in found if it.name == NAME] == ["pass"]
