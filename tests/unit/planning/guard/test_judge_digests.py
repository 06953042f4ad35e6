"""Tests that digests stay as releases have printed them: they wait in reviews and pipelines."""

from dataclasses import replace

from pic.model.notices import acknowledging
from pic.model.plan import LiveRecord, TunnelRef
from pic.model.register import RecordEntry
from pic.planning.dns.requests import REGISTER
from pic.settings.parse import TargetName
from tests.support.memories import entry, register
from tests.support.tenants import SINCE, cluster, ingress, live, plan, settled

OLD_IP = "192.0.2.9"
NAMESPACES = {"a.example.com": "prod", "b.example.com": "prod", "c.example.com": "old"}
KEPT, DROPPED, OUTSIDE = NAMESPACES
RESERVED = "d.example.com"
SETTINGS = settled(
    targets=(TargetName.PANGOLIN, TargetName.PIHOLE),
    pihole_target_ip="192.0.2.1",
    namespaces=("prod", "team"),
    max_removals=0,
    max_removal_ratio=0.0,
    max_retargeted=0,
)
REMEMBERED = {**NAMESPACES, RESERVED: "prod"}
WORLD = cluster(
    [
        replace(it, annotations={REGISTER: "true"})
        for it in (ingress(KEPT), ingress(RESERVED, namespace="team"))
    ],
    [live(KEPT, sso=True, tunnel=TunnelRef("edge")), live(DROPPED), live(OUTSIDE, "old")],
    register(
        [entry(host, namespace, sso=host == KEPT) for host, namespace in REMEMBERED.items()],
        [
            RecordEntry(f"{host}/A", OLD_IP, namespace, "Ingress/web", SINCE, 1)
            for host, namespace in REMEMBERED.items()
        ],
    ),
    records=[LiveRecord(host, OLD_IP, ours=True) for host in NAMESPACES],
)


def test_each_verdict_keeps_its_digest() -> None:
    assert [(it.host, it.verdict, it.digest) for it in plan(WORLD, SETTINGS).held] == [
        ("a.example.com", "weakened", "b045c1689e063055"),
        ("a.example.com/A", "retargeted", "0f3176ea90b44a83"),
        ("b.example.com", "removed", "07e71ec17afea5a9"),
        ("b.example.com/A", "removed", "9f6cb7787f8499ad"),
        ("c.example.com", "outside", "cdf69b86ac268585"),
        ("c.example.com/A", "outside", "78bf519bb324f9f5"),
        ("d.example.com", "moved", "14b869980a50b1bc"),
        ("d.example.com/A", "moved", "742b70ab41b7fd83"),
    ]


def test_all_of_them_keep_their_common_digest() -> None:
    assert acknowledging(plan(WORLD, SETTINGS).held) == "6a1229d0587d0cda"
    assert plan(WORLD, replace(SETTINGS, acknowledge="6a1229d0587d0cda")).held == ()
