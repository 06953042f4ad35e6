"""A target fails while pic reads it, and answers again when the engine runs."""

import json
from contextlib import contextmanager
from unittest.mock import patch

import pytest

from tests.histories.site import PANGOLIN_URL, PIHOLE_URL
from tests.support.rebuilding import digest, host, new_lab

pytestmark = pytest.mark.slow

A, B, C = map(host, "abc")
ELSEWHERE = {"piholeTargetIp": "192.168.0.10", "maxRetargeted": 0}


@pytest.fixture
def lab():
    with new_lab() as lab:
        for word in "ab":
            lab.expose(word, dns=True, sso="true")
        assert lab.up().code == 0
        yield lab


@contextmanager
def down_until_the_engine_runs(lab, url):
    site, passes, send = lab.site, lab.site.passes, lab.site.send

    def flaky(method, target, *rest):
        if target.startswith(url) and site.passes == passes:
            return 503, {}, ""
        return send(method, target, *rest)

    with patch.object(site, "send", flaky):
        yield


@pytest.mark.parametrize("loses_state", [False, True])
def test_pihole_gets_no_write_and_pangolin_its_changes(lab, loses_state):
    lines, held = lab.lines, lab.up(**ELSEWHERE)
    approval = digest(held, f"{A}/A")
    lab.expose("c", dns=True)
    if loses_state:
        lab.site.lose_state("prod")

    with down_until_the_engine_runs(lab, PIHOLE_URL):
        failed = lab.up("--acknowledge", approval, **ELSEWHERE)

    assert (failed.code, lab.lines, sorted(lab.ids)) == (5, lines, [A, B, C])
    assert "pihole was not read" in failed.err.splitlines()[0]
    assert [it for it in ("Done", "matches no held change") if it in failed.out + failed.err] == []
    approved = lab.up("--acknowledge", approval, **ELSEWHERE)
    assert approved.report["held"] == [it for it in held.report["held"] if it["host"] == f"{B}/A"]


def test_pangolin_gets_no_write_and_pihole_its_changes(lab):
    lab.expose("a", dns=True)
    approval, writes = digest(lab.up(), A), len(lab.server.writes)
    lab.expose("c", dns=True)

    with down_until_the_engine_runs(lab, PANGOLIN_URL):
        failed = lab.up("--acknowledge", approval)

    assert (failed.code, len(lab.server.writes), len(lab.lines)) == (5, writes, 3)
    assert "pangolin-api was not read" in failed.err.splitlines()[0]
    assert [it for it in ("Done", "matches no held change") if it in failed.out + failed.err] == []
    assert (lab.up("--acknowledge", approval).code, lab.server.reach(A)) == (0, "open")


def test_a_record_is_neither_removed_nor_moved_nor_forgotten(lab):
    lines, register = lab.lines, lab.register
    lab.expose("a", sso="true")
    lab.expose("b", sso="true")
    lab.expose("b", "own", "blue", dns=True)

    with down_until_the_engine_runs(lab, PIHOLE_URL):
        failed = lab.up()

    assert (failed.code, failed.failed, lab.lines, lab.register) == (5, {""}, lines, register)
    assert failed.out == ""


@pytest.mark.parametrize("url", [PANGOLIN_URL, PIHOLE_URL])
def test_no_report_counts_zero(lab, url):
    with down_until_the_engine_runs(lab, url):
        counts, plan = (
            json.loads(lab.pic("diff", "--output", "json").out)["counts"],
            lab.pic("plan"),
        )

    assert (counts["held"], "0 resources" in plan.out, "0 DNS" in plan.out) == (None, False, False)


def test_the_engine_may_not_finish_an_earlier_write_there(lab):
    record = next(it for it in lab.site.states["prod"] if it["id"] == f"{A}/A")
    record["initErrors"] = ["no answer"]
    lab.pihole.lines = lab.pihole.by_hand
    lab.expose("c")

    with down_until_the_engine_runs(lab, PIHOLE_URL):
        failed = lab.up()

    assert (f"{A}/A" in failed.failed, lab.lines, C in lab.ids) == (True, [], True)


def test_an_approval_can_be_left_for_a_watcher_that_cannot_read_the_target(lab):
    approval = digest(lab.up(**ELSEWHERE), f"{A}/A")
    watcher = lab.site.watcher("prod", lab.settings | ELSEWHERE)
    watcher.announce()
    with down_until_the_engine_runs(lab, PIHOLE_URL):
        lab.pic("status", "--publish", **ELSEWHERE)

    left = lab.pic("acknowledge", approval, "--watcher", "pic-1")

    assert (left.code, "unknown" in left.out, watcher.digests()) == (0, True, approval)
    assert lab.pic("acknowledge", "no-digest", "--watcher", "pic-1").code == 2
