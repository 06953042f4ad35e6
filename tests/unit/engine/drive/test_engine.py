"""Tests how pic runs the engine, and how it reads the answers of the CLI."""

import json
import re
import sys
from pathlib import Path

import grpc
import pytest
from pulumi.runtime.proto import events_pb2, events_pb2_grpc
from semver import VersionInfo

from pic.backend.command import CommandResult
from pic.backend.state import StackState
from pic.cluster.pinned import Pinned
from pic.core.errors import EngineError
from pic.engine.drive.engine import Engine
from pic.engine.outcome.events import Failure, Outcome
from tests.support.deployed import TYPE, A, state_resource, urn, wanted
from tests.support.events import event_line, failure_event, message_event, step_event, taken_events
from tests.support.fake_cli import (
    CliAnswer,
    FakeCli,
    empty_program,
    error_of,
    make_engine,
    one_step,
)
from tests.support.wording import says

ENVIRONMENT = {"PULUMI_SKIP_UPDATE_CHECK": "true"}
NO_STACK = "error: no stack named 'prod' found\n"
EVENT_LOG = re.compile(r"tcp://(.*)")


class PreviewCli(FakeCli):
    """A CLI that sends the summary event that the Automation API waits for in a preview."""

    def run(self, args: list[str], *others: object, **more: object) -> CommandResult:
        [address] = [match[1] for argument in args if (match := EVENT_LOG.match(argument))]
        summary = json.loads(
            event_line("summaryEvent", resourceChanges={"create": 1}, maybeCorrupt=False)
        )
        summary["summaryEvent"] |= {"durationSeconds": 1, "PolicyPacks": {}}
        event = events_pb2.EventRequest(event=json.dumps(summary))
        with grpc.insecure_channel(address) as channel:
            events_pb2_grpc.EventsStub(channel).StreamEvents(iter([event]))
        return super().run(args, *others, **more)  # type: ignore[arg-type]


def exporting(digest: str) -> CliAnswer:
    stack = {"type": "pulumi:pulumi:Stack", "outputs": {"digest": digest}}
    return CliAnswer(json.dumps({"deployment": {"resources": [stack]}}))


def test_the_outputs_of_a_stack_are_read_in_the_folder_of_the_project() -> None:
    cli = FakeCli(exporting("abc"), CliAnswer(""))

    assert make_engine(cli).read_outputs() == {"digest": "abc"}
    assert cli.command_lines == ["stack export --stack prod"]
    assert (cli.folder, cli.environment) == ("/project", ENVIRONMENT)
    assert make_engine(cli).read_outputs() == {}


def test_what_is_forgotten_leaves_the_state_and_no_file() -> None:
    export = {"deployment": {"resources": [{"urn": "a"}, {"urn": "b"}]}}
    cli = FakeCli(CliAnswer(json.dumps(export)), CliAnswer())

    make_engine(cli).forget_resources(["a"])

    exported, importing = cli.command_lines
    words = importing.split()
    assert exported == "stack export --stack prod"
    assert (words[:3], words[4:]) == (["stack", "import", "--file"], ["--stack", "prod"])
    assert not Path(words[3]).exists()


def test_taints_are_removed_without_a_question():
    cli = FakeCli(CliAnswer(), CliAnswer(err="error: no access", code=255))

    make_engine(cli).untaint(["urn:a", "urn:b"])

    assert cli.command_lines == ["state untaint --yes urn:a urn:b --stack prod"]
    assert error_of(lambda: make_engine(cli).untaint(["urn:a"])) == (EngineError, "no access")


def test_prefetched_outputs_are_used_once() -> None:
    cli = FakeCli(exporting("abc"), exporting("def"))
    engine = make_engine(cli)

    engine.prefetch_outputs()

    assert (engine.read_outputs(), engine.read_outputs()) == ({"digest": "abc"}, {"digest": "def"})


