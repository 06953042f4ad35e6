"""Each report gives the cause of a trouble once, with what the host's visitors meet."""

import json
import re
from collections import Counter

import pytest

from pic.model.troubles import Cause
from pic.planning.guard.rules import temporary_blocks
from tests.histories import objects, steps
from tests.support.narrowing import HOST, new_host
from tests.support.wording import says

ROLE, TYPO, VAGUE = {"sso_roles": "Ops"}, {"sso_role": "Ops"}, {"internal": "true"}
AUTH_URL = {"bare": {"nginx.ingress.kubernetes.io/auth-url": "https://id.example.org"}}
# The annotations before the slip, those with the slip, and what a line about the slip contains.
SLIPS = {
    "key": ({}, TYPO, r"sso-role\b"),
    "key beside a login": (ROLE, TYPO, r"sso-role\b"),
    "rule": (ROLE, ROLE | {"rules": "deny pth /admin/*"}, r"\bpth\b"),
    "secret": ({}, {"password_secret_ref": "dor"}, "red/dor"),
    "role": (ROLE, {"sso_roles": "Opps"}, r"\bOpps\b"),
    "sso": ({}, {"sso": "flase"}, "flase"),
    "foreign": ({}, AUTH_URL, "auth-url"),
}
THIRTY = [f"app{number:02}" for number in range(30)]
slow = pytest.mark.slow


@pytest.fixture
def host():
    with new_host() as host:
        host.lab.settings |= {"autoApprove": "explicit"}
        yield host


def edit(host, old, new, words="a"):
    """Deploy `old`, and apply `new`."""
    for annotations in (old, new):
        host.lab.up()
        for word in words:
            host.lab.expose(word, **annotations)


def count_lines(run, pattern):
    return sum(bool(re.search(pattern, line)) for line in (run.out + run.err).splitlines())


def list_repetitions(run):
    words = re.findall(r"[\w./-]+", (run.out + run.err).lower())
    runs = Counter(" ".join(words[start : start + 8]) for start in range(len(words) - 7))
    return [text for text, count in runs.items() if count > 1]


def review(host, base, branch):
    for side, annotations in (("base", base), ("branch", branch)):
        spelt = {key.replace("_", "-"): value for key, value in annotations.items()}
        body = objects.ingress("a", spelt, 80, "pangolin")
        body["metadata"] |= {"name": "a", "namespace": "red"}
        (host.site.folder / f"{side}.json").write_text(json.dumps(body))
    return host.ask("diff", "--offline", "--base", "base.json", "--manifests", "branch.json")


@slow
@pytest.mark.parametrize("name", SLIPS)
def test_each_report_gives_a_cause_once(host, name):
    old, new, cause = SLIPS[name]
    edit(host, old, new)

    runs = host.ask("diff"), host.lab.up(), host.lab.up(), host.ask("status")

    assert [run.code for run in runs] == [0, 6, 6, 6]
    assert [(count_lines(run, cause), list_repetitions(run)) for run in runs] == [(1, [])] * 4
    assert says(runs[2].err, HOST, "Ingress red/a")


@slow
@pytest.mark.parametrize("name", ["key", "role", "foreign"])
def test_thirty_hosts_share_one_entry(host, name):
    old, new, cause = SLIPS[name]
    edit(host, old, new, THIRTY)

    first, second = host.lab.up(), host.lab.up()

    assert (count_lines(first, cause), count_lines(second, cause)) == (1, 1)
    assert [count_lines(second, rf"! {word}\.example\.com") for word in THIRTY] == [1] * 30
    assert name != "key" or len((second.out + second.err).split()) <= 350


def test_different_causes_never_fold_into_one(host):
    keys = ["sso-role"] * 7 + ["sso-user"] * 3 + ["rule"] * 2 + ["whitelist-email"] * 2
    keys += ["rewite-path"] * 7 + ["helth-check-path"] * 7 + ["host-heder", "stiky-session"]
    for number, key in enumerate(keys):
        host.lab.expose(f"n{number}", **{key: "x"})

    run = host.lab.up()

    assert [key for key in keys if not count_lines(run, rf"/{key}(?![\w-])")] == []


def test_failures_come_last_and_open_hosts_before_outages(host):
    edit(host, {}, TYPO, "b")
    host.deploy(**ROLE, helth_check_path="/x")
    host.edit_in_dashboard("rules", ("allow path /*",))

    log = host.lab.up().err

    places = [log.index(text) for text in ("helth-check-path", "allow path /*", "b.example.com")]
    assert places == sorted(places)


def test_a_host_that_only_asks_for_a_certificate_is_said_to_do_so(host):
    host.deploy()
    host.edit_in_dashboard("certificate", value=True)
    host.apply(**ROLE)

    status = host.ask("status")

    assert (status.code, count_lines(status, "whoever has a certificate")) == (6, 1)


