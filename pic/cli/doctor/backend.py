"""Checks the state backend: does it answer, does the passphrase work, and who holds a lock?"""

import json
import os
import shutil
import tempfile
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import assert_never

from pic.backend import (
    location,
    locks,
    obstacles,
    passphrase,
    run_records,
    state,
    stores,
    unreadable_locks,
)
from pic.backend.command import CommandResult
from pic.backend.locks import Judge, LockOwner
from pic.cli.doctor.project import PROJECT_FILE, CheckedStack
from pic.core import private_folder, temporary, text_files, wording
from pic.core.json_values import as_list, as_map, as_str
from pic.report.findings import (
    USAGE,
    Finding,
    make_failure,
    make_pass,
    make_skip,
    make_warning,
    run_check,
)
from pic.run import stack_config
from pic.settings.parse import Settings
from pic.settings.stack_file import PROJECT, StackFile, shorten_stack_name
from pic.targets.base.doctor_context import DoctorContext

CHECKS = ("passphrase", "locks", "state")
NO_STACK = 6  # the exit code of the Pulumi CLI if the backend has no such stack
_WHOAMI = ("whoami", "--verbose", "--json")


def examine(context: DoctorContext, stack: CheckedStack, *, has_project: bool) -> Iterator[Finding]:
    """Yield the findings on the state backend, and on the stack in it.

    Args:
        context: Runs the CLI.
        stack: The stack, as far as it could be read.
        has_project: Whether the project can be read. The CLI reads no backend without one.
    """
    reason = "" if has_project else f"Pulumi needs {PROJECT_FILE}"
    if not context.pulumi:
        reason = "there is no pulumi on PATH"
    if reason:
        yield from (make_skip(name, reason) for name in ("backend", *CHECKS))
        return
    findings = run_check("backend", lambda: _check_backend(context, stack.name))
    yield from findings
    if any(finding.is_failure for finding in findings):
        yield from (make_skip(name, "the state backend does not answer") for name in CHECKS)
    elif stack.name:
        settings = stack.settings or Settings()
        yield from run_check("passphrase", partial(_check_passphrase, context, stack.name))
        yield from run_check("locks", partial(_check_locks, context, stack.name, settings))
        yield from run_check("state", partial(_check_state, context, stack.name, settings))
    else:
        yield from (make_skip(name, "the name of the stack is unknown") for name in CHECKS)


def _parse_backend_url(result: CommandResult) -> str:
    """Return the URL of the backend; empty if the CLI is not logged in or cannot reach it."""
    return (
        as_str(as_map(json.loads(result.stdout), "whoami").get("url")) if result.code == 0 else ""
    )


def _check_backend(context: DoctorContext, stack: str | None) -> Iterator[Finding]:
    result = context.run_pulumi("stack", "ls", "--json")
    if result.code != 0:
        damage = None
        if stack:
            # Ask for this state alone: the list of stacks fails if any is damaged, and names none.
            complaint = context.run_pulumi("stack", "export", "--stack", stack).stderr
            damage = obstacles.diagnose_complaint(stack, complaint)
        remedy = "set PULUMI_BACKEND_URL, or run pulumi login"
        yield make_failure("backend", *(damage or (result.reason, remedy)))
        return
    # The list of stacks works without a user's name, but a deployment does not.
    identity = context.run_pulumi(*_WHOAMI)
    if identity.code != 0:
        remedy = "correct that, because Pulumi cannot deploy while pulumi whoami fails"
        yield make_failure("backend", identity.reason, remedy)
        return
    stacks = as_list(json.loads(result.stdout), "stacks")
    names = {shorten_stack_name(as_str(as_map(entry, "stack").get("name"))) for entry in stacks}
    url = location.format_url(_parse_backend_url(identity))
    if folder := _find_unwritable_folder(_parse_backend_url(identity), context.root):
        remedy = "make it writable, because each deployment puts a lock and its state there"
        yield make_failure("backend", f"pic cannot write to the folder {folder}", remedy)
    elif stack and shorten_stack_name(stack) not in names:
        advice = f"{wording.name_deployer()} creates the stack, or run pulumi stack init {stack}"
        if wording.get_renderer().is_scheduled:
            advice = f"{wording.name_deployer()} keeps its own state in the cluster"
        yield make_pass("backend", f"{url} has no stack {stack} yet", advice)
    else:
        yield make_pass("backend", url)


