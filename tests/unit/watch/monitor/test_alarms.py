"""Tests when an alarm begins and ends."""

import json
from dataclasses import replace

import pytest

from pic.model.access_control.policy import Part
from pic.model.ingress import Owner
from pic.model.problems import Risk
from pic.watch.monitor.alarms import BEGUN, ENDED, Alarms
from pic.watch.monitor.findings import UNKNOWN, Findings, ProtectionFault
from pic.watch.runner import run_report
from pic.watch.status.metrics import HostValues

HOST = "web.example.com"
OPEN = ProtectionFault(Risk.NOT_IN_FORCE, "open", (Owner("prod", "web", "1"),))
FOUND = Findings({HOST: OPEN}, frozenset({HOST}))
UNREADABLE = Findings({HOST: replace(OPEN, risk=Risk.UNVERIFIED)})
DUE = replace(FOUND, changing=frozenset({HOST}))
REMEMBERED = Findings(remembered={HOST: frozenset({Part.RULES})})


def after(*evaluations, run_follows=True):
    lines = []
    alarms = Alarms(lambda _, message, **fields: lines.append((message, fields)))
    for findings in evaluations:
        alarms.record_evaluation(findings, run_follows=run_follows)
    return alarms, lines


def test_an_alarm_is_logged_when_it_begins_and_when_it_ends():
    alarms, lines = after(FOUND, FOUND, DUE, Findings(), Findings())

    about = {"ingress": "prod/web", "host": HOST}
    assert lines == [(BEGUN[Risk.NOT_IN_FORCE], {**about, "text": "open"}), (ENDED, about)]
    assert alarms.values == HostValues({"not-in-force": 0, "unverified": 0}, 0)


@pytest.mark.parametrize("later", [UNKNOWN, REMEMBERED, UNREADABLE])
def test_an_alarm_stays_until_the_host_is_read(later):
    alarms, lines = after(FOUND, later)

    assert len(lines) == 1
    assert alarms.values == HostValues({"not-in-force": 1, "unverified": 0}, 1)


def test_the_list_alone_ends_an_alarm_that_the_list_alone_has_shown():
    listed = Findings({HOST: replace(OPEN, remembered=frozenset({Part.RULES}))})

    assert not after(listed, REMEMBERED)[0].raised
    assert after(FOUND, listed, REMEMBERED)[0].raised


def test_a_doubt_that_is_confirmed_is_logged_again():
    lines = after(UNREADABLE, FOUND)[1]

    assert [it[0] for it in lines] == [BEGUN[Risk.UNVERIFIED], BEGUN[Risk.NOT_IN_FORCE]]


def test_the_metrics_are_absent_while_there_is_no_answer():
    assert after(UNKNOWN)[0].values == after(Findings(), UNKNOWN)[0].values == HostValues()


def test_a_change_is_no_alarm_as_long_as_a_run_follows():
    assert not after(DUE, DUE)[0].raised
    assert after(DUE, run_follows=False)[0].raised


@pytest.mark.parametrize(
    ("code", "report", "is_raised"),
    [
        (0, {"changed": {"update": 1}}, False),
        (6, {"changed": {"update": 1}, "failures": [{"host": "other.example.com"}]}, False),
        (6, {"changed": {"update": 1}, "failures": [{"host": HOST}]}, True),
        (4, {}, True),
    ],
)
def test_a_change_is_an_alarm_if_its_run_fails_or_has_no_effect(code, report, is_raised):
    alarms, lines = after(DUE)

    alarms.record_run_end(run_report.parse(json.dumps(report), code))
    assert bool(alarms.raised) == is_raised

    alarms.record_evaluation(DUE, run_follows=True)
    assert (alarms.raised, len(lines)) == ({HOST: OPEN}, 1)
