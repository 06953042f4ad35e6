"""Tests what the doctor finds in the state of a stack."""

import json
from pathlib import Path

import pytest

from pic.cli.doctor import backend
from pic.cli.doctor.project import CheckedStack
from pic.report.findings import Finding
from tests.support.doctor_contexts import FakeCheckout
from tests.support.doctor_findings import fails, passes, skips
from tests.support.states import DEFAULT, NAMESPACE, OF_PIC, Entry, export, stack


def examined(root: Path, verb: str, out: str = "", err: str = "", code: int = 0) -> list[Finding]:
    checkout = FakeCheckout(root)
    checkout.make_healthy()
    checkout.answer(verb, out, err, code)
    return list(backend.examine(checkout.context(), CheckedStack("prod"), has_project=True))


@pytest.mark.parametrize(
    ("entries", "check", "facts"),
    [
        ([stack(), *OF_PIC], passes, []),
        (
            [stack(url="x"), *OF_PIC, DEFAULT, NAMESPACE],
            passes,
            ["kubernetes:core/v1:Namespace", "database", 1, "pulumi up"],
        ),
        (OF_PIC, fails, ["cluster", "pulumi state repair --stack prod --yes"]),
    ],
    ids=["own", "foreign", "damaged"],
)
def test_the_state_is_checked(tmp_path: Path, entries: list[Entry], check, facts) -> None:
    assert check(examined(tmp_path, "export", json.dumps(export(*entries)))[-1], "state", *facts)


def test_a_state_that_was_not_read_does_not_pass(tmp_path: Path) -> None:
    absent, denied = (examined(tmp_path, "export", err="error: no", code=it)[-1] for it in (6, 1))

    assert skips([absent], ["state"])
    assert denied.message == "no"
    assert fails(denied, "state")


def test_a_file_that_is_cut_off_is_no_matter_of_the_login(tmp_path: Path) -> None:
    checkout = FakeCheckout(tmp_path)
    checkout.answer("stack", err="error: unexpected end of JSON input", code=1)
    checkout.answer("export", err="error: failed to load checkpoint: end of JSON input", code=1)

    found = next(backend.examine(checkout.context(), CheckedStack("prod"), has_project=True))

    assert fails(found, "backend", ".pulumi/stacks/pic/prod.json", "pic up")
