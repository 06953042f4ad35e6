"""Tests which stacks a run knows by their register alone, and what it learns from that."""

from dataclasses import replace

import pytest

from pic.model.register import choose_bucket
from pic.settings.kinds import CONFIG_MAP, RESOURCE
from pic.snapshot import assemble, neighbours, register
from pic.snapshot.assemble import RawSnapshot
from tests.support.neighbours import HOSTS, ID, LABEL, OURS, resource, whole_register


def registers(config_maps):
    raw = neighbours.with_neighbours(RawSnapshot({CONFIG_MAP: config_maps}), OURS)
    return assemble.build_snapshot(raw).registers


def damaged(config_maps, host):
    config_maps[int(choose_bucket(host), 16)]["data"][host] = "{"
    return config_maps


def test_a_whole_register_of_another_id_makes_a_neighbour():
    assert neighbours.find(whole_register(), OURS) == {LABEL: ID}


@pytest.mark.parametrize(
    "change", [{"namespaces": ()}, {"stack_id": ""}, {"stack_id": ID}, {"adopt_from": "org/team"}]
)
def test_our_own_stack_and_the_earlier_one_are_no_neighbours(change):
    assert neighbours.find(whole_register(), replace(OURS, **change)) == {}


@pytest.mark.parametrize("stack_id", ["", "a),b"])
def test_a_stack_without_a_usable_id_is_no_neighbour(stack_id):
    assert neighbours.find(whole_register(stack_id=stack_id), OURS) == {}


def test_a_register_from_another_cluster_makes_no_neighbour():
    settings = replace(OURS, cluster_id="here")

    assert neighbours.find(whole_register(cluster="here"), settings) == {LABEL: ID}
    assert neighbours.find(whole_register(cluster="there"), settings) == {}


def test_a_register_that_is_not_whole_makes_no_neighbour():
    first, *rest = whole_register()
    of_another_id = whole_register(stack_id="0c0c0c0c")[0]
    for part in ([], [first, first], [of_another_id], [{**first, "data": {"_bucket": "{"}}]):
        assert neighbours.find([*part, *rest], OURS) == {}


def test_the_register_of_a_neighbour_says_what_a_parsed_one_says():
    lazy, parsed = registers(whole_register())[LABEL], register.read(whole_register())[LABEL]

    assert lazy == parsed
    assert len(lazy.hosts) == len(parsed.hosts)
    assert "tcp:5432" in lazy.hosts
    assert lazy.hosts.get("free.example.com") is None
    assert f"{HOSTS[0]}/AAAA" not in lazy.records
    with pytest.raises(KeyError):
        lazy.records["free.example.com/A"]


def test_a_damaged_entry_of_a_neighbour_is_taken_and_affects_no_other():
    theirs = registers(damaged(whole_register(), HOSTS[0]))[LABEL]

    entry = theirs.hosts[HOSTS[0]]
    assert (entry.namespace, entry.gone, entry.policy.has_login) == ("", "", True)
    assert not theirs.records[f"{HOSTS[0]}/A"].gone
    assert {theirs.hosts[it].namespace for it in HOSTS[1:]} == {"team"}


def test_our_own_register_is_still_checked_whole():
    ours = damaged(whole_register("pic.prod", OURS.stack_id), HOSTS[0])

    assert registers([*ours, *whole_register()])["pic.prod"].unreadable == (
        choose_bucket(HOSTS[0]),
    )


@pytest.mark.parametrize(
    ("namespace", "label", "stack_id", "is_left_out"),
    [
        ("team", LABEL, ID, True),
        ("prod", LABEL, ID, False),
        ("team", LABEL, "", False),
        ("team", LABEL, "0c0c0c0c", False),
        ("team", "pic.copy", ID, False),
        ("team", "", "", False),
    ],
)
def test_only_label_and_id_together_leave_an_object_out(namespace, label, stack_id, is_left_out):
    body = resource("web", namespace, label, stack_id)

    assert neighbours.is_left_out(body, {LABEL: ID}, OURS) is is_left_out


def test_the_objects_that_were_not_listed_are_counted_by_the_register():
    inside = resource("web", "prod", LABEL, ID)
    raw = RawSnapshot({CONFIG_MAP: whole_register(), RESOURCE: [inside]})

    assert assemble.build_snapshot(raw).unlisted == 0
    # The register has a port besides the hosts.
    assert assemble.build_snapshot(neighbours.with_neighbours(raw, OURS)).unlisted == len(HOSTS)


def test_a_host_counts_whatever_became_of_its_dns_record():
    config_maps = whole_register()
    values = ('{"tunnel":"t","A":{"gone":"2026"}}', '{"tunnel":"t","gone":"2026"}', '{"tunnel":')
    for host, value in zip(HOSTS, values, strict=False):
        config_maps[int(choose_bucket(host), 16)]["data"][host] = value

    # The port counts too. The host that is gone and the damaged entry do not.
    assert register.count_exposed_hosts(config_maps, {LABEL}) == len(HOSTS) + 1 - 2