def test_a_missing_stack_has_no_outputs_and_an_empty_state() -> None:
    cli = FakeCli(CliAnswer(err=NO_STACK, code=6), CliAnswer(err=NO_STACK, code=6))

    assert make_engine(cli).read_outputs() is None
    assert make_engine(cli).read_state() == StackState()
    assert cli.command_lines[1] == "stack export --stack prod"


@pytest.mark.parametrize(
    ("answer", "facts"),
    [
        (CliAnswer(err="error: no such folder\n", code=255), ["no such folder"]),
        (CliAnswer(out="it is broken\n", code=1), ["it is broken"]),
        (CliAnswer("{"), ["JSON", "line 1 column 2"]),
        (CliAnswer("[]"), ["JSON"]),
    ],
    ids=["stderr", "stdout", "no JSON", "no map"],
)
def test_a_backend_that_cannot_be_read_is_an_error(answer: CliAnswer, facts: list[str]) -> None:
    kind, message = error_of(make_engine(FakeCli(answer)).read_outputs)

    assert error_of(make_engine(FakeCli(answer)).read_state) == (kind, message)
    assert kind is EngineError
    assert says(message, *facts, varying={r"Expecting .*\(char 1\)": "<json>"})


def test_the_state_is_read_from_the_export_of_the_stack() -> None:
    state_entry = state_resource(wanted(A))
    resource = {"urn": state_entry.urn, "type": TYPE, "id": "prod/pic-a"}
    export = {"deployment": {"resources": [{**resource, "inputs": state_entry.inputs}]}}

    assert make_engine(FakeCli(CliAnswer(json.dumps(export)))).read_state() == StackState(
        {A: state_entry}
    )


def test_a_state_of_another_shape_is_an_error() -> None:
    kind, message = error_of(make_engine(FakeCli(CliAnswer('{"deployment": 7}'))).read_state)

    assert kind is EngineError
    assert says(message, "prod", "deployment")


def test_a_new_stack_is_not_selected() -> None:
    cli = FakeCli(CliAnswer(), CliAnswer(err="error: no access", code=255))

    make_engine(cli).create()

    assert cli.command_lines == ["stack init --no-select --stack prod"]
    assert error_of(make_engine(cli).create) == (EngineError, "no access")


@pytest.mark.linux
def test_a_run_saves_its_state_once_and_reports_progress_for_each_event() -> None:
    cli = FakeCli(one_step("create", urn(A)))
    progress: list[int] = []
    engine = Engine(
        Path("/project"),
        "prod",
        {"KUBECONFIG": "/config", "HOME": "/home"},
        lambda outcome: progress.append(len(outcome.done)),
        cli,
    )

    outcome = engine.up(empty_program)

    assert (outcome, progress) == (
        Outcome(steps={"create": [urn(A)]}, done=frozenset({A})),
        [0, 1, 1],
    )
    assert cli.command_lines == [
        "up --yes --skip-preview --client=HERE --exec-kind auto.inline --stack prod"
    ]
    assert (cli.folder, cli.environment) == (
        "/project",
        {
            "PULUMI_DEBUG_COMMANDS": "true",
            "PULUMI_SKIP_UPDATE_CHECK": "true",
            "PULUMI_SKIP_CHECKPOINTS": "true",
            "PULUMI_PARALLEL": "32",
            "PULUMI_OPTION_REFRESH": "false",
            "PULUMI_OPTION_SUPPRESS_OUTPUTS": "true",
            "PULUMI_CONTINUE_ON_ERROR": "true",
            "PIC_PYTHON": sys.executable,
            "PIC_RUN_RECORD": cli.environment["PIC_RUN_RECORD"],
            "PULUMI_OPTION_JSON": "true",
            "PULUMI_ENABLE_STREAMING_JSON_PREVIEW": "true",
            "PULUMI_EXPERIMENTAL": "",
            "GOGC": "800",
            "GOMEMLIMIT": "1024MiB",
            "KUBECONFIG": "/config",
        },
    )


