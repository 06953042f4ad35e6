"""Checks a PangolinResource before the engine writes or deletes it, and has its Event texts."""

import asyncio
from dataclasses import dataclass
from functools import partial

from pic.cluster.listing import PANGOLIN, StatusError, Transport
from pic.core import envelope, wording
from pic.core.errors import PicError
from pic.core.json_values import Raw, as_int, as_map, as_str
from pic.model.ingress import Owner
from pic.model.names import INGRESS, KIND_LABEL, NAME_LABEL, UID_LABEL
from pic.model.resource_types import FIELD_MANAGER
from pic.planning.ownership.owner_kinds import OWN_KINDS, OwnerKind
from pic.snapshot.pangolin import parse_live_resource
from pic.targets.base.hooks import (
    EngineStep,
    HookContext,
    InThread,
    Messages,
    TargetHooks,
    Values,
)
from pic.targets.operator import deleting, managed_fields

# The operator may write in between. The Go controller, if it still runs, writes all the time.
ATTEMPTS = 3
# An operator takes less than a second for each object, one after the other.
LONGEST_SECONDS = 60.0
PAUSE_SECONDS = 0.5
_BLOCK = {"spec": {"httpConfig": {"blockAccess": True}}}


@dataclass(frozen=True, slots=True)
class Unpublisher:
    """Blocks one host in Pangolin before its object is deleted, for `pic:unpublish: block`.

    The known operators leave the resource in Pangolin when its object goes, so the host would stay
    public. `blockAccess` is the only field of the object with which they close a host. So pic sets
    it, and deletes the object only after the operator has processed that.

    Attributes:
        path: The path of its object on the API server.
        name: Namespace and name of the object, for messages.
        run_in_thread: Runs a request without blocking the event loop.
        seconds: How long to wait for the operator.
    """

    transport: Transport
    path: str
    name: str
    run_in_thread: InThread
    seconds: float

    async def block_host(self, live: Raw) -> None:
        """Block the host of an object, and wait until the operator has processed the block.

        Raises:
            RuntimeError: The CRD cannot express it, or the operator does not do it in time.
        """
        # Nothing can be changed any more about an object that is going.
        if as_map(live.get("metadata"), "metadata").get("deletionTimestamp"):
            return
        current: Raw | None = live
        if not _asks_for_block(live):
            current = await self.run_in_thread(partial(self._send_request, "PATCH"))
            if current and not _asks_for_block(current):
                raise RuntimeError(
                    f"PangolinResource {self.name} is not deleted:"
                    " the installed CRD has no blockAccess, so its host cannot be blocked first."
                    f" {_describe_unpublish_remedy()}"
                )
        await self._wait_until_blocked(current)

    async def _wait_until_blocked(self, current: Raw | None) -> None:
        try:
            async with asyncio.timeout(self.seconds) as wait:
                while current and not _is_blocked(current):
                    await asyncio.sleep(PAUSE_SECONDS)
                    current = await self.run_in_thread(partial(self._send_request, "GET"))
        except TimeoutError:
            # Each request has a time limit of its own.
            if not wait.expired():
                raise
            raise RuntimeError(
                f"PangolinResource {self.name} is not deleted: blockAccess is set, but the"
                f" operator has not confirmed it within {self.seconds:g} s, so the host may"
                " still be public. Check that the operator is running, then run pic again."
                f" {_describe_unpublish_remedy()}"
            ) from None

    def _send_request(self, method: str) -> Raw | None:
        """Return the object after a request; None if it does not exist any more."""
        try:
            if method == "GET":
                return as_map(self.transport.get(self.path), "PangolinResource")
            path = f"{self.path}?fieldManager={FIELD_MANAGER}"
            return as_map(self.transport.request(method, path, _BLOCK), "PangolinResource")
        except StatusError as error:
            if error.status == 404:
                return None
            raise


def _asks_for_block(live: Raw) -> bool:
    http = as_map(as_map(live.get("spec"), "spec").get("httpConfig"), "httpConfig")
    return http.get("blockAccess") is True


def _is_blocked(live: Raw) -> bool:
    """Say whether the operator has processed the spec that asks for the block."""
    status = as_map(live.get("status"), "status")
    generation = as_int(as_map(live.get("metadata"), "metadata").get("generation")) or 0
    observed = as_int(status.get("observedGeneration"))
    processed = as_str(status.get("status")) == "Ready" and (observed or 0) >= generation
    # The operator may lose this field again, so that its absence says nothing.
    return processed and status.get("blockAccessEnabled") is not False


def _describe_creation(step: EngineStep) -> Messages:
    return _build_event_messages(step, "is exposed by")


def _describe_update(step: EngineStep) -> Messages:
    """An adoption changes no object, so it gets no Event."""
    is_same = _get_generation(step.old_outputs) == _get_generation(step.new_outputs)
    return () if is_same else _build_event_messages(step, "is changed in")


def _describe_deletion(step: EngineStep) -> Messages:
    blocked = "blocked and " if step.run.unpublish else ""
    return _build_event_messages(step, f"is {blocked}no longer declared: deleted")


def _build_event_messages(step: EngineStep, what: str) -> Messages:
    namespace, name, owner = _parse_identity(step.inputs)
    return [(owner, f"{_parse_host(step.inputs)} {what} PangolinResource {namespace}/{name}")]


