"""Runs Pulumi programs against mocks of the engine, and records what they register."""

import asyncio
import contextvars
import logging
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field
from threading import Event
from typing import Any

import grpc
from google.protobuf import empty_pb2
from google.protobuf.json_format import MessageToDict
from pulumi.runtime import config, mocks, settings, stack
from pulumi.runtime.proto import resource_pb2 as proto

from pic.backend.obstacles import flatten_outputs
from pic.model.names import BUCKET_TYPE
from pic.report.plans import engine_plan

# The hooks that every program registers. States store their names, so they never change.
HOOKS = [
    "pic:after-create",
    "pic:after-delete",
    "pic:after-update",
    "pic:before-create",
    "pic:before-delete",
    "pic:before-update",
    "pic:pihole-after-create",
    "pic:pihole-after-delete",
    "pic:pihole-after-update",
    "pic:pihole-before-delete",
    "pic:public-after-create",
    "pic:public-after-delete",
    "pic:public-after-update",
    "pic:public-before-delete",
]
STACK = "pulumi:pulumi:Stack"
SECONDS = 30
# Fields of a request that name a place in the sources, or that are the same in every request.
NOISE = {
    *("sourcePosition", "stackTrace", "propertyDependencies", "parent", "custom"),
    *("acceptSecrets", "acceptResources", "supportsPartialValues", "supportsResultReporting"),
}


@dataclass(frozen=True)
class Faults:
    """What the engine does not do as usual.

    Attributes:
        refuses: The name of the resource that it refuses.
        fails: The name of the resource that it cannot write.
        delays: The name of a resource that it writes only when it has got another one.
    """

    refuses: str = ""
    fails: str = ""
    delays: tuple[str, str] = ("", "")


NO_FAULTS = Faults()


class _RefusalError(grpc.RpcError):  # type: ignore[misc]
    """The refusal of the engine, as the SDK gets it."""

    def code(self) -> grpc.StatusCode:
        return grpc.StatusCode.INVALID_ARGUMENT

    def details(self) -> str:
        return "the engine says no"


class _Monitor(mocks.MockMonitor):
    """Records the requests, and answers each with its inputs as outputs.

    It does not use the library's own deserialising, which leaves event loops open.
    """

    def __init__(self, result: ProgramRun, faults: Faults) -> None:
        super().__init__(mocks=None)  # type: ignore[arg-type]
        self.result = result
        self.faults = faults
        self.came = Event()

    def RegisterResource(self, request: Any) -> Any:  # noqa: N802 - the name in the protocol
        urn = self.make_urn(request.parent, request.type, request.name)
        if request.type == STACK:
            return proto.RegisterResourceResponse(urn=urn)
        self.result.order.append(request.name)
        delayed, awaited = self.faults.delays
        if request.name == awaited:
            self.came.set()
        if request.name == delayed:
            assert self.came.wait(SECONDS), f"{awaited} waits for {delayed}"
        if request.name == self.faults.refuses:
            raise _RefusalError
        fields = MessageToDict(request).items()
        relevant = {"urn": urn, **{key: value for key, value in fields if key not in NOISE}}
        is_register = request.type == BUCKET_TYPE
        (self.result.register if is_register else self.result.resources).append(relevant)
        return proto.RegisterResourceResponse(
            urn=urn,
            id=request.name,
            object=request.object,
            result=proto.FAIL if request.name == self.faults.fails else proto.SUCCESS,
        )

    def RegisterResourceOutputs(self, request: Any) -> Any:  # noqa: N802 - the name in the protocol
        exported = MessageToDict(request.outputs)
        self.result.exported.extend(exported)
        self.result.outputs.update(flatten_outputs({"outputs": exported}))
        return empty_pb2.Empty()

    def RegisterResourceHook(self, request: Any) -> Any:  # noqa: N802 - the name in the protocol
        self.result.hooks = sorted([*self.result.hooks, request.name])
        return empty_pb2.Empty()


@dataclass
class ProgramRun:
    """What a program registered, exported and logged, and the error it ended with.

    Attributes:
        register: The ConfigMaps of the register. They are in no other list.
        order: The names of everything that was registered, as it was registered.
        outputs: As the next run reads them. `exported` has the names that the engine has got.
    """

    resources: list[dict[str, Any]] = field(default_factory=list)
    register: list[dict[str, Any]] = field(default_factory=list)
    order: list[str] = field(default_factory=list, compare=False)
    outputs: dict[str, Any] = field(default_factory=dict)
    exported: list[str] = field(default_factory=list, compare=False)
    hooks: list[str] = field(default_factory=list)
    log: list[tuple[str, str]] = field(default_factory=list)
    plans: list[tuple[str, str]] = field(default_factory=list)
    error: Exception | None = None

    @property
    def names(self) -> list[str]:
        """The names of the resources, as they were registered."""
        return [resource["name"] for resource in self.resources]


class _Log(logging.Handler):
    def __init__(self, result: ProgramRun) -> None:
        super().__init__(logging.INFO)
        self.result = result

    def emit(self, record: logging.LogRecord) -> None:
        keep_message(self.result, record)


def keep_message(result, record):
    """Add a block of changes to the `plans` of a result, and any other message to its `log`."""
    starts = (engine_plan.PLANNED, engine_plan.REFUSED, engine_plan.OWN_RECORDS)
    is_plan = record.getMessage().startswith(starts)
    kept = result.plans if is_plan else result.log
    kept.append((record.levelname, record.getMessage()))


def run(
    program: Callable[[], Awaitable[None] | None],
    configuration: Mapping[str, str] | None = None,
    *,
    preview: bool = False,
    faults: Faults = NO_FAULTS,
) -> ProgramRun:
    """Run a program until all its registrations have ended, in an event loop of its own.

    An error of the program is caught inside it, so that pending registrations still end. A program
    that registers resources and then fails must show both.

    Args:
        program: The body of the program.
        configuration: The configuration of the stack.
        preview: Whether this is a preview.
        faults: What the engine does not do as usual.
    """
    result = ProgramRun()

    async def catching() -> None:
        try:
            pending = program()
            if pending is not None:
                await pending
        except Exception as error:  # noqa: BLE001 - the test compares it
            result.error = error

    values = dict(configuration or {})
    monitor = _Monitor(result, faults)
    try:
        contextvars.copy_context().run(_run, catching, monitor, values, preview=preview)
    except Exception as error:  # noqa: BLE001 - the SDK failed after the program
        result.error = error
    return result


def _run(
    program: Callable[[], Awaitable[None]],
    monitor: _Monitor,
    values: dict[str, str],
    *,
    preview: bool,
) -> None:
    logger = logging.Logger("pulumi")  # noqa: LOG001 - each run has its own
    logger.addHandler(_Log(monitor.result))
    settings.configure(
        mocks.MockSettings(  # type: ignore[no-untyped-call]
            monitor=monitor,
            monitor_features=set(),
            engine=mocks.MockEngine(logger),
            project="pic",
            stack="prod",
            dry_run=preview,
            callbacks=None,
            outputs=set(),
        )
    )
    settings.ROOT.set(None)
    config.set_all_config(values)
    asyncio.run(stack.run_in_stack(program))
