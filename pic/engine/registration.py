"""Registers providers, and many resources with one call of the engine's protocol each.

The SDK's resource classes are too slow for thousands of resources. They take four milliseconds of
processor time each, most of it for outputs that pic does not read. They also wait for all resources
in a loop whose time is quadratic in their number.
"""

import asyncio
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextvars import copy_context
from dataclasses import field, replace
from functools import partial
from typing import Any

import grpc
import pulumi
from pulumi.runtime import get_root_resource
from pulumi.runtime.proto import resource_pb2
from pulumi.runtime.resource import _create_provider_ref, _prepare_resource_hooks
from pulumi.runtime.settings import get_monitor, handle_grpc_error
from pulumi_kubernetes import Provider as KubernetesProvider
from pulumi_kubernetes.provider import KubeClientSettingsArgs

from pic.core.frozen import frozen
from pic.engine import stalls
from pic.engine.hooks import Bindings
from pic.targets.base.interface import Declaration, Declarations, Provider

Request = resource_pb2.RegisterResourceRequest


@frozen
class Place:
    """Where in a stack resources go. By default that is a stack of pic's own.

    Attributes:
        parent: A component; None for the stack.
        prefix: Comes before each name.
        inputs: More inputs of the providers, by package.
        version: That of pic's own plugins; empty if Pulumi.yaml names them.
    """

    parent: pulumi.Resource | None = None
    prefix: str = ""
    inputs: Mapping[str, Mapping[str, object]] = field(default_factory=dict, repr=False)
    version: str = ""


STACK = Place()


@frozen
class Batch:
    """The declarations of one target, with the provider and the hooks of its resources.

    Attributes:
        hooks: The hooks with Events, by True, and those without, by False.
        silent: The resources whose changes are no Events, by name.
    """

    declarations: Declarations
    provider: pulumi.ProviderResource
    hooks: Mapping[bool, Bindings]
    silent: frozenset[str] = frozenset()
    place: Place = STACK

    def binding(self, declaration: Declaration) -> pulumi.ResourceHookBinding:
        """Return the hooks of a resource. Resources with the same hooks have the same object."""
        bindings = self.hooks[declaration.name not in self.silent]
        if declaration.adopting:
            return bindings.adopting
        return bindings.replacing if declaration.creates_first else bindings.usual

    def only(self, has: Callable[[str], bool]) -> "Batch":
        """Return a batch of the resources with a name that fulfils a condition."""
        selected = [it for it in self.declarations.resources if has(it.name)]
        return replace(self, declarations=replace(self.declarations, resources=selected))


@frozen
class Order:
    """What is registered when.

    Attributes:
        first: What comes first.
        then: What comes after that.
        meanwhile: What waits for nothing.
        stop: The error that ends the program instead of `then`, if something of `first` fails.
            Without one, the program goes on.
        last: What comes after `then`.
    """

    first: Sequence[Batch] = ()
    then: Sequence[Batch] = ()
    meanwhile: Sequence[Batch] = ()
    stop: str = ""
    last: Sequence[Batch] = ()


async def register_in_order(order: Order) -> frozenset[str]:
    """Register the resources of all targets in an order.

    Returns:
        The names of the resources that failed.

    Raises:
        Exception: The engine refuses a registration or ends.
    """
    results = await asyncio.gather(
        _one_after_another(order),
        register_all(order.meanwhile),
        return_exceptions=True,
    )
    return _failed(results)


async def _one_after_another(order: Order) -> frozenset[str]:
    failed = await register_all(order.first)
    if failed and order.stop:
        # The engine deletes what a program leaves out, unless the program fails.
        raise pulumi.RunError(order.stop)
    return failed | await register_all(order.then) | await register_all(order.last)


async def register_all(batches: Sequence[Batch]) -> frozenset[str]:
    """Register the resources of all targets at the same time, so that no target waits for another.

    Returns:
        The names of the resources that failed.

    Raises:
        Exception: The engine refuses a registration or ends.
    """
    return _failed(await asyncio.gather(*map(register, batches), return_exceptions=True))


