"""Constructs `pic.Exposure` when the engine asks for it on behalf of a program."""

import json
from typing import Any

import grpc
import pulumi
from google.protobuf.json_format import MessageToDict
from pulumi.provider import ConstructResult, Provider
from pulumi.provider.server import ProviderServicer

from pic.component import arguments, wire
from pic.component import program as programs
from pic.component.exposure import Exposure
from pic.component.program import Program
from pic.core import component_wording, wording
from pic.model.resource_types import COMPONENT_TYPE
from pic.package.schema import build_schema
from pic.settings.fields import FIELDS

_INGRESSES = "ingresses"
_ONE_PROCESS = (
    "the components of a program must all use the default provider of the package pic. Remove the"
    " pic.Provider, and do not use the Python library beside the package"
)
_ATTRIBUTES = {field.key: field.attribute for field in FIELDS if not field.not_in_component}


class PackageServicer(ProviderServicer):
    """Answers the engine. The SDK's own class would lose resources, and print tracebacks."""

    def __init__(self, version: str, engine: str) -> None:
        super().__init__(Provider(version), [], engine)
        self._version = version
        # Each run of a program has an address of its own at the engine.
        self._programs: dict[str, Program] = {}

    async def GetSchema(self, request: Any, context: Any) -> Any:  # noqa: D102, N802
        self.provider.schema = json.dumps(build_schema(self._version))
        return await super().GetSchema(request, context)

    async def Construct(self, request: Any, context: Any) -> Any:  # noqa: D102, N802
        wording.set_renderer(component_wording.Package())
        program = self._programs.setdefault(request.monitorEndpoint, Program())
        programs.CALLER.set(program)
        call = ProviderServicer(
            _Construction(_pop_ingresses(request.inputs)), [], self.engine_address
        )
        try:
            return await call.Construct(request, context)
        except pulumi.RunError as error:
            message = str(error)
        except Exception as error:
            # The engine takes the name of each hook once, so a second process of pic fails there.
            if "hook already registered" not in str(error):
                raise
            message = _ONE_PROCESS
        return await context.abort(grpc.StatusCode.UNKNOWN, message)


def _pop_ingresses(inputs: Any) -> list[object] | None:
    """Take `ingresses` out of the inputs of a request, and return it as a Python program would."""
    listed = MessageToDict(inputs).get(_INGRESSES)
    if listed is None:
        return None
    del inputs[_INGRESSES]
    unknown = pulumi.Output.from_input(pulumi.UNKNOWN)
    return [
        unknown if resource == wire.UNKNOWN else resource
        for resource in wire.flatten_resources(listed)
    ]


class _Construction(Provider):
    """Makes one component."""

    def __init__(self, ingresses: Any) -> None:
        super().__init__(None)
        self._ingresses = ingresses

    def construct(
        self,
        name: str,
        resource_type: str,
        inputs: pulumi.Inputs,
        options: pulumi.ResourceOptions | None = None,
    ) -> ConstructResult:
        if resource_type != COMPONENT_TYPE:
            raise pulumi.RunError(f"pic has no {resource_type}: its component is {COMPONENT_TYPE}")
        values: dict[str, Any] = {
            key: pulumi.Output.from_input(value) if pulumi.contains_unknowns(value) else value
            for key, value in inputs.items()
        }
        others = {key: values.pop(key) for key in sorted(values.keys() - _ATTRIBUTES.keys())}
        arguments.check(name, values, others, self._ingresses)
        named = {_ATTRIBUTES[key]: value for key, value in values.items()}
        exposure = Exposure(name, ingresses=self._ingresses, opts=options, **named)
        return ConstructResult(exposure.urn, {"hosts": exposure.hosts})
