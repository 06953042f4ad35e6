"""Interrupts a plain `pulumi up` in the middle of a deployment, and lets it fail before one."""

import os
import signal

import pytest

from dev.pangolin_api import Pangolin
from pic.core.errors import INTERRUPTED
from tests.engine import processes
from tests.engine.component_project import open_project
from tests.engine.published import public_stage
from tests.engine.stage import SECONDS
from tests.support.facts import mentions

SSO = {"pangolin.ingress.k8s.io/sso": "true"}
WORDS = [f"h{number}" for number in range(20)]
REJECTED = "does not accept the key"


@pytest.fixture
def public(plane, tools):
    with Pangolin() as pangolin, public_stage(plane, tools, pangolin) as public:
        yield public


def is_program(words):
    return any(word.endswith(b"pulumi-language-python-exec") for word in words[1:2])


def interrupt_deployment(stage, pangolin, is_victim):
    """Send SIGINT at the tenth write, and return the output. No host may be public meanwhile."""
    opened, interrupted = set(), []

    def watch(moment):
        opened.update(word for word in WORDS if moment.reach(stage.host(word)) == "open")
        if len(pangolin.writes) >= 10 and not interrupted:
            interrupted.append(processes.only(stage, is_victim))
            os.kill(interrupted[0], signal.SIGINT)

    pangolin.watch = watch
    command = stage.workspace.pulumi_command("up", "--yes", "--skip-preview")
    with stage.workspace.start(*command) as process:
        printed, _ = process.communicate(timeout=SECONDS)

    assert (len(interrupted), process.returncode != 0) == (1, True), printed
    assert "Traceback" not in printed, printed
    assert stage.up().code == 0
    assert {pangolin.reach(stage.host(word)) for word in WORDS} == {"login"}
    assert (len(pangolin.store.resources), opened) == (len(WORDS), set())
    return printed


def test_ctrl_c_prints_no_traceback_and_the_next_run_finishes(public):
    public.stage.ingress("web", *WORDS, annotations=SSO)

    printed = interrupt_deployment(public.stage, public.pangolin, processes.is_engine)

    assert "^C received" in printed


@pytest.mark.weekly
def test_an_interrupted_program_ends_by_itself(public):
    # After Ctrl-C, the engine does not say how the program has ended. Here it does, and nothing
    # kills a program that hangs.
    public.stage.ingress("web", *WORDS, annotations=SSO)

    printed = interrupt_deployment(public.stage, public.pangolin, is_program)

    assert f"exit code: {INTERRUPTED}" in printed


@pytest.mark.weekly
@pytest.mark.weekly
def test_an_interrupted_program_with_a_component_ends_by_itself(plane, tools):
    with open_project(plane, tools, ["pangolin-api"]) as project:
        project.write(f'expose(ingresses=[ingress("web", *{WORDS}, login=True)])')

        printed = interrupt_deployment(project.stage, project.pangolin, is_program)

    assert f"exit code: {INTERRUPTED}" in printed


@pytest.mark.weekly
def test_a_rejected_key_is_explained_once_and_gets_no_other_advice(public):
    stage = public.stage
    stage.ingress("web", *WORDS[:3], annotations=SSO)
    assert stage.up().code == 0

    def run_with_wrong_key(*words):
        command = stage.workspace.pulumi_command(*words)
        done = stage.workspace.run(*command, check=False, env={"PANGOLIN_API_KEY": "wrong.key"})
        diagnostics = done.stdout.partition("Diagnostics:")[2]
        assert ("--continue-on-error" in diagnostics, "Traceback" in diagnostics) == (False, False)
        return done.returncode, diagnostics

    for flags in ((), ("--refresh",), ("--refresh", "--run-program")):
        code, diagnostics = run_with_wrong_key("up", "--yes", *flags)
        assert (code != 0, diagnostics.count(REJECTED)) == (True, 1), diagnostics
    # A preview without a refresh needs no key.
    code, diagnostics = run_with_wrong_key("preview")
    assert (code, mentions(diagnostics, "warning", REJECTED)) == (0, True), diagnostics
