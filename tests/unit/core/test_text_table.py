"""Tests that tables fit the screen, and that each row is one line elsewhere."""

from pic.core.text import render_table

ROWS = [
    {"HOST": "a.example.com", "URL": "-", "WHY": "the Ingress is gone, and nothing asks for it"},
    {"HOST": "b.example.com", "URL": "", "WHY": "short"},
]
WIDE = (
    "HOST           URL    WHY\n"
    "a.example.com  -      the Ingress is gone, and nothing asks for it\n"
    "b.example.com         short"
)


def test_without_a_width_each_row_is_one_line() -> None:
    assert render_table(ROWS) == WIDE


def test_a_table_that_fits_is_left_as_it_is() -> None:
    assert render_table(ROWS, 66) == WIDE


def test_a_table_that_does_not_fit_loses_the_columns_that_say_nothing() -> None:
    assert render_table(ROWS, 65) == (
        "HOST           WHY\n"
        "a.example.com  the Ingress is gone, and nothing asks for it\n"
        "b.example.com  short"
    )


def test_then_the_widest_column_is_wrapped_to_the_width() -> None:
    assert render_table(ROWS, 40) == (
        "HOST           WHY\n"
        "a.example.com  the Ingress is gone, and\n"
        "               nothing asks for it\n"
        "b.example.com  short"
    )


def test_hosts_are_wrapped_last_because_users_copy_them() -> None:
    rows = [{"HOST": "a-rather-long-host.example.com", "OBJECT": "prod/pic-prod-web"}]

    assert render_table(rows, 40) == (
        "HOST                            OBJECT\n"
        "a-rather-long-host.example.com  prod/pic\n"
        "                                -prod-\n"
        "                                web"
    )


def test_lines_of_a_cell_stay_apart() -> None:
    rows = [{"PATHS": "/ → http://web:80\n/api → https://api:8443/a/longer/one"}]

    assert render_table(rows, 24) == (
        "PATHS\n/ → http://web:80\n/api → https://api:8443/\na/longer/one"
    )


def test_columns_keep_a_least_width_on_the_smallest_screen() -> None:
    rows = [{"HOST": "a" * 20, "A LONG HEADER": "b" * 30}]

    assert render_table(rows, 4) == (
        "HOST      A LONG HEADER\naaaaaaaa  bbbbbbbbbbbbbbb\naaaaaaaa  bbbbbbbbbbbbbbb\naaaa"
    )


def test_a_table_that_says_nothing_at_all_keeps_its_columns() -> None:
    assert render_table([{"HOST": "-", "URL": "-"}], 5) == "HOST    URL\n-       -"


def test_no_rows_are_no_table() -> None:
    assert render_table([], 80) == ""


def test_a_narrow_table_keeps_a_time_whole():
    row = {"TIME": "2026-01-02T03:04:05Z", "HOST": "a.example.com", "DETAILS": "one word " * 4}

    lines = render_table([row], 50).splitlines()

    assert lines[1].startswith("2026-01-02T03:04:05Z  a.example.com")
    assert max(map(len, lines)) <= 50