@pytest.mark.parametrize(("own", "limit"), [({}, "3000MiB"), ({"GOMEMLIMIT": "2GiB"}, "2GiB")])
def test_a_large_stack_may_use_more_memory(own: dict[str, str], limit: str) -> None:
    cli = FakeCli(CliAnswer(""))

    Engine(Path("/project"), "prod", own, command=cli, hosts=10_000).up(empty_program)

    assert cli.environment["GOMEMLIMIT"] == limit


class KubeconfigCli(FakeCli):
    """A CLI that reads the kubeconfig of each operation."""

    kubeconfigs: list[tuple[Path, str]]

    def run(self, args: list[str], *others: object, **more: object) -> CommandResult:
        result = super().run(args, *others, **more)  # type: ignore[arg-type]
        if "KUBECONFIG" in self.environment:
            path = Path(self.environment["KUBECONFIG"])
            self.kubeconfigs = [*getattr(self, "kubeconfigs", ()), (path, path.read_text())]
        return result


def test_an_operation_gets_a_kubeconfig_with_the_pinned_context_alone() -> None:
    pinned = Pinned("here", {"server": "https://one.example.com"}, {"token": "t"})
    provider = {"type": "pulumi:providers:kubernetes", "inputs": {"context": "former"}}
    export = {"deployment": {"resources": [provider, {**provider, "inputs": {}}]}}
    cli = KubeconfigCli(CliAnswer(json.dumps(export)), CliAnswer(), CliAnswer())
    engine = make_engine(cli, {"KUBECONFIG": "/config"})
    engine.kubeconfig = pinned

    engine.read_state()
    engine.up(empty_program)
    engine.refresh([urn(A)])

    assert [text for _, text in cli.kubeconfigs] == [pinned.format_kubeconfig({"former"})] * 2
    assert not any(path.parent.exists() for path, _ in cli.kubeconfigs)


def test_the_environment_can_set_the_number_of_parallel_steps() -> None:
    cli = FakeCli(CliAnswer())

    assert make_engine(cli, {"PULUMI_PARALLEL": "1"}).up(empty_program) == Outcome()
    assert cli.environment["PULUMI_PARALLEL"] == "1"


@pytest.mark.parametrize(
    ("urns", "targets"),
    [([], ["urn:pulumi:*::*::pic:index:Nothing::*"]), (["urn:b", "urn:a"], ["urn:a", "urn:b"])],
    ids=["none", "some"],
)
def test_a_targeted_update_always_names_a_target(urns: list[str], targets: list[str]) -> None:
    # Without one, the engine would delete every resource that the program leaves out.
    cli = FakeCli(CliAnswer())

    make_engine(cli).up_targeted(empty_program, urns)

    assert re.findall(r"--target (\S+)", cli.command_lines[0]) == targets


def test_a_refresh_reads_only_the_given_resources() -> None:
    cli = FakeCli(one_step("refresh", urn(A)))

    assert make_engine(cli).refresh([urn(A), "urn:b"]).steps == {"refresh": [urn(A)]}
    assert cli.command_lines == [
        f"refresh --skip-preview --yes --run-program=false --target {urn(A)}"
        " --target urn:b --client=HERE --exec-kind auto.inline --stack prod"
    ]


def test_a_destroy_runs_the_program_for_its_hooks() -> None:
    cli = FakeCli(one_step("delete", urn(A)))

    assert make_engine(cli).destroy(empty_program).steps == {"delete": [urn(A)]}
    assert cli.command_lines == [
        "destroy --skip-preview --yes --run-program=true --client=HERE"
        " --exec-kind auto.inline --stack prod"
    ]


def test_an_engine_that_is_too_old_is_an_error() -> None:
    assert error_of(
        lambda: make_engine(FakeCli(version=VersionInfo(3, 100))).destroy(empty_program)
    ) == (
        EngineError,
        "The installed version of the CLI does not support this operation. Please upgrade to at"
        " least version 3.181.0.",
    )


