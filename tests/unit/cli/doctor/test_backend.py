"""Tests what the doctor finds in the state backend: its passphrase and its locks."""

import json
import os
import re
from dataclasses import replace
from pathlib import Path

import pytest

from pic.backend import processes, stores
from pic.cli.doctor import backend
from pic.cli.doctor.project import CheckedStack
from pic.core import private_folder
from pic.report.findings import CheckStatus, Finding, make_pass
from pic.settings.stack_file import StackFile
from tests.support.doctor_contexts import HOST, FakeCheckout
from tests.support.doctor_findings import fails, passes, skips
from tests.support.processes import ended_process_id
from tests.support.wording import says

CANCEL = "pulumi cancel --yes --stack prod"


@pytest.fixture
def checkout(tmp_path: Path) -> FakeCheckout:
    checkout = FakeCheckout(tmp_path)
    checkout.make_healthy()
    return checkout


def findings(checkout: FakeCheckout, stack: str | None = "prod") -> list[Finding]:
    """Return what the doctor finds in the backend of a checkout, except for the state."""
    *found, _ = backend.examine(checkout.context(), CheckedStack(stack), has_project=True)
    return found


def lock(pid: object, host: str = HOST, since: str = "2026-01-01T11:59:00.242815187Z") -> str:
    return json.dumps({"pid": pid, "username": "ann", "hostname": host, "timestamp": since})


def without(pid: int) -> dict[str, str]:
    return {rf"(?<![\d:-]){pid}(?![\d:-])": "<pid>"}


def test_a_healthy_backend_passes_every_check(checkout: FakeCheckout) -> None:
    place, passphrase, locks = findings(checkout)

    assert place == make_pass("backend", f"file://{checkout.root}/state")
    assert passes(passphrase, "passphrase")
    assert passes(locks, "locks")


def test_without_a_cli_every_check_is_skipped(tmp_path: Path) -> None:
    assert skips(findings(FakeCheckout(tmp_path)), ["backend", "passphrase", "locks"], "PATH")


def test_without_a_project_every_check_is_skipped(checkout: FakeCheckout) -> None:
    found = backend.examine(checkout.context(), CheckedStack("prod"), has_project=False)

    assert skips(found, ["backend", "passphrase", "locks", "state"], "Pulumi.yaml")


def test_what_needs_the_backend_is_skipped_if_it_does_not_answer(checkout: FakeCheckout) -> None:
    for verb in ("stack", "whoami"):
        checkout.answer(verb, err="error: no route to the bucket", code=1)

    first, *others = findings(checkout)

    assert fails(first, "backend", "no route to the bucket", "PULUMI_BACKEND_URL", "pulumi login")
    assert skips(others, ["passphrase", "locks"])


def test_a_password_in_the_url_is_not_printed(checkout: FakeCheckout) -> None:
    checkout.answer("whoami", json.dumps({"url": "postgres://ann:secret@db.example.com/pulumi"}))

    place, _, locks = findings(checkout)

    assert place == make_pass("backend", "postgres://…@db.example.com/pulumi")
    assert skips([locks], ["locks"], "file://")


def test_a_stack_that_does_not_exist_yet_is_no_failure(checkout: FakeCheckout) -> None:
    checkout.answer("stack", "[]")
    checkout.answer("config", err="error: no stack named 'prod' found", code=6)

    place, passphrase, *_ = findings(checkout)

    assert passes(place, "backend", f"file://{checkout.root}/state", "pulumi stack init prod")
    assert skips([passphrase], ["passphrase"])


def test_without_a_stack_the_checks_of_the_stack_are_skipped(checkout: FakeCheckout) -> None:
    place, *others = findings(checkout, None)

    assert place == make_pass("backend", f"file://{checkout.root}/state")
    assert skips(others, ["passphrase", "locks"])


def test_a_wrong_passphrase_is_detected_with_a_copy_of_the_stack_file(
    checkout: FakeCheckout,
) -> None:
    StackFile(checkout.root, "prod").write_settings({"maxRemovals": 3})
    before = StackFile(checkout.root, "prod").path.read_bytes()
    checkout.answer("config", err="error: incorrect passphrase", code=255)
    context = checkout.context()
    given = {**context.environment, "PULUMI_CONFIG_PASSPHRASE": "another"}

    _, found, *_ = backend.examine(
        replace(context, environment=given), CheckedStack("prod"), has_project=True
    )

    assert fails(found, "passphrase", "PULUMI_CONFIG_PASSPHRASE_FILE", "encryptionsalt", code=2)
    [command] = [line for line in checkout.commands if line.startswith("config")]
    assert re.match("config set --secret probe .+ --config-file /", command)
    assert command.endswith("/probe.yaml --stack prod --non-interactive")
    assert StackFile(checkout.root, "prod").path.read_bytes() == before


@pytest.mark.parametrize(
    ("err", "fact"),
    [
        (
            "passphrase must be set with PULUMI_CONFIG_PASSPHRASE or …",
            "PULUMI_CONFIG_PASSPHRASE_FILE",
        ),
        ("no access to the key", "no access to the key"),
    ],
    ids=["missing", "provider"],
)
def test_a_missing_passphrase_and_another_provider_have_remedies_of_their_own(
    checkout: FakeCheckout, err: str, fact: str
) -> None:
    checkout.answer("config", err=f"error: {err}", code=255)

    assert fails(findings(checkout)[1], "passphrase", fact, code=2)


def test_an_empty_url_of_the_backend_leaves_the_locks_unknown(checkout: FakeCheckout) -> None:
    checkout.answer("whoami", json.dumps({"url": ""}))

    assert skips(findings(checkout)[2:], ["locks"])


