"""A table with messages fits the screen, and breaks no name."""

import pytest

from pic.report.layout.message_table import MessageRow, render_rows

HOST = "a-rather-long-name.example.com"
OBJECT = "a-long-namespace/pic-a-rather-long-name"
ANNOTATION = "pangolin.ingress.k8s.io/password-secret-ref"
ROWS = [
    MessageRow({"STATE": "error", "HOST": HOST, "OBJECT": OBJECT}, [f"correct {ANNOTATION} now"]),
    MessageRow({"STATE": "ready", "HOST": "b.example.com", "OBJECT": "-"}),
]


@pytest.mark.parametrize("width", [50, 60, 80, 100])
def test_each_name_stays_whole(width):
    text = render_rows(ROWS, width)

    assert {HOST, OBJECT, ANNOTATION} <= set(text.split())
    assert max(map(len, text.splitlines())) <= width


def test_a_message_stands_below_its_host():
    _, first, message, second = render_rows(ROWS, 0).splitlines()

    assert (first.split()[1], second.split()[1]) == (HOST, "b.example.com")
    assert message == f"    correct {ANNOTATION} now"
