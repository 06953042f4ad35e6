"""A run whose state cannot be saved still says what it has changed."""

import json
from types import SimpleNamespace

import pytest

from pic.core.errors import EngineError
from pic.engine.drive import automation, operation
from pic.engine.drive.stack import Stack
from pic.engine.outcome.events import AbortedError

URN = "urn:pulumi:prod::pic::pulumi-python:dynamic/pangolin:Resource::shop.example.com"
STEP = {"metadata": {"op": "create", "urn": URN}}
DISK_FULL = (
    'error: blob (key ".pulumi/stacks/pic/prod.json") (code=Unknown): write'
    " /state/.pulumi/stacks/pic/prod.json.tmp: no space left on device"
)


def deploy(monkeypatch, tmp_path, events):
    def run(_, __, *, on_output, on_error):
        for event in events:
            on_output(json.dumps({event: STEP}))
        on_error(DISK_FULL)

    monkeypatch.setattr(automation.Automation, "__init__", lambda *_: None)
    monkeypatch.setattr(automation.Automation, "run", run)
    engine = SimpleNamespace(
        **dict.fromkeys(("root", "hosts", "kubeconfig")),
        stack="prod",
        key="prod",
        environment={},
        runtime_folder=tmp_path,
        command=SimpleNamespace(code=1),
        on_progress=lambda _: None,
        check_interrupted=lambda _: None,
    )
    engine.check_passphrase_and_damage = lambda it: Stack.check_passphrase_and_damage(engine, it)
    with pytest.raises(EngineError, match="free space") as raised:
        operation.Runner(engine).run("up")
    return raised.value


def test_the_error_carries_the_steps_that_were_taken(monkeypatch, tmp_path):
    error = deploy(monkeypatch, tmp_path, ["resourcePreEvent", "resOutputsEvent"])

    assert isinstance(error, AbortedError)
    assert error.outcome.changed == {"create": 1}


def test_an_engine_that_has_taken_no_step_has_only_failed_to_start(monkeypatch, tmp_path):
    assert not isinstance(deploy(monkeypatch, tmp_path, []), AbortedError)