def test_the_backend_fails_with_the_reason_of_whoami(checkout):
    reason = "user: Current requires cgo or $USER set in environment"
    checkout.answer("whoami", err=f"error: {reason}", code=255)

    first, *others = findings(checkout)

    assert fails(first, "backend", reason, "pulumi whoami")
    assert "pulumi login" not in str(first)
    assert skips(others, ["passphrase", "locks"])


def test_a_warning_of_whoami_is_no_failure(checkout):
    url = f"file://{checkout.root}/state"
    checkout.answer("whoami", json.dumps({"url": url}), err="error: cannot look for an update")

    assert findings(checkout)[0] == make_pass("backend", url)


def record(checkout: FakeCheckout, pid: int, start: int | None) -> None:
    """Write a record of a run on this machine that may have made a lock at any time."""
    machine = processes.identify_machine()
    assert machine is not None
    fields = {
        "boot": machine.boot,
        "namespace": machine.namespace,
        "host": HOST,
        "pid": pid,
        "start": start,
        "since": 0,
        "until": 2e9,
    }
    folder = private_folder.prepare(private_folder.locate(checkout.context().environment))
    name = f"{stores.make_stack_key(f'file://{checkout.root}/state', 'prod')}-a.json"
    (folder / "runs").mkdir()
    (folder / "runs" / name).write_text(json.dumps(fields))


@pytest.mark.linux
def test_the_lock_of_a_process_that_has_ended_is_a_failure(checkout: FakeCheckout) -> None:
    pid = ended_process_id()
    record(checkout, pid, 1)
    checkout.lock("one", lock(pid))

    facts = (f"ann@{HOST}", pid, "2026-01-01 11:59:00", CANCEL)
    assert fails(findings(checkout)[2], "locks", *facts, varying=without(pid))


@pytest.mark.linux
def test_the_lock_of_a_running_process_passes(checkout: FakeCheckout) -> None:
    record(checkout, os.getpid(), processes.read_start_ticks(os.getpid()))
    checkout.lock("one", lock(os.getpid()))

    facts = (f"ann@{HOST}", os.getpid(), "2026-01-01 11:59:00")
    assert passes(findings(checkout)[2], "locks", *facts, varying=without(os.getpid()))


@pytest.mark.parametrize(
    ("since", "check", "remedies"),
    [("11:45:00", passes, ()), ("11:29:59", fails, ("--steal-locks", CANCEL))],
    ids=["young", "old"],
)
def test_a_lock_without_a_record_is_judged_by_its_age(
    checkout: FakeCheckout, since: str, check, remedies: tuple[str, ...]
) -> None:
    checkout.lock("one", lock(7, "other-host", f"2026-01-01T{since}Z"))

    assert check(findings(checkout)[2], "locks", "ann@other-host", 7, since, *remedies)


def test_a_lock_with_the_name_of_this_host_needs_a_record_too(checkout: FakeCheckout) -> None:
    checkout.lock("one", lock(2**22 + 1))

    assert says(findings(checkout)[2].message, f"ann@{HOST}", 2**22 + 1)


@pytest.mark.parametrize(
    ("content", "fact"),
    [(lock("x"), "lock.pid"), ("[]", "lock"), (lock(1, since="today"), "'today'")],
    ids=["pid", "list", "time"],
)
def test_an_unreadable_lock_does_not_hide_the_other_locks(
    checkout: FakeCheckout, content: str, fact: str
) -> None:
    checkout.lock("one", content)
    checkout.lock("two", lock(7, "other-host"))

    one, two = findings(checkout)[2:]

    assert says(one.message, "one.json", fact, varying={"Invalid isoformat string": "<Python>"})
    assert "ann@other-host" in two.message


def test_a_lock_that_is_released_meanwhile_passes(checkout: FakeCheckout) -> None:
    checkout.lock("one", "")
    path = checkout.root / "state/.pulumi/locks/organization/pic/prod/one.json"
    path.unlink()
    path.symlink_to(checkout.root / "nowhere")

    assert passes(findings(checkout)[2], "locks")


@pytest.mark.parametrize(
    ("url", "folder"),
    [
        ("file://{root}/my%20state", "my state"),
        ("file://./state", "state"),
        ("file://{root}/state?prefix=team/", "state/team"),
    ],
)
def test_locks_are_read_where_the_engine_writes_them(
    checkout: FakeCheckout, url: str, folder: str
) -> None:
    checkout.answer("whoami", json.dumps({"url": url.format(root=checkout.root)}))
    path = f"{folder}/.pulumi/locks/organization/pic/prod/one.json"
    checkout.write(path, lock(7, "other-host"))

    assert "ann@other-host" in findings(checkout)[2].message


@pytest.mark.parametrize("given", ["", "made up"])
def test_an_empty_passphrase_is_advised_if_it_works(checkout: FakeCheckout, given: str) -> None:
    context = checkout.context()
    environment = {**context.environment, "PULUMI_CONFIG_PASSPHRASE": given}

    _, passphrase, *_ = backend.examine(
        replace(context, environment=environment), CheckedStack("prod"), has_project=True
    )

    assert ("export PULUMI_CONFIG_PASSPHRASE=" in passphrase.message) is (not given)


@pytest.mark.parametrize("below", ["", ".pulumi/locks"])
def test_a_state_folder_that_cannot_be_written_is_a_failure(checkout, below, monkeypatch):
    folder = checkout.root / "state" / below
    folder.mkdir(parents=True, exist_ok=True)
    # Permissions would not stop root, who runs the tests in some containers.
    monkeypatch.setattr(os, "access", lambda path, mode: (path, mode) != (folder, os.W_OK))

    place = findings(checkout)[0]

    assert (place.result, str(folder) in place.message) == (CheckStatus.FAIL, True)
