"""Tests that no message repeats a password which YAML reads as something else."""

import pytest

from tests.support.fakes import run_pic

WORD = "sesame"
FILE = "apiVersion: v1\nkind: Secret\nmetadata: {{name: door}}\nstringData:\n  password: {}\n"
FORMS = (
    *("*X", "!X", "!!X", "!a!X", "!<X>", "!X [a]", "!X {a: b}", "&X [*X]", "*X'X", "&X'X"),
    *("%X", "@X", "`X", "|X", ">X", "{X", "[X", "'X", '"X', '"\\X"', "X: X", "- X", "? X"),
    *("{{X}}", "{{ X", "${X}", "$(X)", "{[X]}", "X\x01"),
)


@pytest.mark.parametrize("flags", [(), ("--skip-broken",), ("--output", "json")])
@pytest.mark.parametrize("form", FORMS)
def test_no_message_has_the_value(tmp_path, monkeypatch, capsys, form, flags):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "door.yaml").write_text(FILE.format(form.replace("X", WORD)))

    _, out, err = run_pic(capsys, "plan", "--offline", "--manifests", "door.yaml", *flags)

    assert WORD not in out + err
