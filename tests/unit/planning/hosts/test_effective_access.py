"""Tests `deny` rules whose value Pangolin has accepted, although no annotation could have it."""

import pytest

from dev.pangolin_api import V1_22
from pic.model.access_control.access import Access, parse_rule
from pic.model.access_control.policy import AccessPolicy
from pic.model.register import HostEntry
from pic.planning.hosts import effective_access
from tests.support.api import ingress
from tests.support.publishing import HOST, publishing
from tests.support.rebuilding import digest, host, new_lab


def edit_last_rule(store, **fields):
    """Go around the simulated API, which refuses such values."""
    [policy] = (policy for policy in store.inline.values() if policy.rules)
    policy.rules[max(policy.rules)].update(fields)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("way", "match", "value"),
    [
        ("own", "PATH", "/a?b=1"),
        ("controller", "COUNTRY", "CN,RU"),
        ("gateway", "IP", "fe80::1%eth0"),
        ("backends", "CIDR", "office"),
    ],
)
def test_a_live_denial_that_pic_cannot_parse_stays_until_its_removal_is_approved(way, match, value):
    with new_lab() as lab:
        lab.expose("a", way, rules="- deny country DE")
        lab.up()
        body = {"action": "DROP", "match": "COUNTRY", "value": "FR", "priority": 500}
        lab.server.ask("PUT", f"/resource/{lab.ids[host('a')]}/rule", body)
        store = lab.server.store
        edit_last_rule(store, match=match, value=value)

        held = digest(lab.up(), host("a"))

        assert digest(lab.up(), host("a")) == held
        assert [row["value"] for row in store.rules.values()] == ["DE", value]
        lab.up("--acknowledge", held)
        assert [row["value"] for row in store.rules.values()] == ["DE"]


@pytest.mark.parametrize("is_confirmed", [True, False])
def test_a_live_denial_counts_even_if_the_register_calls_it_pics_own(tmp_path, is_confirmed):
    with publishing(tmp_path, V1_22) as publisher:
        publisher.ingresses(ingress("web", HOST, rules="- deny country DE"))
        publisher.deploy()
        edit_last_rule(publisher.server.store, value="CN,RU")
        live = publisher.read_context(everything=True).snapshot.live
    rules = (parse_rule("deny country CN,RU"),)
    entry = HostEntry(HOST, "shop", "web", access=Access(rules=rules))

    assert (
        effective_access.compute_approved_policy(entry, live, is_confirmed=is_confirmed).rules
        == rules
    )


def test_a_removed_host_is_remembered_with_such_a_denial_from_the_dashboard():
    rules = (parse_rule("deny country CN,RU"),)
    entry = HostEntry(
        HOST, "shop", "web", access=Access(rules=rules), unmanaged=AccessPolicy(rules=rules)
    )

    assert effective_access.compute_approved_policy(entry, []).rules == rules
