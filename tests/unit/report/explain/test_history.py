"""Tests how the past is printed, with hosts and texts that try to do harm."""

import csv
import io
from dataclasses import replace

from pic.model.host_kinds import IN_PANGOLIN, OF_OPERATOR
from pic.model.register import Register
from pic.model.resources import FieldChange
from pic.planning.explain.past import (
    REGISTER,
    Deployment,
    Happening,
    HostHistory,
    What,
    build_history,
)
from pic.report.explain import history
from tests.support.wording import says

TIME = "2026-01-01T00:00:00Z"
MADE = Deployment(7, TIME, "failed", "alice", "0123456789abcdef", "https://ci/1", "3f1c")
CHANGED = Happening(
    *(TIME, "a.example.com", What.CHANGED, "prod/pic-a", "login"),
    fields=tuple(FieldChange(f"spec.f{n}", old=None, new=True) for n in range(8)),
    deployment=MADE,
)
OLD = Happening("", "nas.lan", What.EXPOSED, "192.0.2.1", remark=REGISTER, is_record=True)
EVIL = Happening(TIME, "=cmd()\x1b[31m\u202e", What.REMOVED, deployment=Deployment(8, actor="@x"))
PAST = HostHistory((CHANGED, OLD, EVIL), 2, TIME, ("one\x1b remark",))


def test_the_text_has_one_line_for_each_happening_and_says_how_far_back_it_goes() -> None:
    table, remark, horizon = history.render(PAST).split("\n\n")

    _, changed, _, old, evil = table.splitlines()
    assert says(
        table,
        *("a.example.com", "prod/pic-a", "alice", "0123456789ab", "https://ci/1", "3f1c"),
        *("f5", 2, "nas.lan", "192.0.2.1", "=cmd()\\u001b[31m\\u202e", "@x"),
    )
    assert [TIME in line for line in (changed, old, evil)] == [True, False, True]
    assert "spec.f6" not in changed
    assert remark == "one\\u001b remark"
    assert says(horizon, 2, TIME)


def test_a_failed_run_is_no_deployment() -> None:
    runs = [Deployment(1, TIME, "succeeded"), Deployment(2, TIME, "failed")]
    told = build_history(runs, [], Register())

    assert says(history.describe_horizon(told), 1, TIME)
    assert [history.as_json(told)[key] for key in ("deployments", "failed")] == [1, 1]


def test_nothing_is_said_plainly() -> None:
    assert says(history.render(HostHistory()))
    assert says(history.describe_horizon(HostHistory((), 1)), 1)


def test_the_json_has_the_same_content() -> None:
    document = history.as_json(PAST)

    lines = document["history"]
    assert document["version"] == 1
    assert isinstance(lines, list)
    assert lines[0]["deployment"] == {
        "number": 7,
        "time": TIME,
        "result": "failed",
        "actor": "alice",
        "inferred": False,
        "commit": "0123456789abcdef",
        "pipeline": "https://ci/1",
        "acknowledged": "3f1c",
    }
    assert lines[0]["fields"][0] == {"path": "spec.f0", "old": None, "new": True}
    assert (lines[1]["time"], lines[1]["deployment"], lines[1]["record"]) == (None, None, True)


def test_no_cell_of_the_csv_is_a_formula() -> None:
    rows = list(csv.DictReader(io.StringIO(history.as_csv(PAST))))

    assert tuple(rows[0]) == history.COLUMNS
    assert (rows[2]["host"], rows[2]["actor"]) == ("'=cmd()\\u001b[31m\\u202e", "'@x")


def test_an_inferred_actor_is_marked() -> None:
    guessed = Happening(TIME, "a", What.EXPOSED, deployment=Deployment(1, actor="c", inferred=True))

    assert says(history.build_row(guessed)["BY"], "c")
    assert (
        next(csv.DictReader(io.StringIO(history.as_csv(HostHistory((guessed,))))))["inferred"]
        == "true"
    )


def test_the_footer_counts_the_deployments_that_were_not_read() -> None:
    assert says(history.describe_horizon(HostHistory((), 1, older=3)), 3)


def test_a_digest_is_shown_once_for_its_run_and_at_no_host() -> None:
    rows = list(history.build_rows([CHANGED, replace(CHANGED, host="b.example.com"), OLD]))

    assert [it["HOST"] for it in rows if "3f1c" in str(it)] == [history.ABSENT]


def test_a_remark_is_a_detail_and_no_actor() -> None:
    cells = history.build_row(OLD)

    assert (cells["BY"], REGISTER in cells["DETAILS"]) == (history.ABSENT, True)


def test_a_changed_site_has_the_word_of_the_target():
    moved = replace(CHANGED, fields=(FieldChange("spec.tunnelRef.name", "home", "attic"),))
    past = HostHistory((moved,))

    assert "site: home → attic" in history.render(past, kind=IN_PANGOLIN)
    assert "tunnel: home → attic" in history.render(past, kind=OF_OPERATOR)