def _find_unwritable_folder(url: str, root: Path) -> Path | None:
    """Return the folder of a `file://` backend that stops a deployment; None if there is none."""
    store = stores.make_folder_store(url, root)
    if store is None:
        return None
    below = (Path(folder) for folder, _, _ in os.walk(store.root))
    folders = below if store.root.is_dir() else filter(Path.is_dir, [store.root.parent])
    return next((folder for folder in folders if not os.access(folder, os.W_OK)), None)


def _check_state(context: DoctorContext, stack: str, settings: Settings) -> Iterator[Finding]:
    name = "state"
    result = context.run_pulumi("stack", "export", "--stack", stack)
    if result.code == NO_STACK:
        yield make_skip(name, "the state backend does not have the stack yet")
        return
    if result.code != 0:
        other = result.reason, "check your access to the state backend"
        yield make_failure(name, *(obstacles.diagnose_complaint(stack, result.stderr) or other))
        return
    stored = state.parse(as_map(json.loads(result.stdout), "state"))
    found = stored.obstacles
    own = shorten_stack_name(stack), settings.adopt_from
    labels = (stack_config.format_stack_label(stack_name) for stack_name in own if stack_name)
    if found.damage:
        yield make_failure(name, *obstacles.describe_damage(stack, found.damage))
    elif former := stored.find_former_label(*labels):
        yield make_failure(name, *obstacles.describe_rename(stack, former), USAGE)
    elif foreign := found.foreign:
        more = f" and {len(foreign) - 1} more" if foreign[1:] else ""
        advice = (
            f"deploy this stack with pulumi up, because {wording.format_command('up')}, preview,"
            " watch and destroy refuse it"
        )
        yield make_warning(
            name, f"the state has more than pic declares: {foreign[0]}{more}", advice
        )
    elif stored.pending:
        advice = f"run {wording.format_stack_command('up', '--full')} to adopt what that run made"
        yield make_warning(
            name, "the state has pending operations of a run that was killed", advice
        )
    else:
        yield make_pass(name, "the state has only what pic declares")


def _check_passphrase(context: DoctorContext, stack: str) -> Iterator[Finding]:
    """Encrypt a text with a copy of the stack file: this needs the same passphrase as a run."""
    name = "passphrase"
    # `config set` writes the stack file, so it gets a copy.
    with tempfile.TemporaryDirectory(dir=temporary.choose_folder()) as folder:
        copy = Path(folder) / "probe.yaml"
        file = StackFile(context.root, stack).path
        if file.exists():
            shutil.copyfile(file, copy)
        result = context.run_pulumi(
            *("config", "set", "--secret", "probe", "a text that is no secret"),
            *("--config-file", str(copy), "--stack", stack),
        )
        if result.code == NO_STACK and "encryptionsalt:" in text_files.read_for_search(file):
            result = _create_probe_stack(context, copy)
    if result.code == NO_STACK:
        yield make_skip(name, "the state backend does not have the stack yet")
    elif result.code != 0:
        yield make_failure(name, *_explain_encryption_failure(context, stack, result.reason), USAGE)
    elif passphrase.is_empty(context.environment):
        advice = f"Before you run pulumi yourself, export {passphrase.VARIABLE}="
        yield make_pass(name, f"the stack works with an empty passphrase. {advice}")
    else:
        yield make_pass(name, "Pulumi can encrypt the secrets of the stack")


