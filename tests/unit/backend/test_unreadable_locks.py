"""Tests which lock files count as unreadable, and when they are removed."""

import json
import os
from datetime import UTC, datetime, timedelta

import pytest

from pic.backend import locks, unreadable_locks
from pic.backend.locks import Judge
from pic.backend.processes import Machine, Process
from pic.backend.run_records import RunRecord
from pic.backend.stores import FolderStore
from pic.core.errors import EngineError, LockedError
from pic.engine.drive.stack import Stack
from tests.support.fake_cli import FakeCli
from tests.support.machine import FakeMachine
from tests.support.wording import says

THEN = datetime(2026, 1, 1, tzinfo=UTC)
LATER = THEN + timedelta(seconds=1)
WHOLE = json.dumps({"pid": 7, "username": "u", "hostname": "h", "timestamp": THEN.isoformat()})


def store_with(root, files):
    folder = root / locks.get_stack_folder("prod")
    folder.mkdir(parents=True)
    for name, content in files.items():
        (folder / name).write_text(content)
        os.utime(folder / name, (THEN.timestamp(), THEN.timestamp()))
    return FolderStore(root)


@pytest.mark.parametrize(
    "files",
    [
        {"x.json": "", "x.json.attrs": ""},
        {"x.json": "\0" * 30},
        {"x.json": "{}"},
        {"x.json": WHOLE, "x.json.attrs": ""},
        {"x.json.12.tmp": ""},
    ],
)
def test_an_old_unreadable_lock_goes_and_a_whole_one_stays(tmp_path, files):
    store = store_with(tmp_path, {**files, "whole.json": WHOLE, "whole.json.attrs": "{}"})

    assert unreadable_locks.remove(store, "prod", Judge([], LATER))

    assert sorted(store.list_files(locks.get_stack_folder("prod"))) == [
        "whole.json",
        "whole.json.attrs",
    ]
    assert not unreadable_locks.remove(store, "prod", Judge([], LATER))


@pytest.mark.parametrize("case", ["no stealing", "fresh", "a run lives"])
def test_a_lock_that_a_live_run_may_be_writing_stays_and_is_explained(tmp_path, case):
    machine = FakeMachine(tmp_path / "proc")
    machine.boot()
    machine.start(7, 100)
    running = RunRecord(Process(Machine("boot", "pid:[1]"), 7, 100), "here", 0, 1)
    judges = {
        "no stealing": Judge([]),
        "fresh": Judge([], THEN),
        "a run lives": Judge([running], LATER, proc=machine.proc),
    }
    store = store_with(tmp_path, {"x.json": ""})

    with pytest.raises(LockedError) as raised:
        unreadable_locks.remove(store, "prod", judges[case])

    assert says(raised.value, "x.json", "--steal-locks", "pic:lockTimeout")
    assert store.list_files(locks.get_stack_folder("prod")) == ["x.json"]


@pytest.mark.parametrize(
    "complaint",
    [
        "error: EOF\n",
        "error: could not create stack: unexpected end of JSON input",
        "error: invalid character '\\x00' looking for beginning of value",
        "error: json: cannot unmarshal array into Go value of type diy.lockContent",
        'error: parsing time "x" as "2006-01-02T15:04:05Z07:00": cannot parse "x" as "2006"',
    ],
)
def test_the_complaints_of_the_cli_about_such_locks_are_known(complaint):
    assert unreadable_locks.may_explain(complaint)


def test_a_backend_whose_files_pic_cannot_read_gets_an_explanation(tmp_path):
    environment = {"PULUMI_BACKEND_URL": "gs://states"}
    (tmp_path / "Pulumi.yaml").write_text("name: pic\nruntime: python\n")
    stack = Stack(tmp_path, "prod", environment, command=FakeCli())

    assert not stack.remove_unreadable_locks("error: something else")
    assert not stack.remove_unreadable_locks("error: the stack is currently locked by 1 lock(s)")
    with pytest.raises(EngineError) as raised:
        stack.remove_unreadable_locks("error: EOF")

    assert says(raised.value, "EOF", "pulumi cancel --stack prod")
