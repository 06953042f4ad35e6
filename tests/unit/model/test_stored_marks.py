"""The marks of an entry keep the form that every release has stored."""

import pytest

from pic.model.marks import FlagMark, LimitMark, UnknownMark
from pic.model.notices import Verdict
from pic.model.stored_marks import format_marks, parse_marks, round_ratio, sort_marks

MARKS = {
    "weakened:5": LimitMark(Verdict.WEAKENED, 5),
    "weakened:10": LimitMark(Verdict.WEAKENED, 10),
    "retargeted:0": LimitMark(Verdict.RETARGETED, 0),
    "removed:5/0.2": LimitMark(Verdict.REMOVED, 5, 0.2),
    "removed:0/0": LimitMark(Verdict.REMOVED, 0, 0.0),
    "removed:1000000/1e-05": LimitMark(Verdict.REMOVED, 1_000_000, 0.00001),
    "removed:5/0.333333": LimitMark(Verdict.REMOVED, 5, round_ratio(1 / 3)),
    "inferred": FlagMark.INFERRED,
    "awaited": FlagMark.AWAITED,
    "opted-out": FlagMark.OPTED_OUT,
    "logins": FlagMark.MANY_LOGINS,
}


@pytest.mark.parametrize(("text", "mark"), MARKS.items(), ids=MARKS)
def test_a_mark_has_its_released_form(text, mark):
    assert (parse_marks(text), format_marks([mark])) == ((mark,), text)


def test_each_flag_is_read_as_it_was_written():
    assert parse_marks(format_marks(FlagMark)) == tuple(FlagMark)


@pytest.mark.parametrize(
    ("text", "verdict", "numbers"),
    [
        ("renamed:3", None, (3,)),
        ("moved", None, ()),
        ("moved:", Verdict.MOVED, ()),
        ("moved:05", Verdict.MOVED, (5,)),
        ("moved:1.5", Verdict.MOVED, (1.5,)),
        ("removed:5/0.2/7", Verdict.REMOVED, (5, 0.2, 7)),
    ],
)
def test_an_unknown_mark_keeps_its_text_and_its_limit(text, verdict, numbers):
    marks = parse_marks(text)

    assert (marks, format_marks(marks)) == ((UnknownMark(text, verdict, numbers),), text)


def test_marks_keep_their_order_until_a_run_sorts_them_by_their_text():
    stored = " ".join([*MARKS, "awaited"])
    marks = parse_marks(stored)

    assert format_marks(marks) == stored
    assert format_marks(sort_marks(marks)) == " ".join(sorted(MARKS))