def test_the_status_calls_a_host_refused_although_another_resource_serves_it(host):
    host.deploy(sso="true")
    host.edit_identifier("by-hand")
    host.apply(**SLIPS["secret"][1])

    status = host.ask("status")

    assert (status.code, count_lines(status, rf"^refused +{HOST}")) == (6, 1)


def test_a_host_that_keeps_its_login_is_said_to_have_it(host):
    edit(host, ROLE, TYPO)

    (finding,) = host.lab.up().report["findings"]

    assert host.admitted == {"ops"}
    assert finding["visitors"] == "login: only administrators and role Ops can log in"


@pytest.mark.parametrize(
    ("before", "is_loss"), [(TYPO, False), (ROLE | {"block_access": "true"}, True)], ids=str
)
def test_only_the_end_of_a_block_that_was_asked_for_loses_a_protection(host, before, is_loss):
    host.deploy(**ROLE if is_loss else {})
    host.deploy(**before)
    host.apply(**ROLE, block_access="false")

    assert bool(count_lines(host.ask("diff"), "loses protection")) == is_loss


def test_explain_has_one_headline_for_each_block_by_mistake(host):
    edit(host, {}, {"rules": "allow cidr 10.0.0.0/8"})
    edit(host, {}, {"block_access": "flase"}, "b")
    host.lab.up()

    headlines = [host.ask("explain", f"{word}.example.com").out.splitlines()[0] for word in "ab"]

    assert headlines == [f"{word}.example.com is down (access: blocked)" for word in "ab"]


def test_a_new_rule_of_the_guard_explains_why_a_new_host_is_not_exposed(host, monkeypatch):
    def block_port(case, fate):
        cause = Cause("ProtectionMissing", "its port needs a login", "Add one")
        source = fate.resource.owners[0].about
        is_meant = case.name == HOST
        return temporary_blocks.block_and_warn(case, fate, source, cause) if is_meant else fate

    monkeypatch.setattr(temporary_blocks, "block_unfinished_move", block_port)
    host.deploy()

    reports = host.ask("status"), host.ask("explain", HOST)
    assert [count_lines(report, "its port needs a login") for report in reports] == [1, 1]


@slow
@pytest.mark.parametrize(
    ("base", "branch", "code"),
    [
        (VAGUE, VAGUE | TYPO, 6),
        ({"rewite_path": "/"}, {"rewite_path": "/"} | TYPO, 6),
        (VAGUE, {}, 0),
        (TYPO, ROLE, 0),
        (TYPO, TYPO | {"health_check_path": "/x"}, 0),
    ],
    ids=str,
)
def test_a_review_fails_if_the_merge_would_block_a_host_that_the_base_refuses(
    host, base, branch, code
):
    run = review(host, base, branch)

    host.deploy()
    host.deploy(**base)
    was_blocked = host.door.blocked
    host.deploy(**branch)
    assert (run.code, host.door.blocked and not was_blocked) == (code, code == 6)


def test_a_review_from_files_names_a_required_login_that_rules_replace(host):
    run = review(host, {}, {"require_login": "true", "rules": "allow path /*"})

    assert (run.code, count_lines(run, "cause .*require-login")) == (0, 1), run.out


def test_a_review_of_a_correction_shows_the_opening_and_that_the_host_may_exist(host):
    run = review(host, VAGUE, {})

    assert (count_lines(run, "PUBLIC") > 0, count_lines(run, f"{HOST}.*already")) == (True, 1)


@pytest.mark.parametrize(
    ("old", "new", "code"),
    [
        (None, {"sso_roles": "Former"}, 0),
        (ROLE, {"sso_roles": "Former", "block_access": "true"}, 0),
        (None, {"sso_roles": "Former, Ops"}, 6),
        (ROLE, {"sso_roles": "Former"}, 6),
    ],
    ids=["never exposed", "blocked on purpose", "exposed now", "live"],
)
def test_an_unknown_role_fails_runs_only_for_a_host_that_should_be_online(host, old, new, code):
    if old:
        host.deploy(**old)

    assert [host.deploy(**new).code, host.lab.up().code, host.ask("status").code] == [code, code, 6]


@pytest.mark.parametrize("flags", [(), ("--check-protection",)], ids=str)
def test_an_outage_of_pangolin_prints_its_error_once(host, flags, monkeypatch):
    host.deploy(**ROLE)
    monkeypatch.setattr(host.server.luck, "is_down", lambda target: target == "pangolin")
    monkeypatch.setattr(host.server.luck, "step", steps.Outage("pangolin", 503))

    run = host.lab.up(*flags)

    assert (run.code, count_lines(run, "503")) == (5, 1)
