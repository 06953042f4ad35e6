"""Tests what the doctor finds in the state of a stack."""

import json
from pathlib import Path

import pytest

from pic.cli.doctor import backend
from pic.cli.doctor.project import Stack
from pic.report.findings import Finding, failed, passed, skipped
from tests.support.doctor_contexts import FakeCheckout
from tests.support.states import DEFAULT, NAMESPACE, OF_PIC, Entry, export, stack


def examined(root: Path, verb: str, out: str = "", err: str = "", code: int = 0) -> list[Finding]:
    checkout = FakeCheckout(root)
    checkout.make_healthy()
    checkout.answer(verb, out, err, code)
    return list(backend.examine(checkout.context(), Stack("prod"), has_project=True))


@pytest.mark.parametrize(
    ("entries", "finding"),
    [
        ([stack(), *OF_PIC], passed("state", "it has only what pic declares")),
        (
            [stack(url="x"), *OF_PIC, DEFAULT, NAMESPACE],
            passed(
                "state",
                "it has what pic does not declare: kubernetes:core/v1:Namespace database and 1"
                " more",
                "deploy this stack with pulumi up: pic up, preview, watch and destroy refuse it",
            ),
        ),
        (
            OF_PIC,
            failed(
                "state",
                "the state of stack prod is damaged (it lacks the parent of cluster)",
                "run pulumi state repair --stack prod --yes, which changes nothing that is live,"
                " and then run pic again",
            ),
        ),
    ],
)
def test_the_state_is_checked(tmp_path: Path, entries: list[Entry], finding: Finding) -> None:
    assert examined(tmp_path, "export", json.dumps(export(*entries)))[-1] == finding


@pytest.mark.parametrize(
    ("code", "finding"),
    [
        (6, skipped("state", "the backend does not have the stack yet")),
        (1, failed("state", "no", "check your access to the backend")),
    ],
)
def test_a_state_that_was_not_read_does_not_pass(
    tmp_path: Path, code: int, finding: Finding
) -> None:
    assert examined(tmp_path, "export", err="error: no", code=code)[-1] == finding


def test_a_file_that_is_cut_off_is_no_matter_of_the_login(tmp_path: Path) -> None:
    checkout = FakeCheckout(tmp_path)
    checkout.answer("stack", err="error: unexpected end of JSON input", code=1)
    checkout.answer("export", err="error: failed to load checkpoint: end of JSON input", code=1)

    assert next(backend.examine(checkout.context(), Stack("prod"), has_project=True)) == failed(
        "backend",
        "the state of stack prod is damaged (its file is not whole)",
        "move .pulumi/stacks/pic/prod.json out of the backend, and run pic up, which finds what is"
        " live again (docs/state.md)",
    )