def _create_probe_stack(context: DoctorContext, copy: Path) -> CommandResult:
    """Create the stack from a copy of its file, in a throw-away project and backend beside it."""
    folder = copy.parent
    (folder / PROJECT_FILE).write_text(f"name: {PROJECT}\nruntime: python\n", encoding="utf-8")
    copy.rename(folder / "Pulumi.probe.yaml")
    environment = {
        **context.environment,
        "PULUMI_BACKEND_URL": f"file://{folder}",
        "PULUMI_CREDENTIALS_PATH": str(folder),
    }
    if path := environment.get(passphrase.FILE_VARIABLE):
        environment[passphrase.FILE_VARIABLE] = str(context.root / path)
    elsewhere = replace(context, root=folder, environment=environment)
    return elsewhere.run_pulumi("stack", "init", "probe", "--no-select")


def _explain_encryption_failure(context: DoctorContext, stack: str, reason: str) -> tuple[str, str]:
    """Return why the CLI cannot encrypt, and the remedy."""
    if "passphrase must be set" in reason or passphrase.is_missing(reason, context.environment):
        return "there is no passphrase", f"set {obstacles.KEY_VARIABLES}"
    if diagnosis := obstacles.diagnose_complaint(stack, reason):
        return diagnosis
    return reason, "check the secrets provider of the stack, and your access to it"


def _check_locks(context: DoctorContext, stack: str, settings: Settings) -> Iterator[Finding]:
    name = "locks"
    url = _parse_backend_url(context.run_pulumi(*_WHOAMI))
    if not url:
        yield make_skip(name, "the state backend does not answer")
    elif (store := stores.make_folder_store(url, context.root)) is None:
        yield make_skip(name, "pic can read locks only in a file:// backend")
    else:
        place = locks.get_stack_folder(stack)
        files = [
            store.root / place / file_name
            for file_name in locks.select_lock_files(store.list_files(place))
        ]
        key = stores.make_stack_key(stores.make_absolute_url(url, context.root), stack)
        records = run_records.read(private_folder.locate(context.environment), key)
        judge = Judge(records, host=context.host)
        unreadable = unreadable_locks.find(store, stack)
        stale_before = context.now - settings.lock_timeout
        for file in files:
            yield _check_lock_file(
                file, judge, stack, stale_before, is_unreadable=file.name in unreadable
            )
        if not files:
            yield make_pass(name, "no run holds a lock")


def _check_lock_file(
    file: Path, judge: Judge, stack: str, stale_before: datetime, *, is_unreadable: bool
) -> Finding:
    name = "locks"
    remedy = f"pulumi cancel --yes --stack {stack}"
    try:
        lock = locks.parse_file(file.read_text(encoding="utf-8"))
    except FileNotFoundError:
        return make_pass(name, "a run has just released its lock")
    except ValueError as error:
        return make_failure(
            name, f"{file.name} cannot be read: {error}", _describe_lock_remedy("", remedy)
        )
    if is_unreadable:
        return make_failure(
            name, f"the attributes of {file.name} cannot be read", _describe_lock_remedy("", remedy)
        )
    match judge.classify_owner(lock):
        case LockOwner.RUNNING:
            message = f"{lock} has the lock, and that process is running"
            return make_pass(name, message, "wait until that run ends")
        case LockOwner.ENDED:
            message = f"{lock} has the lock, but that process has ended"
            return make_failure(
                name, message, f"{wording.name_local_deployer()} removes the lock, or run {remedy}"
            )
        case LockOwner.UNKNOWN:
            # This machine has no record of the run, so only the age of the lock tells.
            message = (
                f"{lock} has the lock. pic cannot see from this machine whether that process runs"
            )
            advice = f"check on {lock.host} whether that run is active"
            return (
                make_failure(name, message, _describe_lock_remedy(lock.host, remedy))
                if lock.since < stale_before
                else make_warning(name, message, advice)
            )
        case owner:
            assert_never(owner)


def _describe_lock_remedy(host: str, remedy: str) -> str:
    where = f" on {host}" if host else ""
    return (
        f"if no run is active{where},"
        f" run {wording.format_command('up', '--steal-locks')} or {remedy}"
    )