async def _prepare_deletion(step: EngineStep, in_thread: InThread) -> None:
    """Fail if the object meanwhile has another owner. With `pic:unpublish`, block its host."""
    namespace, name, _ = _parse_identity(step.inputs)
    if (namespace, name) not in step.run.created:
        await _check_owner_and_unpublish(step.run, namespace, name, in_thread)
    elif await in_thread(partial(_fetch_own_object, step.run, namespace, name)):
        raise RuntimeError(
            f"PangolinResource {namespace}/{name} has come back since pic planned, so pic did not"
            " replace it. Run again"
        )


async def _delete_replaced_object(step: EngineStep, in_thread: InThread) -> None:
    """Delete the object that a new one replaces, with the checks of any other deletion.

    Two objects for one host, even for a moment, make their operator switch back and forth. The
    engine could delete first itself, but it hangs if that fails under `--continue-on-error`.
    """
    old = step.run.replaced.get(_parse_identity(step.inputs)[:2])
    if old and (live := await _check_owner_and_unpublish(step.run, *old.key, in_thread)):
        await deleting.delete_object(step.run.transport, live, in_thread, LONGEST_SECONDS)


async def _check_owner_and_unpublish(
    run: HookContext, namespace: str, name: str, in_thread: InThread
) -> Raw | None:
    """Return a live object once it may be deleted; None if it does not exist."""
    live = await in_thread(partial(_fetch_own_object, run, namespace, name))
    if live and run.unpublish:
        path = _format_object_path(namespace, name)
        title = f"{namespace}/{name}"
        await Unpublisher(run.transport, path, title, in_thread, LONGEST_SECONDS).block_host(live)
    return live


async def _prepare_adoption(step: EngineStep, in_thread: InThread) -> None:
    """Make pic the manager of the fields of the Go controller's object."""
    namespace, name, _ = _parse_identity(step.inputs)
    await in_thread(partial(_take_over_fields, step.run, namespace, name))


HOOKS = TargetHooks(
    "cluster",
    after_create=_describe_creation,
    after_update=_describe_update,
    after_delete=_describe_deletion,
    before_delete=_prepare_deletion,
    before_adopt=_prepare_adoption,
    before_replace=_delete_replaced_object,
)


def _fetch_own_object(context: HookContext, namespace: str, name: str) -> Raw | None:
    """Return the live object if it is ours; None if it does not exist."""
    try:
        live, owner = _fetch_object_and_owner(context, namespace, name)
    except StatusError as error:
        if error.status == 404:
            return None
        raise
    if owner not in OWN_KINDS:
        message = (
            f"PangolinResource {namespace}/{name} is no longer ours ({owner}), so pic did not"
            " delete it. To remove it from the state, run `pulumi state delete` on its URN"
        )
        raise RuntimeError(envelope.pack_error(PicError(message)))
    return live


def _take_over_fields(context: HookContext, namespace: str, name: str) -> None:
    for _ in range(ATTEMPTS):
        live, owner = _fetch_object_and_owner(context, namespace, name)
        if owner not in (OwnerKind.PREDECESSOR, *OWN_KINDS):
            raise RuntimeError(
                f"PangolinResource {namespace}/{name} belongs to another owner ({owner}), so pic"
                " did not take it over"
            )
        patch = managed_fields.build_takeover_patch(live)
        if patch is None:
            return
        try:
            path = f"{_format_object_path(namespace, name)}?fieldManager={FIELD_MANAGER}"
            context.transport.request("PATCH", path, patch)
        except StatusError as error:
            if error.status != 409:
                raise
        else:
            return
    raise RuntimeError(
        f"PangolinResource {namespace}/{name} keeps changing, so pic did not take it over. Scale"
        " the Go controller to 0, then run pic again"
    )


def _fetch_object_and_owner(
    context: HookContext, namespace: str, name: str
) -> tuple[Raw, OwnerKind]:
    """Return a live object and the kind of its owner."""
    raw = as_map(context.transport.get(_format_object_path(namespace, name)), "PangolinResource")
    return raw, context.ownership.classify_by_labels(parse_live_resource(raw))


def _format_object_path(namespace: str, name: str) -> str:
    return f"{PANGOLIN}/namespaces/{namespace}/pangolinresources/{name}"


def _parse_identity(inputs: Values) -> tuple[str, str, Owner]:
    """Return the namespace and name of an object, and the Ingress that controls it."""
    metadata = as_map(inputs.get("metadata"), "metadata")
    namespace = str(metadata.get("namespace"))
    name = str(metadata.get("name"))
    owners = metadata.get("ownerReferences") or [{}]
    labels = as_map(metadata.get("labels"), "metadata.labels")
    first = as_map(owners[0] if isinstance(owners, list) else {}, "owner")
    ingress = first.get("name") or labels.get(NAME_LABEL)
    uid = first.get("uid") or labels.get(UID_LABEL)
    return (
        namespace,
        name,
        Owner(namespace, str(ingress), str(uid), str(labels.get(KIND_LABEL, INGRESS))),
    )


def _parse_host(inputs: Values) -> str:
    spec = as_map(inputs.get("spec"), "spec")
    http = as_map(spec.get("httpConfig"), "httpConfig")
    parts = (http.get("subdomain"), http.get("domainName"))
    return ".".join(str(part) for part in parts if part)


def _get_generation(outputs: Values) -> object:
    return as_map(outputs.get("metadata"), "metadata").get("generation")


def _describe_unpublish_remedy() -> str:
    return (
        "To delete the object without blocking its host,"
        f" set {wording.name_setting('unpublish')} to off"
    )
