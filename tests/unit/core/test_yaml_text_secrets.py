"""A text that does not parse is reported by problem, line and column, never by its text."""

import traceback

import pytest

from pic.core import yaml_text
from pic.core.yaml_text import YamlError
from tests.support.planted import MISPLACED, leaks
from tests.support.wording import says


@pytest.mark.parametrize(
    ("text", "line", "column"),
    [
        pytest.param(f"token: {MISPLACED}: x", 2, 15, id="colon"),
        pytest.param(f"{MISPLACED}\nb: 1", 2, 1, id="no colon"),
        pytest.param(f"token: *{MISPLACED}", 2, 8, id="alias"),
        pytest.param(f"token: !{MISPLACED} x", 2, 8, id="tag"),
        pytest.param(f"token: !a'{MISPLACED}' x", 2, 8, id="tag with quotes"),
        pytest.param(f"token: !!int {MISPLACED}", 2, 8, id="int"),
        pytest.param(f"token: !!bool {MISPLACED}", 2, 8, id="bool"),
        pytest.param(f"token: !!timestamp {MISPLACED}", 2, 8, id="timestamp"),
        pytest.param("token: 2026-13-01", 2, 8, id="date"),
        pytest.param(f"token: @{MISPLACED}", 2, 8, id="at sign"),
        pytest.param(f'token: "\\{MISPLACED}"', 2, 10, id="escape"),
        pytest.param(f"token: '{MISPLACED}", 3, 1, id="open quote"),
        pytest.param(f"token: [{MISPLACED}", 3, 1, id="open list"),
        pytest.param(f"token: {MISPLACED}\x01", 2, 15, id="control"),
        pytest.param(f"? [{MISPLACED}]\n: 1", 2, 3, id="list as key"),
        pytest.param(f"---\n{MISPLACED}", 2, 1, id="two documents"),
    ],
)
def test_only_problem_and_place_are_told(text: str, line: int, column: int) -> None:
    with pytest.raises(YamlError) as raised:
        yaml_text.parse(f"a: 1\n{text}\n")

    assert says(raised.value, line, column)
    assert leaks("".join(traceback.format_exception(raised.value))) == []
