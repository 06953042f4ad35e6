"""Tests that the watcher logs each notice and each held change once."""

import pytest

from pic.core.logs import WARN
from pic.run.plan_log import LogLine
from pic.watch.status.journal import Journal

NOTICE = LogLine(WARN, "notice", {"host": "web.example.com"})
PLAN, RUN = (Journal.log_plan, [NOTICE], True), (Journal.log_run_report, [NOTICE], True)
MENDED, UNREAD = (Journal.log_plan, [], True), (Journal.log_plan, [], False)
CLEAN_RUN, FAILED_RUN = (Journal.log_run_report, [], True), (Journal.log_run_report, [], False)


@pytest.mark.parametrize(
    ("steps", "count"),
    [
        ([PLAN, RUN, PLAN, RUN], 1),
        ([RUN, PLAN], 1),
        ([RUN, MENDED, FAILED_RUN, RUN], 1),
        ([PLAN, UNREAD, PLAN], 1),
        ([PLAN, RUN, MENDED, PLAN], 2),
        ([RUN, PLAN, MENDED, PLAN], 2),
        ([RUN, CLEAN_RUN, RUN], 2),
    ],
)
def test_a_notice_is_logged_again_only_after_it_was_gone(steps, count):
    logged = []
    journal = Journal(lambda *line, **fields: logged.append(LogLine(*line, fields)))

    for step, lines, is_whole in steps:
        step(journal, lines, is_whole=is_whole)

    assert logged == [NOTICE] * count


def test_a_held_change_is_known_by_its_digest():
    logged = []
    journal = Journal(lambda _, message, **_fields: logged.append(message))

    for message, digest in (("first", "a"), ("reworded", "a"), ("other", "b")):
        journal.log_plan([LogLine(WARN, message, {"digest": digest})], is_whole=True)

    assert logged == ["first", "other"]
