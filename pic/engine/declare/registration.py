"""Registers providers, and the resources of all targets in an order."""

import asyncio
import os
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from functools import cache
from typing import Any

import pulumi
from pulumi_kubernetes import Provider as KubernetesProvider
from pulumi_kubernetes.provider import KubeClientSettingsArgs, ProviderArgs

from pic.engine.declare import engine_log, public_registration, sdk_internals
from pic.engine.declare.batches import STACK, Batch, ResourcePlace
from pic.settings import readers
from pic.targets.base.interface import Provider
lazy from pic.engine.declare import fast_registration

SWITCH = "PIC_FAST_REGISTRATION"
_UPSERT = "upsert_existing_objects"


@dataclass(frozen=True, slots=True)
class Order:
    """The order in which batches are registered.

    Attributes:
        first: The batches that come first.
        then: The batches that come after `first`.
        meanwhile: The batches that wait for nothing.
        stop: The error that ends the program instead of `then`, if a resource of `first` fails.
            Without one, the program goes on.
        last: The batches that come after `then`.
        after_first: Is called once all of `first` have succeeded.
    """

    first: Sequence[Batch] = ()
    then: Sequence[Batch] = ()
    meanwhile: Sequence[Batch] = ()
    stop: str = ""
    last: Sequence[Batch] = ()
    after_first: Callable[[], None] = lambda: None


async def register_in_order(order: Order) -> frozenset[str]:
    """Register the resources of all targets in an order.

    Returns:
        The names of the resources that failed.

    Raises:
        Exception: The engine refuses a registration or ends.
    """
    results = await asyncio.gather(
        _register_in_sequence(order),
        register_all(order.meanwhile),
        return_exceptions=True,
    )
    return _merge_failed_names(results)


async def _register_in_sequence(order: Order) -> frozenset[str]:
    failed = await register_all(order.first)
    if failed and order.stop:
        # The engine deletes what a program leaves out, unless the program fails.
        raise engine_log.make_error(order.stop)
    if not failed:
        order.after_first()
    return failed | await register_all(order.then) | await register_all(order.last)


async def register_all(batches: Sequence[Batch]) -> frozenset[str]:
    """Register the resources of all targets at the same time, so that no target waits for another.

    Returns:
        The names of the resources that failed.

    Raises:
        Exception: The engine refuses a registration or ends.
    """
    return _merge_failed_names(
        await asyncio.gather(*map(register, batches), return_exceptions=True)
    )


def _merge_failed_names(results: Sequence[frozenset[str] | BaseException]) -> frozenset[str]:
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
    if any(declaration.ignored for declaration in batch.declarations.resources):
        # Only the public way has that option, and no large batch needs it.
        return await public_registration.register(batch)
    return await choose_register_function(os.environ.get(SWITCH) or "true")(batch)


@cache
def choose_register_function(switch: str) -> Callable[[Batch], Awaitable[frozenset[str]]]:
    """Return the fast way to register, unless it is switched off or does not fit the SDK.

    Raises:
        pulumi.RunError: The switch is not a boolean.
    """
    try:
        if not readers.parse_boolean(switch):
            return public_registration.register
    except readers.InvalidValueError:
        raise engine_log.make_error(f"{SWITCH} must be true or false") from None
    if differing := sdk_internals.find_changed_internals():
        engine_log.warn(
            f"this run is slower than usual, because this version of the Python package pulumi has"
            f" changed {differing[0]}. The result is the same. A newer version of pic may be fast"
            " again"
        )
        return public_registration.register
    return fast_registration.register


def declare_provider(provider: Provider, place: ResourcePlace = STACK) -> pulumi.ProviderResource:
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
    # From 4.29 on, the plugin refuses to create an object that exists, as after a killed run.
    if hasattr(ProviderArgs, _UPSERT):
        inputs[_UPSERT] = True
    resource: pulumi.ProviderResource = KubernetesProvider(
        name, opts=options, kube_client_settings=client, **inputs
    )
    return resource
