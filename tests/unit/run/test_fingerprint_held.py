"""The stack output `held` follows the holds, also while no resource changes."""

import pytest

from tests.histories.luck import Luck
from tests.histories.steps import Fail, Kill, Outage
from tests.support.rebuilding import WAYS, digest, host, new_lab

WIKI = host("wiki")
RECORD = f"{host('old')}/A"


@pytest.fixture
def lab():
    with new_lab() as lab:
        # A new Event would start the engine by itself.
        lab.settings |= {"events": False, "maxRemovals": 0, "maxRemovalRatio": 0}
        yield lab


def read_held(lab):
    return lab.site.read_outputs("prod").get("held")


def list_names(lab):
    return [entry["host"] for entry in read_held(lab)]


def deploy_with_fault(lab, fault, *flags):
    lab.server.luck = Luck(fault)
    result = lab.up(*flags)
    lab.server.luck = Luck()
    assert result.code not in (0, 8)


def hold_host_and_record(lab):
    lab.expose("wiki", sso="true", dns=True)
    lab.expose("old", dns=True)
    lab.up()
    lab.expose("wiki", dns=True)
    lab.expose("old")
    result = lab.up()
    assert list_names(lab) == [RECORD, WIKI]
    return result


@pytest.mark.parametrize("way", WAYS)
def test_a_hold_begins_changes_and_ends_without_a_write_to_pangolin(lab, way):
    lab.expose("wiki", way, sso="true")
    lab.up()
    assert read_held(lab) == []
    writes = len(lab.server.writes)
    digests = []

    for annotations in ({}, {"sso": "true", "rules": "allow path /api/*"}):
        lab.expose("wiki", way, **annotations)
        digests.append(digest(lab.up(), WIKI))
        assert read_held(lab) == [{"host": WIKI, "verdict": "weakened", "digest": digests[-1]}]
    passes = lab.site.passes
    assert (lab.up().code, lab.site.passes) == (8, passes), "a known hold starts no engine"
    lab.expose("wiki", way, sso="true")

    assert (lab.up().code, read_held(lab)) == (0, [])
    assert digests[0] != digests[1]
    assert len(lab.server.writes) == writes


@pytest.mark.parametrize(("target", "name"), [("pangolin", WIKI), ("pihole", RECORD)])
def test_a_target_that_does_not_answer_keeps_its_entries(lab, target, name):
    hold_host_and_record(lab)
    lab.expose("wiki", sso="true", dns=True)
    lab.expose("old", dns=True)

    deploy_with_fault(lab, Outage(target))

    assert list_names(lab) == [name]
    assert (lab.up().code, read_held(lab)) == (0, [])


def test_an_outage_after_an_upgrade_does_not_say_that_nothing_is_held(lab):
    hold_host_and_record(lab)
    del lab.site.read_outputs("prod")["held"]
    lab.expose("old", dns=True)

    deploy_with_fault(lab, Outage("pangolin"))

    assert read_held(lab) is None
    lab.up()
    assert list_names(lab) == [WIKI]


@pytest.mark.parametrize(
    "fault", [Kill(0), Fail(0, 400), Kill(1, "register"), Fail(1, 400, "register")], ids=str
)
def test_an_approved_change_stays_listed_until_it_is_made(lab, fault):
    approval = digest(hold_host_and_record(lab), WIKI)
    before = read_held(lab)

    deploy_with_fault(lab, fault, "--acknowledge", approval)

    assert read_held(lab) == before
    lab.up()
    digests = ",".join(entry["digest"] for entry in read_held(lab))
    assert (lab.up("--acknowledge", digests).code, read_held(lab)) == (0, [])