def test_a_failed_preview_returns_the_resource_that_has_ended_it():
    stack = "urn:pulumi:prod::pic::pulumi:pulumi:Stack::pic-prod"
    events = [
        step_event("create", stack),
        step_event("update", urn(A)),
        message_event("error", "Preview failed: 1 error occurred:\n\t* denied", urn(A)),
        message_event("error", "preview failed", stack),
    ]
    cli = PreviewCli(CliAnswer("\n".join(events), code=1))

    outcome = make_engine(cli).preview_refreshed(empty_program, [urn(A)])

    assert outcome.failures == (Failure(A, "denied"),)
    assert {"--refresh", "--target", urn(A)} <= set(cli.command_lines[0].split())


def test_a_preview_returns_the_steps_that_up_would_take() -> None:
    cli = PreviewCli(one_step("create", urn(A)))

    assert make_engine(cli).preview(empty_program).changed == {"create": 1}
    assert cli.command_lines == [
        "preview --client=HERE --exec-kind auto.inline --event-log tcp://HERE --stack prod"
    ]


@pytest.mark.parametrize(
    ("answer", "message"),
    [
        (CliAnswer(err="error: access denied\n", code=255), "access denied"),
        (CliAnswer(), "summary event never found"),
    ],
)
def test_a_preview_that_does_not_finish_is_an_error(answer: CliAnswer, message: str) -> None:
    assert error_of(lambda: make_engine(FakeCli(answer)).preview(empty_program)) == (
        EngineError,
        message,
    )


@pytest.mark.parametrize(
    "answer",
    [
        CliAnswer(f" +  kubernetes:PangolinResource {A} created", summary="Resources: 1 created"),
        CliAnswer(
            event_line("stepBegunEvent", operation="create", urn=urn(A)),
            summary=event_line("summaryEvent", resourceChanges={"create": 1, "same": 3}),
        ),
        CliAnswer(
            "\n".join(taken_events("create", urn(A))).replace("resOutputsEvent", "stepEndedEvent"),
            summary=event_line("summaryEvent", resourceChanges={"create": 1, "same": 3}),
        ),
    ],
    ids=["text", "other events", "another end event"],
)
def test_a_success_whose_output_is_not_understood_may_have_changed_hosts(answer) -> None:
    kind, message = error_of(lambda: make_engine(FakeCli(answer)).up(empty_program))

    assert kind is EngineError
    assert says(message, "pic status", "pic doctor")


def test_failed_resources_are_returned_and_do_not_stop_the_others() -> None:
    events = [
        step_event("create", urn(A)),
        failure_event(A),
        message_event("error", "it is wrong", urn(A)),
    ]

    outcome = make_engine(FakeCli(CliAnswer("\n".join(events), code=255))).up(empty_program)

    assert outcome.failures == (Failure(A, "it is wrong"),)


@pytest.mark.parametrize(
    ("answer", "message"),
    [
        (
            CliAnswer(
                "\n".join(
                    [message_event("error", "no cluster"), message_event("error", "no plan")]
                ),
                "also",
                255,
            ),
            "no cluster\nno plan",
        ),
        (CliAnswer(err="error: incorrect\npassphrase\n", code=255), "incorrect\npassphrase"),
    ],
)
def test_an_engine_that_fails_without_a_failed_resource_is_an_error(
    answer: CliAnswer, message: str
) -> None:
    assert error_of(lambda: make_engine(FakeCli(answer)).up(empty_program)) == (
        EngineError,
        message,
    )


def test_a_missing_kubernetes_plugin_comes_with_a_remedy() -> None:
    err = "error: no resource plugin 'pulumi-resource-kubernetes' found at version v4.34.2\n"
    engine = make_engine(FakeCli(CliAnswer(err=err, code=255)))

    _, message = error_of(lambda: engine.up(empty_program))

    assert says(message, "v4.34.2", "pulumi plugin install resource kubernetes 4.34.2,")


def test_an_engine_that_fails_without_a_word_is_an_error() -> None:
    kind, message = error_of(lambda: make_engine(FakeCli(CliAnswer(code=255))).up(empty_program))

    assert kind is EngineError
    assert says(message)
