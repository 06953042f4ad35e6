"""Tests that each host that goes, and each protection that is lost, has its reason."""

from dataclasses import replace

import pytest

from pic.model.ingress import Ingress
from pic.model.plan import Plan
from pic.model.register import RecordEntry
from pic.model.resources import LiveRecord
from pic.model.snapshot import Unreadable
from pic.planning.dns.requests import REGISTER, TARGET_IP
from tests.support.memories import entry, register
from tests.support.tenants import PIHOLE, cluster, ingress, live, plan, settled
from tests.support.wording import says

A, B = "a.example.com", "b.example.com"
LIVE = live(A)


def planned(*ingresses: Ingress, sso: bool = False, **settings: object) -> Plan:
    objects = [live(A, sso=sso)]
    return plan(cluster(ingresses, objects, [entry(A, sso=sso)]), settled(**settings))


@pytest.mark.parametrize(
    ("ingresses", "facts"),
    [
        ([], []),
        ([ingress(B)], []),
        ([ingress(A, enabled="false")], ["pangolin.ingress.k8s.io/enabled", "false"]),
        (
            [replace(ingress(A), class_name="nginx", origin="web.yaml:3")],
            ["nginx", "pangolin-*", "web.yaml:3"],
        ),
    ],
    ids=["gone", "other host", "disabled", "other class"],
)
def test_the_owner_of_an_object_says_why_it_goes(
    ingresses: list[Ingress], facts: list[str]
) -> None:
    [(key, why)] = planned(*ingresses).removal_reasons.items()

    assert key == LIVE.key
    assert says(why, "prod/web", *facts)


def test_a_policy_is_a_reason() -> None:
    result = planned(ingress(A), host_policy={"prod": (B,)})

    assert [*result.removal_reasons] == [LIVE.key]
    assert says(result.removal_reasons[LIVE.key], "prod/web", A, "pic:hostPolicy", B)


def test_a_namespace_that_the_stack_gives_up_is_a_reason() -> None:
    result = planned(namespaces=("apps",))

    assert [*result.removal_reasons] == [LIVE.key]
    assert says(result.removal_reasons[LIVE.key], "pic:namespaces", "prod")


def test_a_host_that_stays_has_no_reason() -> None:
    assert planned(ingress(A)).removal_reasons == {}


@pytest.mark.parametrize("options", [{}, {"sso": "false"}], ids=["absent", "false"])
def test_the_ingress_says_why_a_login_is_lost(options: dict[str, str]) -> None:
    result = planned(replace(ingress(A, **options), origin="web.yaml:3"), sso=True)

    (held,) = result.held
    assert [*result.widening_reasons] == [A]
    assert says(result.widening_reasons[A], "prod/web", "sso", *options.values(), "web.yaml:3")
    assert says(held.reason, "prod/web", "sso", *options.values())


@pytest.mark.parametrize(
    ("names", "is_sure"), [(["web"], True), (["other"], False), (["web", "other"], False)]
)
def test_only_the_ingress_that_had_the_annotation_is_said_to_have_lost_it(names, is_sure) -> None:
    ingresses = [replace(ingress(A), name=name, uid=f"uid-{name}") for name in names]

    (held,) = planned(*ingresses, sso=True).held

    assert ("no longer has" in held.reason) == is_sure
    assert all(f"prod/{name}" in held.reason for name in names)


RECORD = LiveRecord("nas.lan", "192.0.2.1", ours=True)
REMEMBERED = RecordEntry("nas.lan/A", "192.0.2.1", "prod", source="Ingress/web")


def requesting(*hosts: str, **annotations: str) -> Ingress:
    return replace(ingress(*hosts), annotations={REGISTER: "true", **annotations})


@pytest.mark.parametrize(
    ("ingresses", "remembered", "settings", "facts"),
    [
        ([], [REMEMBERED], {}, ["prod/web"]),
        ([], [], {}, []),
        ([], [REMEMBERED], {"namespaces": ("apps",)}, ["pic:namespaces", "prod"]),
        ([requesting("tv.lan")], [REMEMBERED], {}, ["prod/web"]),
        (
            [requesting("nas.lan")],
            [REMEMBERED],
            {"host_policy": {"prod": ("tv.lan",)}},
            ["prod/web", "nas.lan", "pic:hostPolicy", "tv.lan"],
        ),
    ],
    ids=["gone", "unknown", "outside", "other host", "policy"],
)
def test_the_owner_of_a_record_says_why_it_goes(
    ingresses: list[Ingress],
    remembered: list[RecordEntry],
    settings: dict[str, object],
    facts: list[str],
) -> None:
    snapshot = cluster(ingresses, (), register((), remembered), records=[RECORD])

    result = plan(snapshot, settled(targets=PIHOLE, pihole_target_ip="192.0.2.1", **settings))

    assert [*result.removal_reasons] == [RECORD.key]
    assert says(result.removal_reasons[RECORD.key], *facts)


def test_a_record_that_stays_has_no_reason() -> None:
    kept = requesting("nas.lan", **{TARGET_IP: "192.0.2.7"})
    snapshot = cluster([kept], (), register((), [REMEMBERED]), records=[RECORD])

    assert plan(snapshot, settled(targets=PIHOLE)).removal_reasons == {}


def test_a_host_whose_ingress_cannot_be_read_loses_nothing_and_has_no_reason() -> None:
    broken = Unreadable("Ingress", "prod", "web", "spec must be a map", uid="uid-prod-web")
    taken = replace(ingress(A, name="other", created="2024-01-01T00:00:00Z"))
    snapshot = replace(
        cluster([taken], [live(A, sso=True)], [entry(A, sso=True)]), unreadable=(broken,)
    )

    assert plan(snapshot).widening_reasons == {}
