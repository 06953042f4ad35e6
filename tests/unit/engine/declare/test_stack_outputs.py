"""Tests that the output `hosts` shows no plan as a fact."""

import pytest

from pic.engine.declare import stack_outputs
from pic.settings.parse import Settings, TargetName
from tests.support.deployed import CLUSTER, A, B, C, make_context, make_live, wanted

NEW = "new.example.com"


@pytest.mark.parametrize(
    ("target", "failed", "expected"),
    [
        ("pangolin", (), {A: "login", B: "public", NEW: "public"}),
        ("pangolin", (A, NEW), {A: "public", B: "public"}),
        ("pangolin-api", (A,), {A: "unknown", B: "public", NEW: "public"}),
        ("pangolin", None, {A: "unknown", B: "public", C: "public"}),
    ],
)
def test_a_change_counts_once_it_is_made(target, failed, expected):
    live = tuple(make_live(wanted(host)) for host in (A, B, C))
    settings = Settings(cluster_id=CLUSTER, targets=(TargetName(target),))
    context = make_context(live, (wanted(A, sso=True), wanted(B), wanted(NEW)), settings)

    hosts = stack_outputs.build_hosts_output(context, failed)["hosts"]

    assert {host: it["access"] for host, it in hosts.items()} == expected
