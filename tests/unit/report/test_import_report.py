"""Tests that the YAML of an import says the same to kubectl as to pic."""

import pytest

from pic.report.import_report import Import, render_yaml


@pytest.mark.parametrize("word", ["y", "N", "no", "On", "1e3", "0x1F", "0o7", "1_000", "~", "true"])
def test_a_word_that_kubectl_takes_for_a_number_or_a_boolean_is_quoted(word):
    assert f"name: '{word}'\n" in render_yaml(Import([], manifests=[{"name": word}]), [])


def test_a_line_break_does_not_end_a_comment():
    text = render_yaml(Import([], unread={"sites": "a\nkind: Secret"}), ["b\u2028kind: Secret"])

    assert all(line.startswith("#") for line in text.splitlines() if line)
