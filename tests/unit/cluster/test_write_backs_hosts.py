"""Tests which Ingresses need another annotation with the hosts that Pi-hole has."""

import pytest

from pic.cluster import write_backs
from pic.cluster.write_backs import HostsAnnotation
from pic.model.ingress import Ingress, Owner
from pic.model.plan import Plan
from pic.model.resources import Record
from pic.planning.dns.requests import MANAGED_HOSTS
from pic.settings.parse import Settings, TargetName

BOTH = Settings(targets=(TargetName.PANGOLIN, TargetName.PIHOLE))
WEB, API, OLD = (
    Ingress("prod", name, f"uid-{name}", annotations={MANAGED_HOSTS: hosts} if hosts else {})
    for name, hosts in (("web", ""), ("api", "api.lan"), ("old", "old.lan"))
)


def record(host: str, *ingresses: Ingress, ip: str = "10.0.0.1") -> Record:
    return Record(
        host, ip, tuple(Owner(owner.namespace, owner.name, owner.uid) for owner in ingresses)
    )


B = record("b.lan", WEB)
PLAN = Plan(records=(B, record("a.lan", WEB), record("a.lan", WEB, ip="fe80::1")))


def test_only_annotations_that_differ_are_written() -> None:
    plan = Plan(records=(*PLAN.records, record("api.lan", API)))

    assert write_backs.find_stale_annotations([WEB, API, OLD], plan, BOTH) == (
        HostsAnnotation(WEB, ("a.lan", "b.lan")),
        HostsAnnotation(OLD, ()),
    )
    assert write_backs.find_stale_annotations([WEB], PLAN, BOTH, [B]) == (
        HostsAnnotation(WEB, ("a.lan",)),
    )


@pytest.mark.parametrize(
    "settings", [Settings(), Settings(targets=BOTH.targets, pihole_annotate=False)]
)
def test_no_annotation_is_written_if_the_settings_say_so(settings: Settings) -> None:
    assert write_backs.find_stale_annotations([WEB], PLAN, settings) == ()


def test_without_hosts_the_annotation_goes() -> None:
    assert HostsAnnotation(WEB, ("a.lan", "b.lan")).applied == {
        "metadata": {"annotations": {MANAGED_HOSTS: "a.lan,b.lan"}}
    }
    assert HostsAnnotation(OLD, ()).applied == {"metadata": {"annotations": {}}}