def _failed(results: Sequence[frozenset[str] | BaseException]) -> frozenset[str]:
    """Return the names in all results, or raise the first error, once nothing is pending."""
    failed: set[str] = set()
    for result in results:
        if isinstance(result, BaseException):
            raise result
        failed |= result
    return frozenset(failed)


async def register(batch: Batch) -> frozenset[str]:
    """Register the resources of one target, and wait until the engine has finished all of them.

    Returns:
        The names of the resources that failed.

    Raises:
        Exception: The engine refuses a registration or ends.
    """
    declarations = batch.declarations.resources
    bindings = {id(hooks): hooks for hooks in map(batch.binding, declarations)}
    calls = {
        key: partial(_call, get_monitor(), await _shared_request(batch, hooks), batch.place.prefix)
        for key, hooks in bindings.items()
    }
    # Each call waits in a thread for the engine.
    loop, threads = (
        asyncio.get_running_loop(),
        ThreadPoolExecutor(batch.declarations.at_once),
    )
    try:
        successes = await asyncio.gather(
            *(
                # The SDK keeps the state of the run in the context of the calling task.
                loop.run_in_executor(
                    threads, copy_context().run, calls[id(batch.binding(declaration))], declaration
                )
                for declaration in declarations
            )
        )
    finally:
        # Waiting here would keep the loop from answering the hooks that a registration waits for.
        threads.shutdown(wait=False, cancel_futures=True)
    results = zip(declarations, successes, strict=True)
    return frozenset(declaration.name for declaration, succeeded in results if not succeeded)


async def _shared_request(batch: Batch, hooks: pulumi.ResourceHookBinding) -> Request:
    """Return the part of a request that is the same for all resources of a target."""
    root, declarations = batch.place.parent or get_root_resource(), batch.declarations
    return Request(
        # A protected component must not pass that on, or no host could ever go.
        protect=False if batch.place.parent else None,
        type=declarations.token,
        version=declarations.version,
        parent=(await root.urn.future() or "") if root else "",
        provider=await _create_provider_ref(batch.provider),
        hooks=await _prepare_resource_hooks(hooks, declarations.token),
        custom=True,
        customTimeouts=Request.CustomTimeouts(delete=declarations.delete_timeout),
        deleteBeforeReplaceDefined=True,
        acceptSecrets=True,
        acceptResources=True,
        supportsPartialValues=True,
        supportsResultReporting=True,
    )


def _call(monitor: Any, shared: Request, prefix: str, declaration: Declaration) -> bool:
    """Register a resource, and return whether it succeeded. The engine reports the reason."""
    request = Request()
    request.CopyFrom(shared)
    # Else the engine would create what exists already, and then delete it as the old resource.
    request.deleteBeforeReplace = not declaration.creates_first
    request.name, request.importId = prefix + declaration.name, declaration.import_id
    if declaration.trigger:
        request.replacement_trigger.string_value = declaration.trigger
    request.object.update(declaration.inputs)
    try:
        answer = stalls.call(monitor.RegisterResource, request, declaration.patience)
    except grpc.RpcError as error:
        handle_grpc_error(error)
    return bool(answer.result == resource_pb2.SUCCESS)


def provider_resource(provider: Provider, place: Place = STACK) -> pulumi.ProviderResource:
    """Declare a provider.

    The class of the Kubernetes SDK encodes nested settings as JSON and adds the version of the
    plugin. Providers of other packages get their inputs unchanged.
    """
    name = place.prefix + provider.name
    inputs: dict[str, Any] = {**provider.inputs, **place.inputs.get(provider.package, {})}
    options = pulumi.ResourceOptions(parent=place.parent, protect=False) if place.parent else None
    if provider.package != "kubernetes":
        if options:
            options.version = place.version
        return pulumi.ProviderResource(provider.package, name, inputs, options)
    client = KubeClientSettingsArgs(**inputs.pop("kube_client_settings"))
    resource: pulumi.ProviderResource = KubernetesProvider(
        name, opts=options, kube_client_settings=client, **inputs
    )
    return resource
