"""A person accepts a finding with its digest, and thereby nothing else."""

import json
import re

import pytest

from tests.histories.luck import Luck
from tests.histories.steps import Fail, Kill
from tests.support.narrowing import HOST, new_host

ROLE, TYPO = {"sso_roles": "Ops"}, {"sso_role": "Ops"}
HOOK, EVERYTHING = "allow path /hook/*", "allow path /*"
# What is deployed first, and what then fails each run.
MISTAKES = {
    "a block": ({}, TYPO),
    "a missing Secret": ({}, {"password_secret_ref": "late"}),
    "an invalid sso": ({}, {"sso": "flase"}),
    "an unknown role": (ROLE, {"sso_roles": "Ops, Opps"}),
    "a misspelt key beside a login": (ROLE, TYPO),
    "a vague sign": ({}, {"internal": "true"}),
}
slow = pytest.mark.slow


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit"}
        yield host


@pytest.fixture
def hooked(host):
    """A host with a login, which a rule from the dashboard skips."""
    host.deploy(**ROLE)
    host.edit_in_dashboard("rules", (HOOK,))
    return host


def read_digest(host):
    run = host.lab.up()
    (digest,) = (it["digest"] for it in run.report["findings"] if "accepted" not in it)
    assert (run.code, digest in run.err) == (6, True)
    return digest


def accept(host):
    digest, writes = read_digest(host), len(host.server.writes)
    run = host.lab.up("--acknowledge", digest)
    assert (run.code, len(host.server.writes)) == (0, writes), run.err
    assert ("AcknowledgementUnused" in run.err, "Accepted: 1 host" in run.out) == (False, True)
    return digest


def run_with_luck(host, step, **settings):
    host.server.luck = Luck(step)
    result = host.ask("up", "--yes", *(f"--{key}={value}" for key, value in settings.items()))
    is_struck, host.server.luck = host.server.luck.struck, Luck()
    return result, is_struck


def test_an_accepted_finding_fails_nothing_and_stays_in_sight(hooked):
    accept(hooked)

    assert [hooked.lab.up(*flag).code for flag in ((), ("--full",), ("--check-protection",))] == [
        0
    ] * 3
    assert (hooked.admits("stranger/hook/x"), hooked.admits("stranger")) == (True, False)
    for words in (("status",), ("explain", HOST), ("page",)):
        shown = hooked.ask(*words)
        assert (shown.code, "accepted" in shown.out.lower(), "/hook/*" in shown.out) == (
            0,
            True,
            True,
        )


@slow
@pytest.mark.parametrize("way", ["own", "controller", "gateway", "backends"])
@pytest.mark.parametrize("name", MISTAKES)
def test_a_mistake_is_accepted_until_it_is_corrected_and_fails_again_when_it_returns(
    host, name, way
):
    old, new = MISTAKES[name]
    host.way = way
    host.deploy(**old)
    before = host.admitted
    host.deploy(**new)
    meanwhile, used = host.admitted, accept(host)

    assert (host.lab.up().code, host.ask("status").code, host.admitted) == (0, 0, meanwhile)
    assert (host.deploy(**old).code, host.admitted) == (0, before)
    assert host.deploy(**new).code == 6
    assert host.lab.up(acknowledge=used).code == 6


def test_a_further_rule_fails_again_and_one_rule_less_does_not(hooked):
    accept(hooked)
    hooked.edit_in_dashboard("rules", (HOOK, EVERYTHING))
    accept(hooked)

    hooked.edit_in_dashboard("rules", (HOOK,))
    assert hooked.lab.up().code == 0
    hooked.edit_in_dashboard("rules", (HOOK, EVERYTHING))
    assert hooked.lab.up().code == 6


def test_a_further_misspelt_key_fails_again(host):
    host.deploy()
    host.deploy(**TYPO)
    accept(host)

    assert host.deploy(**TYPO, sso_user="ann@example.com").code == 6


def test_a_digest_accepts_nothing_once_the_facts_have_changed(hooked):
    digest = read_digest(hooked)
    hooked.edit_in_dashboard("rules", (EVERYTHING,))

    run = hooked.lab.up(acknowledge=digest)

    assert (run.code, "AcknowledgementUnused" in run.err) == (6, True)


def test_other_edits_and_time_leave_it_accepted(hooked):
    accept(hooked)
    hooked.site.pause(days=40)

    assert hooked.deploy(sso_roles="Devs, Ops", sticky_session="true").code == 0


def test_a_digest_accepts_nothing_at_another_host(hooked):
    hooked.lab.expose("b", **TYPO)
    digest = read_digest(hooked)
    hooked.lab.expose("c", namespace="blue", **TYPO)

    run = hooked.lab.up(acknowledge=digest)

    failing = [it["host"] for it in run.report["findings"] if "accepted" not in it]
    assert (run.code, failing) == (6, ["c.example.com"])


