"""No text can give a command to the runner of a CI job."""

import io
import ipaddress
import json
import re
import sys

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pic.core import logs
from pic.core.runner_commands import escape, escape_output, print_annotation
from pic.report.layout import wrapping

PIECES = [":", "::", "#", "##[", "[", "\n", "\r", " ", "\t", "\xa0", "1", "/0", "add-mask"]


@given(st.lists(st.sampled_from(PIECES)).map("".join))
def test_no_text_keeps_a_command_and_a_second_pass_changes_nothing(text):
    escaped = escape(text)

    assert not re.search(r"(^|[\r\n])\s*::|##\[", escaped)
    assert escape(escaped) == escaped


@pytest.mark.parametrize("address", ["::/0", "::1", "::ffff:10.0.0.1", "::1/128"])
def test_an_address_that_begins_a_wrapped_line_stays_that_address(address):
    _, row = escape(wrapping.wrap_message(f"deny cidr {address}", 10)).split("\n")

    assert row == f"0{address}"
    assert ipaddress.ip_network(row) == ipaddress.ip_network(address)


@pytest.mark.parametrize("text", ["deny cidr ::/0", "fd00::1", "## [a](b)", "urn:pulumi:a::b"])
def test_other_text_stays(text):
    assert escape(text) == text


def test_both_streams_are_escaped_but_an_annotation_of_pic_is_not(capsys):
    with escape_output(), escape_output():
        sys.stdout.writelines(["\x1b[1m  :", ":add-mask::a\n"])
        sys.stderr.write("a ##vso[b]")
        print_annotation("warning", "1% ##[a]\nb")

    assert capsys.readouterr() == (
        "\x1b[1m  \\u003a:add-mask::a\n::warning::1%25 ##\\u005ba]%0Ab\n",
        "a ##vso\\u005bb]",
    )


@pytest.mark.parametrize("form", [None, *logs.LogFormat])
def test_only_a_log_in_json_keeps_the_text(form, capsys):
    message = "a ##[error]\n::error::b"
    with escape_output():
        logs.configure(form, logs.INFO)
        logs.log(logs.WARN, message)
    logs.configure(None, logs.INFO, io.StringIO())

    written = capsys.readouterr().err

    assert (json.dumps(message) in written) is (form is logs.LogFormat.JSON)
    assert ("##\\u005berror]" in written) is (form is not logs.LogFormat.JSON)
    assert "\n::" not in written
