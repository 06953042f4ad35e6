"""Reads and writes the marks of a register entry, such as `awaited removed:5/0.2`. No I/O."""

from collections.abc import Iterable
from contextlib import suppress
from typing import assert_never

from pic.model import formats
from pic.model.marks import EntryMark, FlagMark, LimitMark, UnknownMark
from pic.model.notices import Verdict

_TEXT_BY_FLAG = {
    FlagMark.INFERRED: formats.INFERRED_MARK,
    FlagMark.AWAITED: formats.AWAITED_MARK,
    FlagMark.OPTED_OUT: formats.OPTED_OUT_MARK,
    FlagMark.MANY_LOGINS: formats.MANY_LOGINS_MARK,
    FlagMark.IMPOSED_LOGIN: formats.IMPOSED_LOGIN_MARK,
    FlagMark.IMPOSED_BLOCK: formats.IMPOSED_BLOCK_MARK,
    FlagMark.SIGN_BLOCK: formats.SIGN_BLOCK_MARK,
}
_FLAG_BY_TEXT = {text: flag for flag, text in _TEXT_BY_FLAG.items()}


def parse_marks(text: str) -> tuple[EntryMark, ...]:
    """Return the marks in their stored order. No text is an error, and no mark is lost."""
    return tuple(map(_parse_mark, text.split()))


def format_marks(marks: Iterable[EntryMark]) -> str:
    """Return the stored form of some marks, in the given order."""
    return " ".join(map(_format_mark, marks))


def sort_marks(marks: Iterable[EntryMark]) -> tuple[EntryMark, ...]:
    """Return each mark once, in the order in which a run stores them."""
    return tuple(sorted(set(marks), key=_format_mark))


def round_ratio(ratio: float) -> float:
    """Return a ratio as the next run reads it, so that lost digits look like no raised limit."""
    return float(formats.format_limit_ratio(ratio))


def _parse_mark(text: str) -> EntryMark:
    if text in _FLAG_BY_TEXT:
        return _FLAG_BY_TEXT[text]
    name, numbers = formats.split_limit_mark(text)
    verdict = next((known for known in Verdict if known == name), None)
    if verdict is not None and numbers:
        with suppress(ValueError):
            ratio = float(numbers[1]) if len(numbers) > 1 else None
            mark = LimitMark(verdict, int(numbers[0]), ratio)
            if _format_mark(mark) == text:
                return mark
    return UnknownMark(text, verdict, tuple(map(float, numbers)))


def _format_mark(mark: EntryMark) -> str:
    match mark:
        case FlagMark():
            return _TEXT_BY_FLAG[mark]
        case LimitMark(verdict, count, ratio):
            return formats.format_limit_mark(verdict, count, ratio)
        case UnknownMark(text):
            return text
        case _:
            assert_never(mark)