def test_a_new_owner_inherits_no_acceptance(hooked):
    accept(hooked)
    hooked.lab.delete("a")
    hooked.lab.expose("a", namespace="blue", **ROLE)

    run = hooked.lab.up(tenants="one")

    assert (run.code, hooked.admits("stranger/hook/x")) == (6, True)


def test_one_digest_accepts_all_hosts_of_an_entry_and_each_host_has_its_own(host):
    words = "bde"
    for annotations in ({}, TYPO):
        for word in words:
            host.lab.expose(word, **annotations)
        run = host.lab.up()

    run = host.lab.up(acknowledge=run.report["findings"][0]["digest"])
    assert [it.get("accepted") for it in run.report["findings"]].count(True) == 1
    (joint,) = re.findall(r"--acknowledge (\w+)", run.err)
    assert host.lab.up(acknowledge=joint).code == 0


def test_no_setting_and_no_digest_of_a_hold_accepts_it(hooked):
    hooked.lab.expose("b", **ROLE)
    hooked.lab.up()
    hooked.lab.expose("b")
    run = hooked.lab.up()
    (held,), (finding,) = run.report["held"], run.report["findings"]

    assert finding["digest"] not in json.dumps(hooked.site.read_outputs("prod")["held"])
    assert hooked.lab.up(acknowledge=held["digest"], maxWeakened=9, tenants="one").code == 6


def test_a_finding_that_a_hold_causes_has_no_digest(host):
    host.lab.settings["autoApprove"] = "none"
    host.deploy(whitelist_emails="eve@example.org")

    run = host.deploy(sso_roles="Ops")

    assert (run.code, "eve" in host.admitted) == (6, True)
    assert [it.get("digest") for it in run.report["findings"]] == [None]


def test_a_read_that_is_forbidden_has_no_digest(host):
    host.deploy(**ROLE)
    host.server.forbid("getResourcePolicy", "listResourceUsers")

    run = host.lab.up()

    assert (run.code, [it.get("digest") for it in run.report["findings"]]) == (6, [None])


@slow
@pytest.mark.parametrize("status", [403, 500])
@pytest.mark.parametrize("kind", ["request", "cluster"])
def test_no_failed_read_ends_it(hooked, kind, status):
    accept(hooked)

    for after in range(99):
        _, is_struck = run_with_luck(hooked, Fail(after, status, of=kind))
        assert hooked.lab.up().code == 0, after
        if not is_struck:
            break
    assert after > 3


@slow
def test_a_failed_read_of_a_secret_does_not_end_it(host):
    host.deploy()
    host.deploy(**MISTAKES["a missing Secret"][1])
    accept(host)

    for after in range(99):
        _, is_struck = run_with_luck(host, Fail(after, 500, of="cluster"))
        assert host.lab.up().code == 0, after
        if not is_struck:
            break
    assert after > 3


@slow
@pytest.mark.parametrize("after", range(3))
def test_after_a_kill_the_same_digest_still_leads_to_a_green_run(hooked, after):
    digest = read_digest(hooked)
    run_with_luck(hooked, Kill(after, of="register"), acknowledge=digest)

    assert (hooked.lab.up(acknowledge=digest).code, hooked.lab.up().code) == (0, 0)


@pytest.mark.parametrize(
    ("lost", "code"), [(["register"], 0), (["state"], 0), (["register", "state"], 6)], ids=str
)
def test_it_fails_again_once_both_copies_of_the_register_are_lost(hooked, lost, code):
    accept(hooked)
    if "register" in lost:
        hooked.site.lose_register("prod", hooked.lab.settings["registerNamespace"])
    if "state" in lost:
        hooked.site.lose_state("prod")

    assert [hooked.lab.up().code, hooked.lab.up().code] == [code, code]


def test_a_refused_host_stays_refused(host):
    host.deploy()
    host.deploy(internal="true")
    host.server.store.resources.pop(host.lab.ids[HOST])

    accept(host)

    assert (HOST in host.lab.ids, host.lab.up().code, host.ask("status").code) == (False, 0, 0)


def test_a_register_of_format_12_keeps_its_entries_and_gains_the_acceptance(hooked):
    digest = read_digest(hooked)
    entry = next(data[HOST] for data in hooked.lab.register.values() if HOST in data)
    for data in hooked.lab.register.values():
        data["_bucket"] = json.dumps(json.loads(data["_bucket"]) | {"format": 12})

    assert hooked.lab.up(acknowledge=digest).code == 0

    (data,) = (data for data in hooked.lab.register.values() if HOST in data)
    head = json.loads(data["_bucket"])
    assert (data[HOST], head["format"], list(head["accepted"])) == (entry, 14, [HOST])


def test_the_stored_facts_and_their_digest_never_change(hooked):
    digest = accept(hooked)

    (data,) = (data for data in hooked.lab.register.values() if HOST in data)
    assert (digest, json.loads(data["_bucket"])["accepted"]) == (
        "47aee072da5092d7",
        {HOST: {"facts": "474bd154f518ab9e ad2a09d9bd69c2b9", "serial": 1}},
    )
